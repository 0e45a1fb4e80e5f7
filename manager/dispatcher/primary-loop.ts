import { delay } from '#base/clock.js'
import { NodeState } from '#model/node.js'
import { getsTraffic, isPrimary } from '#model/services/traffic.js'
import type { Task } from '#model/task.js'
import { batch } from '../store/batch.js'
import type { Jobs } from '../store/loop-jobs.js'
import type { Loop } from '../store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { findPrimary, isKnownToBeGone, listClaimants, waitingClaim, winningClaim } from './primary-claims.js'
import { askWhetherPrimary, confirmPrimary, type PrimaryQuestionDeps } from './primary-question.js'

type PrimaryLoopDeps = LoopDeps & PrimaryQuestionDeps

/** A task that claims the role which another one has. */
interface Contest {
  primary: Task
  rival: Task
}

/** In a switchover the old primary fails soon after the new one passes. Later it is asked less and less often. */
const askAgainFirstMs = 250
const askAgainMaxMs = 30_000
const retryMs = 1_000

/**
 * Decides between tasks that all pass the check for the primary. The one that has the role keeps it while it is reachable
 * and still passes. The claims are in the store, so a new leader only has to ask again.
 */
class PrimaryLoop implements LoopHandler {
  readonly name = 'primaries'
  private readonly dirty = new Set<string>()
  /** The services with several claims. Only for these does a change of a node matter. */
  private readonly contested = new Set<string>()
  private readonly contests: Jobs<Contest>

  constructor(
    private readonly deps: PrimaryLoopDeps,
    loop: Loop,
  ) {
    this.contests = loop.jobs<Contest>({
      run: (contest, signal) => this.watch(contest, signal),
      onFailure: ({ rival }, err) => deps.log.warn('cannot decide between two primaries', { task: rival.id, err }),
      pauseMs: () => retryMs,
      onEnd: ({ rival }) => this.dirty.add(rival.serviceId),
    })
  }

  reset(tx: ReadTx): void {
    this.contested.clear()
    for (const task of tx.list('task')) if (hasClaim(task)) this.dirty.add(task.serviceId)
  }

  observe(change: StoreChange): void {
    if (change.table === 'task') {
      if (!hasClaim(change.object) && !hasClaim(change.old)) return
      this.dirty.add(change.object.serviceId)
    } else if (change.table !== 'node' && change.table !== 'service') return
    for (const id of this.contested) this.dirty.add(id)
  }

  async run(): Promise<void> {
    if (this.dirty.size === 0) return
    const ids = [...this.dirty]
    this.dirty.clear()
    const view = this.deps.store.view()
    const unsettled = ids.filter((id) => findUnsettled(view, id))
    await batch(this.deps.store, unsettled, (tx, id) => {
      const winner = findUnsettled(tx, id)
      if (winner) giveRole(tx, winner)
    })
    this.reviewContests(this.deps.store.view(), ids)
  }

  private reviewContests(tx: ReadTx, serviceIds: readonly string[]): void {
    this.contests.cancelWhere((contest) => !isOpen(tx, contest))
    for (const id of serviceIds) {
      if (listClaimants(tx, id).length > 1) this.contested.add(id)
      else this.contested.delete(id)
      for (const contest of listContests(tx, id)) this.contests.start(keyOf(contest), contest)
    }
  }

  /** Once the primary has answered, its silence is left to the heartbeats: a short delay must not help a false claim. */
  private async watch(contest: Contest, signal: AbortSignal): Promise<void> {
    const { store, clock, log } = this.deps
    const { primary, rival } = contest
    const node = store.view().get('node', primary.nodeId)
    if (node && (await confirmPrimary(this.deps, node, primary.id, signal))) {
      log.warn('a task claims to be the primary beside another one, and gets no traffic', { task: rival.id })
      let pauseMs = askAgainFirstMs
      do {
        await delay(clock, pauseMs, signal)
        pauseMs = Math.min(2 * pauseMs, askAgainMaxMs)
      } while ((await askWhetherPrimary(this.deps, node, primary.id, signal)) !== false)
    }
    signal.throwIfAborted()
    await store.update((tx) => {
      const winner = isOpen(tx, contest) && tx.get('task', rival.id)
      if (winner) giveRole(tx, winner)
    })
  }
}

const hasClaim = (task: Task | undefined): boolean => task?.status.primaryClaim !== undefined && isPrimary(task)

const keyOf = ({ primary, rival }: Contest): string => `${primary.id} ${rival.id}`

const isOpen = (tx: ReadTx, contest: Contest): boolean =>
  listContests(tx, contest.rival.serviceId).some((one) => keyOf(one) === keyOf(contest))

/** A task that has lost the role makes no new contest, because its host may be dead. */
function listContests(tx: ReadTx, serviceId: string): Contest[] {
  const claimants = listClaimants(tx, serviceId)
  const primary = findPrimary(tx, claimants)
  const isWaiting = (task: Task): boolean =>
    task.status.primaryClaim === waitingClaim &&
    getsTraffic(task) &&
    tx.get('node', task.nodeId)?.status.state === NodeState.ready
  return claimants.flatMap((rival) => (primary && rival !== primary && isWaiting(rival) ? { primary, rival } : []))
}

/**
 * The task that has to get the highest claim without a question. A task that gets the traffic because a higher claim is on
 * a node that is down must keep it when that node returns.
 */
function findUnsettled(tx: ReadTx, serviceId: string): Task | undefined {
  const [contest] = listContests(tx, serviceId)
  if (contest && isKnownToBeGone(tx, contest.primary)) return contest.rival
  const claimants = listClaimants(tx, serviceId)
  const primary = findPrimary(tx, claimants)
  const others = claimants.filter((task) => task !== primary)
  return primary && (primary.status.primaryClaim ?? 0) < winningClaim(others) ? primary : undefined
}

function giveRole(tx: WriteTx, task: Task): void {
  const primaryClaim = winningClaim(listClaimants(tx, task.serviceId))
  tx.update('task', { ...task, status: { ...task.status, primaryClaim } })
}

/** The loop that decides between several primaries. Start it while leading. */
export function primaryLoop(deps: PrimaryLoopDeps): StoreLoop<PrimaryLoopDeps> {
  return new StoreLoop(deps, PrimaryLoop)
}
