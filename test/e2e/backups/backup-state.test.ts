import { strict as assert } from 'node:assert'
import { mkdirSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { initSwarm, printLogs, startLab } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'
import { createCheapRepository } from '../../support/data/backup-tools.js'
import { listFindings, readRefusal, waitForProblem, waitUntilResolved } from '../../support/data/data-problems.js'
import { addLabUser } from '../../support/hosts/lab-users.js'

/** Each test goes on where the one before has ended. */
describe('what skep says about the backups of a stack', function () {
  this.timeout(240_000)
  this.bail(true)
  let lab: Lab
  let host: LabHost
  const pathOf = (name: string): string => join(lab.folder, name)
  const readStatus = async (): Promise<string> => (await host.trySkep('status', 'shop')).stdout.replace(/\s+/g, ' ')

  before(async () => {
    lab = await startLab(1)
    host = lab.host(1)
    await Promise.all([initSwarm(host), createCheapRepository(pathOf('repository'))])
    writeFileSync(pathOf('restic.env'), 'RESTIC_PASSWORD=correct horse\n')
    mkdirSync(pathOf('project'))
    const db = {
      image: 'busybox',
      command: 'sleep 1d',
      stop_signal: 'SIGKILL',
      volumes: ['rows:/data'],
      deploy: { update_config: { monitor: '1s' } },
      'x-backup-check': 'test -e /data/row',
    }
    writeFileSync(pathOf('project/compose.yml'), JSON.stringify({ services: { db }, volumes: { rows: {} } }))
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 10)
  })
  after(() => lab?.close())

  it('names data without a backup, but not to the users of other stacks', async () => {
    const words = ['deploy', '-f', pathOf('project/compose.yml'), 'shop']
    const { stdout: planned } = await host.trySkep(...words, '--plan')
    await host.skep(...words)
    assert.match(planned, /^note: no backup protects shop_rows: run "skep backup setup"$/m)
    assert.match(await readStatus(), /note no backup of shop_rows: .*WARNING shop has no backup of shop_rows\./)
    const env = (await addLabUser(host, 'vera', 'deployer', ['blog'])).env(host)
    const { stdout } = await host.runSkep(['doctor'], { env })
    assert.match(stdout, /^Host /)
    assert.doesNotMatch(stdout, /shop/)
  })

  it("ends that warning with the setup, and warns of a repository on the host's own disk", async () => {
    const warning = await waitForProblem(host, 'shop', 'backup-missing')
    await followAdvice(host, warning, 'missing-backup-faults.ts: backup setup --recovery-file', {
      fill: { FILE: pathOf('recovery'), REPOSITORY: pathOf('repository') },
      add: ['--credentials-file', pathOf('restic.env')],
    })
    await waitUntilResolved(host, 'shop', 'backup-missing')
    await waitForProblem(host, '', 'backup-on-same-host', /the swarm and its stacks/)
    assert.match(
      await readStatus(),
      /but on the same host\) undo no snapshot yet last backup (today|on \w+) at \d\d:\d\d/,
    )
    assert.match((await host.api('GET', '/metrics')).body, /^skep_swarm_backup_failed(\{\})? 0$/m)
  })

  it('reports a failed test', async () => {
    assert.match(await readRefusal(host, 'backup', 'test', 'shop'), /check/)
    assert.match(await readStatus(), /last test: FAILED .*PROBLEM The backup of stack shop failed its test/)
    await host.skep('service', 'exec', 'shop_db', 'touch', '/data/row')
  })

  it('reports a lost repository as one problem, until a backup succeeds', async () => {
    renameSync(pathOf('repository'), pathOf('unmounted'))
    await readRefusal(host, 'backup', 'now')
    const problem = await waitForProblem(host, '', 'backup-late')
    assert.equal((await listFindings(host, '', 'backup-late')).length, 1)
    assert.match(await readStatus(), /BACKUP FAILED/)
    renameSync(pathOf('unmounted'), pathOf('repository'))
    await followAdvice(host, problem, 'stack-backup-faults.ts: backup now')
    await waitUntilResolved(host, '', 'backup-late')
  })

  it('shows when the backup was restored, once a test has passed', async () => {
    await followAdvice(host, await waitForProblem(host, 'shop', 'backup-test-failed'), 'restore-faults.ts: backup test')
    await waitUntilResolved(host, 'shop', 'backup-test-failed')
    assert.match(await readStatus(), /restored (today|on \w+), in \d+ s/)
  })
})
