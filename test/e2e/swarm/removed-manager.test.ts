import { strict as assert } from 'node:assert'
import type { Lab } from '../../lab/lab.js'
import { joinSwarm, startSwarm } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'
import { eventually } from '../../support/eventually.js'

describe('a manager that was removed while it was off', function () {
  this.timeout(240_000)
  let lab: Lab
  before(async () => void (lab = await startSwarm({ hosts: 3, managers: 3, heartbeat: '2s' })))
  after(() => lab?.close())

  it('is told so when it is back, and not to bring the managers back', async () => {
    const [manager, removed] = [lab.host(1), lab.host(3)]
    await removed.stop()
    await manager.skep('node', 'demote', 'h3')
    await eventually('it is removed', async () => (await manager.trySkep('node', 'rm', '--force', 'h3')).code === 0)
    await removed.startDaemon()
    const readDoctor = async (): Promise<string> => (await removed.trySkep('doctor')).stdout.replace(/\s+/g, ' ')
    await eventually('it is told', async () => /This node was removed from its swarm/.test(await readDoctor()))
    const report = await readDoctor()
    assert.doesNotMatch(report, /managers back|Start the managers/)
    await followAdvice(removed, report, 'doctor/doctor.ts: swarm leave --force')
    await joinSwarm(removed, manager)
    assert.doesNotMatch(await readDoctor(), /PROBLEM/)
  })
})
