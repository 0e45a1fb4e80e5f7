import { strict as assert } from 'node:assert'
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { allWell, powerCut } from '../../lab/faults.js'
import { printLogs } from '../../lab/swarm.js'
import type { LabHost } from '../../lab/lab-host.js'
import { backupToolOrSkip, s3Credentials, s3ServerArguments } from '../../support/data/backup-tools.js'
import { DatabaseLab } from '../../support/data/database-lab.js'
import { eventually } from '../../support/eventually.js'
import { waitUntilSetAside } from '../../support/data/promotions.js'

/** The second test goes on with the database of the first. */
describe('backups to S3, with PostgreSQL under pgbench', function () {
  this.timeout(300_000)
  let database: DatabaseLab
  let server: ChildProcess | undefined
  let repository: string

  before(async function () {
    const rclone = backupToolOrSkip(this, 'rclone')
    database = await DatabaseLab.start({ disks: [undefined, { fileSystem: 'ext4' }, { fileSystem: 'xfs' }] })
    const { lab, manager } = database
    mkdirSync(join(lab.folder, 's3'))
    const address = `${lab.outside.ipv4}:9000`
    server = lab.outside.spawn(rclone, s3ServerArguments(join(lab.folder, 's3'), address), { stdio: 'ignore' })
    await eventually('S3 answers', () => manager.runOk('curl', ['-s', '--noproxy', '*', `http://${address}`]), {
      timeoutMs: 60_000,
    })
    repository = `s3:http://${address}/backups`
    writeFileSync(join(lab.folder, 'credentials'), s3Credentials)
    await manager.docker('secret', 'create', 'restic', join(lab.folder, 'credentials'))
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(database.lab)
  })
  after(async () => {
    if (server?.kill('SIGKILL')) await once(server, 'close')
    await database?.close()
  })

  const run = (verb: string, ...flags: string[]): Promise<string> =>
    database.manager.skep(
      'volume',
      verb,
      'pgdata',
      verb === 'backup' ? '--to' : '--from',
      repository,
      '--secret',
      'restic',
      ...flags,
    )

  async function loseAndRestore(home: LabHost, other: LabHost): Promise<void> {
    const { lab, manager, load } = database
    const time = /as of (\S+)\.$/.exec(await run('backup'))?.[1] ?? assert.fail('the backup names no time')
    await database.assertIntactOn(home)
    await powerCut(lab, home)
    const isDown = async (): Promise<boolean> =>
      (await manager.docker('node', 'inspect', '-f', '{{.Status.State}}', home.name)) === 'down'
    await eventually('the host is down', isDown, { timeoutMs: 60_000 })
    assert.equal((await run('backups', '--format', '{{.Time}}')).split('\n').at(-1), time)
    assert.ok((await run('restore', '--node', other.name)).includes(`made on ${home.name}, as of ${time}`))
    assert.equal((await database.databaseHost()).name, other.name)
    await load.waitForTransactions()
    await load.assertIntact({ lostSinceMs: Date.parse(time) })
    // The host returns with its outdated volume.
    await home.startDaemon()
    await waitUntilSetAside(home)
    await allWell(manager, 60_000)
    await database.assertIntactOn(other)
  }

  it('restores on xfs what a killed host had on ext4', () => loseAndRestore(database.lab.host(2), database.lab.host(3)))

  it('restores on ext4 what a killed host had on xfs', () => loseAndRestore(database.lab.host(3), database.lab.host(2)))
})
