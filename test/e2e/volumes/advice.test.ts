import { strict as assert } from 'node:assert'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { must } from '#base/assert.js'
import type { VolumeStatusJson } from '#model/data/volume-status.js'
import { powerCut } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { converged, hostnames, joinSwarm, nodes, printLogs, startSwarm } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'
import { createCheapRepository } from '../../support/data/backup-tools.js'
import {
  listFindings,
  readRefusal,
  waitForProblem,
  waitForTaskError,
  waitUntilResolved,
} from '../../support/data/data-problems.js'
import { eventually } from '../../support/eventually.js'

const patiently = { timeoutMs: 90_000, everyMs: 500 }
const force = { add: ['--force'] }
const idle = { image: 'busybox', command: ['sleep', '1d'], stop_signal: 'SIGKILL' }
const quickly = { restart_policy: { delay: '200ms' }, update_config: { monitor: '500ms' } }

/**
 * The database of a protected stack has a standby copy, and backups that were made by hand with a secret. It
 * runs on the workers h2 and h3. Each test goes on where the one before has ended.
 */
describe('the commands that problems and refusals about data print', function () {
  this.timeout(240_000)
  this.bail(true)
  const volume = 'shop_data'
  let lab: Lab
  let manager: LabHost
  const pathOf = (name: string): string => join(lab.folder, name)
  const folderOn = ({ dataRoot }: LabHost, name = volume): string => join(dataRoot, 'volumes', name, '_data')
  const otherWorker = (host: LabHost): LabHost => lab.host(5 - host.n)

  async function deploy(stack: string, file: object): Promise<void> {
    writeFileSync(pathOf('compose.yml'), JSON.stringify(file))
    await manager.skep('stack', 'deploy', '-y', '--resolve-image', 'never', '-c', pathOf('compose.yml'), stack)
  }

  function deployShop(): Promise<void> {
    const placement = { constraints: ['node.role==worker'] }
    return deploy('shop', {
      services: { db: { ...idle, volumes: ['data:/data'], deploy: { ...quickly, placement } } },
      volumes: { data: { labels: { 'skep.copies': '2', 'skep.copy-every': '4s' } } },
      secrets: { restic: { file: pathOf('restic.env') } },
    })
  }

  async function findHost(service = 'shop_db', count = 1, slot = 1): Promise<LabHost> {
    const task = (await converged(manager, service, count, patiently.timeoutMs)).find(({ Slot }) => Slot === slot)
    const name = (await hostnames(manager)).get(task?.NodeID ?? '')
    return must(
      lab.hosts.find((host) => host.name === name),
      `${service} has a host`,
    )
  }

  const writeRow = async (row: string): Promise<void> => writeFileSync(join(folderOn(await findHost()), 'row'), row)
  const writeTable = (folder: string): void => writeFileSync(join(folder, 'table'), Buffer.alloc(2 ** 20, 1))

  async function readRow(): Promise<string> {
    await findHost()
    return manager.skep('service', 'exec', 'shop_db', 'cat', '/data/row')
  }

  async function waitForStandbyCopy(): Promise<void> {
    const sinceMs = Date.now()
    const isCopied = async (): Promise<true> => {
      const all = await manager.getJson<VolumeStatusJson[]>('/skep/v1/volume-statuses')
      const times = all.flatMap(({ Name, Standby }) =>
        Name === volume && Standby ? Date.parse(Standby.LastTime ?? '') : [],
      )
      assert.ok(Math.max(...times) > sinceMs, JSON.stringify(all))
      return true
    }
    await eventually('there is a new standby copy', isCopied, patiently)
  }

  const access = (): string[] => ['--to', pathOf('repository'), '--secret', 'shop_restic']

  async function backUp(name = volume): Promise<string> {
    return must(
      / as (\w+), as of/.exec(await manager.skep('volume', 'backup', '-q', ...access(), name))?.[1],
      'it has an id',
    )
  }

  async function waitUntilDown({ name }: LabHost): Promise<void> {
    const isDown = async (): Promise<boolean> =>
      (await nodes(manager)).some(({ hostname, status }) => hostname === name && status === 'Down')
    await eventually(`${name} is down`, isDown, patiently)
  }

  async function leave(host: LabHost): Promise<void> {
    await host.skep('swarm', 'leave', '--force')
    await waitUntilDown(host)
  }

  before(async () => {
    lab = await startSwarm({ hosts: 3, managers: 1, heartbeat: '1s' })
    manager = lab.host(1)
    writeFileSync(pathOf('restic.env'), 'RESTIC_PASSWORD=correct horse\n')
    await createCheapRepository(pathOf('repository'))
    await deployShop()
    await writeRow('first')
    await manager.skep('stack', 'protect', 'shop')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 10)
  })
  after(() => lab?.close())

  async function shrink(): Promise<{ problem: string; backupId: string }> {
    const folder = folderOn(await findHost())
    writeTable(folder)
    const backupId = await backUp()
    rmSync(join(folder, 'table'))
    await waitForStandbyCopy()
    return { problem: await waitForProblem(manager, volume, 'volume-shrunk'), backupId }
  }

  it('bring back what a volume has lost', async () => {
    const { problem, backupId } = await shrink()
    await followAdvice(manager, problem, 'stop-command.ts: service scale')
    await followAdvice(manager, problem, 'loss-findings.ts: volume restore --id', { fill: { ID: backupId } })
    await manager.skep('service', 'scale', '-d', 'shop_db=1')
    assert.equal(readFileSync(join(folderOn(await findHost()), 'table')).length, 2 ** 20)
    await waitUntilResolved(manager, volume, 'volume-shrunk')
  })

  it('accept a loss that was intended', async () => {
    await followAdvice(manager, (await shrink()).problem, 'loss-findings.ts: volume confirm', force)
    await waitUntilResolved(manager, volume, 'volume-shrunk')
  })

  /** Puts the volume's files back as they were before the last row, as a snapshot of its disk would. */
  async function goBack(row: string): Promise<{ problem: string; backupId: string }> {
    await waitForStandbyCopy()
    const folder = folderOn(await findHost())
    const paths = [join(folder, 'row'), join(dirname(folder), 'stamps')]
    const snapshot = paths.map((path) => ({ path, content: readFileSync(path) }))
    await writeRow(row)
    const backupId = await backUp()
    await waitForStandbyCopy()
    for (const { path, content } of snapshot) writeFileSync(path, content)
    return { problem: await waitForProblem(manager, volume, 'volume-went-back'), backupId }
  }

  it('bring back the writes of a volume that has gone back in time', async () => {
    const { problem, backupId } = await goBack('second')
    const refusal = await readRefusal(manager, 'volume', 'restore', '--id', backupId, volume)
    await followAdvice(manager, refusal, 'stop-command.ts: service scale')
    await followAdvice(manager, problem, 'loss-findings.ts: volume restore --id', { fill: { ID: backupId } })
    await manager.skep('service', 'scale', '-d', 'shop_db=1')
    assert.equal(await readRow(), 'second')
    await waitUntilResolved(manager, volume, 'volume-went-back')
  })

  it('go on without those writes', async () => {
    await followAdvice(manager, (await goBack('unwanted')).problem, 'loss-findings.ts: volume confirm', force)
    await waitUntilResolved(manager, volume, 'volume-went-back')
  })

  it('use the last write on a host that has left and joined again, and remove its former node', async () => {
    const host = await findHost()
    await waitForStandbyCopy()
    await leave(host)
    writeFileSync(join(folderOn(host), 'row'), 'last')
    await joinSwarm(host, manager)
    const problem = await waitForProblem(manager, 'shop_db', 'service-down', /is the same host/)
    assert.match(problem, /^[^"]*"skep volume restore/)
    await followAdvice(manager, problem, 'home-advice.ts: volume restore --id --node')
    assert.equal(await readRow(), 'last')
    await followAdvice(manager, await waitForProblem(manager, volume, 'volume-move'), 'volume-faults.ts: node rm')
    await waitForStandbyCopy()
    await waitUntilResolved(manager, 'shop_', 'volume-move', 'standby-late', 'service-down')
    assert.equal(await readRow(), 'last')
  })

  it('fail over from a dead host, and remove its old data when it has returned', async () => {
    const host = await findHost()
    await powerCut(lab, host)
    writeFileSync(join(folderOn(host), 'row'), 'dropped')
    await waitUntilDown(host)
    const problem = await waitForProblem(manager, 'shop_db', 'service-down', /promote/)
    assert.match(problem, new RegExp(`\nBring ${host.name} back\\. Or run .* loses the writes after`))
    const output = await followAdvice(manager, problem, 'promotion-hint.ts: volume promote', force)
    assert.match(output, /^After the failover, shop has started/m)
    assert.equal(await readRow(), 'last')
    await host.startDaemon()
    await followAdvice(
      manager,
      await waitForProblem(manager, volume, 'volume-kept-aside'),
      'move-findings.ts: volume rm',
    )
    await waitUntilResolved(manager, volume, 'volume-kept-aside', 'volume-move')
  })

  /** Takes the directory away from the running task, as a disk that fails would. */
  async function vanish(): Promise<void> {
    await waitForStandbyCopy()
    rmSync(folderOn(await findHost()), { recursive: true })
  }

  const waitForVanished = (): Promise<string> =>
    waitForTaskError(manager, 'shop_db', /has vanished.*skep volume promote/)

  it('stop the task of a volume that has vanished, and restore its backup', async () => {
    await backUp()
    await vanish()
    // A new task reports the loss at once, and the old one runs on until that is ready.
    await manager.skep('service', 'update', '--force', '-d', 'shop_db')
    const plan = ['volume', 'promote', '--plan', volume]
    const findRefusal = async (): Promise<string | undefined> =>
      /.*still runs on.*/.exec(await readRefusal(manager, ...plan))?.[0]
    const refusal = await eventually('the leader knows of the loss', findRefusal, patiently)
    await followAdvice(manager, refusal ?? '', 'stop-command.ts: service scale')
    await eventually('the promotion is allowed', () => manager.skep(...plan), patiently)
    await manager.skep('service', 'scale', '-d', 'shop_db=1')
    await followAdvice(manager, await waitForVanished(), 'volume-copy.ts: volume restore --id')
    assert.equal(await readRow(), 'last')
    await waitUntilResolved(manager, volume, 'volume-vanished')
  })

  it('restore a backup on another node when the host is gone for good', async () => {
    const host = await findHost()
    await leave(host)
    const { stderr } = await manager.trySkep('node', 'rm', '--force', host.name)
    assert.match(stderr, /removed from the swarm\)\. If h\d still has the data, let it join the swarm again\. Or run/)
    await followAdvice(manager, stderr, 'volume-copy.ts: volume restore --id --node', {
      fill: { NODE: otherWorker(host).name },
    })
    assert.equal(await readRow(), 'last')
    await joinSwarm(host, manager)
  })

  it('go on with an empty volume in the place of one that has vanished', async () => {
    await vanish()
    await manager.skep('service', 'update', '--force', '-d', 'shop_db')
    await followAdvice(manager, await waitForVanished(), 'volume-contents.ts: volume confirm', force)
    await eventually(
      'a new task has the volume',
      () => manager.skep('service', 'exec', 'shop_db', 'touch', '/data/row'),
      patiently,
    )
    await waitUntilResolved(manager, volume, 'volume-vanished')
  })

  describe('for a volume with labels of its own', () => {
    const create = ['service', 'create', '-d', '--no-resolve-image', '--name', 'files', '--stop-signal', 'SIGKILL']
    let host: LabHost
    let other: LabHost

    it('mend a standby copy that was asked of the wrong volume', async () => {
      await manager.skep(
        ...create,
        '--constraint',
        'node.role==worker',
        '--mount',
        'src=files,dst=/data',
        'busybox',
        'sleep',
        '1d',
      )
      host = await findHost('files')
      other = otherWorker(host)
      writeTable(folderOn(host, 'files'))
      await other.skep('volume', 'create', '--label', 'skep.copies=2', 'files')
      writeTable(folderOn(other, 'files'))
      const problem = await waitForProblem(manager, 'files', 'standby-late', /not this one/)
      await followAdvice(manager, problem, 'standby/plan.ts: volume update --copies', { naming: '1' })
      await followAdvice(manager, problem, 'standby/plan.ts: volume update --copies', { naming: '2' })
      await waitUntilResolved(manager, 'files', 'standby-late')
    })

    it('clear the way for a move, and repeat it', async () => {
      const refusal = await readRefusal(manager, 'volume', 'move', 'files', other.name)
      const problem = await waitForProblem(manager, 'files', 'volume-move')
      await followAdvice(other, refusal, 'move-target.ts: volume rm')
      await followAdvice(manager, problem, 'volume-faults.ts: volume move')
      assert.equal((await findHost('files')).name, other.name)
      await waitUntilResolved(manager, 'files', 'volume-move')
    })

    it('allow a longer freeze', async () => {
      await other.skep('volume', 'create', '--label', 'skep.max-pause-seconds=0.000001', 'files')
      await other.skep('volume', 'update', '--copies', '2', '--copy-every', '2s', 'files')
      const problem = await waitForProblem(manager, 'files', 'standby-late', /max-pause-seconds=SECONDS/)
      await followAdvice(manager, problem, 'volume-faults.ts: volume create --label', { fill: { SECONDS: '30' } })
      await waitUntilResolved(manager, 'files', 'standby-late')
      await other.skep('volume', 'update', '--copies', '1', 'files')
      await manager.skep('service', 'rm', 'files')
    })
  })

  describe('for the members of a cluster', () => {
    const members = ['pg_db-1', 'pg_db-2', 'pg_db-3']
    const listShrunk = async (): Promise<unknown[]> =>
      (await listFindings(manager, 'pg_db', 'volume-shrunk')).map(({ Subject }) => Subject?.Name).sort()
    const folderOf = async (slot: number): Promise<string> =>
      folderOn(await findHost('pg_db', 3, slot), `pg_db-${slot}`)

    it('are not needed when one is rebuilt, but when all have lost their data', async () => {
      await deploy('pg', {
        services: { db: { ...idle, volumes: ['data:/data'], deploy: { ...quickly, replicas: 3 }, 'x-cluster': true } },
        volumes: { data: { name: '{{.Service.Name}}-{{.Task.Slot}}' } },
      })
      // A backup measures its volume.
      for (const [at, name] of members.entries()) {
        writeTable(await folderOf(at + 1))
        await backUp(name)
      }
      for (const [at, name] of members.entries()) {
        rmSync(join(await folderOf(at + 1), 'table'))
        await backUp(name)
        assert.deepEqual(await listShrunk(), at === 0 ? [] : members.slice(0, at + 1))
      }
    })

    it('are not needed once their stack is removed', async () => {
      await manager.skep('stack', 'rm', 'pg')
      await waitUntilResolved(manager, 'pg_db', 'volume-shrunk')
    })
  })

  describe('for a stack that is removed', () => {
    it('remove the secret of its backups, which outlives it', async () => {
      await manager.skep('stack', 'unprotect', 'shop')
      const { stdout, stderr } = await manager.trySkep('stack', 'rm', 'shop')
      await followAdvice(manager, stdout + stderr, 'volume-backup.ts: secret rm')
      assert.equal(await manager.skep('secret', 'ls', '-q'), '')
    })
  })
})
