import { strict as assert } from 'node:assert'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { Scope } from '#base/scope.js'
import { swarmBackupsBackend } from '#daemon/backends/swarm-backups.js'
import type { Manager } from '#manager/manager.js'
import { defaultClusterSpec } from '#model/defaults.js'
import type { TaskSpec } from '#model/service.js'
import type { SwarmNode } from '#node/swarm-node.js'
import { systemClock } from '#sys/system-clock.js'
import { eventually } from '#test/support/eventually.js'
import { loopbackNode, loopbackOptions } from '#test/support/cluster/loopback-node.js'
import { containerSpec, service, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'

const stored = ['dns.example', '10.0.0.53']
const converted = ['10.0.0.53']

/** A leader keeps its own writes as they are, so it stands in for one that carries an old row along. */
describe('a service and a task in an old form', function () {
  this.timeout(60_000)
  let scope: Scope
  let root: string
  beforeEach(async () => {
    scope = new Scope()
    root = await mkdtemp(join(tmpdir(), 'skep-old-rows-'))
    scope.defer(() => rm(root, { recursive: true, force: true }))
  })
  afterEach(() => scope[Symbol.asyncDispose]())

  const createNode = (name: string): SwarmNode => scope.use(loopbackNode(join(root, name)))
  const managerOf = (node: SwarmNode): Manager => must(node.membership?.manager, 'it is a manager')
  const nameserversOf = (spec: TaskSpec | undefined) => spec?.container?.dns?.nameservers

  function assertHas(node: SwarmNode, nameservers: string[]): void {
    const view = managerOf(node).store.view()
    const specs = [view.get('service', 'web')?.spec.task, view.list('task')[0]?.spec]
    assert.deepEqual(specs.map(nameserversOf), [nameservers, nameservers])
  }

  async function foundSwarm(): Promise<SwarmNode> {
    const [node, options] = [createNode('first'), await loopbackOptions()]
    const raft = { ...defaultClusterSpec().raft, snapshotInterval: 50, logEntriesForSlowFollowers: 1, electionTick: 3 }
    await node.init({ ...options, spec: { ...options.spec, raft } })
    const { store } = managerOf(node)
    const task = taskSpec({ container: containerSpec({ dns: { nameservers: stored, search: [], options: [] } }) })
    await store.update((tx) => tx.create('service', service('web', { spec: serviceSpec('web', { task }) })))
    await eventually('it has a task', () => store.view().list('task').length > 0)
    assertHas(node, stored)
    return node
  }

  async function joinManager(first: SwarmNode): Promise<SwarmNode> {
    const node = createNode('second')
    const joinToken = (await first.control().getCluster()).rootCa.joinTokens.manager
    const remoteAddrs = [must(first.membership, 'it is a member').state.advertiseAddress]
    await node.join({ ...(await loopbackOptions()), remoteAddrs, joinToken })
    await eventually('it has the task', () => node.membership?.manager?.store.view().list('task')[0])
    return node
  }

  it("are converted from the leader's log and answers", async () => {
    const second = await joinManager(await foundSwarm())
    assertHas(second, converted)
    const control = second.control()
    const services = [await control.getService('web'), ...(await control.listServices())]
    assert.deepEqual(
      services.map(({ spec }) => nameserversOf(spec.task)),
      [converted, converted],
    )
  })

  it("are converted from the leader's snapshot", async () => {
    const first = await foundSwarm()
    const { raft, store } = managerOf(first)
    const { lastIndex } = raft.status()
    while (raft.status().firstIndex <= lastIndex)
      await store.update((tx) => {
        const task = must(tx.list('task')[0], 'it has a task')
        tx.update('task', { ...task, status: { ...task.status, message: `at ${tx.index}` } })
      })
    assertHas(await joinManager(first), converted)
  })

  it('are converted from a backup of the swarm', async () => {
    const file = swarmBackupsBackend(await foundSwarm(), systemClock).backUp('word')
    const restored = createNode('restored')
    await restored.restore({ ...(await loopbackOptions()), file, passphrase: 'word', signal: scope.signal })
    assertHas(restored, converted)
  })

  it('are converted after a restart, and in a forced new cluster', async () => {
    await (await foundSwarm())[Symbol.asyncDispose]()
    const again = createNode('first')
    await again.start()
    await eventually('it leads', () => again.membership?.manager?.isLeader)
    assertHas(again, converted)
    await again.init({ ...(await loopbackOptions()), forceNewCluster: true })
    await eventually('it leads', () => again.membership?.manager?.isLeader)
    assertHas(again, converted)
  })
})
