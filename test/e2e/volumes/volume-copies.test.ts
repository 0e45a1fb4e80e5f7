import { strict as assert } from 'node:assert'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { createCheapRepository } from '../../support/data/backup-tools.js'
import { eventually } from '../../support/eventually.js'
import { converged, printLogs, startLab } from '../../lab/swarm.js'

type Copy = Record<'Kind' | 'ID' | 'Node' | 'Path' | 'Time' | 'Size', string>

const slowly = { timeoutMs: 90_000, everyMs: 1_000 }

/** Each test goes on where the one before has ended. */
describe('the copies of an external volume of a stack', function () {
  this.timeout(240_000)
  let lab: Lab
  let manager: LabHost
  let worker: LabHost

  async function listCopies(): Promise<Copy[]> {
    const lines = await manager.skep('volume', 'copies', 'orders', '--format', 'json')
    return lines.split('\n').map((line) => JSON.parse(line) as Copy)
  }

  const waitForCopy = (kind: string, file = '.'): Promise<Copy> =>
    eventually(
      `a ${kind} copy has ${file}`,
      async () =>
        (await listCopies()).find(({ Kind, Path }) => Kind === kind && existsSync(join(Path, file))) ??
        assert.fail('there is none'),
      slowly,
    )

  async function deploy(labels: string): Promise<void> {
    const file = join(lab.folder, 'stack.yml')
    const service = '{image: busybox, init: true, command: [sleep, 1d], volumes: ["orders:/data"]}'
    // The default copy would take over when the labels are gone.
    const optOut = labels === '' ? 'x-failover: false, ' : ''
    const volumes = `{orders: {external: true, labels: {${labels}}}}`
    writeFileSync(file, `{${optOut}services: {db: ${service}}, volumes: ${volumes}}`)
    await manager.skep('stack', 'deploy', '--resolve-image', 'never', '-c', file, 'shop')
  }

  async function readRows(host: LabHost): Promise<string> {
    const [task] = await converged(manager, 'shop_db', 1)
    return host.docker('exec', task?.Status.ContainerStatus?.ContainerID ?? '', 'cat', '/data/rows')
  }

  async function stopDatabase(host: LabHost): Promise<void> {
    await manager.skep('service', 'scale', 'shop_db=0')
    await eventually('the task is gone', async () => (await host.docker('ps', '-q')) === '', slowly)
  }

  before(async () => {
    lab = await startLab(2)
    ;[manager, worker] = [lab.host(1), lab.host(2)]
    await manager.docker('swarm', 'init')
    const token = await manager.docker('swarm', 'join-token', '-q', 'worker')
    await worker.docker('swarm', 'join', '--token', token, `${manager.ipv4}:2377`)
    await manager.docker('run', '--rm', '-v', 'orders:/data', 'busybox', 'sh', '-c', 'echo first >/data/rows')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('have a standby copy, which is promoted when the volume has vanished', async () => {
    await deploy('skep.copies: "2", skep.copy-every: 3s')
    await waitForCopy('standby', 'rows')
    const isProtected = async (): Promise<boolean> =>
      /shop_db +orders +h1 +\d+ s +standby copy on h2/.test(await manager.skep('volume', 'copies'))
    await eventually('the loss would be small', isProtected, slowly)
    const { Path: path } = await waitForCopy('live')
    await stopDatabase(manager)
    rmSync(path, { recursive: true })
    await manager.skep('service', 'scale', '-d', 'shop_db=1')
    const plan = await eventually(
      'it can be promoted',
      () => manager.skep('volume', 'promote', '--plan', 'orders'),
      slowly,
    )
    assert.match(plan, /^h1 has lost the volume/)
    await manager.skep('volume', 'promote', '-f', 'orders')
    assert.notEqual(await worker.docker('ps', '-q'), '')
    assert.equal(await readRows(worker), 'first')
  })

  it('are no protection once the label is lost, and with a backup on the same host', async () => {
    await deploy('')
    const secret = join(lab.folder, 'secret')
    writeFileSync(secret, 'RESTIC_PASSWORD=x')
    await createCheapRepository(join(lab.folder, 'repository'), { password: 'x' })
    await manager.docker('secret', 'create', 'restic', secret)
    await manager.skep('volume', 'backup', 'orders', '--to', join(lab.folder, 'repository'), '--secret', 'restic')
    const isReported = async (): Promise<boolean> =>
      (await manager.trySkep('doctor')).stdout.includes('standby copies of volume orders have ended')
    await eventually('doctor reports the end', isReported, slowly)
    assert.match(
      await manager.skep('volume', 'copies'),
      /h2 +everything +backup in \S+, but on the same host; standby copies have ended/,
    )
  })

  it('include what a move has kept aside, which can take the place of the volume again', async () => {
    const folderOn = (host: LabHost): Promise<string> =>
      host.docker('volume', 'inspect', '-f', '{{.Mountpoint}}', 'orders')
    writeFileSync(join(await folderOn(worker), 'rows'), 'second')
    await manager.skep('volume', 'move', 'orders', 'h1')
    writeFileSync(join(await folderOn(manager), 'rows'), 'damaged')
    await eventually(
      'h2 has cleaned up',
      async () => !(await manager.api('GET', '/skep/v1/volume-moves')).body.includes('"CleanedUp":false'),
      slowly,
    )
    const copies = (await listCopies()).filter(({ Kind }) => Kind !== 'standby')
    assert.deepEqual(
      copies.map(({ Kind, Node }) => `${Kind} ${Node}`),
      ['live h1', 'kept h2', 'backup h2'],
    )
    assert.ok(copies.every(({ Time, Size }) => Date.parse(Time) > 0 && Size.endsWith('B')))
    const restore = ['volume', 'restore', 'orders', '--id', copies[1]?.ID ?? '']
    assert.match((await manager.trySkep(...restore)).stderr, /in use by task shop_db.1/)
    await stopDatabase(manager)
    assert.match(
      await eventually('the copy is restored', () => manager.skep(...restore), slowly),
      /^Restored orders from the volume orders.old-\w+ on h2/,
    )
    await manager.skep('service', 'scale', 'shop_db=1')
    assert.equal(await readRows(worker), 'second')
    assert.equal(readFileSync(join((await waitForCopy('kept')).Path, 'rows'), 'utf8'), 'damaged')
  })

  it('include the backups in a former repository, and the last one that was made with a file of credentials', async () => {
    const backUpTo = (name: string, ...flags: string[]): Promise<string> =>
      manager.skep('volume', 'backup', 'orders', '--to', join(lab.folder, name), ...flags)
    await backUpTo('later', '--secret', 'restic')
    await backUpTo('private', '--credentials-file', join(lab.folder, 'secret'))
    const { stdout, stderr } = await manager.trySkep('volume', 'copies', 'orders')
    assert.match(stdout, /\/private \(unreachable\)[^]*\/later +\d[^]*\/repository +\d/)
    assert.match(stderr, /private could not be checked.*--credentials-file/)
  })

  it('are listed from the records, with warnings, if their node and repository cannot be asked', async () => {
    await worker.stop()
    rmSync(join(lab.folder, 'repository'), { recursive: true })
    const { stdout, stderr } = await manager.trySkep('volume', 'copies', 'orders')
    assert.match(stderr, /^WARNING: h2 could not be checked[^]*\nWARNING: \S+repository could not be checked/)
    assert.match(stdout, /live +orders +h2 \(unreachable\)[^]*backup +\w{8} +\S+ \(unreachable\)/)
  })
})
