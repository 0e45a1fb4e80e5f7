import { strict as assert } from 'node:assert'
import { ContainerController } from '#agent/executor/container-controller.js'
import { LocalRestarts } from '#agent/local-restarts.js'
import { ManagerContact } from '#agent/manager-contact.js'
import { Reporter } from '#agent/reporter.js'
import { Session } from '#agent/session.js'
import { StartGate } from '#agent/start-gate.js'
import { TaskLeases } from '#agent/task-leases.js'
import { TaskManager } from '#agent/task-manager.js'
import { must } from '#base/assert.js'
import { nullLogger } from '#base/log.js'
import { Allocations } from '#manager/allocator/allocations.js'
import { PortSpace } from '#manager/allocator/ports.js'
import { LeaseGrants } from '#manager/dispatcher/lease-grants.js'
import { ReleasedAddresses } from '#manager/allocator/released-addresses.js'
import { VniPool } from '#manager/allocator/vni.js'
import { VolumeHomes } from '#manager/data/rules/volume-homes.js'
import { Forecast } from '#manager/changes/forecast.js'
import { AssignmentSet } from '#manager/dispatcher/assignment-set.js'
import { BatchWriter } from '#manager/dispatcher/batch-writer.js'
import { Heartbeats } from '#manager/dispatcher/heartbeats.js'
import { NetworkFeed } from '#manager/dispatcher/network-feed.js'
import { NetworkTables } from '#manager/dispatcher/network-tables.js'
import { StatusBatcher } from '#manager/dispatcher/status-batcher.js'
import { LeaderTracker } from '#manager/leadership/leader-tracker.js'
import { WriteOnce } from '#manager/leadership/write-once.js'
import { RestartSupervisor } from '#manager/orchestrator/restart/supervisor.js'
import type { NewTask } from '#manager/orchestrator/task-factory.js'
import type { Plan } from '#manager/orchestrator/plan.js'
import { Rollout } from '#manager/orchestrator/update/rollout.js'
import { UpdateSupervisor } from '#manager/orchestrator/update/supervisor.js'
import { RaftNode } from '#manager/raft/node.js'
import { constraintFilter } from '#manager/scheduler/filters/constraint.js'
import { hostPortFilter } from '#manager/scheduler/filters/host-port.js'
import { readyFilter } from '#manager/scheduler/filters/ready.js'
import { GenericPool } from '#manager/scheduler/generic.js'
import { NodeInfo } from '#manager/scheduler/node-info.js'
import type { WriteTx } from '#manager/store/store.js'
import { Transaction } from '#manager/store/transaction.js'
import { AddressRange } from '#model/networks/address-range.js'
import { isEarlierVersion } from '#model/services/file-version.js'
import type { NodeId } from '#model/ids.js'
import type { Service } from '#model/service.js'
import type { Stack } from '#model/stacks/stack-record.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { ManagerRole } from '#node/manager-role.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { service, task } from '#test/support/cluster/objects.js'
import type { NetworkChange } from '#wire/services/dispatcher-service.js'
import { replaceMethod, type PlantedFault } from './fault.js'
import {
  reportsAfterCut,
  restartsWithoutManager,
  returnsWithVolume,
  stopsOnDisconnect,
} from '../cluster/cut-off-node.js'
import { SimEngine } from '../cluster/engine.js'
import { failsOver, losses } from '../cluster/fenced-failover.js'
import type { Feature } from '../cluster/features.js'
import { fillsNode } from '../cluster/full-node.js'
import { survivesLeaderAtEveryStep } from '../cluster/interrupted-rollouts.js'
import { live, shortLife, shortSeeds, spareSeeds } from '../cluster/life.js'
import { waitsForDeadHost } from '../cluster/quorum-life.js'
import { pausesAtTakenPort } from '../cluster/refused-rollback.js'
import { arrivesAfterRefusal, deploysAfterRemoval, repeatsAfterRemoval } from '../cluster/repeated-writes.js'
import { readsAtReplacedLeader } from '../cluster/replaced-leader.js'
import { allocatesAtNewLeader } from '../cluster/reused-addresses.js'
import { followsLabel, scalesDownAndUp } from '../cluster/slow-stops.js'

