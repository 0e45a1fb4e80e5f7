import { strict as assert } from 'node:assert'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { SwarmInitOptions } from '#api/swarm/backend.js'
import { must } from '#base/assert.js'
import { Scope } from '#base/scope.js'
import { rivalFindings } from '#daemon/doctor/rival-findings.js'
import { isAbsentManager } from '#manager/membership/role-manager.js'
import { NodeRole, Reachability } from '#model/node.js'
import { FormerStates } from '#node/former-states.js'
import type { SwarmState } from '#node/state-file.js'
import type { SwarmNode } from '#node/swarm-node.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'
import { loopbackNode, loopbackOptions } from '../../support/cluster/loopback-node.js'
import { eventually } from '../../support/eventually.js'

const patiently = { timeoutMs: 40_000, everyMs: 100 }

/** Real managers over loopback. */
describe('managers that others have dropped', function () {
  this.timeout(180_000)
  let scope: Scope
  let root: string
  let options: SwarmInitOptions[]
  beforeEach(() => {
    scope = new Scope()
    root = mkdtempSync(join(tmpdir(), 'skep-forced-'))
    scope.defer(() => rmSync(root, { recursive: true, force: true }))
  })
  afterEach(() => scope[Symbol.asyncDispose]())

  const optionsOf = (at: number): SwarmInitOptions => must(options[at], 'there are three')
  const managerOf = (node: SwarmNode) => must(node.membership?.manager, 'it is a manager')
  const idOf = (node: SwarmNode): string => must(node.membership, 'it is a member').identity.nodeId
  const listCodes = async (node: SwarmNode): Promise<string> =>
    rivalFindings(node.membership?.manager, await node.formerStates.sweep())
      .map(({ Code }) => Code)
      .join()
  const labelsOf = (node: SwarmNode) => managerOf(node).store.view().list('cluster')[0]?.spec.labels
  const countVoters = (node: SwarmNode): number =>
    managerOf(node)
      .raft.members()
      .filter(({ learner }) => !learner).length
  const waitForReachable = (node: SwarmNode, count: number) =>
    eventually(
      `${count} managers are reachable`,
      async () =>
        (await node.control().listNodes()).filter((one) => one.managerStatus?.reachability === Reachability.reachable)
          .length === count,
      patiently,
    )

  const setRole = (manager: SwarmNode, id: string, role: NodeRole) =>
    eventually(`it is a ${role}`, async () => {
      const { meta, spec } = await manager.control().getNode(id)
      return manager.control().updateNode(id, meta.version, { ...spec, role })
    })

  async function boot(at: number): Promise<SwarmNode> {
    const node = scope.use(loopbackNode(join(root, `h${at}`)))
    await node.start()
    return node
  }

  async function startThree(): Promise<[SwarmNode, SwarmNode, SwarmNode]> {
    options = [await loopbackOptions(), await loopbackOptions(), await loopbackOptions()]
    const nodes = [await boot(0), await boot(1), await boot(2)] as const
    await nodes[0].init(optionsOf(0))
    const joinToken = (await nodes[0].control().getCluster()).rootCa.joinTokens.manager
    for (const at of [1, 2] as const)
      await nodes[at].join({ ...optionsOf(at), remoteAddrs: [optionsOf(0).advertiseAddr], joinToken })
    for (const node of nodes) await waitForReachable(node, 3)
    return [...nodes]
  }

  /** The refusal keeps the node from taking part, and so from catching up, before it is forced. */
  async function force(host: string, addresses: SwarmInitOptions): Promise<SwarmNode> {
    writeFileSync(join(root, host, 'swarm', 'refused'), 'it is cut off')
    const forced = scope.use(loopbackNode(join(root, host)))
    await forced.start()
    await forced.init({ ...addresses, forceNewCluster: true })
    return forced
  }

  it('go on as a majority that has newer changes, and keep those if the user chooses the other swarm', async () => {
    const [first, second, third] = await startThree()
    await third[Symbol.asyncDispose]()
    await waitForReachable(first, 2)
    await managerOf(first).store.update((tx) => {
      const cluster = must(tx.list('cluster')[0], 'there is a swarm')
      tx.update('cluster', { ...cluster, spec: { ...cluster.spec, labels: { made: 'meanwhile' } } })
    })
    const forced = await force('h2', optionsOf(2))
    const findReporter = async (): Promise<SwarmNode | undefined> => {
      for (const node of [first, second]) if ((await listCodes(node)) === 'swarm-split') return node
      return undefined
    }
    const reporter = await eventually('the majority reports it', findReporter, patiently)
    await eventually('the forced one reports it', async () => (await listCodes(forced)) === 'swarm-split', patiently)
    assert.deepEqual(
      [labelsOf(first), labelsOf(second), labelsOf(forced)],
      [{ made: 'meanwhile' }, { made: 'meanwhile' }, {}],
    )

    const toForced = { remoteAddrs: [optionsOf(2).advertiseAddr], joinToken: '' }
    await reporter.join({ ...optionsOf(reporter === first ? 0 : 1), ...toForced })
    // The last one has no majority any more, and believes the first.
    await waitForReachable(forced, 3)
    assert.equal(await listCodes(reporter), 'swarm-state-set-aside')

    const [state] = await reporter.formerStates.sweep()
    cpSync(must(state, 'it is kept').path, join(root, 'opened', 'swarm'), { recursive: true })
    const opened = await force('opened', await loopbackOptions())
    assert.deepEqual((await opened.control().getCluster()).spec.labels, { made: 'meanwhile' })
  })

  it('find their way back after they were lost, and report no rival after a demotion', async () => {
    const [first, second, third] = await startThree()
    // The first two never run without the third, or they would go on as a majority.
    for (const node of [second, first, third]) await node[Symbol.asyncDispose]()
    const forced = await force('h2', optionsOf(2))
    // The forced manager may be missing from what a node remembers.
    const statePath = join(root, 'h0', 'swarm', 'state.json')
    const state = JSON.parse(readFileSync(statePath, 'utf8')) as SwarmState
    const managers = state.managers.filter(({ nodeId }) => nodeId !== idOf(forced))
    writeFileSync(statePath, JSON.stringify({ ...state, managers }))
    const bringBack = async (at: number): Promise<SwarmNode> => {
      const node = await boot(at)
      await eventually('it is back', async () => (await listCodes(node)) === 'swarm-state-set-aside', patiently)
      return node
    }
    const returned = [await bringBack(0), await bringBack(1)] as const
    await eventually('all three vote', () => countVoters(forced) === 3, patiently)

    const awayId = idOf(returned[0])
    await returned[0][Symbol.asyncDispose]()
    const demote = (id: string) => setRole(forced, id, NodeRole.worker)
    await demote(awayId)
    await eventually('it is no member', () => managerOf(forced).raft.members().length === 2, patiently)
    await demote(idOf(returned[1]))
    const demoted = [await boot(0), returned[1]] as const
    const listMarks = () =>
      Promise.all(demoted.map(async (node) => (await node.formerStates.sweep()).map(({ isDropped }) => isDropped)))
    // Only the manager whose own log has its demotion deletes that log.
    await eventually(
      'both are workers',
      async () => {
        assert.deepEqual(await listMarks(), [[false, false], [false]])
        return ['h0', 'h1'].every((host) => !existsSync(join(root, host, 'swarm', 'raft')))
      },
      patiently,
    )

    const [kept] = await demoted[0].formerStates.sweep()
    cpSync(must(kept, 'it is kept').path, join(root, 'opened', 'swarm'), { recursive: true })
    assert.equal(idOf(await force('opened', await loopbackOptions())), awayId)
  })

  it('report nothing after a demotion and a promotion while they were off', async () => {
    const [first, , third] = await startThree()
    const awayId = idOf(third)
    await third[Symbol.asyncDispose]()
    await setRole(first, awayId, NodeRole.worker)
    await eventually('it is no member', () => countVoters(first) === 2, patiently)
    await setRole(first, awayId, NodeRole.manager)
    const returned = await boot(2)
    await eventually('it votes again', () => countVoters(returned) === 3 && countVoters(first) === 3, patiently)
    assert.deepEqual([await listCodes(returned), (await returned.formerStates.sweep()).length], ['', 1])
  })

  it('report two swarms if the founder returns from a disk on which it is the only manager', async () => {
    options = [await loopbackOptions(), await loopbackOptions(), await loopbackOptions()]
    const [founder, ...others] = [await boot(0), await boot(1), await boot(2)] as const
    await founder.init(optionsOf(0))
    const joinToken = (await founder.control().getCluster()).rootCa.joinTokens.manager
    const founderId = idOf(founder)
    cpSync(join(root, 'h0'), join(root, 'snapshot'), { recursive: true })
    for (const [at, node] of others.entries())
      await node.join({ ...optionsOf(at + 1), remoteAddrs: [optionsOf(0).advertiseAddr], joinToken })
    await waitForReachable(founder, 3)
    await founder[Symbol.asyncDispose]()
    const missesFounder = (node: SwarmNode) => isAbsentManager(managerOf(node).store.view().get('node', founderId))
    await eventually('the others go on without it', () => others.every(missesFounder), patiently)
    // It leads before the others reach it.
    for (const node of others) await node[Symbol.asyncDispose]()
    const older = scope.use(loopbackNode(join(root, 'snapshot')))
    await older.start()
    await eventually('it leads', () => managerOf(older).raft.isLeader, patiently)
    const majority = [await boot(1), await boot(2)] as const
    const isReported = async (nodes: readonly SwarmNode[]): Promise<boolean> =>
      (await Promise.all(nodes.map(listCodes))).some((codes) => codes.includes('swarm-split'))
    await eventually('both sides report it', async () => (await isReported(majority)) && isReported([older]), patiently)
    assert.deepEqual([...majority, older].map(countVoters), [3, 3, 1])
  })

  it('keep three states, the marked ones first, and an unmarked one for a week', async () => {
    const clock = new ManualClock()
    const states = new FormerStates(root, clock)
    const listMarks = async (): Promise<boolean[]> => (await states.sweep()).map(({ isDropped }) => isDropped)
    for (const isDropped of [true, false, false, false]) {
      mkdirSync(join(root, 'raft', 'wal'), { recursive: true })
      await states.add({ isDropped })
    }
    await states.add({ isDropped: true })
    assert.deepEqual(await listMarks(), [false, false, true])
    await clock.advance(8 * 24 * 3_600_000)
    assert.deepEqual(await listMarks(), [true])
  })
})
