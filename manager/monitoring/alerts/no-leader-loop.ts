import type { AlertChannel } from '#model/alert.js'
import { nodeName } from '#model/node.js'
import { problemId } from '#model/problem.js'
import { problemCodes } from '#model/problem-codes.js'
import type { Loop } from '../../store/loop-scope.js'
import { StoreLoop, type LoopHandler } from '../../store/store-loop.js'
import { Deliveries, roundMs, type DeliveryDeps } from './deliveries.js'
import { afterEnd, whileOpen, withDelivery, type AlertState, type Condition } from './lifecycle.js'
import type { OpenReports } from './open-reports.js'
import { isSilenced } from './silences.js'

export interface NoLeaderDeps extends DeliveryDeps {
  /** This manager's node. */
  nodeId: string
  hasLeader(): boolean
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
  private alert: AlertState | undefined
  /** On the monotonic clock, because the wall clock of a host that has just booted may jump. */
  private lostAtMs: number | undefined

  constructor(
    private readonly deps: NoLeaderDeps,
    private readonly loop: Loop,
  ) {
    this.deliveries = new Deliveries(deps, loop, {
      maySend: async ({ id }) => {
        if (this.alert) deps.openReports.open(id, this.alert.sinceMs)
        return true
      },
      onSent: ({ id }, [sent]) => {
        if (sent?.status === 'resolved') deps.openReports.close(id)
        if (this.alert && sent) this.alert = withDelivery(this.alert, id, sent)
      },
    })
  }

  /** Each round reads all that it needs from the store. */
  reset(): void {}
  observe(): void {}

  async run(): Promise<void> {
    if (this.loop.hasTimer('round')) return
    const { store, clock } = this.deps
    const all = store.view().list('alertChannel')
    const channels = all.filter(({ isHeartbeat }) => !isHeartbeat)
    if (channels.length > 0) this.loop.wakeAfter('round', roundMs)
    const nowMs = clock.nowMs()
    if (channels.length === 0 || this.deps.hasLeader()) {
      this.lostAtMs = undefined
      this.alert ??= this.restoreAlert(channels)
      this.alert &&= afterEnd(this.alert, this.alert.endedMs ?? nowMs, nowMs)
    } else {
      this.lostAtMs ??= clock.monotonicMs()
      this.alert = whileOpen(this.alert, this.describe(nowMs - (clock.monotonicMs() - this.lostAtMs)), nowMs)
    }
    this.deliveries.startDue(channels, this.alert ? [this.alert] : [])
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
    return {
      ...problem,
      id: problemId(problem),
      message: `${name} finds no leader among the managers (${managers}): it is cut off, or the swarm has lost its quorum and replaces no failed tasks`,
      remedy: problemCodes['no-leader'].remedy,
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
