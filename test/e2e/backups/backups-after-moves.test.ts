import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { backupSeriesLabel } from '#model/data/volume-backup.js'
import { converged, printLogs, startSwarm } from '../../lab/swarm.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { createCheapRepository } from '../../support/data/backup-tools.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { eventually } from '../../support/eventually.js'

describe('the backup of a service at 0 replicas', function () {
  this.timeout(240_000)
  let lab: Lab

  before(async () => {
    lab = await startSwarm({ hosts: 3, managers: 1 })
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('has all its volumes, and continues its series on a third node after a move', async () => {
    const [manager, first, second] = [lab.host(1), lab.host(2), lab.host(3)]
    const [archive, credentials] = [join(lab.folder, 'app.tar'), join(lab.folder, 'credentials')]
    writeFileSync(archive, await busyboxArchive([{ name: 'app', command: ['sleep', '1d'] }]))
    writeFileSync(credentials, 'RESTIC_PASSWORD=correct horse\n')
    await Promise.all(lab.hosts.map((host) => host.docker('load', '-q', '-i', archive)))
    await manager.docker('secret', 'create', 'restic', credentials)
    await manager.docker(
      ...['service', 'create', '-d', '--no-resolve-image', '--name', 'db', '--stop-signal', 'KILL'],
      ...['--constraint', 'node.hostname==h2', '--mount', 'src=data,dst=/data', '--mount', 'src=wal,dst=/wal', 'app'],
    )
    await converged(manager, 'db', 1)
    await manager.skep('exec', 'db.1', 'sh', '-c', 'printf rows >/data/file; printf log >/wal/file')
    await manager.docker('service', 'update', '-d', '--replicas', '0', '--constraint-rm', 'node.hostname==h2', 'db')
    await eventually('the container is gone', async () => (await first.docker('ps', '-aq')) === '', {
      timeoutMs: 60_000,
    })
    await createCheapRepository(join(lab.folder, 'repo'))
    const made = await manager.skep('volume', 'backup', 'data', '--to', join(lab.folder, 'repo'), '--secret', 'restic')
    assert.match(made, /Backed up data, wal on h2/)

    await manager.skep('volume', 'move', 'data', 'h3')
    const seriesOn = (host: LabHost): Promise<string> =>
      host.docker('volume', 'inspect', '-f', `{{index .Labels "${backupSeriesLabel}"}}`, 'data')
    const series = await seriesOn(second)
    await manager.skep('volume', 'restore', 'data', '--node', 'h1')
    assert.equal(await seriesOn(manager), series)
    await manager.docker('service', 'scale', '-d', 'db=1')
    await converged(manager, 'db', 1)
    assert.equal(await manager.skep('exec', 'db.1', 'cat', '/data/file', '/wal/file'), 'rowslog')
  })
})
