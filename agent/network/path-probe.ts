import type { Logger } from '#base/log.js'
import type { Path, Reach } from './tables/cluster-tables.js'

/** One miss may be a task that has just ended, or a busy host. */
const missesUntilBlocked = 2

/** Finds the paths that a firewall blocks although their node answers the probes of the data path. */
export class PathProbe {
  private states = new Map<string, { path: Path; misses: number; hasAnswered: boolean }>()
  private round: Promise<void> | undefined

  constructor(private readonly deps: { listPaths(): Path[]; log: Logger }) {}

  get blocked(): Path[] {
    return [...this.states.values()].flatMap(({ path, misses }) => (misses >= missesUntilBlocked ? [path] : []))
  }

  /** What the last rounds have shown. A path stays reached after a single miss. */
  reachOf(kind: Path['kind'], nodeId: string): Reach {
    const state = [...this.states.values()].find(({ path }) => path.kind === kind && path.nodeId === nodeId)
    if (state && state.misses >= missesUntilBlocked) return 'unreached'
    return state?.hasAnswered ? 'reached' : 'unknown'
  }

  /** Tries each path once. Callers share a round. Never rejects. */
  probe(): Promise<void> {
    this.round ??= this.tryAll()
      .catch((err: unknown) => this.deps.log.debug('cannot probe the paths to other nodes', { err }))
      .finally(() => (this.round = undefined))
    return this.round
  }

  private async tryAll(): Promise<void> {
    const states: typeof this.states = new Map()
    const tryOne = async (path: Path): Promise<void> => {
      const key = `${path.kind} ${path.nodeId} ${path.port}`
      const before = this.states.get(key)
      if (await path.isOpen()) states.set(key, { path, misses: 0, hasAnswered: true })
      // A proxy that was never reachable from here is taken to be closed on purpose.
      else if (before || path.kind !== 'proxy')
        states.set(key, { path, misses: (before?.misses ?? 0) + 1, hasAnswered: before?.hasAnswered ?? false })
    }
    await Promise.all(this.deps.listPaths().map(tryOne))
    this.states = states
  }
}
