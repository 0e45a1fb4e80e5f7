import { anySignal } from '#base/abort.js'
import { delay, type Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import type { NetworkPeer } from '#model/networks/network-table.js'
import { restartGraceMs } from '#model/node.js'

/** Asks a node on its data path whether its tasks run. False if it has not answered when the signal is aborted. */
export type ProbeNode = (peer: NetworkPeer, signal: AbortSignal) => Promise<boolean>

interface RestartingNodesDeps {
  probe: ProbeNode
  /** The cluster's current heartbeat period. */
  periodMs: () => number
  /** Called for each answer of a node. */
  onAnswer: (nodeId: string) => void
  clock: Clock
  log: Logger
}

/** A lost packet or two must not use up a node's deadline. */
const probesPerPeriod = 2

/**
 * Probes the nodes whose daemons have said goodbye. A process that the daemon left there answers while tasks run, and
 * its answers count as heartbeats until the grace is over. So a host that dies meanwhile is down in the usual time.
 */
export class RestartingNodes {
  private readonly probing = new Map<string, AbortController>()

  constructor(private readonly deps: RestartingNodesDeps) {}

  /** Begins the node's grace. */
  add(peer: NetworkPeer): void {
    this.forget(peer.nodeId)
    const ended = new AbortController()
    this.probing.set(peer.nodeId, ended)
    void this.keepProbing(peer, ended.signal)
  }

  /** The node is back, down or removed. */
  forget(nodeId: string): void {
    this.probing.get(nodeId)?.abort()
    this.probing.delete(nodeId)
  }

  clear(): void {
    for (const nodeId of [...this.probing.keys()]) this.forget(nodeId)
  }

  private async keepProbing(peer: NetworkPeer, ended: AbortSignal): Promise<void> {
    const { clock, periodMs } = this.deps
    const untilMs = clock.monotonicMs() + restartGraceMs
    while (!ended.aborted && clock.monotonicMs() < untilMs) {
      void this.probeOnce(peer, ended)
      await delay(clock, periodMs() / probesPerPeriod, ended).catch(() => undefined)
    }
  }

  /** An answer counts also after the next probe was sent, because a busy host is slow. */
  private async probeOnce(peer: NetworkPeer, ended: AbortSignal): Promise<void> {
    const { probe, onAnswer, periodMs, clock, log } = this.deps
    const late = new AbortController()
    const timer = clock.setTimer(2 * periodMs(), () => late.abort())
    try {
      using either = anySignal(ended, late.signal)
      if ((await probe(peer, either)) && !ended.aborted) onAnswer(peer.nodeId)
    } catch (err) {
      log.debug('cannot probe a node whose daemon restarts', { node: peer.nodeId, err })
    } finally {
      timer.cancel()
    }
  }
}
