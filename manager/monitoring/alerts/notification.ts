import { boundedMessageOf } from '#base/bounded-text.js'
import { TimeLimit, type Clock } from '#base/clock.js'
import { shortId } from '#base/short-id.js'
import type { AlertChannel, AlertChannelSpec, AlertContent } from '#model/monitoring/alert.js'
import type { DeploymentNews } from '#model/monitoring/deployment-report.js'
import { nodeName } from '#model/node.js'
import type { Store } from '../../store/store.js'

const sendTimeoutMs = 15_000

export interface OutgoingAlert extends AlertContent {
  /** Whether the channel has received nothing about this alert before. */
  isFirst: boolean
}

/** One message to one channel. It has alerts or a deployment, and a heartbeat has neither. */
export interface Notification {
  swarmId: string
  /** `swarm of host1`. A swarm has no name of its own, so it goes by the first of its managers in the alphabet. */
  swarmName: string
  timeMs: number
  alerts: OutgoingAlert[]
  deployment?: DeploymentNews | undefined
}

/** A manager's way to the receivers. */
export interface AlertSender {
  /** Resolves once the receiver has accepted the message. Its errors contain nothing secret of the URL. */
  send(channel: AlertChannelSpec, notification: Notification, signal: AbortSignal): Promise<void>
}

/** A receiver has refused a message, and may have said when to try again. */
export class RefusalError extends Error {
  constructor(
    message: string,
    readonly retryAfterMs = 0,
  ) {
    super(message)
  }
}

/** Sends one message within a time limit. */
export async function notify(
  { store, clock, alertSender }: { store: Store; clock: Clock; alertSender: AlertSender },
  channel: AlertChannel,
  content: Pick<Notification, 'alerts' | 'deployment'>,
  signal?: AbortSignal,
): Promise<void> {
  const swarmId = store.view().list('cluster')[0]?.id ?? ''
  const [manager] = store.view().managers().map(nodeName).sort()
  const swarmName = `swarm ${manager === undefined ? shortId(swarmId) : `of ${manager}`}`
  using limit = new TimeLimit(
    clock,
    sendTimeoutMs,
    () => new Error(`no answer within ${sendTimeoutMs / 1000}s`),
    signal,
  )
  await alertSender.send(channel, { swarmId, swarmName, timeMs: clock.nowMs(), ...content }, limit.signal)
}

/** Stores whether the channel works, if that has changed. `failure` is undefined after a success. */
export function recordOutcome(store: Store, channelId: string, failure?: unknown): Promise<void> {
  const error = failure === undefined ? '' : boundedMessageOf(failure) || 'unknown error'
  return store.update((tx) => {
    const channel = tx.get('alertChannel', channelId)
    if (channel && channel.error !== error) tx.update('alertChannel', { ...channel, error })
  })
}
