import { delay, type Clock } from '#base/clock.js'
import { listConnections, type TcpConnection } from '#engine/kernel/tcp-connections.js'
import { listListeningPorts } from '#engine/kernel/tcp-sockets.js'
import { pauseAfter } from './pause.js'

/** A request that takes longer is a long poll, or needs no answer. The program's own shutdown has to deal with it. */
const requestMaxMs = 5_000
/** A client says something soon after it has connected, unless it has connected ahead of need. */
const firstRequestMaxMs = 1_000
/**
 * A session that is quiet for this long is between two transactions. A busy pool never pauses for a second, and new
 * connections wait meanwhile, often with a limit of 5 s. So a shorter pause will do as time passes.
 */
const sessionPauseAfter = (waitedMs: number): number => Math.max(50, 1_000 - waitedMs / 2)
const pauseMinMs = 10

/**
 * Waits until a task that gets no new connections has answered the requests on its open ones, at most for `limitMs`.
 * Clients keep connections that they do not use, so the wait is not for their end. At `webPorts`, an answer ends a
 * request. Other ports may be a database's, whose client needs several answers in a row.
 */
export async function waitForAnswers(
  clock: Clock,
  netns: string,
  webPorts: readonly number[],
  limitMs: number,
  signal: AbortSignal,
): Promise<void> {
  const listening = listListeningPorts(netns)
  const fromMs = clock.monotonicMs()
  // A client that sends one request after the other would never let all connections be at rest together.
  const answered = new Set<string>()
  for (;;) {
    const incoming = listConnections(netns).filter(({ port, isLocal }) => listening.has(port) && !isLocal)
    for (const one of incoming) if (webPorts.includes(one.port) && !awaitsAnswer(one)) answered.add(one.id)
    const waitedMs = clock.monotonicMs() - fromMs
    const isBusy = (one: TcpConnection): boolean =>
      webPorts.includes(one.port)
        ? !answered.has(one.id)
        : awaitsAnswer(one) || one.sentAgoMs < sessionPauseAfter(waitedMs)
    if (!incoming.some(isBusy) || waitedMs >= Math.min(limitMs, requestMaxMs)) return
    await delay(clock, pauseAfter(waitedMs, pauseMinMs), signal)
  }
}

/** Whether the client has spoken last, is about to speak, or lacks a part of its answer. */
function awaitsAnswer({ hasReceived, hasSent, receivedAgoMs, sentAgoMs, queuedBytes }: TcpConnection): boolean {
  if (queuedBytes > 0) return true
  if (!hasReceived) return receivedAgoMs < firstRequestMaxMs
  return receivedAgoMs < requestMaxMs && (!hasSent || receivedAgoMs < sentAgoMs)
}
