import type { LiveReading } from '#engine/volume/patch/live-reading.js'
import { NotLiveError, StaleBaseError } from '#engine/volume/patch/live-source.js'
import type { Moment } from '#engine/volume/volume-moments.js'
import type { SavedLink } from './backup-chains.js'
import { BackupRun, type SaveDeps, type SaveRequest } from './backup-run.js'
import { DamagedParentError } from './base-reader.js'
import { PartReaders, type MomentPart } from './part-readers.js'
import type { ResticRepository } from './repository.js'
import { saveIncrement } from './save-increment.js'
import { saveMoment } from './save-moment.js'

const liveAttemptsMax = 3

/** Completes the backup of one of the request's `parts`, or else of the whole moment. */
export type SaveSources = (names?: readonly string[]) => Promise<SavedLink & Pick<MomentPart, 'live' | 'chain'>>

export interface BackupSteps<T> {
  /** A text says why all sources have to be copied. */
  capture(reading: LiveReading | string): Promise<Moment>
  finish(moment: Moment, save: SaveSources): Promise<T>
}

/**
 * Captures a moment and saves it. If no patch can complete the base, restic reads again. That is mostly much quicker, because the
 * repository has the data by then, so less changes meanwhile. The last attempt needs room for a full copy.
 */
export async function attemptBackup<T>(
  deps: SaveDeps,
  repository: ResticRepository,
  request: SaveRequest,
  steps: BackupSteps<T>,
): Promise<T> {
  const { mayPatch } = request
  let mayUseParent = true
  const save = async (part: MomentPart): ReturnType<SaveSources> => {
    const { live, chain } = part
    return { ...(await (chain ? saveIncrement(deps, part, chain.newest) : saveMoment(deps, part))), live, chain }
  }
  const attemptLive = async (mayDeleteKept: boolean): Promise<T> => {
    await using readers = new PartReaders(deps, repository, request, { mayDeleteKept, mayUseParent, mayPatch })
    await using moment = await steps.capture(readers)
    readers.checkComplete(moment)
    return await steps.finish(moment, (names) => save(readers.findPart(narrow(moment, names))))
  }
  let cause = ''
  for (let count = 1; count <= liveAttemptsMax; count++)
    try {
      return await attemptLive(count === liveAttemptsMax && !request.sparesKept)
    } catch (thrown) {
      if (!(thrown instanceof StaleBaseError) && !(thrown instanceof NotLiveError)) throw thrown
      cause = thrown.message
      deps.log.info('repeating a backup', { reason: cause })
      if (thrown instanceof NotLiveError) break
      if (thrown instanceof DamagedParentError) mayUseParent = false
    }
  await using moment = await steps.capture(cause)
  return await steps.finish(moment, (names) =>
    save({ run: new BackupRun(deps, repository, request), moment: narrow(moment, names), live: [] }),
  )
}

function narrow(moment: Moment, names: readonly string[] | undefined): Moment {
  return { ...moment, volumes: moment.volumes.filter(({ name }) => names?.includes(name) ?? true) }
}
