import { strict as assert } from 'node:assert'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { SwarmBackend } from '#api/swarm/backend.js'
import { must } from '#base/assert.js'
import type { Clock } from '#base/clock.js'
import { Scope } from '#base/scope.js'
import { swarmBackend } from '#daemon/backends/swarm.js'
import type { NodeRole } from '#model/node.js'
import { TaskState } from '#model/task-state.js'
import { locateCurrentTask } from '#node/remote-nodes.js'
import type { SwarmNode } from '#node/swarm-node.js'
import { systemClock } from '#sys/system-clock.js'
import { taskOf } from '../../support/cluster/agent-task.js'
import { eventually } from '../../support/eventually.js'
import { loopbackNode, loopbackOptions } from '../../support/cluster/loopback-node.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'

/** Real nodes over loopback. */
describe('a member of a swarm', function () {
  this.timeout(120_000)
  let scope: Scope
  let leader: SwarmNode
  let member: SwarmNode
  let backend: SwarmBackend
  let remoteAddrs: string[]
  /** Once set, the member's monotonic clock stands at this time, so that no limit depends on the machine's speed. */
  let stoppedAtMs: number | undefined
  const clock: Clock = {
    nowMs: () => systemClock.nowMs(),
    monotonicMs: () => stoppedAtMs ?? systemClock.monotonicMs(),
    setTimer: (delayMs, callback) => systemClock.setTimer(delayMs, callback),
  }

  beforeEach(async () => {
    scope = new Scope()
    stoppedAtMs = undefined
    const root = await mkdtemp(join(tmpdir(), 'skep-member-'))
    scope.defer(() => rm(root, { recursive: true, force: true }))
    leader = scope.use(loopbackNode(join(root, 'leader')))
    member = scope.use(loopbackNode(join(root, 'member'), clock))
    backend = swarmBackend(member, () => Promise.reject(new Error('not expected')), clock)
    const founding = await loopbackOptions()
    remoteAddrs = [founding.advertiseAddr]
    await leader.init(founding)
    const { joinTokens } = (await leader.control().getCluster()).rootCa
    await member.join({ ...(await loopbackOptions()), remoteAddrs, joinToken: joinTokens.worker })
  })
  afterEach(() => scope[Symbol.asyncDispose]())

  const membership = () => must(member.membership, 'it takes part')
  const shown = ({ LocalNodeState, Error } = backend.localInfo()): string => `${LocalNodeState}: ${Error}`

  /** Resolves when the member has the role, and its session with the manager that goes with it. */
  async function changeRole(role: NodeRole): Promise<void> {
    const { identity, session, state } = membership()
    await eventually('the role is accepted', async () => {
      const { id, meta, spec } = await leader.control().getNode(identity.nodeId)
      await leader.control().updateNode(id, meta.version, { ...spec, role })
      return true
    })
    const address = role === 'manager' ? state.advertiseAddress : remoteAddrs[0]
    await eventually(`it is a ${role}`, () => {
      const hasRole = identity.role === role && (membership().manager !== undefined) === (role === 'manager')
      return hasRole && session.state.connected && session.state.manager === address
    })
  }

  it('stays active while it is promoted and demoted', async () => {
    const seen = new Set<string>()
    const polling = setInterval(() => seen.add(shown()), 1)
    scope.defer(() => clearInterval(polling))
    await changeRole('manager')
    await changeRole('worker')
    assert.deepEqual([...seen], ['active: '])
  })

  it('stays active when its session ends, and is pending with the reason when the next one is overdue', async () => {
    stoppedAtMs = clock.monotonicMs()
    await leader[Symbol.asyncDispose]()
    await eventually('the session has ended', () => !membership().session.state.connected)
    assert.equal(shown(), 'active: ')
    stoppedAtMs += 16_000
    assert.match(shown(), /^pending: ./)
  })

  it('is pending without a delay when it was removed', async () => {
    stoppedAtMs = clock.monotonicMs()
    await leader.control().removeNode(membership().identity.nodeId, true)
    await eventually('it says why', () => /^pending: .*removed from the swarm/.test(shown()))
  })

  it('stays active while it changes its address', async () => {
    stoppedAtMs = clock.monotonicMs()
    const { session } = membership()
    const joined = member.join({ ...(await loopbackOptions()), remoteAddrs, joinToken: '' })
    while (member.membership?.session === session) await new Promise(setImmediate)
    assert.equal(shown(await backend.info()), 'active: ')
    await joined
  })

  it('finds, as a follower, a container that the leader has only just heard of', async () => {
    await changeRole('manager')
    const follower = must(membership().manager, 'it is a manager')
    const containerId = 'c'.repeat(64)
    const task = taskOf('t')
    task.status = { ...task.status, state: TaskState.starting, container: { containerId, pid: 0, exitCode: 0 } }
    await must(leader.membership?.manager, 'it is a manager').store.update((tx) => tx.create('task', task))
    assert.equal((await locateCurrentTask(follower, 'own', containerId, new ManualClock()))?.container, containerId)
  })
})
