import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { VolumeStatusJson } from '#model/data/volume-status.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { processesOf } from '../../lab/lab-paths.js'
import { createCheapRepository, s3Credentials } from '../../support/data/backup-tools.js'
import { eventually } from '../../support/eventually.js'
import { converged, printLogs, startSwarm } from '../../lab/swarm.js'

const ofStack = ['--label', 'com.docker.stack.namespace=shop']
/** Prints the address of each request, and never answers. */
const proxyScript = `require('http').createServer(({ url }) => console.log(url)).listen(3128, '127.0.0.1', () => console.log())`

/** Each test goes on with the service of the one before, which runs on the worker. */
describe('the backup of a running service with a standby copy', function () {
  this.timeout(180_000)
  let lab: Lab
  let manager: LabHost
  let worker: LabHost
  const fileOf = (volume: string): string => join(worker.dataRoot, 'volumes', volume, '_data/file')
  const waitForCopy = (sinceMs: number): Promise<boolean> =>
    eventually(
      'there is a new standby copy',
      async () => {
        const statuses = JSON.parse((await manager.api('GET', '/skep/v1/volume-statuses')).body) as VolumeStatusJson[]
        return statuses.some(({ Standby }) => Standby?.State === 'ok' && Date.parse(Standby.LastTime ?? '') > sinceMs)
      },
      { timeoutMs: 60_000 },
    )

  before(async () => {
    lab = await startSwarm({ hosts: 2, managers: 1, flags: ['--http-proxy', 'http://127.0.0.1:3128'] })
    manager = lab.host(1)
    worker = lab.host(2)
    writeFileSync(join(lab.folder, 'credentials'), s3Credentials)
    await manager.docker('secret', 'create', ...ofStack, 'restic', join(lab.folder, 'credentials'))
    await manager.docker('node', 'update', '--availability', 'pause', 'h1')
    await manager.skep(
      ...['service', 'create', '-d', '--no-resolve-image', '--name', 'db', ...ofStack, '--stop-signal', 'KILL'],
      ...['--autoscale', 'min=0,idle=1h', '--publish', '8080:80'],
      ...['--mount', 'src=data,dst=/data,copies=2,copy-every=1h,volume-label=team=shop', 'busybox', 'httpd', '-f'],
    )
    await converged(manager, 'db', 1)
    writeFileSync(fileOf('data'), 'good')
    await manager.docker('node', 'update', '--availability', 'active', 'h1')
    await waitForCopy(0)
    await createCheapRepository(join(lab.folder, 'repository'))
    await manager.skep('volume', 'backup', 'data', '--to', join(lab.folder, 'repository'), '--secret', 'restic')
    writeFileSync(fileOf('data'), 'damaged')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('is restored under another name beside the service', async () => {
    const restoreAs = (name: string): Promise<string> => manager.skep('volume', 'restore', '-q', '--as', name, 'data')
    assert.match(await restoreAs('drill'), /^Restored data as the new volume drill on h2, from backup \w{8}, as of /)
    await assert.rejects(restoreAs('drill'), /volume drill exists already/)
    await assert.rejects(restoreAs('data'), /--as needs another name than data/)
    await assert.rejects(restoreAs(''), /--as is empty/)
    await assert.rejects(restoreAs('../drill'), /invalid/)
    assert.deepEqual([readFileSync(fileOf('drill'), 'utf8'), readFileSync(fileOf('data'), 'utf8')], ['good', 'damaged'])
    assert.doesNotMatch(await worker.docker('volume', 'inspect', '-f', '{{json .Labels}}', 'drill'), /team|skep/)
  })

  it("goes through the daemon's proxy, in a cgroup beside the containers", async () => {
    const proxy = worker.spawn(process.execPath, ['-e', proxyScript], { stdio: ['ignore', 'pipe', 'ignore'] })
    using _proxy = { [Symbol.dispose]: () => void proxy.kill() }
    const requests = proxy.stdout ?? assert.fail('the proxy has no output')
    await once(requests, 'data')
    const bucket = `http://${lab.outside.ipv4}:9000/bucket`
    const listed = manager.trySkep('volume', 'backups', 'data', '--from', `s3:${bucket}`, '--secret', 'restic')
    assert.ok(String(await once(requests, 'data')).startsWith(bucket))
    const { pid } = processesOf(lab.folder).find(({ command }) => command.startsWith('restic')) ?? assert.fail()
    const groups = readFileSync(`/proc/${pid}/cgroup`, 'utf8')
    process.kill(pid, 'SIGKILL')
    await listed
    assert.ok(groups.includes(`:${worker.cgroupParent}/backups\n`), groups)
  })

  it('is restored after the advised stop of a service that may sleep, and renews the standby copy', async () => {
    const id = await manager.skep('volume', 'backups', '-q', 'data')
    const restore = ['volume', 'restore', '--id', id, 'data']
    const { stderr } = await manager.trySkep(...restore)
    const [, advice = ''] = /its service with "skep (.*?)"/.exec(stderr) ?? assert.fail(stderr)
    await manager.skep(...advice.split(' '))
    await eventually('the task is gone', async () => (await worker.docker('ps', '-aq')) === '')
    const sinceMs = Date.now()
    await manager.skep(...restore)
    await waitForCopy(sinceMs)
  })

  it('is named by the restore of a later one that is nearly empty', async () => {
    for (const content of ['rows'.repeat(25_000), '']) {
      writeFileSync(fileOf('data'), content)
      await manager.skep('volume', 'backup', 'data')
    }
    const { stderr } = await manager.trySkep('volume', 'restore', 'data')
    assert.match(stderr, /WARNING: the last backup has only .*, but there are 10\dkB in backup (\w{8}) .* --id \1/)
  })

  it('can still be opened after its secret has got another password', async () => {
    writeFileSync(join(lab.folder, 'other'), 'RESTIC_PASSWORD=other')
    await manager.skep('secret', 'update', 'restic', join(lab.folder, 'other'))
    const overview = await manager.skep('volume', 'copies')
    const [, id = ''] = /has another password now \(--secret (\w+)/.exec(overview) ?? assert.fail(overview)
    assert.match(await manager.skep('volume', 'backups', '-q', '--secret', id, 'data'), /^\w{8}/)
    await manager.skep('secret', 'update', 'restic', join(lab.folder, 'credentials'))
    assert.doesNotMatch(await manager.skep('volume', 'copies'), /another password/)
  })

  it('keeps its secret when the stack is removed', async () => {
    const { stderr } = await manager.trySkep('stack', 'rm', 'shop')
    assert.match(stderr, /secret restic is kept, because it opens the backups of volume data/)
    await assert.rejects(manager.docker('stack', 'rm', 'shop'), /secret restic is kept/)
    await manager.skep('secret', 'rm', 'restic')
    await assert.rejects(manager.skep('volume', 'backups', 'data'), /secret restic not found: create it again/)
  })
})
