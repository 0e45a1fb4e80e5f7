import { strict as assert } from 'node:assert'
import { cp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import type { Clock } from '#base/clock.js'
import { managerUnlockKey } from '#manager/trust/keys/unlock-key.js'
import type { NodeRole } from '#model/node.js'
import { SwarmStateFile } from '#node/state-file.js'
import { createCsr } from '#pki/csr.js'
import { splitPem } from '#pki/root-ca.js'
import { systemClock } from '#sys/system-clock.js'
import { ConnectionPool } from '#wire/grpc/grpc-client.js'
import { fixedIdentity } from '#wire/grpc/tls-identity.js'
import { caService } from '#wire/services/ca-service.js'
import { healthService } from '#wire/services/health-service.js'
import { clientOf } from '#wire/transport.js'
import { followAdvice } from '../../support/advice.js'
import { AgedSwarm, dayMs, type LoopbackHost } from '../../support/cluster/aged-swarm.js'
import { loopbackOptions } from '../../support/cluster/loopback-node.js'
import { eventually } from '../../support/eventually.js'

describe('a node whose certificate has ended', function () {
  this.timeout(90_000)
  let swarm: AgedSwarm
  beforeEach(() => void (swarm = new AgedSwarm()))
  afterEach(() => swarm[Symbol.asyncDispose]())

  const allAreBack = (): Promise<unknown> => Promise.all(swarm.hosts.map((host) => host.isBack()))
  const certificateEvents = (host: LoopbackHost): string[] =>
    swarm.leader.store
      .view()
      .list('event')
      .flatMap(({ event }) => (event.id === host.id && event.attributes['certificate.new']) || [])

  async function setRole(host: LoopbackHost, role: NodeRole): Promise<void> {
    await eventually(`${host.name} is to be a ${role}`, async () => {
      const { meta, spec } = swarm.stored(host)
      await swarm.leader.control.updateNode(host.id, meta.version, { ...spec, role })
      return true
    })
    await eventually('the managers have done their part', () => swarm.stored(host).certificate.role === role)
  }

  it('returns with all others within the grace, in any order, also with autolock', async () => {
    await swarm.found(['manager', 'manager', 'worker'], (spec) => (spec.encryption = { autoLockManagers: true }))
    const unlockKey = must(managerUnlockKey(await swarm.leader.control.getCluster()), 'there is an unlock key')
    const boot = async (n: number): Promise<void> => {
      await swarm.host(n).on()
      await swarm.host(n).node.unlock(unlockKey)
    }
    await swarm.offFor(355)
    await swarm.host(4).on()
    await swarm.host(4).error(/certificate expired at .* once a manager answers/)
    await boot(3)
    await swarm.host(3).error(/once a second manager answers. Start the other managers, and unlock them/)
    await swarm.host(4).error(/once the managers have a leader/)
    assert.ok(!swarm.host(3).member.identity.isValid, 'a manager signs nothing for itself')
    await boot(2)
    await swarm.host(2).isBack()
    await boot(1)
    await allAreBack()
    for (const host of swarm.hosts) {
      assert.deepEqual(swarm.stored(host).spec.labels, { rack: host.name })
      assert.equal(host.member.identity.role, host === swarm.host(4) ? 'worker' : 'manager')
      assert.deepEqual(certificateEvents(host), ['renewed'])
    }
  })

  it('returns with all others after the grace, by one command on one manager', async () => {
    await swarm.found(['manager', 'manager', 'worker'])
    await swarm.offFor(400)
    for (const host of swarm.hosts) await host.on()
    const second = swarm.host(2)
    await second.error(/away for too long/)
    const { stderr } = await second.skep(['node', 'ls'])
    const output = await followAdvice(second.skep, stderr, 'lockout.ts: swarm ca --readmit')
    assert.match(output, /^Readmitted h1, h2, h3, h4\./)
    await allAreBack()
    assert.equal((await second.skep(['swarm', 'ca', '--readmit', 'all'])).stdout, 'No node needs a readmission.\n')
  })

  it('waits for an admin after the grace, and can do nothing with its certificate until then', async () => {
    await swarm.found(['worker', 'worker'])
    const [manager, named, other] = [swarm.host(1), swarm.host(2), swarm.host(3)]
    await swarm.offFor(361, [named, other])
    await named.on()
    const text = await named.error(/away for too long/)

    using pool = new ConnectionPool(fixedIdentity(named.member.identity.current()), systemClock)
    const connection = pool.to(manager.member.state.advertiseAddress)
    await assert.rejects(clientOf(healthService, connection).check({ service: '' }), { kind: 'unauthorized' })
    const renewal = { csrPem: (await createCsr()).csrPem, token: '', availability: '' } as const
    await assert.rejects(clientOf(caService, connection).issueNodeCertificate(renewal), { kind: 'unauthorized' })
    assert.match((await named.skep(['swarm', 'ca', '--readmit', 'h2'])).stderr, /not a swarm manager/)
    assert.match((await manager.skep(['swarm', 'ca', '--readmit', 'h3', '--readmit', 'h9'])).stderr, /h9 not found/)
    assert.match((await manager.skep(['swarm', 'ca', '--readmit', 'h1'])).stdout, /^h1 is within its grace/)
    assert.match((await manager.skep(['swarm', 'ca', '--readmit', 'h3', '--rotate'])).stderr, /conflicting options/)

    await followAdvice(manager.skep, text, 'lockout.ts: swarm ca --readmit')
    await named.isBack()
    assert.deepEqual(certificateEvents(named), ['readmitted', 'renewed'])
    await other.on()
    await other.error(/away for too long/)
  })

  it('returns as a worker if it was demoted, and not at all if it was removed', async () => {
    await swarm.found(['manager', 'manager'])
    const [demoted, removed] = [swarm.host(2), swarm.host(3)]
    await swarm.offFor(100, [removed])
    await setRole(removed, 'worker')
    await swarm.leader.control.removeNode(removed.id, true)
    await swarm.leader.store.update((tx) => {
      tx.update('cluster', { ...must(tx.list('cluster')[0], 'a cluster'), blacklistedCertificates: {} })
    })
    await setRole(demoted, 'worker')
    await eventually('it has taken that role', () => swarm.stored(demoted).observedRole === 'worker')
    await setRole(demoted, 'manager')
    await eventually('it votes', () => swarm.stored(demoted).managerStatus?.reachability === 'reachable')
    await swarm.offFor(100, [demoted]).then(() => removed.on())
    // The only manager that runs has no leader, and has heard of the removal.
    await removed.error(/once the managers have a leader/)
    await demoted.on()
    await demoted.isBack()
    const text = await removed.error(/not a member of the swarm any more/)
    assert.match((await removed.skep(['swarm', 'ca', '--readmit', 'all'])).stderr, /not a member/)
    assert.ok(!removed.member.identity.isValid)
    await followAdvice(removed.skep, text, 'lockout.ts: swarm leave --force')
    const joinToken = (await swarm.leader.control.getCluster()).rootCa.joinTokens.manager
    const remoteAddrs = [swarm.host(1).member.state.advertiseAddress]
    await removed.node.join({ ...(await loopbackOptions()), remoteAddrs, joinToken })
    removed.id = removed.member.identity.nodeId
    await eventually('the new node votes', () => swarm.stored(removed).managerStatus?.reachability === 'reachable')

    await swarm.offFor(100, [demoted])
    await setRole(demoted, 'worker')
    await demoted.on()
    const roles = new Set<NodeRole>()
    demoted.member.identity.onChange(() => roles.add(demoted.member.identity.role))
    await demoted.isBack()
    await eventually('its manager has ended', () => !demoted.member.manager)
    assert.deepEqual([...roles], ['worker'])
  })

  it('returns during a rotation of the root and lets it end, but an old copy of its disk does not return', async () => {
    await swarm.found(['worker', 'worker'])
    const [worker, last] = [swarm.host(2), swarm.host(3)]
    await swarm.offFor(100, [worker, last])
    await cp(worker.dataRoot, `${worker.dataRoot}.copy`, { recursive: true })
    const { meta, spec } = await swarm.leader.control.getCluster()
    const rotate = { workerToken: false, managerToken: false, managerUnlockKey: false }
    await swarm.leader.control.updateCluster(meta.version, { ...spec, ca: { ...spec.ca, forceRotate: 1 } }, rotate)
    const { keyDigest } = must(swarm.stored(worker).description, 'it is described')
    await worker.on()
    await worker.isBack()
    assert.equal(splitPem(worker.member.identity.current().certPem).length, 2)
    await eventually('it uses a new key', () => swarm.stored(worker).description?.keyDigest !== keyDigest)
    await worker.off()
    await rm(worker.dataRoot, { recursive: true })
    await cp(`${worker.dataRoot}.copy`, worker.dataRoot, { recursive: true })
    await worker.on()
    await worker.error(/old copy of its disk/)
    await last.on()
    await last.isBack()
    await eventually('the rotation ends', async () => !(await swarm.leader.control.getCluster()).rootCa.rotation)
  })

  it('returns if a wrong clock has dated its certificate, and waits if its own clock is wrong', async () => {
    await swarm.found(['manager', 'worker'])
    await swarm.offFor(-5 * 365)
    for (const host of swarm.hosts) await host.on()
    await allAreBack()
    const worker = swarm.host(3)
    const { certPem } = worker.member.identity.current()
    for (const days of [-20 * 365, -2, 5 * 365]) {
      let offMs = days * dayMs
      const clock: Clock = {
        nowMs: () => Date.now() + offMs,
        monotonicMs: () => systemClock.monotonicMs(),
        setTimer: (delayMs, callback) => systemClock.setTimer(delayMs, callback),
      }
      await worker.off()
      await worker.on(clock)
      const { wayBack } = worker.member
      await eventually('it blames its clock', () => wayBack.lockout?.remedy.startsWith('Correct the clock'))
      offMs = 0
      await worker.isBack()
      assert.equal(wayBack.lockout, undefined)
      if (days === -20 * 365) assert.equal(worker.member.identity.current().certPem, certPem)
    }
  })

  it('returns once it is told where the managers have moved', async () => {
    await swarm.found(['worker'])
    const worker = swarm.host(2)
    const { state } = worker.member
    await swarm.offFor(100, [worker])
    const managers = [{ nodeId: swarm.host(1).id, address: (await loopbackOptions()).advertiseAddr, weight: 1 }]
    await new SwarmStateFile(join(worker.dataRoot, 'swarm'), () => state).save({ ...state, managers })
    await worker.on()
    const { code, stderr } = await worker.skep(['swarm', 'join', swarm.host(1).member.state.advertiseAddress])
    assert.equal(code, 0, stderr)
    await worker.isBack()
  })

  it('leaves no events for an ordinary renewal', async () => {
    await swarm.found(['worker'])
    const worker = swarm.host(2)
    const readEvents = (): object[] =>
      swarm.leader.store
        .view()
        .list('event')
        .filter(({ event }) => event.id === worker.id)
    const [events, { keyDigest }] = [readEvents(), must(swarm.stored(worker).description, 'it is described')]
    worker.member.identity.renewSoon()
    await eventually('it uses a new key', () => swarm.stored(worker).description?.keyDigest !== keyDigest)
    assert.deepEqual(readEvents(), events)
  })

  it('makes a new cluster if the other managers are gone for good', async () => {
    await swarm.found(['manager'])
    const first = swarm.host(1)
    const { id } = await swarm.leader.control.getCluster()
    await swarm.offFor(400)
    await first.on()
    const { listenAddress, advertiseAddress } = first.member.state
    const add = ['--listen-addr', listenAddress, '--advertise-addr', advertiseAddress]
    await followAdvice(first.skep, await first.error(/gone for good/), 'lockout.ts: swarm init --force-new-cluster', {
      add,
    })
    await first.isBack()
    assert.equal((await first.node.control().getCluster()).id, id)
  })
})
