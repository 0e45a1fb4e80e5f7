import { strict as assert } from 'node:assert'
import { existsSync, mkdirSync, statfsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'
import { createCheapRepository } from '../../support/data/backup-tools.js'
import { eventually } from '../../support/eventually.js'

/** Each test goes on with the stack of the one before. */
describe("another version on a stack's data", function () {
  this.timeout(300_000)
  this.bail(true)
  let lab: Lab
  let host: LabHost
  const pathOf = (name: string): string => join(lab.folder, 'shop', name)
  const exec = (script: string) => host.skep('service', 'exec', 'shop_db', 'sh', '-c', script)

  /** The program saves a last row when it stops. */
  function writeVersion(start: string): void {
    const program = `set -e; ${start}; trap 'echo stop >> /db/rows; exit' TERM; touch /dev/shm/ready; sleep 1d & wait`
    const db = {
      build: '.',
      volumes: ['db:/db'],
      expose: [5432],
      healthcheck: { test: 'test -e /dev/shm/ready', interval: '200ms', start_period: '30s' },
      deploy: { update_config: { monitor: '1s' } },
    }
    writeFileSync(pathOf('Dockerfile'), `FROM busybox\nCMD ${JSON.stringify(['sh', '-c', program])}\n`)
    writeFileSync(pathOf('compose.yml'), JSON.stringify({ services: { db }, volumes: { db: {} } }))
  }
  async function skep(code: number, command: string, ...words: string[]): Promise<string> {
    const { stdout, stderr, ...outcome } = await host.trySkep(command, '-f', pathOf('compose.yml'), ...words)
    assert.equal(outcome.code, code, stdout + stderr)
    return stdout + stderr
  }
  async function readMoment(id: string | undefined, path: string): Promise<string> {
    await host.skep('backup', 'cp', '--at', id ?? '', 'shop', `db:${path}`, join(lab.folder, `from-${id}`))
    return host.runOk('cat', [join(lab.folder, `from-${id}`)])
  }

  before(async () => {
    lab = await startSwarm({ hosts: 1, managers: 1, disks: [{ fileSystem: 'ext4', bytes: 2 ** 29 }] })
    host = lab.host(1)
    mkdirSync(pathOf(''))
    // This version does not start on converted files.
    writeVersion('test ! -e /db/converted')
    await skep(0, 'deploy')
    await exec('echo honey > /db/rows')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('that never becomes ready goes back with its volume, and leaves what it wrote as a moment', async () => {
    writeVersion('mv /db/rows /db/converted; exit 3')
    assert.match(await skep(1, 'deploy'), /rolled back to revision 1/)
    assert.equal(await exec('ls /db; cat /db/rows'), 'rows\nhoney\nstop')
    assert.match(await readMoment('before-3', '/db/converted'), /^honey\nstop\s*$/)
  })

  it('keeps the volume if a container that is gone has written to it meanwhile', async () => {
    writeVersion('touch /db/waits; until test -e /db/guest; do sleep 0.1; done; exit 3')
    const deployment = skep(1, 'deploy')
    const script = 'until test -e /db/waits; do sleep 0.1; done; touch /db/guest'
    await eventually('the new version runs', async () => existsSync(join(host.dataRoot, 'volumes/shop_db/_data/waits')))
    await host.skep('run', '--rm', '--network=none', '-v', 'shop_db:/db', 'busybox', 'sh', '-c', script)
    await deployment
    assert.equal(await exec('ls /db/guest; rm /db/guest /db/waits'), '/db/guest')
  })

  it('that "compose run" starts has a moment before it', async () => {
    writeVersion('true')
    const report = await skep(0, 'compose', 'run', '-T', 'db', 'rm', '/db/rows')
    assert.equal(await exec('ls /db'), '')
    await followAdvice(host, report, 'stack-moment.ts: restore --at', { add: ['--yes'] })
    assert.match(await exec('cat /db/rows'), /^honey/)
  })

  it('that has migrated by "compose run", and then fails, is taken back by the moment before that command', async () => {
    writeVersion('exit 3')
    await skep(0, 'compose', 'run', '-T', 'db', 'mv', '/db/rows', '/db/converted')
    await followAdvice(host, await skep(1, 'deploy'), 'stack-moment.ts: restore --at', { add: ['--yes'] })
    assert.match(await exec('cat /db/rows'), /^honey/)
  })

  it('that fails with "failure_action: rollback" leaves a moment of what it wrote', async () => {
    const args = ['--update-failure-action=rollback', '--update-monitor=20s', '--entrypoint']
    await host.trySkep('service', 'update', ...args, 'sh -c "echo wrong >/db/failed; exit 3"', 'shop_db')
    const moments = await host.skep('restore', 'shop')
    const id = /^(\w+) .*before the rollback of revision/m.exec(moments)?.[1] ?? assert.fail(moments)
    assert.match(await readMoment(id, '/db/failed'), /^wrong/)
    await eventually('the earlier version runs', () => exec('rm /db/failed').then(() => true))
  })

  it('that "service run" starts leaves its own files in the bin', async () => {
    await host.skep('service', 'run', '--share-volumes', 'shop_db', 'sh', '-c', 'echo sum >/report')
    await eventually('they come back', () => host.skep('volume', 'restore', 'files.shop_db.run').then(() => true))
    const mount = ['-v', 'files.shop_db.run:/old']
    assert.equal(await host.skep('run', '--rm', '--network=none', ...mount, 'busybox', 'cat', '/old/report'), 'sum')
    await host.skep('volume', 'rm', '--purge', 'files.shop_db.run')
  })

  it('is refused while its external volume is missing', async () => {
    const [file, db] = [pathOf('other.yml'), { image: 'busybox', volumes: ['rows:/db'] }]
    writeFileSync(file, JSON.stringify({ services: { db }, volumes: { rows: { external: true, name: 'old_rows' } } }))
    const plan = () => host.trySkep('deploy', '--plan', '-f', file, 'other')
    const refused = await plan()
    assert.equal(refused.code, 1)
    assert.match(refused.stdout + refused.stderr, /external volume old_rows of db is missing on h1/)
    await host.skep('volume', 'create', 'old_rows')
    assert.equal((await plan()).code, 2)
  })

  it('does not start without room for a snapshot, also with --yes', async () => {
    const { bavail, bsize } = statfsSync(host.dataRoot)
    await exec(`head -c ${Math.floor(0.6 * bavail * bsize)} /dev/urandom > /db/large`)
    writeVersion('rm -f /db/rows')
    assert.match(await skep(1, 'deploy', '--yes'), /snapshot[^]*--yes does not agree/)
    assert.match(await exec('cat /db/rows'), /^honey/)
  })

  it('starts after a backup then, which has the last write, and can be restored on that disk', async () => {
    const [repository, credentials] = ['repository', 'restic.env'].map((name) => join(lab.folder, name))
    await createCheapRepository(repository ?? '')
    writeFileSync(credentials ?? '', 'RESTIC_PASSWORD=correct horse\n')
    const files = ['--credentials-file', credentials ?? '', '--recovery-file', join(lab.folder, 'recovery')]
    await host.skep('backup', 'setup', repository ?? '', ...files)
    await exec('echo wax >> /db/rows')
    assert.match(await skep(2, 'deploy', '--plan'), /a backup of shop_db is made first/)
    await skep(0, 'deploy')
    assert.equal(await exec('ls /db'), 'large')
    const newest = (await host.skep('stack', 'history', '--format', '{{.Number}}', 'shop')).split('\n').at(-1) ?? ''
    const id = /--at (\w{12})/.exec(await host.skep('stack', 'history', 'shop', newest))?.[1]
    const restore = () => host.trySkep('restore', 'shop', '--at', id ?? '', '--yes')
    const { stderr: refusal } = await restore()
    await followAdvice(host, refusal, 'return-to-moment.ts: backup now')
    await followAdvice(host, refusal, 'return-to-moment.ts: stack rm --volumes')
    const { code, stderr } = await restore()
    assert.equal(code, 0, stderr)
    assert.match(await exec('cat /db/rows'), /^honey[^]*wax/)
  })
})