/**
 * Begins with the seed that finds the fault soonest. The others follow, because the events of a seed change with the
 * program. `cluster.test.ts` has most of these lives without a fault.
 */
const life =
  (first: number, ...features: Feature[]) =>
  async (): Promise<void> => {
    for (const seed of new Set([first, ...shortSeeds, ...spareSeeds])) await live(seed, { ...shortLife, features })
  }

/** Two users change what both have read. The second one has to be refused. */
async function changesTwice(): Promise<void> {
  const { store } = createTestStore()
  await store.update((tx) => tx.create('service', service('web')))
  const read = must(store.view().get('service', 'web'), 'the service is there')
  await store.update((tx) => tx.update('service', read))
  await assert.rejects(
    store.update((tx) => tx.update('service', read)),
    /out of sequence/,
  )
}

/** An agent reports two steps of a task at once. The later one has to win. */
async function reportsTwice(): Promise<void> {
  const { store, clock } = createTestStore()
  const nodeId = 'n1' as NodeId
  await store.update((tx) => tx.create('task', task('t', { nodeId })))
  const reports = new StatusBatcher(store, clock, 'm1', nullLogger)
  const report = (state: TaskState): Promise<void> =>
    reports.report(nodeId, [{ taskId: 't', status: { ...task('t').status, state } }])
  await Promise.all([report(TaskState.preparing), report(TaskState.running)])
  assert.equal(store.view().get('task', 't')?.status.state, TaskState.running)
}

const nothing = () => (): undefined => undefined

