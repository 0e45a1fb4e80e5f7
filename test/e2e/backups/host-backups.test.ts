import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { programsFolder } from '../../lab/lab-paths.js'
import { eventually } from '../../support/eventually.js'

describe('backups on a single host', function () {
  this.timeout(180_000)
  let lab: Lab
  let host: LabHost
  let credentials: string[]

  before(async () => {
    lab = await Lab.create({ hosts: 1 })
    host = lab.host(1)
    await host.startDaemon()
    credentials = ['--credentials-file', join(lab.folder, 'credentials')]
    writeFileSync(join(lab.folder, 'credentials'), 'RESTIC_PASSWORD=correct horse\n')
    await host.docker('volume', 'create', 'data')
  })
  after(() => lab?.close())

  it('take their credentials from a file, and bring back a volume that was removed', async () => {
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

  it('end restic with their client, and with the daemon', async () => {
    // restic waits for this key for ever.
    const repository = join(lab.folder, 'stuck')
    mkdirSync(join(repository, 'keys'), { recursive: true })
    writeFileSync(join(repository, 'config'), 'config')
    execFileSync('mkfifo', [join(repository, 'keys', 'a'.repeat(64))])
    const isRestic = (pid: string): boolean => {
      try {
        const read = (name: string): string => readFileSync(`/proc/${pid}/${name}`, 'utf8')
        return read('comm') === 'restic\n' && read('environ').includes(repository)
      } catch {
        return false
      }
    }
    const isRunning = (): boolean => readdirSync('/proc').some(isRestic)
    for (const victim of ['client', 'daemon']) {
      const command = [
        '-H',
        `unix://${host.socketPath}`,
        'volume',
        'backup',
        'data',
        '--to',
        repository,
        ...credentials,
      ]
      const client = host.spawn(process.execPath, [join(programsFolder, 'skep'), ...command], { stdio: 'ignore' })
      const closed = once(client, 'close')
      await eventually('restic runs', isRunning, { timeoutMs: 30_000 })
      if (victim === 'client') client.kill('SIGINT')
      else await host.kill9()
      await eventually(`restic has ended with the ${victim}`, () => !isRunning(), { timeoutMs: 30_000 })
      assert.notEqual((await closed)[0], 0)
    }
  })
})
