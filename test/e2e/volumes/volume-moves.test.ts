import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { MovePhase } from '#model/data/volume-move.js'
import type { VolumeMoveJson } from '#model/data/volume-move-json.js'
import { allWell, powerCut } from '../../lab/faults.js'
import { printLogs, running } from '../../lab/swarm.js'
import type { LabHost } from '../../lab/lab-host.js'
import { programsFolder } from '../../lab/lab-paths.js'
import {
  backupToolOrSkip,
  createCheapRepository,
  s3Credentials,
  s3ServerArguments,
} from '../../support/data/backup-tools.js'
import { DatabaseLab } from '../../support/data/database-lab.js'
import { promoteTo, waitForCopy, waitUntilDown, waitUntilSetAside } from '../../support/data/promotions.js'
import { eventually } from '../../support/eventually.js'

const ballastBytes = 30 * 2 ** 20
const ballastOn = ({ dataRoot }: LabHost, pass: string): string =>
  join(dataRoot, 'volumes/pgdata/_data', `for-${pass}-pass`)

/** Each test goes on with the database of the one before, which is on `home`. */
describe('a volume that changes its host between ext4 and xfs, with PostgreSQL under pgbench', function () {
  this.timeout(300_000)
  let database: DatabaseLab
  let manager: LabHost
  let home: LabHost
  let other: LabHost

  before(async () => {
    database = await DatabaseLab.start({
      disks: [undefined, { fileSystem: 'ext4' }, { fileSystem: 'xfs' }],
      mountOptions: ['volume-label=team=shop'],
    })
    manager = database.manager
  })
  beforeEach(async () => {
    home = await database.databaseHost()
    other = database.lab.host(home.n === 2 ? 3 : 2)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(database.lab)
    for (const host of [home, other]) {
      await host.run('tc', ['qdisc', 'del', 'dev', 'eth0', 'root'])
      if (!host.running) await host.startDaemon()
      await manager.docker('node', 'update', '--availability', 'active', host.name)
    }
    await allWell(manager, 60_000)
    await eventually('the nodes have cleaned up', async () => (await listMoves()).every(({ CleanedUp }) => CleanedUp), {
      timeoutMs: 90_000,
    })
  })
  after(() => database?.close())

  const listMoves = async (): Promise<VolumeMoveJson[]> =>
    JSON.parse((await manager.api('GET', '/skep/v1/volume-moves')).body) as VolumeMoveJson[]
  const waitForPhase = (phase: MovePhase): Promise<unknown> =>
    eventually(`the move is ${phase}`, async () => (await listMoves()).at(-1)?.Phase === phase, { timeoutMs: 120_000 })
  /** Makes a pass last long enough to act during it. */
  const slowDown = (host: LabHost, rate = '16mbit'): Promise<string> =>
    host.runOk('tc', [
      'qdisc',
      'replace',
      'dev',
      'eth0',
      'root',
      'tbf',
      'rate',
      rate,
      'burst',
      '64k',
      'latency',
      '50ms',
    ])
  const taskId = async (): Promise<string | undefined> => (await running(manager, 'db'))[0]?.ID
  const hasVolume = async (host: LabHost): Promise<boolean> =>
    (await host.tryDocker('volume', 'inspect', 'pgdata')).code === 0
  const assertStayed = async (): Promise<void> => {
    await database.assertIntactOn(home)
    assert.equal(await hasVolume(other), false)
  }
  const assertMoved = async (): Promise<void> => {
    await database.assertIntactOn(other)
    assert.equal(await other.docker('volume', 'inspect', '-f', '{{.Labels.team}}', 'pgdata'), 'shop')
    await eventually('the old copy is set aside', async () => !(await hasVolume(home)))
  }

  /** The killed host returns with its outdated volume. */
  const assertSetAsideAfterBoot = async (): Promise<void> => {
    await home.startDaemon()
    await waitUntilSetAside(home)
    await database.assertIntactOn(other)
  }

  it('plans a drain, and changes nothing', async () => {
    const plan = await manager.skep('node', 'update', '--plan', '--availability', 'drain', home.name)
    assert.match(plan, new RegExp(`^pgdata: moves [\\d.]+MB to ${other.name}; db pauses for about \\d+s`))
    assert.equal(await manager.docker('node', 'inspect', '-f', '{{.Spec.Availability}}', home.name), 'active')
    assert.deepEqual(await listMoves(), [])
  })

  it('refuses a node that the constraints exclude', async () => {
    const { code, stderr } = await manager.trySkep('volume', 'move', 'pgdata', 'h1')
    assert.match(stderr, /constraints/)
    assert.equal(code, 1)
  })

  it("loses no transaction in a drain by Docker's client", async () => {
    assert.equal(await manager.docker('node', 'update', '--availability', 'drain', home.name), home.name)
    await waitForPhase('done')
    await assertMoved()
  })

  it('loses no transaction in a drain back, which skep follows', async () => {
    const { code, stdout, stderr } = await manager.trySkep('node', 'update', '--availability', 'drain', home.name)
    assert.match(stderr, new RegExp(`^Moved pgdata from ${home.name} to ${other.name}\\. db paused for`, 'm'))
    assert.doesNotMatch(stderr, /WARNING/)
    assert.deepEqual([code, stdout], [0, `${home.name}\n`])
    await assertMoved()
  })

  it('goes on after Ctrl-C, shows where users look, and can be cancelled without a pause', async () => {
    const task = await taskId()
    await slowDown(home)
    const words = [
      join(programsFolder, 'skep'),
      '-H',
      `unix://${manager.socketPath}`,
      'volume',
      'move',
      'pgdata',
      other.name,
    ]
    const client = manager.spawn(process.execPath, words)
    let output = ''
    for (const stream of [client.stdout, client.stderr]) stream?.on('data', (chunk: Buffer) => (output += chunk))
    await eventually('a part is copied', () => /^pgdata: copying .*0%\)$/m.test(output), { timeoutMs: 60_000 })
    client.kill('SIGINT')
    assert.deepEqual(await once(client, 'close'), [130, null])
    assert.match(output, /The move continues in the background/)
    assert.match((await manager.trySkep('volume', 'ls')).stderr, /the move of pgdata .* is under way: copying/)
    assert.match(await manager.skep('volume', 'move', '--cancel', 'pgdata'), /^Cancelled the move of pgdata/)
    await assertStayed()
    assert.equal(await taskId(), task)
  })

  it('refuses a target without room, and does not pause', async () => {
    const task = await taskId()
    // The target keeps enough room to take tasks.
    const mountPoint = await home.docker('volume', 'inspect', '-f', '{{.Mountpoint}}', 'pgdata')
    const fillers = [mountPoint, other.dataRoot].map((directory) => join(directory, 'filler'))
    for (const filler of fillers) execFileSync('fallocate', ['-l', '2200M', filler])
    try {
      const { code, stderr } = await manager.trySkep('volume', 'move', 'pgdata', other.name)
      assert.match(stderr, new RegExp(`has failed, and the data stays on ${home.name}: .*(room|space)`))
      assert.equal(code, 1)
    } finally {
      for (const filler of fillers) rmSync(filler)
      execFileSync('sync', ['-f', mountPoint, other.dataRoot])
    }
    assert.match((await manager.trySkep('doctor')).stdout, /The move of pgdata .* has failed/)
    await assertStayed()
    assert.equal(await taskId(), task)
  })

  /** The last pass has to send what was written after the first, so a slow link makes it last. */
  async function reachLastPass(): Promise<void> {
    await slowDown(home, '80mbit')
    rmSync(ballastOn(home, 'last'), { force: true })
    writeFileSync(ballastOn(home, 'first'), randomBytes(ballastBytes))
    await manager.skep('volume', 'move', '--detach', 'pgdata', other.name)
    const findArrived = (): Promise<string> =>
      other.runOk('find', [join(other.dataRoot, 'volumes/.incoming'), '-type', 'f', '-print', '-quit'])
    await eventually('the first pass has listed the files', async () => (await findArrived()) !== '', {
      timeoutMs: 120_000,
    })
    writeFileSync(ballastOn(home, 'last'), randomBytes(ballastBytes))
    await waitForPhase('finishing')
    await slowDown(home, '1mbit')
  }

  it('leaves the old place in use if the target loses power in the last pass', async () => {
    await reachLastPass()
    await powerCut(database.lab, other)
    await waitForPhase('failed')
    await database.assertIntactOn(home)
    await other.startDaemon()
    await assertStayed()
  })

  it('goes on at the old place if the source loses power in the last pass, and boots again', async () => {
    await reachLastPass()
    await powerCut(database.lab, home)
    await waitForPhase('failed')
    await home.startDaemon()
    await assertStayed()
  })

  it('completes a move whose only manager is killed during it, and the command follows it to its end', async () => {
    await slowDown(home, '80mbit')
    const command = manager.run(
      process.execPath,
      [join(programsFolder, 'skep'), '-H', `unix://${manager.socketPath}`, 'volume', 'move', 'pgdata', other.name],
      { timeoutMs: 240_000 },
    )
    await waitForPhase('copying')
    await manager.kill9()
    await manager.startDaemon()
    const { code, stdout, stderr } = await command
    assert.equal(code, 0, stdout + stderr)
    await assertMoved()
    for (const pass of ['first', 'last']) rmSync(ballastOn(other, pass), { force: true })
  })

  it('restores from S3 what a killed host had at its last backup', async function () {
    const rclone = backupToolOrSkip(this, 'rclone')
    const { lab, load } = database
    const [address, folder] = [`${lab.outside.ipv4}:9000`, join(lab.folder, 's3')]
    await createCheapRepository(join(folder, 'backups'))
    const server = lab.outside.spawn(rclone, s3ServerArguments(folder, address), { stdio: 'ignore' })
    using _server = { [Symbol.dispose]: () => void server.kill('SIGKILL') }
    await eventually('S3 answers', () => manager.runOk('curl', ['-s', '--noproxy', '*', `http://${address}`]), {
      timeoutMs: 60_000,
    })
    writeFileSync(join(lab.folder, 'credentials'), s3Credentials)
    await manager.docker('secret', 'create', 'restic', join(lab.folder, 'credentials'))
    const run = (verb: string, ...flags: string[]): Promise<string> =>
      manager.skep('volume', verb, 'pgdata', '--secret', 'restic', ...flags, `s3:http://${address}/backups`)

    const time = /as of (\S+)\.$/.exec(await run('backup', '--to'))?.[1] ?? assert.fail('the backup names no time')
    await database.assertIntactOn(home)
    await powerCut(lab, home)
    await waitUntilDown(database, home)
    assert.equal(await run('backups', '--format', '{{.Time}}', '--from'), time)
    assert.ok((await run('restore', '--node', other.name, '--from')).includes(`made on ${home.name}, as of ${time}`))
    await load.waitForTransactions()
    await load.assertIntact({ lostSinceMs: Date.parse(time) })
    await assertSetAsideAfterBoot()
  })

  it('promotes the standby copy of a killed host', async () => {
    await manager.skep('volume', 'update', '--copies', '2', '--copy-every', '2s', 'pgdata')
    // The second round sends only the changes.
    await waitForCopy(database, other)
    const copiedSinceMs = await waitForCopy(database, other)
    await powerCut(database.lab, home)
    await waitUntilDown(database, home)
    await promoteTo(database, other, copiedSinceMs)
    await assertSetAsideAfterBoot()
  })
})
