import { strict as assert } from 'node:assert'
import { ExpiryClock } from '#base/clock-watch.js'
import { withBackup } from '#manager/data/rules/recorded-backups.js'
import { certificateStatuses } from '#manager/http/status.js'
import { alertLoop } from '#manager/monitoring/alerts/alert-loop.js'
import { keyFaults } from '#manager/monitoring/problems/key-faults.js'
import { defaultKeyLifetimeMs } from '#model/access/user.js'
import { isFlapping } from '#model/hosts/outages.js'
import { systemClock } from '#sys/system-clock.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { AgedSwarm } from '#test/support/cluster/aged-swarm.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { eventually } from '#test/support/eventually.js'
import { CertificateFixture, ownPem } from '../http/fixture.js'
import { AlertSwarm } from './alerts/alert-swarm.js'
import { WatchedSwarm } from './problems/fixture.js'

const hourMs = 3_600_000
const fiveYearsMs = 5 * 365 * 24 * hourMs

describe('a clock that was wrong by years', function () {
  this.timeout(60_000)

  it('leaves no private name with a certificate of the wrong time', async () => {
    await using swarm = await CertificateFixture.start()
    await swarm.route('web', 'app.internal=80')
    let issued = await swarm.issued('app.internal')
    for (const byMs of [fiveYearsMs, -fiveYearsMs, -fiveYearsMs, fiveYearsMs]) {
      swarm.setClock(byMs)
      issued = await swarm.issued('app.internal', issued)
      assert.ok(issued.notBeforeMs < swarm.clock.nowMs() && swarm.clock.nowMs() < issued.notAfterMs)
    }
  })

  it("is named if a user's certificate seems not to be valid yet", async () => {
    await using swarm = await CertificateFixture.start()
    await swarm.setSecret('own', await ownPem('a.com'))
    await swarm.route('web', 'a.com=80 cert=own')
    const [status] = certificateStatuses(swarm.store.view(), swarm.clock.nowMs() - fiveYearsMs)
    assert.match(status?.Error ?? '', /valid from .* but the manager's clock shows/)
  })

  it('keeps no problem from becoming an alert, and no alert from ending', async () => {
    await using swarm = await WatchedSwarm.start(2)
    const { manager } = swarm
    const heard: string[] = []
    await using loop = alertLoop({
      ...manager.deps,
      alertSender: {
        async send(_, { alerts }) {
          for (const { status, id, sinceMs } of alerts)
            heard.push(`${status} ${id}${sinceMs > manager.clock.nowMs() ? ' from the future' : ''}`)
        },
      },
      confirmLead: () => Promise.resolve(),
      areProblemsCurrent: () => true,
    })
    loop.start()
    await manager.store.update((tx) =>
      tx.create('alertChannel', { id: 'ops', name: 'ops', url: 'https://example.test', isHeartbeat: false }),
    )
    const full = [{ Check: 'disk', Code: 'disk-filling', Level: 'problem', Message: 'full' }] as const
    await manager.setClock(fiveYearsMs)
    swarm.findings.set('n1', [...full])
    await swarm.pass(110)
    assert.deepEqual(heard.splice(0), ['firing disk-filling/n1'])
    swarm.findings.delete('n1')
    swarm.findings.set('n2', [...full])
    await swarm.pass(15)
    await manager.setClock(-fiveYearsMs)
    await swarm.pass(110)
    assert.deepEqual(heard.sort(), ['firing disk-filling/n2', 'resolved disk-filling/n1'])
  })

  it('is named as the cause of an unreachable manager', async () => {
    await using swarm = await WatchedSwarm.start(2)
    const { manager } = swarm
    const managerStatus = { raftId: 1, address: 'h:2377', leader: false, reachability: 'unreachable' } as const
    await manager.setNode('n2', (node) => ({ ...node, managerStatus }))
    swarm.aheadMs.set('n2', -fiveYearsMs)
    await swarm.pass(40)
    const { message, remedy } = swarm.row('manager-unreachable/n2')
    assert.match(`${message} ${remedy}`, /Its clock is 5 years behind the leader's.* Synchronize the clocks/)
    assert.match(swarm.row('clocks-differ').message, /n1 is 5 years ahead of n2/)
  })

  it('is named by a manager that has no leader because of it', async () => {
    await using swarm = new AgedSwarm()
    await swarm.found(['manager'])
    const [right, wrong] = [swarm.host(1), swarm.host(2)]
    await swarm.offFor(-10, [wrong])
    await right.off()
    await wrong.on({ ...systemClock, nowMs: () => systemClock.nowMs() + 240 * hourMs })
    await right.on()
    await eventually('a handshake has failed', () => right.member.findDateFault())
    const { stderr } = await right.skep(['node', 'ls'])
    assert.match(
      stderr,
      /does not have a leader\. The certificate of the manager at .* is not valid yet .* which is ahead/,
    )
  })

  it('does not stretch a silence', async () => {
    await using swarm = await AlertSwarm.start()
    swarm.clock.setWall(fiveYearsMs)
    await swarm.control.silenceAlerts('node/h2', hourMs)
    swarm.clock.setWall(-fiveYearsMs)
    await swarm.open('node/h2')
    assert.deepEqual(await swarm.pass(90), ['ops: firing node/h2'])
  })

  it('leaves no crash loop, no last backup and no unnoticed key in the future', async () => {
    const { store, clock } = createTestStore()
    const nowMs = clock.nowMs()
    const aheadMs = nowMs + fiveYearsMs
    const outagesMs = [aheadMs, aheadMs + 60_000, aheadMs + 120_000]
    assert.deepEqual([isFlapping(outagesMs, aheadMs + 130_000), isFlapping(outagesMs, nowMs)], [true, false])

    const backup = (id: string, timeMs: number) => ({ repository: '/r', secret: 's', series: '', id, timeMs })
    assert.equal(withBackup({ last: backup('wrong', aheadMs) }, backup('right', nowMs), nowMs).last?.id, 'right')

    const keys = [{ id: 'a'.repeat(64), createdAtMs: aheadMs, expiresAtMs: aheadMs + defaultKeyLifetimeMs }]
    await store.update((tx) => tx.create('user', { id: 'ada', role: 'admin', stacks: [], keys, invitations: [] }))
    assert.match(keyFaults(store.view(), nowMs)[0]?.message ?? '', /is dated .* expires too late/)
    assert.deepEqual(keyFaults(store.view(), aheadMs), [])
  })

  it('deletes nothing for six hours, while a steady clock deletes in time', async () => {
    const clock = new ManualClock()
    const expiries = new ExpiryClock(clock)
    const [soonMs, laterMs] = [clock.nowMs() + hourMs, clock.nowMs() + 100 * hourMs]
    const look = (): boolean[] => [expiries.hasPassed(soonMs), expiries.hasPassed(laterMs)]
    await clock.advance(hourMs - 1)
    assert.deepEqual(look(), [false, false])
    await clock.advance(8 * hourMs)
    assert.deepEqual(look(), [true, false])
    clock.setWall(fiveYearsMs)
    assert.deepEqual([expiries.hasPassed(laterMs), new ExpiryClock(clock).hasPassed(laterMs)], [false, false])
    await clock.advance(6 * hourMs - 1)
    assert.equal(expiries.hasPassed(laterMs), false)
    await clock.advance(1)
    assert.deepEqual(look(), [true, true])
  })
})
