import { errnoOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { FlowTuple, TrackedFlows } from '#engine/kernel/conntrack.js'

/** IPPROTO_UDP. */
const udp = 17

/**
 * Removes tracked UDP flows whose backend is gone. UDP has no end of a connection, so a client that keeps sending would
 * keep the old backend. The kernel scans all flows of the machine each time, so requests that arrive during a scan are
 * combined, one namespace after another.
 */
export class StaleFlows<Namespace> {
  /** The backends that flows may keep, by the flows' original target. */
  private readonly waiting = new Map<Namespace, Map<string, ReadonlySet<string>>>()
  private work: Promise<void> | undefined

  constructor(
    private readonly deps: {
      /** The flows of a namespace. ENOENT if it is gone. */
      open: (namespace: Namespace) => TrackedFlows
      /** The original target of a flow. */
      target: (original: FlowTuple) => string
      log: Logger
    },
  ) {}

  /** Flows to these targets stay only if they lead to one of these addresses. Other flows stay. */
  forget(namespace: Namespace, left: ReadonlyMap<string, ReadonlySet<string>>): void {
    if (left.size === 0) return
    const all = this.waiting.get(namespace) ?? new Map<string, ReadonlySet<string>>()
    for (const [target, backends] of left) all.set(target, backends)
    this.waiting.set(namespace, all)
    this.begin()
  }

  private begin(): void {
    this.work ??= this.forgetAll().finally(() => {
      this.work = undefined
      if (this.waiting.size > 0) this.begin()
    })
  }

  private async forgetAll(): Promise<void> {
    const { open, target, log } = this.deps
    for (const [namespace, left] of this.waiting) {
      this.waiting.delete(namespace)
      try {
        await forgetIn(
          open(namespace),
          ({ original, reply }) => original.protocol === udp && left.get(target(original))?.has(reply.source) === false,
        )
      } catch (err) {
        if (errnoOf(err) !== 'ENOENT') log.warn('cannot remove tracked UDP flows', { err })
      }
    }
  }
}

async function forgetIn(opened: TrackedFlows, isStale: Parameters<TrackedFlows['delete']>[0]): Promise<void> {
  using flows = opened
  await flows.delete(isStale)
}
