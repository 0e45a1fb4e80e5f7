import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { StackRestoreJson } from '#model/backups/restore-requests.js'
import { powerCut } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import { joinSwarm, printLogs, startLab } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { quickService } from '../../support/sources/lab-forge.js'

describe('the restore of a backup whose host dies while the tasks stop', function () {
  this.timeout(300_000)
  let lab: Lab

  before(async () => (lab = await startLab(2)))
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 25)
  })
  after(() => lab?.close())

  it('goes on with the other host, and its command ends well', async () => {
    const manager = lab.host(1)
    const inDatabase = (line: string) => manager.skep('service', 'exec', 'shop_db', 'sh', '-c', line)
    await manager.skep('swarm', 'init', '--availability', 'pause', '--dispatcher-heartbeat', '2s')
    await joinSwarm(lab.host(2), manager)
    const file = join(lab.folder, 'shop.yml')
    const db = quickService({ volumes: ['rows:/data'], stop_signal: 'CONT', stop_grace_period: '20s' })
    writeFileSync(file, JSON.stringify({ services: { db }, volumes: { rows: {} } }))
    await manager.skep('deploy', '--file', file, 'shop')
    await manager.skep('node', 'update', '--availability', 'active', 'self')
    await inDatabase('echo monday >/data/row')
    const recoveryFile = join(lab.folder, 'recovery.txt')
    await manager.skep('backup', 'setup', join(lab.folder, 'repository'), '--recovery-file', recoveryFile)
    await inDatabase('echo tuesday >/data/row')

    const restoring = manager.trySkep('backup', 'restore', '--yes', 'shop')
    const isStopping = async (): Promise<boolean> =>
      (await manager.getJson<StackRestoreJson>('/skep/v1/stacks/shop/restore')).Phase === 'stopping'
    await eventually('the tasks stop', isStopping, { timeoutMs: 90_000 })
    await powerCut(lab, lab.host(2))
    const { code, stdout, stderr } = await restoring
    assert.equal(code, 0, stdout + stderr)
    assert.equal(await inDatabase('cat /data/row'), 'monday')
  })
})
