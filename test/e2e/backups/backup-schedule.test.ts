import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { BackupStatus } from '#model/data/backup-status.js'
import { converged, printLogs, startSwarm } from '../../lab/swarm.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { createCheapRepository } from '../../support/data/backup-tools.js'
import { eventually } from '../../support/eventually.js'

describe('backups that labels schedule', function () {
  this.timeout(180_000)
  let lab: Lab
  let manager: LabHost
  let worker: LabHost
  const pathOf = (name: string): string => join(lab.folder, name)
  const statusOf = async (host: LabHost, volume: string): Promise<BackupStatus | null> =>
    JSON.parse(await host.skep('volume', 'inspect', '-f', '{{json .Status.Backup}}', volume)) as BackupStatus | null
  const waitFor = (what: string, check: () => Promise<boolean>): Promise<unknown> =>
    eventually(what, check, { timeoutMs: 90_000 })

  /** Writes a file with one service, whose volume has these labels after `skep.backup.`. */
  function writeFile(labels: Record<string, string>, isStack: boolean, others = {}): string {
    const app = { image: 'app', volumes: ['data:/data'] }
    const file = {
      services: { db: isStack ? { ...app, deploy: { placement: { constraints: ['node.role==worker'] } } } : app },
      volumes: {
        data: {
          labels: {
            ...Object.fromEntries(Object.entries(labels).map(([key, value]) => [`skep.backup.${key}`, value])),
            ...others,
          },
        },
      },
      ...(isStack && { secrets: { restic: { file: pathOf('credentials') } } }),
    }
    writeFileSync(pathOf('compose.yml'), JSON.stringify(file))
    return pathOf('compose.yml')
  }

  before(async () => {
    lab = await startSwarm({ hosts: 2, managers: 1 })
    manager = lab.host(1)
    worker = lab.host(2)
    writeFileSync(pathOf('credentials'), 'RESTIC_PASSWORD=correct horse\n')
    await createCheapRepository(pathOf('repository'))
    writeFileSync(pathOf('app.tar'), await busyboxArchive([{ name: 'app', command: ['sleep', '1d'] }]))
    await Promise.all(lab.hosts.map((host) => host.docker('load', '-q', '-i', pathOf('app.tar'))))
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it("follows a stack file without a restart, and shows a worker's failure on the manager", async () => {
    const deploy = (labels: Record<string, string>) =>
      manager.trySkep('stack', 'deploy', '-d', '--resolve-image', 'never', '-c', writeFile(labels, true), 'shop')
    const labels = { schedule: '@every 2s', to: pathOf('repository'), keep: '1', secret: 'restic' }
    assert.equal((await deploy({})).code, 0)
    const [task] = await converged(manager, 'shop_db', 1)
    assert.match((await deploy({ ...labels, keep: '0' })).stderr, /skep\.backup\.keep must be a number from 1/)

    await deploy({ ...labels, to: pathOf('no/disk/here') })
    const fault = /[Tt]he backup of volume shop_data on h2 has failed\..* There is no good backup yet/s
    await waitFor('the manager warns', async () => fault.test((await manager.trySkep('volume', 'ls')).stderr))
    assert.match((await manager.trySkep('doctor')).stdout, fault)
    const metrics = await manager.api('GET', '/metrics')
    assert.match(metrics.body, /^skep_volume_backup_failed\{volume="shop_data",node_name="h2"\} 1$/m)
    assert.equal((await statusOf(worker, 'shop_data'))?.State, 'failed')

    await deploy(labels)
    await waitFor('the warning is gone', async () => (await manager.trySkep('volume', 'ls')).stderr === '')
    assert.match((await manager.trySkep('secret', 'rm', 'shop_restic')).stderr, /in use by the backups of volume/)
    const events = await manager.skep('events', '--since', '1h', '--until', '0s', '--filter', 'event=backup')
    assert.match(events, /volume backup shop_data .*result=failed[^]*volume backup shop_data .*result=done/)

    await deploy({})
    await waitFor('the schedule has ended', async () => (await statusOf(worker, 'shop_data')) === null)
    assert.match(await manager.skep('volume', 'backups', 'shop_data', '--format', '{{.ID}}'), /^[0-9a-f]{8}/)
    assert.equal((await converged(manager, 'shop_db', 1))[0]?.ID, task?.ID)
    assert.equal((await worker.run('grep', ['-rlF', 'correct horse', worker.dataRoot, worker.logPath])).stdout, '')
  })

  it('changes the labels of an existing volume with Compose, and keeps its data', async () => {
    const up = (labels: Record<string, string>, others = {}) =>
      worker.skep('compose', '-p', 'solo', '-f', writeFile(labels, false, others), 'create', '--yes')
    const createdAt = () => worker.docker('volume', 'inspect', '-f', '{{.CreatedAt}}', 'solo_data')
    await up({})
    const before = await createdAt()
    await up({ schedule: '@every 2s', to: pathOf('solo'), 'credentials-file': pathOf('credentials') })
    await waitFor('a backup is made', async () => (await statusOf(worker, 'solo_data'))?.State === 'ok')
    await up({}, { 'skep.max-pause-seconds': '90' })
    assert.match(await worker.docker('volume', 'inspect', 'solo_data'), /"skep.max-pause-seconds": "90"/)
    assert.deepEqual([await statusOf(worker, 'solo_data'), await createdAt()], [null, before])
  })
})
