import { delay, type Clock } from '#base/clock.js'
import { kindOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { DispatcherMethods, NetworkChange, NetworksMessage } from '#wire/services/dispatcher-service.js'
import type { Client } from '#wire/service-table.js'

/** Changes of network tables. `complete` names everything, and what it omits is gone. */
export interface NetworkUpdate {
  kind: 'complete' | 'incremental'
  changes: NetworkChange[]
  /** UDP port of VXLAN. */
  dataPathPort: number
  /** The swarm's setting for the largest packet between its hosts. */
  dataPathMtu?: number
  /** The number of nodes in the swarm, of which the tables may have only some. 0 if unknown. */
  nodeCount: number
}

/** Applies the tables to the kernel. */
export interface NetworkConsumer {
  /**
   * Resolves when the change is in effect on this node, except for parts that failed. If it rejects, a complete set
   * follows.
   */
  onNetworks(update: NetworkUpdate): Promise<void> | void
  /**
   * Resolves when this node routes new connections by the last update, or has failed for so long that nobody should
   * wait for it. Then the update is acknowledged. Without it, at once.
   */
  led?(): Promise<void>
}

/** Combines messages into updates, and notices missing ones. */
class NetworkAssembler {
  private sequence: string | undefined
  private parts: NetworksMessage[] = []

  /**
   * The update that this message completes. Undefined while parts are missing. `gap` if an earlier message is missing.
   */
  add(message: NetworksMessage): NetworkUpdate | 'gap' | undefined {
    const first = this.parts[0]
    if (first && (first.type !== message.type || first.resultsIn !== message.resultsIn)) return 'gap'
    if (message.type === 'incremental' && message.appliesTo !== this.sequence) return 'gap'
    this.parts.push(message)
    if (message.more) return undefined
    const changes = this.parts.flatMap((part) => part.changes)
    this.parts = []
    this.sequence = message.resultsIn
    const { type: kind, dataPathPort, dataPathMtu, nodeCount } = message
    return { kind, changes, dataPathPort, ...(dataPathMtu ? { dataPathMtu } : {}), nodeCount }
  }
}

export interface FollowNetworksDeps {
  dispatcher: Pick<Client<DispatcherMethods>, 'networks' | 'acknowledgeNetworks'>
  sessionId: string
  consumer: NetworkConsumer
  clock: Clock
  log: Logger
}

const retryMs = 500
const acknowledgeTimeoutMs = 5_000

/**
 * Follows the network tables during one session: applies each update, then acknowledges it if that is wanted. After a gap
 * or failure, requests all tables again. Rejects if the stream fails.
 */
export async function followNetworks(deps: FollowNetworksDeps, signal: AbortSignal): Promise<void> {
  const { dispatcher, sessionId, consumer, clock, log } = deps
  let newest = ''
  // A task somewhere may be waiting for it, so repeat it until it has arrived, or a newer one includes it.
  const acknowledge = async (sequence: string): Promise<void> => {
    await consumer.led?.()
    while (!signal.aborted && sequence === newest) {
      try {
        await dispatcher.acknowledgeNetworks({ sessionId, sequence }, { signal, timeoutMs: acknowledgeTimeoutMs })
        return
      } catch (err) {
        if (signal.aborted || kindOf(err) === 'notFound') return
        log.debug('cannot acknowledge an update of network tables, retrying', { err })
        await delay(clock, retryMs, signal).catch(() => undefined)
      }
    }
  }
  while (!signal.aborted) {
    const assembler = new NetworkAssembler()
    for await (const message of dispatcher.networks({ sessionId, neededPeersOnly: true }, { signal })) {
      const update = assembler.add(message)
      if (update === undefined) continue
      if (update === 'gap') {
        log.info('an update of network tables is missing: requesting all of them')
        break
      }
      try {
        await consumer.onNetworks(update)
      } catch (err) {
        if (signal.aborted) return
        log.error('cannot apply the network tables: requesting all of them', { err })
        break
      }
      if (message.isUnawaited) continue
      // Do not wait: a slow answer must not delay the next update.
      newest = message.resultsIn
      void acknowledge(newest)
    }
    await delay(clock, retryMs, signal)
  }
}
