import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { StackRestoreJson } from '#model/backups/restore-requests.js'
import type { StackMomentJson } from '#model/backups/stack-moment.js'
import { powerCut } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { quickService } from '../../support/sources/lab-forge.js'

describe('the restore of a snapshot whose host dies while the tasks stop', function () {
  this.timeout(400_000)
  let lab: Lab

  before(async () => (lab = await startSwarm({ hosts: 3, managers: 3, heartbeat: '5s' })))
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 25)
  })
  after(() => lab?.close())

  it('fails, and a stack with x-failover goes on with its standby copy', async () => {
    const manager = lab.host(1)
    const patiently = { timeoutMs: 120_000, everyMs: 500 }
    const inDatabase = (line: string) => manager.skep('service', 'exec', 'shop_db', 'sh', '-c', line)
    const file = join(lab.folder, 'shop.yml')
    const db = quickService({ volumes: ['rows:/data'], stop_signal: 'CONT', stop_grace_period: '20s' })
    writeFileSync(file, JSON.stringify({ 'x-failover': true, services: { db }, volumes: { rows: {} } }))
    for (const name of ['h1', 'h2']) await manager.skep('node', 'update', '--availability', 'pause', name)
    await manager.skep('deploy', '--file', file, 'shop')
    for (const name of ['h1', 'h2']) await manager.skep('node', 'update', '--availability', 'active', name)
    await inDatabase('echo monday >/data/row')
    await manager.skep('stack', 'snapshot', 'shop')
    await inDatabase('echo tuesday >/data/row')
    const writtenMs = Date.now()
    const listMoments = async (): Promise<StackMomentJson[]> =>
      (await manager.getJson<{ Moments: StackMomentJson[] }>('/skep/v1/stacks/shop/moments')).Moments
    const isCovered = async (): Promise<boolean> =>
      (await listMoments()).some(({ Kind, Time }) => Kind === 'standby' && Date.parse(Time) > writtenMs) &&
      /back by itself/.test((await manager.trySkep('status', 'shop')).stdout)
    await eventually('the standby copy has the row, and would be promoted', isCovered, patiently)

    const { ID: id } = (await listMoments()).find(({ Kind }) => Kind === 'snapshot') ?? assert.fail()
    const restoring = manager.trySkep('restore', '--yes', 'shop', '--at', id)
    const isStopping = async (): Promise<boolean> =>
      (await manager.getJson<StackRestoreJson>('/skep/v1/stacks/shop/restore')).Phase === 'stopping'
    await eventually('the tasks stop', isStopping, patiently)
    await powerCut(lab, lab.host(3))
    const { code, stdout, stderr } = await restoring
    assert.equal(code, 1, stdout + stderr)
    assert.match(stderr, /Stack shop was not restored\. .* h3 went down, so the stack has failed over/i)
    assert.equal(await inDatabase('cat /data/row'), 'tuesday')
  })
})