/** Defects of managers and agents. */
export const clusterFaults: readonly PlantedFault[] = [
  {
    name: 'an address is given away again too early',
    plant: () =>
      replaceMethod(
        AddressRange.prototype,
        'release',
        () =>
          function (this: { owners: Map<bigint, string>; cursor: bigint }, address: bigint) {
            if (this.owners.delete(address)) this.cursor = address
          },
      ),
    check: life(5),
  },
  {
    name: 'a new leader forgets which addresses tasks have',
    plant: () => replaceMethod(Allocations.prototype, 'restoreAttachment', nothing),
    check: allocatesAtNewLeader,
  },
  {
    name: 'a port is published by two services',
    plant: () => replaceMethod(PortSpace.prototype, 'choose', () => () => 30_000),
    check: life(5),
  },
  {
    name: 'an automatic rollback passes no admission',
    plant: () =>
      replaceMethod(
        UpdateSupervisor.prototype,
        'act',
        (original) =>
          function (this: unknown, tx: WriteTx, id: string, action: { kind: string }) {
            if (action.kind !== 'rollback') return original.call(this, tx, id, action)
            const failed = must(tx.get('service', id), 'the service is there')
            return tx.update('service', { ...failed, spec: failed.previousSpec ?? failed.spec })
          },
      ),
    check: pausesAtTakenPort,
  },
  {
    name: 'two networks have one VXLAN identifier',
    plant: () => replaceMethod(VniPool.prototype, 'allocate', () => () => 4_096),
    check: life(7),
  },
  {
    name: 'reports of a task are merged in the wrong order',
    plant: () =>
      replaceMethod(
        BatchWriter.prototype,
        'add',
        (original) =>
          function (this: { merge: (waiting: unknown) => unknown }, key: string, item: unknown) {
            this.merge = (waiting) => waiting
            return original.call(this, key, item)
          },
      ),
    check: reportsTwice,
  },
  {
    name: 'a task is counted twice on its node',
    plant: () =>
      replaceMethod(
        NodeInfo.prototype,
        'reserve',
        (original) =>
          function (this: NodeInfo, task: unknown, sign: number) {
            original.call(this, task, sign)
            if (sign < 0) original.call(this, task, sign)
          },
      ),
    check: fillsNode,
  },
  {
    name: 'what tasks reserve is not counted',
    plant: () => replaceMethod(NodeInfo.prototype, 'reserve', nothing),
    check: fillsNode,
  },
  {
    name: 'a device is given to two tasks',
    plant: () => replaceMethod(GenericPool.prototype, 'take', nothing),
    check: life(5),
  },
  {
    name: 'a drained node gets new tasks',
    plant: () => replaceMethod(readyFilter, 'prepare', nothing),
    check: life(7),
  },
  {
    name: 'constraints are ignored',
    plant: () => replaceMethod(constraintFilter, 'prepare', nothing),
    check: life(6),
  },
  {
    name: 'two tasks publish one port of a host',
    plant: () => replaceMethod(hostPortFilter, 'prepare', nothing),
    check: life(15),
  },
  {
    name: 'a replacement that waits is never started',
    plant: () => replaceMethod(RestartSupervisor.prototype, 'check', nothing),
    check: life(10),
  },
  {
    name: 'an update replaces nothing',
    plant: () => replaceMethod(UpdateSupervisor.prototype, 'isDirty', () => () => false),
    check: life(10),
  },
  {
    name: 'a new leader takes over only the slots that have an old task',
    plant: () =>
      replaceMethod(
        UpdateSupervisor.prototype,
        'update',
        (original) =>
          function (this: unknown, tx: WriteTx, owner: Service, slots: Plan['update']) {
            const old = slots.filter(({ tasks }) => tasks.some(({ specVersion }) => specVersion !== owner.specVersion))
            return original.call(this, tx, owner, old)
          },
      ),
    check: () => survivesLeaderAtEveryStep('app'),
  },
  {
    name: 'the next revision replaces the verdict on the one before it',
    plant: () =>
      replaceMethod(
        Transaction.prototype,
        'update',
        (original) =>
          function (this: Transaction, table: string, object: Stack) {
            if (table !== 'stack') return original.call(this, table, object)
            const revisions = object.revisions.map((one, at, all) =>
              at === all.length - 2 ? { ...one, outcome: 'superseded' } : one,
            )
            return original.call(this, table, { ...object, revisions })
          },
      ),
    check: () => survivesLeaderAtEveryStep('app'),
  },
  {
    name: 'a node is not told that its task was removed',
    plant: () => replaceMethod(AssignmentSet.prototype, 'taskRemoved', nothing),
    check: life(10),
  },
  {
    name: 'a silent node is taken for a living one',
    plant: () => replaceMethod(Heartbeats.prototype, 'sweep', nothing),
    check: life(3),
  },
  {
    name: 'a report that was lost with its session is not repeated',
    plant: () => {
      const removals = [
        replaceMethod(Reporter.prototype, 'compareWith', nothing),
        replaceMethod(
          Reporter.prototype,
          'run',
          (original) =>
            function (this: Reporter, send: (updates: unknown[]) => Promise<void>, signal: AbortSignal) {
              return original.call(this, (updates: unknown[]) => send(updates).catch(() => undefined), signal)
            },
        ),
      ]
      return () => removals.forEach((remove) => remove())
    },
    check: reportsAfterCut,
  },
  {
    name: 'an agent does not come back after its session broke',
    plant: () =>
      replaceMethod(
        Session.prototype,
        'run',
        () =>
          function (
            this: {
              deps: { managers: { choose(): string } }
              once(address: string, signal: AbortSignal, begun: () => void): Promise<void>
            },
            signal: AbortSignal,
          ) {
            return this.once(this.deps.managers.choose(), signal, () => undefined).catch(() => undefined)
          },
      ),
    check: life(7),
  },
  {
    name: 'a container is not stopped with its task',
    plant: () => replaceMethod(ContainerController.prototype, 'stop', () => () => Promise.resolve()),
    check: life(3),
  },
  {
    name: 'a container is not removed with its task',
    plant: () => replaceMethod(ContainerController.prototype, 'remove', () => () => Promise.resolve()),
    check: life(10),
  },
  {
    name: 'the request to stop does not interrupt a task',
    plant: () =>
      replaceMethod(
        TaskManager.prototype,
        'update',
        () =>
          function (this: { task: unknown }, task: unknown) {
            this.task = task
          },
      ),
    check: life(10),
  },
  {
    name: 'nodes keep the addresses of tasks that ended',
    plant: () =>
      replaceMethod(
        NetworkFeed.prototype,
        'tableChanged',
        (original) =>
          function (this: NetworkFeed, change: { change: NetworkChange }) {
            if (change.change.action !== 'remove') original.call(this, change)
          },
      ),
    check: life(6),
  },
  {
    name: 'a leader answers reads without asking whether it still leads',
    plant: () => replaceMethod(RaftNode.prototype, 'confirmRead', () => () => Promise.resolve()),
    check: readsAtReplacedLeader,
  },
  {
    name: 'a change overwrites another one that it did not see',
    plant: () =>
      replaceMethod(
        Transaction.prototype,
        'update',
        (original) =>
          function (this: Transaction, table: 'service', object: { id: string; meta: object }) {
            const current = this.get(table, object.id)
            original.call(this, table, current ? { ...object, meta: current.meta } : object)
          },
      ),
    check: changesTwice,
  },
  {
    name: 'a new leader forgets which addresses rest',
    plant: () => replaceMethod(ReleasedAddresses.prototype, 'resting', () => () => []),
    check: allocatesAtNewLeader,
  },
  {
    name: 'a task arrives without its secrets',
    plant: () => replaceMethod(AssignmentSet.prototype, 'acquire', nothing),
    check: life(12),
  },
  {
    name: 'a node keeps secrets that none of its tasks needs',
    plant: () => replaceMethod(AssignmentSet.prototype, 'release', nothing),
    check: life(12),
  },
  {
    name: 'earlier versions of secrets and configs are never removed',
    plant: () =>
      replaceMethod(
        Transaction.prototype,
        'remove',
        (original) =>
          function (this: Transaction, table: 'secret', id: string) {
            if (!isEarlierVersion(this.get(table, id)?.spec.name ?? '')) original.call(this, table, id)
          },
      ),
    check: life(5),
  },
  {
    name: 'a task is placed without regard to its volume',
    plant: () => replaceMethod(VolumeHomes.prototype, 'of', () => () => []),
    check: life(6),
  },
  {
    name: 'a task starts on a volume that a stopping task still has',
    plant: () =>
      replaceMethod(
        StartGate.prototype,
        'obstacle',
        (original) =>
          function (this: StartGate, taskId: string) {
            const obstacle = original.call(this, taskId) as string | undefined
            return obstacle?.includes('volume') ? undefined : obstacle
          },
      ),
    check: returnsWithVolume,
  },
  {
    name: 'a slot is filled again while its last task still stops on another node',
    plant: () =>
      replaceMethod(
        RestartSupervisor.prototype,
        'create',
        () => (tx: Transaction, task: NewTask) => tx.create('task', task),
      ),
    check: scalesDownAndUp,
  },
  {
    name: 'a rejected task counts as ended while its container runs',
    plant: () =>
      replaceMethod(
        Transaction.prototype,
        'update',
        (original) =>
          function (this: Transaction, table: 'task', task: Task) {
            const status = task.rejection && { ...task.status, state: Math.max(task.status.state, TaskState.rejected) }
            original.call(this, table, status ? { ...task, status } : task)
          },
      ),
    check: followsLabel,
  },
  {
    name: 'a node that is cut off does not stop a task that asks for it',
    plant: () => replaceMethod(ManagerContact.prototype, 'whenCutOffFor', () => () => new Promise(() => undefined)),
    check: stopsOnDisconnect,
  },
  {
    name: 'a lease ends only while its daemon works',
    plant: () => replaceMethod(SimEngine.prototype, 'kill', nothing),
    check: () => failsOver(2, must(losses['its daemon is frozen'], 'it is listed')),
  },
  {
    name: 'the leader does not wait for the end of a lease',
    plant: () => replaceMethod(LeaseGrants.prototype, 'silentForMs', () => () => 60_000),
    check: () => failsOver(2, must(losses['its host is cut off'], 'it is listed')),
  },
  {
    name: 'a restarted daemon keeps the long leases of its goodbye',
    plant: () => replaceMethod(TaskLeases.prototype, 'takeBackGoodbye', nothing),
    check: () => failsOver(2, must(losses['its host is cut off soon after a restart of its daemon'], 'it is listed')),
  },
  {
    name: 'a restarted daemon forgets since when it is cut off',
    plant: () => replaceMethod(ManagerContact.prototype, 'record', nothing),
    check: stopsOnDisconnect,
  },
  {
    name: 'a node without a manager ignores the limit of restarts',
    plant: () => replaceMethod(LocalRestarts.prototype, 'hasAttemptLeft', () => () => true),
    check: restartsWithoutManager,
  },
  {
    name: 'a leader does not recognise a repeated write',
    plant: () => replaceMethod(WriteOnce.prototype, 'admit', nothing),
    check: repeatsAfterRemoval,
  },
  {
    name: 'a leader serves a write that was sent in an earlier term',
    plant: () => replaceMethod(LeaderTracker.prototype, 'term', () => () => 1),
    check: arrivesAfterRefusal,
  },
  {
    name: 'each version counts as one that has worked',
    plant: () =>
      replaceMethod(
        Transaction.prototype,
        'update',
        (original) =>
          function (this: Transaction, table: string, object: Service) {
            original.call(
              this,
              table,
              table === 'service' ? { ...object, worked: { current: true, previous: true } } : object,
            )
          },
      ),
    check: life(6, 'mistakes'),
  },
  {
    name: 'a leader does not recognise a repeated deployment',
    plant: () => replaceMethod(WriteOnce.prototype, 'admit', nothing),
    check: deploysAfterRemoval,
  },
  {
    name: 'a deployment updates only its first service',
    plant: () => {
      const updates = new WeakMap<Transaction, number>()
      return replaceMethod(
        Transaction.prototype,
        'update',
        (original) =>
          function (this: Transaction, table: string, object: object) {
            // Its configs come before its services.
            const count = table === 'config' ? 0 : (updates.get(this) ?? -Infinity) + Number(table === 'service')
            updates.set(this, count)
            if (count < 2 || table !== 'service') original.call(this, table, object)
          },
      )
    },
    check: life(6, 'stacks'),
  },
  {
    name: 'a service has no name on a network that was deployed with it',
    plant: () =>
      replaceMethod(
        NetworkTables.prototype,
        'setNetworkWithServices',
        (original) =>
          function (this: NetworkTables, _tx: unknown, network: unknown) {
            return original.call(this, { servicesUsing: () => [] }, network)
          },
      ),
    check: life(102, 'stacks'),
  },
  {
    name: 'a plan leaves out the tasks that are replaced',
    plant: () =>
      replaceMethod(
        Forecast.prototype,
        'change',
        (original) =>
          function (this: Forecast, ...args: unknown[]) {
            return { ...(original.apply(this, args) as object), replaced: 0 }
          },
      ),
    check: life(6, 'stacks'),
  },
  {
    name: 'an update stops a member of a cluster while another is away',
    plant: () => replaceMethod(Rollout.prototype, 'mayStop', () => () => true),
    check: () => waitsForDeadHost('services'),
  },
  {
    name: 'an update that has waited for a member of its cluster never asks again',
    plant: () => {
      const refused = new WeakSet<Rollout>()
      return replaceMethod(
        Rollout.prototype,
        'mayStop',
        (original) =>
          function (this: Rollout, ...args: unknown[]) {
            if (!original.apply(this, args)) refused.add(this)
            return !refused.has(this)
          },
      )
    },
    check: () => waitsForDeadHost('services'),
  },
  {
    name: 'a promoted node does not become a manager',
    plant: () => replaceMethod(ManagerRole.prototype, 'change', nothing),
    check: life(30),
  },
]
