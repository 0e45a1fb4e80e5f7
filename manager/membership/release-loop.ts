import { recordReleaseMin } from '../store/releases.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'

/** Records when the last manager has been upgraded, demoted or removed. */
class ReleaseRecorder implements LoopHandler {
  readonly name = 'release recorder'
  readonly ignoresTasks = true
  private isDue = false

  constructor(private readonly deps: LoopDeps) {}

  reset(): void {
    this.isDue = true
  }

  observe(change: StoreChange): void {
    if (change.table === 'node') this.isDue ||= [change.old, change.object].some((node) => node?.managerStatus)
  }

  async run(): Promise<void> {
    if (!this.isDue) return
    this.isDue = false
    await this.deps.store.update(recordReleaseMin).catch((thrown: unknown) => {
      this.isDue = true
      throw thrown
    })
  }
}

export function releaseLoop(deps: LoopDeps): StoreLoop<LoopDeps> {
  return new StoreLoop(deps, ReleaseRecorder)
}
