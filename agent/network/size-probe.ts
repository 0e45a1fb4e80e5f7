import { withTimeout, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { NarrowPath } from './tables/cluster-tables.js'
import { Echo, type EchoTarget } from './probe/echo.js'
import { findLongestDatagram } from './probe/longest-datagram.js'

/** A path to another node, with the size of the largest packets that networks send on it. */
export interface SizedPath extends Omit<NarrowPath, 'passingMtu'> {
  /** What a datagram grows by until it leaves the host. */
  headersBytes: number
  target: EchoTarget
}

interface Measured {
  path: SizedPath
  /** The longest datagram that came back, when that could last be told. */
  longestBytes: number | undefined
  running: Promise<void> | undefined
  isNew: boolean
}

/** With the next check after 10 s, a node's check must not take much longer. */
const firstResultWaitMaxMs = 6_000

/** Finds the paths to other nodes that carry small packets, but lose those of full size. */
export class SizeProbe {
  private measured = new Map<string, Measured>()

  constructor(private readonly deps: { listPaths(): SizedPath[]; clock: Clock; log: Logger }) {}

  /**
   * Measures each path again, and resolves with the last results. It waits only for new paths, which must not pass for
   * good ones before they were tried.
   */
  async listNarrow(): Promise<NarrowPath[]> {
    const before = this.measured
    this.measured = new Map()
    for (const path of this.deps.listPaths()) {
      const key = `${path.kind} ${path.nodeId} ${path.mtu}`
      const one = before.get(key) ?? { path, longestBytes: undefined, running: undefined, isNew: true }
      one.path = path
      one.running ??= this.measure(one).finally(() => Object.assign(one, { running: undefined, isNew: false }))
      this.measured.set(key, one)
    }
    const all = [...this.measured.values()]
    const awaited = all.flatMap(({ isNew, running }) => (isNew && running ? [running] : []))
    if (awaited.length > 0) {
      const late = (): Error => unavailable('the paths are still measured')
      await withTimeout(this.deps.clock, firstResultWaitMaxMs, Promise.all(awaited), late).catch(() => undefined)
    }
    return all.flatMap(({ path: { kind, nodeId, mtu, headersBytes }, longestBytes = Infinity }) => {
      const passingMtu = longestBytes + headersBytes
      return passingMtu < mtu ? [{ kind, nodeId, mtu, passingMtu }] : []
    })
  }

  private async measure(one: Measured): Promise<void> {
    const { target, mtu, headersBytes, nodeId } = one.path
    const lengths = { shortest: target.bytesMin, full: mtu - headersBytes, former: one.longestBytes }
    try {
      using echo = new Echo(target, this.deps.clock)
      one.longestBytes = (await findLongestDatagram(echo, lengths)) ?? one.longestBytes
    } catch (err) {
      this.deps.log.debug('cannot measure the path to a node', { node: nodeId, err })
    }
  }
}
