import { createSocket, type RemoteInfo, type Socket } from 'node:dgram'
import { onAbort } from '#base/abort.js'
import { alignedDelayMs, type Clock, type Timer } from '#base/clock.js'
import { errnoOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { defaults } from '#model/defaults.js'
import type { NetworkPeer } from '#model/networks/network-table.js'
import { familyOf } from '#base/ip-family.js'
import { openSocket } from '#engine/kernel/socket.js'
import type { EchoTarget } from './echo.js'
import { PeerReach } from './peer-reach.js'

/**
 * The format of requests and answers: the magic number, one byte for the kind, a number that the answer repeats, and an
 * id, which names the requested node in a request and the answering node in an answer. An answer is never longer
 * than its request.
 */
const magic = Buffer.from('skep-dp1')
const nodeIdBytes = 40
const messageBytes = magic.length + 1 + 8 + nodeIdBytes
const question = 1
const answer = 2
/** A manager tells the requested node that it listens at the sender's address. The number starts with its port. */
const managerCallKind = 3
/** These two are padded to any length, to find the size that passes. */
const sizedQuestion = 4
const sizedAnswer = 5

/**
 * How often each node is probed: the first while services have tasks on other nodes, and for new nodes; else the
 * second.
 */
const busyPeriodMs = 2_000
const idlePeriodMs = 10_000
/** The most probes in a period. In larger clusters, each node is probed less often. */
const askedPerPeriod = 40
const firstPeriodMs = 1_000
/** A node that does not answer in this time is probed again. */
const attemptMs = 500
/** How long a node must be silent before users are warned. */
const warnAfterMs = 10_000
/** The most answers in a second, which bounds the cost of a flood. */
const answersPerSecond = 500

/** The results by node id. */
export interface ProbeResult {
  /** Nodes that have not answered for some time, or never. */
  silent: string[]
  /** The number of nodes that answer. */
  answering: number
}

export interface DataPathProbeDeps {
  nodeId: string
  /** This node's own data path address. */
  address: string
  /** The port to answer on instead of the default one. If either is taken, the system chooses another. */
  port?: number | undefined
  /** Runs an action in the host's namespace. */
  onHost: <T>(act: () => T) => T
  /** The nodes of the cluster that this one knows. */
  peers: () => Iterable<NetworkPeer>
  /** The number of all nodes, if there may be more. */
  nodeCount?: () => number
  /** Whether services have tasks on other nodes, so that results are needed soon. */
  isBusy: () => boolean
  /** Called with the results when they change. */
  onResult: (result: ProbeResult) => void
  /** Called with the nodes that stopped answering, when that set changes. */
  onLost: (nodeIds: ReadonlySet<string>) => void
  /** Called when a datagram announces a manager at this address. The sender is not authenticated. */
  onManagerCall?: (host: string, port: number) => void
  clock: Clock
  rng: Rng
  log: Logger
}

/** A probe without an answer yet. */
interface Asked {
  number: string
  atMs: number
  /** A socket of its own, for a node that may be lost. */
  socket: Socket | undefined
}

interface Peer {
  node: NetworkPeer
  reach: PeerReach
  /** The period of the last probe. */
  period: number
  asked: Asked | undefined
}

/**
 * Checks whether other nodes can be reached at their data path addresses. It sends UDP probes, at a rate that does not
 * grow with the cluster, and answers other nodes' probes. A node that misses an answer is probed again soon, and is
 * lost after a few more. A lost node is back with its next answer, unless it was lost a moment ago.
 */
export class DataPathProbe implements Disposable {
  private readonly peers = new Map<string, Peer>()
  private timer: Timer | undefined
  private periods = 0
  private lastPeriodMs = -Infinity
  private nextCheckMs: number
  private answersLeft = answersPerSecond
  private answersFrom = 0
  private reported = ''
  private reportedLost = ''
  private closed = false

  private constructor(
    private readonly deps: DataPathProbeDeps,
    private readonly socket: Socket,
    /** The address where this node answers. */
    readonly port: number,
    /** The socket's descriptor, for a process that answers in this one's place. */
    readonly descriptor: number,
  ) {
    this.nextCheckMs = deps.clock.monotonicMs() + firstPeriodMs
  }

  /** Resolves when this node answers others. Throws EADDRNOTAVAIL if this host does not have the address. */
  static async open(deps: DataPathProbeDeps): Promise<DataPathProbe> {
    let fd: number
    try {
      fd = openAt(deps, deps.port ?? defaults.probePort)
    } catch (thrown) {
      if (errnoOf(thrown) !== 'EADDRINUSE') throw thrown
      fd = openAt(deps, 0)
    }
    return DataPathProbe.onSocket(fd, deps)
  }

  /** Sends and answers probes on a UDP socket that is already bound. */
  static async onSocket(fd: number, deps: DataPathProbeDeps): Promise<DataPathProbe> {
    const socket = createSocket(socketType(deps))
    socket.on('error', (err) => deps.log.debug('the data path probe had an error', { err }))
    await new Promise<void>((resolve) => socket.bind({ fd }, resolve))
    const probe = new DataPathProbe(deps, socket, socket.address().port, fd)
    socket.on('message', (message, from) => probe.onMessage(message, from))
    probe.schedule()
    return probe
  }

  get result(): ProbeResult {
    const nowMs = this.deps.clock.monotonicMs()
    const silent: string[] = []
    let answering = 0
    for (const [id, { reach }] of this.peers) {
      if (reach.silentSinceMs === undefined) answering += reach.hasAnswered ? 1 : 0
      else if (nowMs - reach.silentSinceMs >= warnAfterMs) silent.push(id)
    }
    return { silent: silent.sort(), answering }
  }

  /** The nodes that answered earlier but do not now. */
  get lost(): ReadonlySet<string> {
    return new Set(
      [...this.peers]
        .filter(([, { reach }]) => reach.hasAnswered && reach.silentSinceMs !== undefined)
        .map(([id]) => id),
    )
  }

  [Symbol.dispose](): void {
    if (this.closed) return
    this.closed = true
    this.timer?.cancel()
    for (const peer of this.peers.values()) this.settle(peer)
    this.socket.close()
  }

  /** Wakes up for the next timeout, or else for the next probe. */
  private schedule(): void {
    if (this.closed) return
    this.timer?.cancel()
    const open = [...this.peers.values()].some(({ asked, reach }) => asked !== undefined || reach.isDoubtful)
    const untilCheckMs = Math.max(0, Math.ceil(this.nextCheckMs - this.deps.clock.monotonicMs()))
    const waitMs = open ? Math.min(attemptMs, untilCheckMs) : untilCheckMs
    const dueMs = this.deps.clock.monotonicMs() + waitMs
    this.timer = this.deps.clock.setTimer(waitMs, () => this.onTimer(this.deps.clock.monotonicMs() - dueMs))
  }

  private onTimer(lateMs: number): void {
    const nowMs = this.deps.clock.monotonicMs()
    for (const peer of this.peers.values()) {
      const { asked, reach } = peer
      if (asked ? nowMs - asked.atMs < attemptMs / 2 : !reach.isDoubtful) continue
      // On an overloaded host, answers may still be in the socket's buffer: that does not make the node silent.
      const late = lateMs >= attemptMs / 2
      if (asked && !late) reach.recordMiss(nowMs)
      this.settle(peer)
      if (late || reach.isDoubtful) this.ask(peer)
    }
    if (nowMs >= this.nextCheckMs) this.checkPeers(nowMs)
    this.report()
    this.schedule()
  }

  private checkPeers(nowMs: number): void {
    this.nextCheckMs = nowMs + alignedDelayMs(this.deps.clock, busyPeriodMs)
    this.syncPeers()
    // A node that never answered may have a closed port. Report it early, before it is needed.
    const isNew = [...this.peers.values()].some(({ period }) => period === 0)
    const isDue = nowMs - this.lastPeriodMs > idlePeriodMs - busyPeriodMs / 2
    if (isNew || isDue || this.deps.isBusy()) this.beginPeriod(nowMs)
  }

  /** Probes the nodes that have waited the longest, new nodes first. */
  private beginPeriod(nowMs: number): void {
    this.periods++
    this.lastPeriodMs = nowMs
    const waiting = [...this.peers.values()].filter(({ asked }) => !asked).sort((a, b) => a.period - b.period)
    // A node that thousands of others know must not get all of their probes.
    const share = Math.min(1, (this.peers.size + 1) / (this.deps.nodeCount?.() || 1))
    for (const peer of waiting.slice(0, Math.ceil(askedPerPeriod * share))) this.ask(peer)
  }

  /** Updates the nodes from the managers' list. */
  private syncPeers(): void {
    const present = new Map([...this.deps.peers()].map((node) => [node.nodeId as string, node]))
    for (const [id, peer] of this.peers) if (!isAskable(present.get(id), this.deps.nodeId)) this.forget(id, peer)
    for (const [id, node] of present) {
      if (!isAskable(node, this.deps.nodeId)) continue
      const peer = this.peers.get(id)
      if (peer) peer.node = node
      else this.peers.set(id, { node, reach: new PeerReach(), period: 0, asked: undefined })
    }
  }

  private ask(peer: Peer): void {
    const { nodeId, address, probePort = 0 } = peer.node
    const bytes = createProbeNumber(this.deps.rng)
    const number = bytes.toString('hex')
    peer.period = this.periods
    peer.asked = { number, atMs: this.deps.clock.monotonicMs(), socket: undefined }
    const asked = message(question, bytes, nodeId)
    if (peer.reach.isDoubtful && peer.reach.hasAnswered) this.askAlone(peer, peer.asked, asked)
    // An unreachable node counts as a silent one.
    else this.socket.send(asked, probePort, address, () => undefined)
  }

  /**
   * Uses a connected socket, which receives refusals: if only the daemon has ended, the node's containers can still be
   * reached. This is done only for nodes that answered there, because the address could otherwise be another host's.
   */
  private askAlone(peer: Peer, asked: Asked, bytes: Buffer): void {
    const { address, probePort = 0, nodeId } = peer.node
    const socket = (asked.socket = createSocket(socketType(this.deps)))
    socket.on('message', (answered, from) => this.onMessage(answered, from))
    socket.on('error', (thrown) => {
      if (errnoOf(thrown) === 'ECONNREFUSED') this.onAnswer(peer, asked.number)
    })
    // There may be no route to it.
    const connected = (failure?: Error): void => {
      if (!failure && peer.asked === asked) socket.send(bytes, () => undefined)
    }
    try {
      socket.bind({ fd: openAt(this.deps, 0) }, () => {
        if (peer.asked === asked) socket.connect(probePort, address, connected)
      })
    } catch (err) {
      this.deps.log.debug('cannot probe a node on the data path', { node: nodeId, err })
    }
  }

  private onAnswer(peer: Peer, number: string): void {
    if (peer.asked?.number !== number) return
    this.settle(peer)
    const before = peer.reach.silentSinceMs
    if (!peer.reach.hasAnswered) this.deps.log.debug('a node answers on the data path', { node: peer.node.nodeId })
    peer.reach.recordAnswer(this.deps.clock.monotonicMs())
    if (before !== undefined) this.report()
    this.schedule()
  }

  /** Ends the probe. */
  private settle(peer: Peer): void {
    peer.asked?.socket?.close()
    peer.asked = undefined
  }

  private onMessage(bytes: Buffer, from: RemoteInfo): void {
    if (this.closed || !isMessage(bytes)) return
    if (bytes.length > messageBytes && bytes[magic.length] !== sizedQuestion) return
    const number = bytes.subarray(magic.length + 1, magic.length + 9)
    const nodeId = bytes
      .subarray(magic.length + 9, messageBytes)
      .toString('latin1')
      .replace(/\0+$/, '')
    if (bytes[magic.length] === question) {
      // A probe for another node means that the sender has a wrong address. Do not answer, so that this is noticed.
      if (nodeId === this.deps.nodeId && this.mayAnswer())
        this.socket.send(message(answer, number, nodeId), from.port, from.address, () => undefined)
      return this.onProbeFrom(from.address)
    }
    if (bytes[magic.length] === sizedQuestion && nodeId === this.deps.nodeId && this.mayAnswer())
      return this.socket.send(
        message(sizedAnswer, number, nodeId, bytes.length),
        from.port,
        from.address,
        () => undefined,
      )
    if (bytes[magic.length] === managerCallKind && nodeId === this.deps.nodeId)
      return this.deps.onManagerCall?.(from.address, number.readUInt16BE())
    const peer = this.peers.get(nodeId)
    if (bytes[magic.length] === answer && peer) this.onAnswer(peer, number.toString('hex'))
  }

  /** A node that sends a probe can be reached again: if it was lost, probe it at once. */
  private onProbeFrom(address: string): void {
    for (const peer of this.peers.values()) {
      if (peer.asked || peer.reach.silentSinceMs === undefined || peer.node.address !== address) continue
      this.ask(peer)
      this.schedule()
    }
  }

  private mayAnswer(): boolean {
    const nowMs = this.deps.clock.monotonicMs()
    if (nowMs - this.answersFrom >= 1_000) {
      this.answersFrom = nowMs
      this.answersLeft = answersPerSecond
    }
    return this.answersLeft-- > 0
  }

  private forget(nodeId: string, peer: Peer): void {
    this.settle(peer)
    this.peers.delete(nodeId)
  }

  private report(): void {
    const { lost } = this
    const lostText = [...lost].sort().join()
    if (lostText !== this.reportedLost) {
      this.reportedLost = lostText
      this.deps.onLost(lost)
    }
    const { result } = this
    const text = `${result.silent.join()} ${Math.min(result.answering, 1)}`
    if (text === this.reported) return
    this.reported = text
    this.deps.onResult(result)
  }
}

/** Sends one probe to a node. False if it has not answered when the signal is aborted. */
export async function probeOnce(peer: NetworkPeer, rng: Rng, signal: AbortSignal): Promise<boolean> {
  const { nodeId, address, probePort } = peer
  if (address === '' || probePort === undefined) return false
  const number = createProbeNumber(rng)
  const socket = createSocket(`udp${familyOf(address)}`)
  let settle = (_answered: boolean): void => undefined
  const answered = new Promise<boolean>((resolve) => (settle = resolve))
  using _listener = onAbort(signal, () => settle(false))
  try {
    socket.on('error', () => settle(false))
    socket.on('message', (bytes) => bytes.equals(message(answer, number, nodeId)) && settle(true))
    socket.send(message(question, number, nodeId), probePort, address)
    return await answered
  } finally {
    socket.close()
  }
}

/** The datagram by which a manager that listens on `port` calls a node. */
export function managerCall(nodeId: string, port: number): Buffer {
  return message(managerCallKind, Uint8Array.of(port >> 8, port & 0xff), nodeId)
}

/** The format of the probes that a node answers with a datagram of the same length. */
export function sizedProbes(nodeId: string): Pick<EchoTarget, 'bytesMin' | 'request' | 'numberOf'> {
  return {
    bytesMin: messageBytes,
    request: (number, bytes) => message(sizedQuestion, Uint8Array.of(number >> 8, number & 0xff), nodeId, bytes),
    numberOf: (bytes) =>
      isMessage(bytes) && bytes[magic.length] === sizedAnswer ? bytes.readUInt16BE(magic.length + 1) : undefined,
  }
}

function isMessage(bytes: Buffer): boolean {
  return bytes.length >= messageBytes && bytes.subarray(0, magic.length).equals(magic)
}

function createProbeNumber(rng: Rng): Buffer {
  const bytes = Buffer.alloc(8)
  bytes.writeUInt32BE(rng.below(0x1_0000_0000), 0)
  bytes.writeUInt32BE(rng.below(0x1_0000_0000), 4)
  return bytes
}

function isAskable(node: NetworkPeer | undefined, ownId: string): boolean {
  return node !== undefined && node.nodeId !== ownId && node.address !== '' && node.probePort !== undefined
}

function openAt({ address, onHost }: DataPathProbeDeps, port: number): number {
  const family = familyOf(address)
  return onHost(() => openSocket({ protocol: 'udp', family, bind: { address, port }, mayFragment: true }))
}

function socketType({ address }: DataPathProbeDeps): 'udp4' | 'udp6' {
  return `udp${familyOf(address)}`
}

function message(kind: number, number: Uint8Array, nodeId: string, length = messageBytes): Buffer {
  const bytes = Buffer.alloc(length)
  bytes.set(magic, 0)
  bytes[magic.length] = kind
  bytes.set(number, magic.length + 1)
  bytes.write(nodeId.slice(0, nodeIdBytes), magic.length + 9, 'latin1')
  return bytes
}
