import { backoffMs } from '#base/backoff.js'
import { boundedMessageOf } from '#base/bounded-text.js'
import { delay } from '#base/clock.js'
import { localVolumeMounts } from '#model/data/local-volumes.js'
import { hasEnded } from '#model/data/volume-move.js'
import type { BackupSource, PendingRestore, RestoreReport } from '#model/data/volume-restore.js'
import { isDownOrRemoved, NodeState, nodeName, type Node } from '#model/node.js'
import { ask, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { CopyChoices } from './copy-choices.js'
import { LateVolumes } from './late-volumes.js'
import {
  awaitsLooseData,
  describeMissingBackup,
  endLostMoves,
  findBackupRecords,
  findMarked,
  listLostGroups,
  listSources,
  updatePending,
  waitsFor,
  type LostGroup,
  type Wait,
} from './lost-volumes.js'
import { findBounds } from './recovery-bounds.js'
import { findAwaitedStack } from '../../stack-copies/rules/recovery.js'
import { recordRestoredVolumes } from '../../control/restored-volumes.js'
import { nodeCount, type Refusal } from '../../scheduler/filters/filter.js'
import { batch } from '../../store/batch.js'
import { nodeReference } from '../../store/resolve.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import type { Loop } from '../../store/loop-scope.js'
import type { Jobs } from '../../store/loop-jobs.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'
import { GroupPlacer } from '../../data/moves/group-placer.js'
import { findUncleanTarget } from '../../data/moves/takeovers.js'
import { listCopyWays } from '../../data/rules/promotion-hint.js'

export interface RestoreLoopDeps extends LoopDeps, AskDeps {}

/** Changes of the store are collected for this long. */
const tickMs = 500
const pollDelayMs = 100
/** More at once would delay the first services, and leave nothing for the hosts that join a little later. */
const restoresPerNodeMax = 2

const skipped: Refusal = (nodes) => `${nodeCount(nodes)} busy with other volumes`

interface Job {
  group: LostGroup
  target: Node
}

const waitOf = (status: string, remedy = ''): Wait => ({ status, remedy })

interface Failure {
  wait: Wait
  /** The nodes that are asked again only when no other is left. */
  triedIds: string[]
}

/** The node has neither the volumes nor a backup of them. The message is the status for users. */
class LackingError extends Error {}

/**
 * Finds a node for each volume of a restored swarm. The newest copy on a node comes first. Otherwise any node restores
 * it from its backups. Until then the volume's location has `restore`, which keeps its tasks waiting.
 * Only the restore of a swarm and an automatic failover set that mark, so no volume is restored unasked, or twice.
 */
class RestoreLoop implements LoopHandler {
  readonly name = 'volume restorer'
  /** Both by the key of the group. */
  private readonly jobs: Jobs<Job>
  private readonly failures = new Map<string, Failure>()
  private readonly choices: CopyChoices
  private readonly lateVolumes: LateVolumes
  private hasLostVolumes = false
  private isDue = false

  constructor(
    private readonly deps: RestoreLoopDeps,
    private readonly loop: Loop,
  ) {
    this.choices = new CopyChoices(deps, loop, () => (this.isDue = true))
    this.lateVolumes = new LateVolumes(deps, loop)
    this.jobs = loop.jobs({
      run: (job, signal) => this.runJob(job, signal),
      onFailure: (job, thrown) => this.noteFailure(job, thrown),
      pauseMs: (failures) => tickMs + backoffMs(deps.rng, 2_000, 60_000, failures),
      onEnd: () => (this.isDue = true),
    })
  }

  reset(): void {
    this.hasLostVolumes = true
    this.isDue = true
  }

  observe(change: StoreChange): void {
    this.lateVolumes.observe(change)
    this.hasLostVolumes ||= change.table === 'volumeLocation' && change.object.restore !== undefined
    if (!this.hasLostVolumes) return
    this.isDue ||=
      change.table !== 'task' || (change.action === 'create' && localVolumeMounts(change.object.spec).length > 0)
  }

  async run(): Promise<void> {
    const { store } = this.deps
    this.lateVolumes.run()
    if (!this.isDue || this.loop.hasTimer('tick')) return
    this.isDue = false
    const view = store.view()
    this.hasLostVolumes = view.list('volumeLocation').some(({ restore }) => restore)
    if (this.hasLostVolumes) this.loop.wakeAfter('tick', tickMs)
    const groups = listLostGroups(view).filter((group) => !comesWithStack(view, group))
    const keys = new Set(groups.map(({ key }) => key))
    for (const key of this.failures.keys()) if (!keys.has(key)) this.failures.delete(key)
    this.jobs.cancelWhere((job, key) => !keys.has(key) || !mayGoOn(view, job))
    this.choices.prune(view, keys)
    if (groups.length === 0) return
    const placer = new GroupPlacer(view)
    const running = this.jobs.running()
    for (const { group, target } of running) placer.reserve(group, target.id)
    // What an earlier leader has begun comes first: its nodes are still at it.
    groups.sort((a, b) => Number(b.pending.targetId !== '') - Number(a.pending.targetId !== ''))
    const changes = groups.flatMap((group) => {
      const change = running.some((job) => job.group.key === group.key) ? undefined : this.advance(view, placer, group)
      return change ? { group, change } : []
    })
    await batch(store, changes, (tx, { group, change }) => updatePending(tx, group, change))
  }

  /** Starts a job if a node can take the group now. Returns what the store should say of it. */
  private advance(tx: ReadTx, placer: GroupPlacer, group: LostGroup): Partial<PendingRestore> | undefined {
    if (awaitsLooseData(tx, group)) return waitOf(`${waitsFor(group)}, after other restores`)
    if (!this.choices.allowsRestore(tx, group)) return this.choices.start(tx, group)
    const failure = this.failures.get(group.key)
    if (failure && this.jobs.has(group.key)) return failure.wait
    const target = this.chooseTarget(tx, placer, group)
    if (target === undefined) return failure ? undefined : waitOf(`${waitsFor(group)}, after other restores`)
    if ('remedy' in target) return target
    this.jobs.start(group.key, { group, target })
    placer.reserve(group, target.id)
    const activity = target.id === group.sourceId ? 'checks' : 'restores from the newest backup'
    return {
      targetId: target.id,
      ...(failure?.wait ?? waitOf(`${waitsFor(group)}, which ${nodeName(target)} ${activity}`)),
    }
  }

  /** A node, or why there is none. Undefined while the node that should be asked is busy. */
  private chooseTarget(tx: ReadTx, placer: GroupPlacer, group: LostGroup): Node | Wait | undefined {
    const { volumes, sourceId, sourceName, pending } = group
    const running = this.jobs.running()
    const isBusy = ({ id }: Node): boolean => {
      const here = running.filter(({ target }) => target.id === id)
      const sharesName = here.some((job) => job.group.volumes.some((name) => volumes.includes(name)))
      return sharesName || here.length >= restoresPerNodeMax
    }
    const source = tx.get('node', sourceId)
    if (source && source.status.state !== NodeState.down) {
      const isMoving = !volumes.flatMap((name) => tx.movesOfVolume(name)).every(hasEnded)
      if (source.status.state !== NodeState.ready)
        return waitOf(`${waitsFor(group)}, until ${sourceName} has connected`)
      return isMoving || isBusy(source) ? undefined : source
    }
    // It has been asked before, or has got some of the volumes as loose data.
    const former = tx.get('node', pending.targetId)
    if (findBackupRecords(tx, group).length === 0 && isDownOrRemoved(former)) return describeMissingBackup(group)
    const choose = (accepts: (node: Node) => boolean): Node | string =>
      placer.chooseNode(group, (node) =>
        accepts(node) && !findUncleanTarget(tx, volumes, node.id) ? undefined : skipped,
      )
    const triedIds = this.failures.get(group.key)?.triedIds ?? []
    const isUntried = ({ id }: Node): boolean => !triedIds.includes(id)
    // After an election, no node is ready for a moment.
    if (
      former &&
      isUntried(former) &&
      ![NodeState.ready, NodeState.down].some((state) => state === former.status.state)
    )
      return undefined
    const wishes: ((node: Node) => boolean)[] = [
      (node) => node.id === former?.id && isUntried(node),
      // A host that has joined again under its name may still have the data.
      (node) => nodeName(node) === sourceName && isUntried(node),
      isUntried,
      () => true,
    ]
    let problem = ''
    for (const wish of wishes) {
      const free = choose((node) => wish(node) && !isBusy(node))
      if (typeof free !== 'string') return free
      const any = choose(wish)
      if (typeof any !== 'string') return undefined
      problem = any
    }
    return waitOf(`${waitsFor(group)} to be restored: ${problem}`, 'Add such a node, or change the service')
  }

  private async runJob(job: Job, signal: AbortSignal): Promise<void> {
    const { store } = this.deps
    const { group, target } = job
    await store.update((tx) => endLostMoves(tx, this.deps, group))
    const { lacking = [], momentMs = 0 } = await this.askForVolumes(job, signal)
    const missing = group.volumes.filter((volume) => lacking.includes(volume))
    if (missing.length > 0) {
      const name = nodeName(target)
      const back = target.id === group.sourceId ? '' : `bring ${group.sourceName} back, or `
      throw new LackingError(
        `${waitsFor({ volumes: missing })}, which ${name} neither has nor finds a backup of: ${back}go on with an empty one by "skep --node ${nodeReference(store.view(), target.id, name)} volume create ${missing[0]}"`,
      )
    }
    await store.update((tx) => signal.aborted || this.finish(tx, job, momentMs))
  }

  private async askForVolumes(job: Job, signal: AbortSignal): Promise<Partial<RestoreReport>> {
    const { group, target } = job
    const view = this.deps.store.view()
    let sources: BackupSource[]
    try {
      sources = listSources(view, findBackupRecords(view, group))
    } catch (thrown) {
      // The old node needs no secret if it still has the data.
      const report = target.id === group.sourceId ? await this.repeatOrder(job, [], signal) : undefined
      if (report?.lacking?.length === 0) return report
      throw thrown
    }
    return this.repeatOrder(job, sources, signal)
  }

  private async repeatOrder(
    { group, target: { id: targetId } }: Job,
    sources: BackupSource[],
    signal: AbortSignal,
  ): Promise<Partial<RestoreReport>> {
    const order = { ...findBounds(this.deps.store.view(), group), volumes: group.volumes, targetId, sources }
    for (; ; await delay(this.deps.clock, pollDelayMs, signal)) {
      const report = await ask(this.deps, targetId, questions.volumeRestore, order, signal)
      if (report.isDone) return report
    }
  }

  /** The one transaction after which the tasks start. The old node sets its data aside if it returns later. */
  private finish(tx: WriteTx, job: Job, momentMs: number): void {
    const { group, target } = job
    const { volumes, sourceId } = group
    if (!mayGoOn(tx, job) || findMarked(tx, group).length === 0) return
    // A node that has returned meanwhile may have a newer copy.
    if (!this.choices.allowsRestore(tx, group)) return
    if (target.id === sourceId)
      for (const { restore: _, ...record } of findMarked(tx, group)) tx.update('volumeLocation', record)
    else recordRestoredVolumes(tx, this.deps, { volumes, nodeId: target.id, backupNodeId: sourceId, momentMs })
  }

  private noteFailure({ group, target }: Job, thrown: unknown): void {
    const isLacking = thrown instanceof LackingError
    const error = boundedMessageOf(thrown)
    const status = isLacking
      ? thrown.message
      : `${waitsFor(group)}, whose restore has failed on ${nodeName(target)} and is tried again: ${error}`
    const ways = isLacking ? [] : listCopyWays(this.deps.store.view(), group.sourceId, group.volumes[0] ?? '', 'Run')
    const { log } = this.deps
    log.warn('cannot restore the volumes of a restored swarm', { volumes: group.volumes, node: target.id, status })
    const earlier = this.failures.get(group.key)?.triedIds ?? []
    // Once all have failed, the round begins again.
    const triedIds = isLacking ? [] : [...(earlier.includes(target.id) ? [] : earlier), target.id]
    this.failures.set(group.key, { wait: waitOf(status, ways.join('. ')), triedIds })
  }
}

/** The recovery of a swarm restores volumes together with their stack's code, unless it has found a newer copy. */
function comesWithStack(tx: ReadTx, { slots, volumes }: LostGroup): boolean {
  const stacks = slots.flatMap(({ service }) => findAwaitedStack(tx, service) ?? [])
  return stacks.length > 0 && !stacks.some(({ keptSources }) => volumes.some((name) => keptSources.includes(name)))
}

/** False if the target is lost, or the old node has returned with data that may be newer. */
function mayGoOn(tx: ReadTx, { group: { sourceId }, target }: Job): boolean {
  const isLost = (id: string): boolean => isDownOrRemoved(tx.get('node', id))
  return !isLost(target.id) && (target.id === sourceId || isLost(sourceId))
}

/** The loop that restores the volumes of a swarm that was restored from a backup. Start it while leading. */
export function restoreLoop(deps: RestoreLoopDeps): StoreLoop {
  return new StoreLoop(deps, RestoreLoop)
}
