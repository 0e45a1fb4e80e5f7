import type { Timer } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { probeIntervalMs, probeRepeatedly } from '#base/repeated-probe.js'
import { defaults } from '#model/defaults.js'
import { nodeName, NodeState, type Node } from '#model/node.js'
import { ask, canAnswer, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { HostPort, ProbeHost } from '#model/hosts/unreachable-host.js'
import type { Store } from '../store/store.js'
import { judgeHost, unansweredProbesMin } from './host-verdict.js'
import { peerOf } from './network-rows.js'
import type { ProbeNode } from './restarting-nodes.js'

export interface SilentHostsDeps extends AskDeps {
  store: Pick<Store, 'view'>
  /** The id of this manager's node. */
  nodeId: string
  probeNode?: ProbeNode | undefined
  probeHost?: ProbeHost | undefined
  /** The cluster's current heartbeat period. */
  periodMs: () => number
  onUnreachable: (nodeId: string, message: string) => void
  log: Logger
}

/** With two nodes there is no witness. */
const nodesMin = 3
/** In a larger swarm the probes would cost the leader too much, and nodes may need long to reconnect. */
const nodesMax = 100
const witnessesMax = 3
/** Other nodes are asked only after this many probes, so that a lost packet bothers nobody. */
const unansweredBeforeWitnesses = 2
/** With the jitter of both sides, the time between two heartbeats stays below this many periods. */
const heartbeatGapFactor = 1.05
const defaultPeriodMs = defaults.heartbeatPeriodNs / 1e6
const probingMs = unansweredProbesMin * probeIntervalMs

interface Watch {
  /** Whether the host has ever answered at its TCP ports. The silence of a host behind a firewall means nothing. */
  isProbeable: boolean
  /** Ends the probes that find this out. */
  readonly forgotten: AbortController
  heardAtMs: number
  timer?: Timer
  check?: AbortController
}

/**
 * Finds dead hosts before their nodes are down. A node that has been quiet for a while is probed, so early that the
 * probes have all failed when its heartbeat is overdue. Any sign of life ends the check. The first probe goes to skepd,
 * which is cheap. The others also go to the host's kernel, which answers while skepd is stalled, killed or restarting.
 */
export class SilentHosts {
  private readonly watches = new Map<string, Watch>()

  constructor(private readonly deps: SilentHostsDeps) {}

  /** This manager has become the leader. The last leader has been quiet for an election, so it is probed at once. */
  start(): void {
    if (!this.isActive) return
    const headStartMs = defaultPeriodMs * heartbeatGapFactor - probingMs
    for (const { id, status } of this.deps.store.view().list('node'))
      if (status.state !== NodeState.down) this.arm(id, headStartMs)
  }

  /** Records a heartbeat or another sign of life. */
  recordContact(nodeId: string): void {
    const watch = this.arm(nodeId, 0)
    if (watch) watch.heardAtMs = this.deps.clock.monotonicMs()
  }

  /** The node is down or removed, or has a new session and perhaps another address. */
  forget(nodeId: string): void {
    const watch = this.watches.get(nodeId)
    watch?.timer?.cancel()
    watch?.check?.abort()
    watch?.forgotten.abort()
    this.watches.delete(nodeId)
  }

  clear(): void {
    for (const nodeId of [...this.watches.keys()]) this.forget(nodeId)
  }

  private get isActive(): boolean {
    const nodes = this.deps.store.view().count('node')
    return this.deps.probeHost !== undefined && nodes >= nodesMin && nodes <= nodesMax
  }

  /** Ends the node's check, and plans the next one. */
  private arm(nodeId: string, headStartMs: number): Watch | undefined {
    const { store, clock, periodMs } = this.deps
    const node = this.isActive && nodeId !== this.deps.nodeId ? store.view().get('node', nodeId) : undefined
    if (!node) {
      this.forget(nodeId)
      return undefined
    }
    const watch = this.watches.get(nodeId) ?? this.addWatch(node)
    watch.timer?.cancel()
    watch.check?.abort()
    const quietMs = Math.max(periodMs(), defaultPeriodMs) * heartbeatGapFactor - probingMs - headStartMs
    watch.timer = clock.setTimer(quietMs, () => this.logFailure(nodeId, this.check(nodeId, watch)))
    return watch
  }

  private addWatch(node: Node): Watch {
    const { probeHost, clock } = this.deps
    // Managers reach each other's ports, or Raft would not work.
    const isProbeable = node.managerStatus !== undefined && node.description?.peerPort !== undefined
    const watch: Watch = { isProbeable, forgotten: new AbortController(), heardAtMs: -Infinity }
    this.watches.set(node.id, watch)
    const ports = portsOf(node)
    if (isProbeable || !probeHost || ports.length === 0) return watch
    const goesOn = (unanswered: number): boolean => unanswered < unansweredProbesMin
    const answered = probeRepeatedly((signal) => probeHost(ports, signal), goesOn, clock, watch.forgotten.signal)
    this.logFailure(
      node.id,
      answered.then((isAnswered) => {
        watch.isProbeable = isAnswered
        // After an election, a worker may still be looking for a manager.
        if (isAnswered) watch.heardAtMs = clock.monotonicMs()
      }),
    )
    return watch
  }

  /** Probes the host until it shows a sign of life, is found unreachable, or its node is forgotten. */
  private async check(nodeId: string, watch: Watch): Promise<void> {
    const { store, clock, probeNode, probeHost } = this.deps
    const node = store.view().get('node', nodeId)
    if (!node || !probeHost || !watch.isProbeable || store.view().count('task') === 0) return
    const check = (watch.check = new AbortController())
    const [ports, peer, sinceMs] = [portsOf(node), peerOf(node), clock.monotonicMs()]
    /** The nodes that were asked, with their names once they have probed in vain. */
    const witnesses = new Map<string, string | undefined>()
    const probe = async (signal: AbortSignal, sent: number): Promise<boolean> => {
      const answers = [probeNode?.(peer, signal), sent > 0 || !probeNode ? probeHost(ports, signal) : undefined]
      await Promise.all(
        answers.map(async (answer) => {
          if ((await answer) && !check.signal.aborted) this.recordContact(nodeId)
        }),
      )
      // An answer has ended the check already.
      return false
    }
    const goesOn = (unanswered: number): boolean => {
      const nodes = store
        .view()
        .list('node')
        .filter(({ status }) => status.state !== NodeState.down)
      // After a goodbye, `RestartingNodes` decides.
      if (!nodes.some(({ id, status }) => id === nodeId && status.state !== NodeState.disconnected)) return false
      if (unanswered >= unansweredBeforeWitnesses)
        for (const witness of this.chooseWitnesses(nodes, nodeId, witnesses)) {
          witnesses.set(witness.id, undefined)
          this.askWitness(witness.id, ports, check.signal).then(
            (isAnswered) => (isAnswered ? this.recordContact(nodeId) : witnesses.set(witness.id, nodeName(witness))),
            () => witnesses.delete(witness.id),
          )
        }
      const verdict = judgeHost({
        unanswered,
        witnesses: [...witnesses.values()].filter((name) => name !== undefined),
        answering: 1 + [...this.watches.values()].filter(({ heardAtMs }) => heardAtMs >= sinceMs).length,
        nodes: nodes.length,
      })
      if (verdict.kind === 'unreachable') {
        this.deps.log.warn('the host of a node is unreachable: it answers no probes', { node: nodeId })
        this.deps.onUnreachable(nodeId, verdict.message)
      }
      return verdict.kind === 'probe'
    }
    try {
      await probeRepeatedly(probe, goesOn, clock, check.signal)
    } catch (thrown) {
      if (!check.signal.aborted) throw thrown
    } finally {
      check.abort()
    }
  }

  /** Managers come first, because a worker may be connected through the silent host. Then those heard last. */
  private chooseWitnesses(nodes: readonly Node[], suspectId: string, asked: ReadonlyMap<string, unknown>): Node[] {
    const heardAtMs = ({ id }: Node): number => this.watches.get(id)?.heardAtMs ?? -Infinity
    const isManager = ({ managerStatus }: Node): number => Number(managerStatus !== undefined)
    return nodes
      .filter(({ id }) => id !== suspectId && id !== this.deps.nodeId && !asked.has(id))
      .filter((node) => canAnswer(node))
      .sort((a, b) => isManager(b) - isManager(a) || heardAtMs(b) - heardAtMs(a))
      .slice(0, witnessesMax - asked.size)
  }

  /** Whether the host has answered the witness. */
  private async askWitness(witnessId: string, ports: HostPort[], signal: AbortSignal): Promise<boolean> {
    const hasAnswered = await ask(this.deps, witnessId, questions.probeHost, ports, signal)
    signal.throwIfAborted()
    this.recordContact(witnessId)
    return hasAnswered
  }

  private logFailure(nodeId: string, probing: Promise<void>): void {
    probing.catch((err: unknown) => this.deps.log.debug('the probes of a host have ended', { node: nodeId, err }))
  }
}

/** Firewalls that were set up for Swarm allow TCP to the port of the probes, where nothing listens. */
export function portsOf(node: Node): HostPort[] {
  const { address, probePort = 0 } = peerOf(node)
  const daemonPort = { host: node.status.address, port: node.description?.peerPort ?? 0 }
  return [{ host: address, port: probePort }, daemonPort].filter(({ host, port }) => host !== '' && port > 0)
}
