import { groupBy } from '#base/group.js'
import { digestTree } from '#engine/volume/capture/tree-digest.js'
import { findChangeSince } from '#engine/volume/changed-since.js'
import {
  changedLaterLabel,
  momentLabel,
  momentStackLabel,
  supersededLabel,
  type DroppedMoment,
  type KeptVolume,
} from '#model/data/kept-volume.js'
import { keptUntilMs, type MoveDeps } from './move-records.js'

type Deps = Pick<MoveDeps, 'volumes' | 'environment'>

/** The standby copy or backup that has replaced this host's volume in a failover. */
interface Successor {
  /** See `digestTree`. */
  digest?: string | undefined
  /** It was made after this host's containers had stopped. */
  isLossless?: boolean | undefined
  /** There is no copy, so the volume has dropped writes unless it has only its image's files. */
  startsEmpty?: boolean | undefined
  moment?: DroppedMoment | undefined
}

/** Labels a volume that was set aside after a takeover, so that `doctor` names it for as long as it has dropped writes. */
export async function markSuperseded(
  deps: Deps,
  name: string,
  momentMs: number,
  signal: AbortSignal,
  successor: Successor = {},
): Promise<KeptVolume> {
  const hasChanged = !(await isProvedUnchanged(deps, name, momentMs, successor, signal))
  signal.throwIfAborted()
  const { moment } = successor
  const marks = {
    [supersededLabel]: new Date(momentMs).toISOString(),
    [changedLaterLabel]: String(hasChanged),
    ...(moment && { [momentLabel]: moment.id }),
    ...(moment?.stack && { [momentStackLabel]: moment.stack }),
  }
  await deps.volumes.changeLabels(name, (labels) => ({ ...labels, ...marks }))
  return { name, hasChanged }
}

/**
 * The times of files alone prove nothing: a clock may have been set, a write to mapped memory sets no time, and a power
 * cut may keep a write but lose its time. After a last copy, they only have to show what has happened since the boot.
 */
async function isProvedUnchanged(
  { volumes, environment }: Deps,
  name: string,
  momentMs: number,
  { digest, isLossless, startsEmpty }: Successor,
  signal: AbortSignal,
): Promise<boolean> {
  if (startsEmpty) return (await volumes.ofImages.listUnwrittenFolders(name).catch(() => undefined)) !== undefined
  const folder = volumes.folder(name)
  if (digest !== undefined) return digest === (await digestTree(folder, signal).catch(() => undefined))
  if (!isLossless) return false
  return (await findChangeSince(folder, momentMs, { environment, signal })) === 'unchanged'
}

/**
 * The old copies of a moment expire like those of a move if none has dropped writes. Otherwise all stay, because a row
 * may need a file that has not changed. Earlier moments of the same volumes then expire in their place, unless the volumes have
 * started empty in between.
 */
export async function scheduleExpiry(deps: MoveDeps, { id }: DroppedMoment, startsEmpty = false): Promise<void> {
  const marked = [...deps.volumes.listRecords()].filter(([, { labels }]) => labels[momentLabel] !== undefined)
  const moments = groupBy(marked, ([, { labels }]) => labels[momentLabel])
  const own = moments.get(id) ?? []
  const stays = own.some(([, { labels }]) => labels[changedLaterLabel] !== 'false')
  const names = own.map(([, { keptAside }]) => keptAside?.name)
  const earlier = [...(stays && !startsEmpty ? moments.values() : [])]
    .filter((copies) => copies !== own && copies.every(([, { keptAside }]) => names.includes(keptAside?.name)))
    .flatMap((copies) => copies.filter(([, { keptAside }]) => keptAside?.untilMs === undefined))
  const untilMs = keptUntilMs(deps)
  // All at once, so that the decision of another move of this moment cannot come in between.
  await Promise.all([
    ...own.map(([name]) => deps.volumes.keepUntil(name, stays ? undefined : untilMs)),
    ...earlier.map(([name]) => deps.volumes.keepUntil(name, untilMs)),
  ])
}
