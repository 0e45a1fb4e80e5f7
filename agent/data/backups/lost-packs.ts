import type { Clock } from '#base/clock.js'
import type { ResticRepository } from './repository.js'
import { dropLostPacks, lacksData } from './repository-checks.js'

/** A comparison lists all packs of the repository, which is too much for each increment. */
export const comparePacksEveryMs = 3_600_000

/** A lost pack leaves its snapshots in place, so restic would go on adding increments that nobody can restore. */
export class LostPacks {
  private comparedAtMs: number
  /** The chains that were found sound since the last comparison. Undefined before the first. */
  private soundKeys: Set<string> | undefined

  constructor(private readonly clock: Clock) {
    this.comparedAtMs = clock.monotonicMs()
  }

  /** Takes lost packs out of the index, so that a new base stores their data again. Another host may have done that already. */
  async dropIfDue(repository: ResticRepository): Promise<void> {
    if (this.clock.monotonicMs() - this.comparedAtMs < comparePacksEveryMs) return
    await repository.checkExists()
    await dropLostPacks(repository)
    this.comparedAtMs = this.clock.monotonicMs()
    this.soundKeys = new Set()
  }

  /** Whether the snapshots of a chain lack data. It asks the repository once after each comparison. */
  async haveBroken(repository: ResticRepository, key: string, snapshotIds: readonly string[]): Promise<boolean> {
    const { soundKeys } = this
    if (!soundKeys || soundKeys.has(key)) return false
    if (await lacksData(repository, snapshotIds)) return true
    soundKeys.add(key)
    return false
  }
}
