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
