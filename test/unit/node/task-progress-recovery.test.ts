import { strict as assert } from 'node:assert'
import { mkdtemp, readdir, rm, truncate } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { nullLogger } from '#base/log.js'
import { Scope } from '#base/scope.js'
import { swarmBackupsBackend } from '#daemon/backends/swarm-backups.js'
import type { Manager } from '#manager/manager.js'
import { EntryKind } from '#manager/raft/core/message.js'
import { LogStorage } from '#manager/raft/log-storage.js'
import { realDisk } from '#manager/raft/wal/disk.js'
import { DataKeyFile } from '#manager/trust/keys/data-key-file.js'
import type { ClusterSpec } from '#model/cluster.js'
import { defaultClusterSpec } from '#model/defaults.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import type { SwarmNode } from '#node/swarm-node.js'
import { systemClock } from '#sys/system-clock.js'
import { eventually } from '#test/support/eventually.js'
import { loopbackNode, loopbackOptions } from '#test/support/cluster/loopback-node.js'
import { networkSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { storeChangeCodec } from '#manager/store/wire-codec.js'

/** Real managers over loopback. Their agents do nothing, so the tests write the statuses of tasks. */
describe('the recovery of a manager whose log has progress entries', function () {
  this.timeout(60_000)
  let scope: Scope
  let root: string
  beforeEach(async () => {
    scope = new Scope()
    root = await mkdtemp(join(tmpdir(), 'skep-progress-'))
    scope.defer(() => rm(root, { recursive: true, force: true }))
  })
  afterEach(() => scope[Symbol.asyncDispose]())

  const createNode = (name: string): SwarmNode => scope.use(loopbackNode(join(root, name)))
  const managerOf = (node: SwarmNode): Manager => must(node.membership?.manager, 'it is a manager')
  const tasksOf = (node: SwarmNode): readonly Task[] => managerOf(node).store.view().list('task')
  /** The node's present state of these tasks, without the tasks that replace them. */
  const findTasks = (node: SwarmNode, tasks: readonly Task[]): Task[] =>
    tasks.map(({ id }) => must(managerOf(node).store.view().get('task', id), 'the task is there'))
  const waitUntilLeader = (node: SwarmNode) => eventually('it leads', () => node.membership?.manager?.isLeader)

  /** The node "first" with two tasks on a network, which the scheduler has assigned to it. */
  async function foundSwarm(raft: Partial<ClusterSpec['raft']>): Promise<SwarmNode> {
    const [node, options] = [createNode('first'), await loopbackOptions()]
    await node.init({ ...options, spec: { ...options.spec, raft: { ...defaultClusterSpec().raft, ...raft } } })
    const { id: target } = await node.control().createNetwork(networkSpec('back'))
    const task = taskSpec({ networks: [{ target, aliases: ['www'], addresses: [], driverOptions: {} }] })
    await node.control().createService(serviceSpec('web', { task, mode: { kind: 'replicated', replicas: 2 } }))
    await eventually(
      'both tasks have a node and an address',
      () => tasksOf(node).filter(({ nodeId, networks }) => nodeId !== '' && networks[0]?.addresses[0]).length === 2,
    )
    return node
  }

  async function joinManager(first: SwarmNode): Promise<SwarmNode> {
    const node = createNode('second')
    const joinToken = (await first.control().getCluster()).rootCa.joinTokens.manager
    const remoteAddrs = [must(first.membership, 'it is a member').state.advertiseAddress]
    await node.join({ ...(await loopbackOptions()), remoteAddrs, joinToken })
    await eventually('both managers vote', () => {
      const members = managerOf(first).raft.members()
      return members.filter(({ learner }) => !learner).length === 2
    })
    return node
  }

  const changeTasks = (node: SwarmNode, change: (old: Task) => Task): Promise<void> =>
    managerOf(node).store.update((tx) => {
      for (const old of tx.list('task')) tx.update('task', change(old))
    })
  const running =
    (message: string) =>
    (old: Task): Task => ({ ...old, status: { ...old.status, state: TaskState.running, message } })
  const stopping = (old: Task): Task => ({ ...old, desiredState: TaskState.shutdown })
  const withoutMeta = ({ meta: _, ...task }: Task): Omit<Task, 'meta'> => task

  async function writeUntilSnapshot(node: SwarmNode): Promise<void> {
    const { raft } = managerOf(node)
    const { lastIndex } = raft.status()
    while (raft.status().snapshotIndex <= lastIndex) await changeTasks(node, running(`at ${raft.status().lastIndex}`))
  }

  /** Stops a node, and reads from its disk where the progress entries after its newest snapshot are. */
  async function stopAndReadLog(node: SwarmNode, name: string) {
    await node[Symbol.asyncDispose]()
    const dir = join(root, name, 'swarm')
    const keys = await new DataKeyFile(join(dir, 'raft-key.json')).read()
    assert.ok(keys && !('sealed' in keys), 'the disk is not locked')
    const storage = await LogStorage.open({
      dir: join(dir, 'raft'),
      dataKeys: keys.dataKeys,
      disk: realDisk,
      log: nullLogger,
      entriesBehindSnapshot: () => 0,
    })
    try {
      const { snapshot, entries, hardState } = (await storage.load(() => Promise.resolve())).stored
      const progressIndexes = entries
        .filter(({ kind }) => kind === EntryKind.normal)
        .filter(({ data }) => storeChangeCodec.decode(data).actions.some(({ action }) => action === 'progress'))
        .map(({ index }) => index)
      assert.notDeepEqual(progressIndexes, [], 'the log has progress entries after its snapshot')
      return { snapshotIndex: snapshot.index, commit: hardState?.commit ?? 0, progressIndexes }
    } finally {
      await storage.close()
    }
  }

  it('keeps committed and uncommitted steps with --force-new-cluster', async () => {
    // The long election timeout lets the leader take proposals for some seconds after it has lost its quorum.
    const first = await foundSwarm({ electionTick: 30 })
    const second = await joinManager(first)
    await changeTasks(first, running('committed'))
    const committed = tasksOf(first)
    await second[Symbol.asyncDispose]()
    const steps = [running('uncommitted'), stopping].map((step) => changeTasks(first, step))
    await Promise.all(steps.map((step) => assert.rejects(step, { kind: 'unavailable' })))
    const { commit, progressIndexes } = await stopAndReadLog(first, 'first')
    assert.equal(progressIndexes.filter((index) => index > commit).length, 2)

    const alone = createNode('first')
    await alone.start()
    await alone.init({ ...(await loopbackOptions()), forceNewCluster: true })
    await waitUntilLeader(alone)
    const expected = committed.map(running('uncommitted')).map(stopping)
    assert.deepEqual(findTasks(alone, committed).map(withoutMeta), expected.map(withoutMeta))
  })

  it("applies steps to a leader's snapshot, and restores a swarm from that follower's backup", async () => {
    const first = await foundSwarm({ snapshotInterval: 50, logEntriesForSlowFollowers: 1 })
    await writeUntilSnapshot(first)
    await eventually('the log is compacted', () => managerOf(first).raft.status().firstIndex > 2)
    const second = await joinManager(first)
    const tasks = [...tasksOf(first)].sort((a, b) => a.slot - b.slot)
    const ended = (old: Task): Task => ({ ...stopping(old), status: { ...old.status, state: TaskState.shutdown } })
    await changeTasks(first, (old) => (old.slot === 1 ? ended(old) : running('started')(old)))
    const before = findTasks(first, tasks)
    const file = swarmBackupsBackend(second, systemClock).backUp('word')
    const restored = createNode('restored')
    await restored.restore({ ...(await loopbackOptions()), file, passphrase: 'word', signal: scope.signal })
    assert.deepEqual(findTasks(second, tasks), before)
    const { snapshotIndex } = await stopAndReadLog(second, 'second')
    assert.ok(snapshotIndex > 0, 'the follower has a snapshot')

    // A restore keeps a task that has ended, and orphans one that ran.
    const [kept, orphaned] = findTasks(restored, tasks)
    assert.deepEqual(kept, before[0])
    assert.ok(orphaned && before[1])
    assert.equal(orphaned.status.state, TaskState.orphaned)
    assert.deepEqual(withoutMeta(orphaned), withoutMeta({ ...stopping(before[1]), status: orphaned.status }))
  })

  for (const isDamaged of [false, true])
    it(`has the same tasks after a restart from ${isDamaged ? 'an older snapshot, if the newest is damaged' : 'a snapshot'}`, async () => {
      const first = await foundSwarm({ snapshotInterval: 50, electionTick: 3 })
      await writeUntilSnapshot(first)
      await writeUntilSnapshot(first)
      await changeTasks(first, running('after the snapshot'))
      const before = tasksOf(first)
      const { snapshotIndex } = await stopAndReadLog(first, 'first')
      assert.ok(snapshotIndex > 0, 'it has a snapshot')
      const snapshots = join(root, 'first/swarm/raft/snap')
      const newest = must((await readdir(snapshots)).sort().at(-1), 'it has a snapshot')
      if (isDamaged) await truncate(join(snapshots, newest), 100)

      const again = createNode('first')
      await again.start()
      await waitUntilLeader(again)
      assert.deepEqual(tasksOf(again), before)
    })
})
