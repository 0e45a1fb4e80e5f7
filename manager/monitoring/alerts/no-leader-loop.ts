import { asSentence } from '#base/sentence.js'
import type { AlertChannel } from '#model/monitoring/alert.js'
import { nodeName } from '#model/node.js'
import { problemId } from '#model/monitoring/problem.js'
import { problemCodes } from '#model/monitoring/problem-codes.js'
import type { Loop } from '../../store/loop-scope.js'
import { StoreLoop, type LoopHandler } from '../../store/store-loop.js'
import { Deliveries, roundMs, type DeliveryDeps } from './deliveries.js'
import {
  afterEnd,
  holdMsOf,
  whileOpen,
  withDelivery,
  type AlertState,
  type Condition,
  type HoldDeps,
} from './lifecycle.js'
import type { OpenReports } from './open-reports.js'
import { isSilenced } from './silences.js'

/** What is known of a time without a leader. It outlives the restarts of a manager that has failed. */
export interface Outage {
  alert?: AlertState | undefined
  /** On the monotonic clock, because the wall clock of a host that has just booted may jump. */
  lostAtMs?: number | undefined
  /** The outages before this one that have followed each other closely: their number, sum, and last end. */
  earlier?: { count: number; lostForMs: number; endedAtMs: number } | undefined
}

export interface NoLeaderDeps extends DeliveryDeps, HoldDeps {
  /** This manager's node. */
  nodeId: string
  hasLeader(): boolean
  /** Why the manager has stopped. Empty while it runs. */
  whyStopped(): string
  /** Says why this node refuses another manager, if the dates of that one's certificate are the reason. */
  findDateFault?: (() => { cause: string; remedy: string } | undefined) | undefined
  outage: Outage
  openReports: OpenReports
}

/**
 * Reports that this manager has no leader, to the channels in its own copy of the store. Nothing can be stored without
 * a leader, so this one alert is kept by the manager itself.
 */
class NoLeaderLoop implements LoopHandler {
  readonly name = 'no-leader alert'
  readonly ignoresTasks = true
  private readonly deliveries: Deliveries

  constructor(
    private readonly deps: NoLeaderDeps,
    private readonly loop: Loop,
  ) {
    const { outage } = deps
    this.deliveries = new Deliveries(deps, loop, {
      maySend: async ({ id }) => {
        if (outage.alert) deps.openReports.open(id, outage.alert.sinceMs)
        return true
      },
      onSent: ({ id }, [sent]) => {
        if (sent?.status === 'resolved') deps.openReports.close(id)
        if (outage.alert && sent) outage.alert = withDelivery(outage.alert, id, sent)
      },
    })
  }

  /** Each round reads all that it needs from the store. */
  reset(): void {}
  observe(): void {}

  async run(): Promise<void> {
    if (this.loop.hasTimer('round')) return
    const { store, clock, outage } = this.deps
    const all = store.view().list('alertChannel')
    const channels = all.filter(({ isHeartbeat }) => !isHeartbeat)
    if (channels.length > 0) this.loop.wakeAfter('round', roundMs)
    const [nowMs, holdMs] = [clock.nowMs(), holdMsOf(this.deps)]
    if (this.deps.hasLeader()) this.markLeader(channels, nowMs)
    if (channels.length === 0 || this.deps.hasLeader()) {
      this.noteLeader(holdMs)
      outage.alert ??= this.restoreAlert(channels)
      outage.alert &&= afterEnd(outage.alert, outage.alert.endedMs ?? nowMs, nowMs, holdMs)
    } else {
      outage.lostAtMs ??= clock.monotonicMs()
      // A leader that never lasts cannot send `quorum-flapping`, so from the third outage they add up.
      const earlierMs = outage.earlier && outage.earlier.count >= 2 ? outage.earlier.lostForMs : 0
      const condition = this.describe(nowMs - (clock.monotonicMs() - outage.lostAtMs) - earlierMs)
      outage.alert = whileOpen(outage.alert, condition, nowMs, holdMs)
    }
    this.deliveries.startDue(channels, outage.alert ? [outage.alert] : [])
  }

  private noteLeader(holdMs: number): void {
    const { outage, clock } = this.deps
    const nowMs = clock.monotonicMs()
    const { count = 0, lostForMs = 0, endedAtMs = nowMs } = outage.earlier ?? {}
    if (outage.lostAtMs !== undefined)
      outage.earlier = { count: count + 1, lostForMs: lostForMs + nowMs - outage.lostAtMs, endedAtMs: nowMs }
    else if (nowMs - endedAtMs >= holdMs) outage.earlier = undefined
    outage.lostAtMs = undefined
  }

  /**
   * A read-only disk cannot record that the alert was sent, and its remedy is a reboot. So a swarm's only manager marks
   * when it last led, and takes a long gap for an alert that waits for its end. Several managers cannot conclude that.
   */
  private markLeader(channels: readonly AlertChannel[], nowMs: number): void {
    const { store, openReports } = this.deps
    if (channels.length === 0 || store.view().managers().length > 1) return void openReports.unmarkLeader()
    const sinceMs = openReports.markLeader(nowMs)
    if (sinceMs === undefined || nowMs - sinceMs < holdMsOf(this.deps) || this.describe(sinceMs).isSilenced) return
    for (const { id } of channels) openReports.open(id, sinceMs)
  }

  /** The alert that this manager has sent before its restart, if a channel still waits for its end. */
  private restoreAlert(channels: readonly AlertChannel[]): AlertState | undefined {
    const [sinceMs] = channels.flatMap(({ id }) => this.deps.openReports.sinceMsOf(id) ?? [])
    if (sinceMs === undefined) return undefined
    const delivered = Object.fromEntries(channels.map(({ id }) => [id, sinceMs]))
    return { ...this.describe(sinceMs), status: 'firing', announcedAtMs: sinceMs, delivered }
  }

  private describe(sinceMs: number): Condition {
    const { store, clock, nodeId } = this.deps
    const view = store.view()
    const node = view.get('node', nodeId)
    const name = node ? nodeName(node) : nodeId
    const problem = { code: 'no-leader', subject: { kind: 'node', id: nodeId, name } } as const
    const managers = view.managers().map(nodeName).sort().join(', ')
    const failure = this.deps.whyStopped()
    const dateFault = this.deps.findDateFault?.()
    return {
      ...problem,
      id: problemId(problem),
      message: `${name} finds no leader among the managers (${managers}). Either it is cut off, or the swarm has lost its quorum and cannot replace failed tasks.`,
      remedy: problemCodes['no-leader'].remedy,
      ...(dateFault && {
        message: `${name} finds no leader among the managers (${managers}). ${dateFault.cause}`,
        remedy: dateFault.remedy,
      }),
      ...(failure !== '' && {
        message: `The manager on ${name} has stopped. ${asSentence(failure)}`,
        remedy: 'Fix what "skep doctor" reports there. The manager then starts automatically.',
      }),
      sinceMs,
      affected: '',
      isSilenced: isSilenced(view, { ...problem, nodeId }, clock.nowMs()),
    }
  }
}

/** Runs on every manager, whether it leads or not, and writes nothing to the store. */
export function noLeaderLoop(deps: NoLeaderDeps): StoreLoop<NoLeaderDeps> {
  return new StoreLoop(deps, NoLeaderLoop)
}
