import type { Clock } from '#base/clock.js'
import type { Bucket } from '#base/key-value.js'
import { repositoryError } from '#model/data/repository-faults.js'
import { isAtLeast } from '#model/release.js'
import { refusalPattern, undeletablePattern } from './refusals.js'
import type { ResticRepository } from './repository.js'

/** How far this host has come in reading a repository back, by the repository's name. */
export interface CheckRecord {
  /** The share that was read last, as in restic's `--read-data-subset=part/parts`. */
  part: number
  parts: number
  /** When the next share is due. */
  nextMs: number
  /** Whether the last check has passed. If not, the next one reads the same share. */
  isSound: boolean
}

export interface CheckDeps {
  checks: Bucket<CheckRecord>
  clock: Clock
}

/** Downloads can cost money. So a day reads this much, or more if the whole would take over `partsMax` days. */
const dailyBytes = 1e9
const partsMax = 30
/** A little less than a day, so that each run of a daily schedule reads a share. */
const dayMs = 20 * 3_600_000
const lostPackPattern = /pack \w+: (does not exist|unexpected file size)/
/** The index and the packs disagree. A download that fails gives other messages. */
const staleIndexPattern = new RegExp(`${lostPackPattern.source}|not found in (index|repository)`)
const missingDataPattern = /blob \S+ not found|not found in (index|repository)/

/** Checks that the repository has all that its backups refer to, and reads the next share of the data if that is due. */
export async function checkRepository({ checks, clock }: CheckDeps, repository: ResticRepository): Promise<void> {
  const old = checks.get(repository.name)
  const nowMs = clock.nowMs()
  // A time that is more than a day away comes from a clock that was ahead.
  const isDue = !old || nowMs >= old.nextMs || old.nextMs > nowMs + dayMs
  const record = old && !(isDue && old.isSound) ? old : planNextShare(old, await measureBytes(repository), nowMs)
  const share = `--read-data-subset=${record.part}/${record.parts}`
  // The lock of a check would keep out all backups and restores. Without it, another host's prune looks like damage.
  let end = await repository.attempt(['check', '--no-lock', record.isSound ? '--with-cache' : share], {
    stopAt: new RegExp(`${refusalPattern.source}|${staleIndexPattern.source}`, 'i'),
  })
  if (end.code !== 0 && staleIndexPattern.test(end.messages)) await rebuildIndex(repository)
  // restic reports a file that it may not read as damaged.
  if (end.code !== 0) end = await repository.attemptUnlocked(['check', share], { stopAt: refusalPattern })
  if (!record.isSound || end.code !== 0) await checks.put(repository.name, { ...record, isSound: end.code === 0 })
  if (end.code === 0) return
  if (!refusalPattern.test(end.messages) && /repository contains errors|LoadIndex returned errors/.test(end.messages))
    throw repositoryError('repository-damaged', repository.name, `: ${end.messages}`)
  throw repository.explain('check the repository', end)
}

/**
 * Whether the index lists a pack that is missing or cut short. This is the first part of restic's check, which only lists
 * the packs. The rest would take longer with each backup that the repository has.
 */
export async function hasLostPacks(repository: ResticRepository): Promise<boolean> {
  let hasCompared = false
  const end = await repository.attempt(['check', '--no-lock', '--with-cache'], {
    stopAt: new RegExp(`${refusalPattern.source}|${lostPackPattern.source}`, 'i'),
    onLine(line, stop) {
      if (!line.startsWith('check snapshots')) return
      hasCompared = true
      stop()
    },
  })
  if (lostPackPattern.test(end.messages)) return true
  if (hasCompared || end.code === 0) return false
  throw repository.explain('compare the packs with the index', end)
}

/** Throws `repository-damaged` if the index still lists a lost pack. Another backup may have repaired it meanwhile. */
export async function dropLostPacks(repository: ResticRepository): Promise<void> {
  if (!(await hasLostPacks(repository))) return
  await rebuildIndex(repository)
  if (await hasLostPacks(repository))
    throw repositoryError(
      'repository-damaged',
      repository.name,
      ': it has lost data that new backups would rely on, and its index cannot be rebuilt. Allow the credentials to delete files, and back up again',
    )
}

/** Whether these snapshots need data that the index lacks. A repository that does not answer must not make them look damaged. */
export async function lacksData(repository: ResticRepository, snapshotIds: readonly string[]): Promise<boolean> {
  const end = await repository.attempt(['stats', '--json', '--no-lock', '--mode', 'raw-data', ...snapshotIds])
  if (end.code === 0) return false
  if (missingDataPattern.test(end.messages)) return true
  throw repository.explain('find the damaged backups', end)
}

/**
 * restic stores no data that its index lists, so every later backup would refer to a lost pack too. This deletes no pack,
 * and one that comes back is listed again. If it fails, the check still reports the damage.
 */
async function rebuildIndex(repository: ResticRepository): Promise<void> {
  const command = isAtLeast(repository.resticVersion, '0.16.0') ? ['repair', 'index'] : ['rebuild-index']
  await repository.attemptUnlocked(command, { stopAt: undeletablePattern })
}

/** The number of parts changes only between two passes, so that each pass leaves nothing out. */
export function planNextShare(old: CheckRecord | undefined, bytes: number, nowMs: number): CheckRecord {
  const [part, parts] =
    old && old.part < old.parts
      ? [old.part + 1, old.parts]
      : [1, Math.min(partsMax, Math.max(1, Math.ceil(bytes / dailyBytes)))]
  return { part, parts, nextMs: nowMs + dayMs * Math.min(1, bytes / parts / dailyBytes), isSound: false }
}

/** The size of these snapshots, or of all. Infinite if restic cannot tell. The check then says why. */
export async function measureBytes(repository: ResticRepository, snapshotIds: readonly string[] = []): Promise<number> {
  let bytes = Infinity
  await repository.attempt(['stats', '--json', '--no-lock', '--mode', 'raw-data', ...snapshotIds], {
    onJson: (value) => (bytes = (value as { total_size?: number }).total_size ?? bytes),
  })
  return bytes
}
