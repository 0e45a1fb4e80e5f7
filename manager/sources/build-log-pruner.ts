import type { BuildLogs } from './build-logs.js'
import type { LoopDeps, LoopHandler, StoreChange } from '../store/store-loop.js'

/** Runs on every manager, because one that no longer leads still has logs. */
export class BuildLogPruner implements LoopHandler {
  readonly name = 'build-logs'
  readonly ignoresTasks = true
  private isDue = true

  constructor(private readonly deps: LoopDeps & { buildLogs: BuildLogs }) {}

  reset(): void {
    this.isDue = true
  }

  observe({ table }: StoreChange): void {
    if (table === 'stackSource') this.isDue = true
  }

  async run(): Promise<void> {
    if (!this.isDue) return
    this.isDue = false
    await this.deps.buildLogs.prune()
  }
}
