import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { createCheapRepository } from '../../support/data/backup-tools.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { eventually } from '../../support/eventually.js'
import { powerCut } from '../../lab/faults.js'
import { converged, hostnames, printLogs, startSwarm } from '../../lab/swarm.js'

describe('backups of volumes, from a manager', function () {
  this.timeout(180_000)
  let lab: Lab
  let manager: LabHost
  let worker: LabHost
  let repository: string
  const folderOf = (host: LabHost, volume: string): Promise<string> =>
    host.docker('volume', 'inspect', '-f', '{{.Mountpoint}}', volume)

  before(async () => {
    lab = await startSwarm({ hosts: 2, managers: 1, heartbeat: '1s' })
    manager = lab.host(1)
    worker = lab.host(2)
    repository = join(lab.folder, 'repository')
    await createCheapRepository(repository)
    writeFileSync(join(lab.folder, 'credentials'), 'RESTIC_PASSWORD=correct horse\n')
    await manager.docker('secret', 'create', 'restic', join(lab.folder, 'credentials'))
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('exports a volume, and imports it on another node', async () => {
    const [archive, content] = [join(lab.folder, 'uploads.tar'), randomBytes(5e6)]
    for (const host of [manager, worker]) await host.docker('volume', 'create', 'uploads')
    writeFileSync(join(await folderOf(manager, 'uploads'), 'file'), content)
    await manager.skep('volume', 'export', 'uploads', '-o', archive)
    assert.match((await manager.trySkep('--node', 'h2', 'volume', 'import', 'none', archive)).stderr, /no such volume/)
    await manager.skep('--node', 'h2', 'volume', 'import', 'uploads', archive)
    await manager.skep('--node', 'h2', 'volume', 'export', 'uploads', '-o', archive)
    truncateSync(archive, 4e6)
    assert.match(
      (await manager.trySkep('--node', 'h2', 'volume', 'import', 'uploads', archive)).stderr,
      /nothing was imported: the tar archive is cut off/,
    )
    writeFileSync(archive, content)
    assert.match((await manager.trySkep('volume', 'import', 'uploads', archive)).stderr, /nothing was imported/)
    assert.ok(content.equals(readFileSync(join(await folderOf(worker, 'uploads'), 'file'))))
  })

  it("finds a volume's node, and leads its service to the node of a restore once the first has died", async () => {
    const archive = join(lab.folder, 'app.tar')
    writeFileSync(archive, await busyboxArchive([{ name: 'app', command: ['sleep', '1d'] }]))
    await Promise.all(lab.hosts.map((host) => host.docker('load', '-q', '-i', archive)))
    await manager.docker('node', 'update', '--availability', 'pause', 'h1')
    await manager.docker(
      ...['service', 'create', '-d', '--no-resolve-image', '--name', 'db', '--restart-delay', '0s'],
      ...['--mount', 'src=data,dst=/data,volume-label=team=shop', '--mount', 'src=wal,dst=/wal', 'app'],
    )
    await converged(manager, 'db', 1)
    await manager.docker('node', 'update', '--availability', 'active', 'h1')
    for (const volume of ['data', 'wal']) writeFileSync(join(await folderOf(worker, volume), 'file'), volume)

    const made = await manager.skep('volume', 'backup', 'data', '--to', repository, '--secret', 'restic')
    assert.match(made, /^data: saving\nBacked up data, wal on h2 \(.*\) as [0-9a-f]{8}, as of 2\d{3}-/m)
    const restore = ['volume', 'restore', 'data', '--from', repository, '--secret', 'restic']
    assert.match((await manager.trySkep(...restore)).stderr, /on h2: volume data is in use by container db\.1\./)
    assert.match((await manager.trySkep('--node', 'h1', ...restore)).stderr, /"skep service scale db=0"/)

    await powerCut(lab, worker)
    await eventually('h2 is down', async () => (await manager.docker('node', 'ls')).includes('Down'), {
      timeoutMs: 60_000,
    })
    assert.match((await manager.trySkep(...restore)).stderr, /is on h2, which is down: restore it on another node/)
    assert.match(await manager.skep(...restore, '--node', 'h1'), /^Restored data, wal from backup \w+, made on h2/m)
    const [task] = await converged(manager, 'db', 1)
    assert.equal((await hostnames(manager)).get(task?.NodeID ?? ''), 'h1')
    assert.equal(await manager.skep('exec', 'db.1', 'cat', '/data/file', '/wal/file'), 'datawal')
    assert.equal(await manager.docker('volume', 'inspect', '-f', '{{.Labels.team}}', 'data'), 'shop')
  })
})
