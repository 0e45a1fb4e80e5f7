import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { BackupRunJson } from '#model/backups/backup-runs.js'
import { builtDaemon } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { createCheapRepository, resticScript } from '../../support/data/backup-tools.js'
import { eventually } from '../../support/eventually.js'

/** Longer than a node waits for a leader that has stopped asking. */
const leaderlessMs = 45_000

describe("a worker's long backup", function () {
  this.timeout(400_000)
  let lab: Lab
  const pathOf = (name: string): string => join(lab.folder, name)

  before(async () => {
    const daemon = ['sh', '-c', 'PATH=${PWD%/*}/slow-restic:$PATH exec "$@"', 'sh', ...builtDaemon]
    lab = await startSwarm({ hosts: 2, managers: 1, daemon })
    const restic = execFileSync('sh', ['-c', 'command -v restic'], { encoding: 'utf8' }).trim()
    const [slow, starts] = [pathOf('slow'), pathOf('starts')]
    const wait = `case "$*" in *backup*volume=shop_data*)
      [ ! -e ${slow} ] || echo start >>${starts}; while [ -e ${slow} ]; do sleep 0.2; done ;; esac`
    mkdirSync(pathOf('slow-restic'))
    writeFileSync(pathOf('slow-restic/restic'), resticScript(restic, wait), { mode: 0o755 })
    const deploy = { placement: { constraints: ['node.hostname==h2'] } }
    const db = { image: 'busybox', command: ['sleep', '1d'], stop_signal: 'SIGKILL', volumes: ['data:/data'], deploy }
    writeFileSync(pathOf('stack.yml'), JSON.stringify({ services: { db }, volumes: { data: {} } }))
    await lab.host(1).skep('stack', 'deploy', '--detach=false', '-c', pathOf('stack.yml'), 'shop')
    await createCheapRepository(pathOf('repository'))
    writeFileSync(pathOf('credentials'), 'RESTIC_PASSWORD=correct horse\n')
    const files = ['--recovery-file', pathOf('recovery'), '--credentials-file', pathOf('credentials')]
    await lab.host(1).skep('backup', 'setup', pathOf('repository'), ...files)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('goes on while the swarm has no leader, and the next leader completes it', async () => {
    const manager = lab.host(1)
    const waiting = { timeoutMs: 120_000, everyMs: 1_000 }
    const readRun = async (): Promise<BackupRunJson | undefined> =>
      (await manager.getJson<BackupRunJson[]>('/skep/v1/backups/runs')).find(({ Stack }) => Stack === 'shop')
    const before = await readRun()
    await manager.skep('service', 'exec', 'shop_db', 'sh', '-c', 'echo new >/data/row')
    writeFileSync(pathOf('slow'), '')
    const asking = manager.trySkep('backup', 'now', 'shop')
    await eventually('restic has started', () => existsSync(pathOf('starts')), waiting)
    await manager.kill9()
    await asking
    await sleep(leaderlessMs)
    await manager.restart()
    // Nothing shows that the leader has joined the job. If it began the backup again, restic would start in this time.
    await sleep(20_000)
    rmSync(pathOf('slow'))
    await eventually(
      'the backup has ended',
      async () => ((await readRun())?.Served ?? 0) > (before?.Served ?? 0),
      waiting,
    )
    assert.deepEqual([(await readRun())?.Error, readFileSync(pathOf('starts'), 'utf8')], ['', 'start\n'])
    await manager.skep('backup', 'cp', 'shop', 'db:/data/row', pathOf('row'))
    assert.equal(readFileSync(pathOf('row'), 'utf8'), 'new\n')
  })
})
