import type { ReadTx, StoreEvent } from '#manager/store/store.js'
import type { Control } from '#model/control.js'
import { localVolumeMounts } from '#model/data/local-volumes.js'
import { decisionsSince } from '#model/decision.js'
import { deepEqual } from '#model/equality.js'
import { Availability } from '#model/node.js'
import { TaskMoveDecision, rebalanceLabel, type TaskMove } from '#model/rebalance.js'
import type { Service } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/objects.js'
import type { SimCluster } from './cluster.js'
import { nameOf } from './committed-state.js'

/** Sends a request to the leader, and waits a moment for any answer. */
async function attempt(cluster: SimCluster, work: (control: Control) => Promise<unknown>): Promise<void> {
  const control = cluster.leader?.control
  if (!control) return
  let isAnswered = false
  const answer = (): void => void (isAnswered = true)
  work(control).then(answer, answer)
  await cluster.run(5_000, () => isAnswered)
}

/** Creates a service that asks for automatic moves. */
export function createBalancedService(cluster: SimCluster): Promise<void> {
  const mode = { kind: 'replicated', replicas: 6 } as const
  const restart = { condition: 'any', delayNs: 1e9, maxAttempts: 0, windowNs: 0 } as const
  const task = taskSpec({ container: containerSpec({ image: 'app:0' }), restart })
  const spec = serviceSpec('even', { mode, task, labels: { [rebalanceLabel]: 'auto' } })
  return attempt(cluster, (control) => control.createService(spec))
}

/** Empties a node, activates it and asks for moves. Then kills the leader at some point of a move, and starts it again. */
export async function killLeaderInMove(cluster: SimCluster): Promise<void> {
  const name = cluster.pick(cluster.members)?.name ?? ''
  for (const availability of [Availability.drain, Availability.active]) {
    await attempt(cluster, async (control) => {
      const { id, meta, spec } = await control.getNode(name)
      await control.updateNode(id, meta.version, { ...spec, availability })
    })
    await cluster.run(3_000)
  }
  await attempt(cluster, (control) => control.rebalance())
  await cluster.run(5_000, () => listServices(cluster).some(({ move }) => move))
  await cluster.run(cluster.rng.below(2) === 0 ? cluster.rng.below(50) : cluster.rng.below(5_500))
  const host = cluster.hosts.find(({ manager }) => manager !== undefined && manager === cluster.leader)
  host?.kill()
  await cluster.run(cluster.rng.below(8_000))
  if (host && !host.process) host.start()
}

/** Waits until the latest request and each move have ended. */
export function awaitEndOfMoves(cluster: SimCluster): Promise<void> {
  return cluster.until('the end of all moves of tasks', 400_000, () => {
    const [state] = cluster.leader?.store.view().list('cluster') ?? []
    return state !== undefined && !state.rebalanceRequest?.isRunning && !listServices(cluster).some(({ move }) => move)
  })
}

function listServices(cluster: SimCluster): Service[] {
  return cluster.leader?.store.view().list('service') ?? []
}

/**
 * Tasks move one at a time, the new one first, and never with a local volume. Each move has one decision at its start and
 * one at its end, and is no update.
 */
export class MovesAreSafe {
  /** The old tasks of moves that were told to stop, with the index of that change. */
  private readonly stoppedAt = new Map<string, number>()

  constructor(
    private readonly violation: (what: string) => void,
    private readonly note: (line: string) => void,
  ) {}

  observe(event: StoreEvent, view: ReadTx): void {
    if (event.action !== 'update') return
    if (event.table === 'task' && event.old.desiredState === TaskState.running)
      if (event.object.desiredState > TaskState.running) this.stoppedAt.set(event.object.id, event.index)
    if (event.table !== 'service' || deepEqual(event.old.move, event.object.move)) return
    const { old, object: service } = event
    const { name } = service.spec
    if (old.move && service.move) this.violation(`a move of ${name} began before the last one had ended`)
    const updateOf = (one: Service): unknown => [one.spec, one.specVersion, one.previousSpec, one.updateStatus]
    if (!deepEqual(updateOf(old), updateOf(service))) this.violation(`a move changed the spec or the update of ${name}`)
    const decisions = decisionsSince(old.decisions, view.get('service', service.id)?.decisions)
    for (const { reason } of decisions) this.note(reason)
    const kinds = decisions.map(({ kind }) => kind)
    if (kinds.length !== 1 || (kinds[0] === TaskMoveDecision.started) !== (service.move !== undefined))
      this.violation(`a step of a move of ${name} has the decisions [${kinds.join(' ')}]`)
    if (service.move) this.checkStart(view, service)
    else if (old.move) this.checkEnd(view, old.move, event.index)
  }

  private checkStart(view: ReadTx, { spec }: Service): void {
    if (view.list('service').filter(({ move }) => move).length > 1) this.violation(`${spec.name} moves beside another`)
    if (localVolumeMounts(spec.task).length > 0) this.violation(`${spec.name} moves with a local volume`)
  }

  private checkEnd(view: ReadTx, { oldTaskId, newTaskId }: TaskMove, index: number): void {
    const [old, task] = [view.get('task', oldTaskId), view.get('task', newTaskId)]
    if (old && this.stoppedAt.get(oldTaskId) === index)
      if (task?.status.state !== TaskState.running || task.desiredState !== TaskState.running)
        this.violation(`${nameOf(old)} was stopped for a task that does not run`)
    if (old?.desiredState === TaskState.running && task?.desiredState === TaskState.running)
      this.violation(`${nameOf(old)} and ${nameOf(task)} both stay after their move`)
  }
}
