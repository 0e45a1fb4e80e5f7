import { strict as assert } from 'node:assert'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { printLogs, startLab } from '../../lab/swarm.js'

describe('the main path of backups', function () {
  this.timeout(180_000)
  let lab: Lab
  let host: LabHost

  before(async () => {
    lab = await startLab(1)
    host = lab.host(1)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('takes the credentials from a file, and brings back a volume that was removed', async () => {
    const credentials = ['--credentials-file', join(lab.folder, 'credentials')]
    writeFileSync(join(lab.folder, 'credentials'), 'RESTIC_PASSWORD=correct horse\n')
    await host.docker('volume', 'create', 'data')
    const repository = join(lab.folder, 'repository')
    const file = join(await host.docker('volume', 'inspect', '-f', '{{.Mountpoint}}', 'data'), 'file')
    writeFileSync(file, 'content')
    const refused = await host.trySkep('volume', 'backup', 'data', '--to', repository, '--secret', 'restic')
    assert.match(refused.stderr, /use --credentials-file/)
    await host.skep('volume', 'backup', 'data', '--to', repository, ...credentials)
    await host.docker('volume', 'rm', 'data')
    const from = ['data', '--from', repository, ...credentials]
    assert.match(await host.skep('volume', 'backups', ...from), /^[0-9a-f]{8} +\S+Z +data +\S+ +h1 +manual +own$/m)
    const early = await host.trySkep('volume', 'restore', ...from, '--at', '2020-01-01T02:00+02:00')
    assert.match(early.stderr, /no backup up to 2020-01-01T00:00:00.000Z/)
    assert.equal(early.code, 1)
    await host.skep('volume', 'restore', ...from)
    assert.equal(readFileSync(file, 'utf8'), 'content')
  })
})
