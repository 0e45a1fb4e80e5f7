import { anySignal } from '#base/abort.js'
import { kindOf } from '#base/errors.js'
import type { BackupPlace } from '#model/backups/backup-place.js'
import { repositoryError } from '#model/data/repository-faults.js'
import { recordTwin } from './outcomes.js'
import type { Run } from './run.js'
import { SoundImages } from './sound-images.js'
import { holdsSchedules } from '../../activities/rules/schedule-hold.js'
import { requestCheck } from '../rules/records.js'

export interface OpenedRepository {
  /** The images of which it has a snapshot. */
  imageIds: string[]
  soundImages: SoundImages
  /** Set if it has lost data, so that a backup has to save everything anew. */
  hasLostData: boolean
  /** Why even a new backup may lack data. */
  failures: unknown[]
}

/** For an incremental backup, which asks the repository nothing before it has found a change. The nodes then do. */
export function trustLastBackup({ last }: Run): OpenedRepository {
  const imageIds = last?.images.map(({ id }) => id) ?? []
  return { imageIds, soundImages: new SoundImages(false), hasLostData: false, failures: [] }
}

/** Throws if the repository cannot be used. It is opened first, so that no container is frozen in vain. */
export async function openRepository(run: Run, place: BackupPlace): Promise<OpenedRepository> {
  const { store, openCatalog } = run.deps
  const ended = new AbortController()
  using signal = anySignal(run.signal, ended.signal)
  // The swarm's state alone shares no data with earlier backups.
  const repair = Promise.allSettled([run.survey.services.length > 0 && openCatalog(place, signal).repairIndex()])
  const listing = await run.catalog.list().catch(async (thrown: unknown) => {
    ended.abort()
    await repair
    if (kindOf(thrown) !== 'notFound') throw thrown
    throw repositoryError('repository-gone', place.repository, '. Mount its disk, or run "skep backup setup" again')
  })
  const [repaired] = await repair
  run.signal.throwIfAborted()
  await recordTwin(store, listing)
  const failures = repaired.status === 'rejected' ? [repaired.reason] : []
  const hasLostData = repaired.status === 'fulfilled' && repaired.value
  // Only a check shows whether other backups stay damaged. None runs while the schedules are held.
  if (hasLostData || failures.length > 0) await store.update((tx) => holdsSchedules(tx) || requestCheck(tx))
  const soundImages = new SoundImages(!hasLostData && failures.length === 0)
  return { imageIds: hasLostData ? [] : listing.imageIds, soundImages, hasLostData, failures }
}
