import { groupBy } from '#base/group.js'

/** On a volume that was set aside: the name that it had. `volume prune` leaves such a volume alone. */
export const keptAsideLabel = 'skep.kept-aside'

/** On a volume that was set aside: when its node removes it, in RFC 3339. Without the label, it stays. */
export const keptUntilLabel = 'skep.kept-until'

/** On a volume that was set aside after a takeover: the time of the copy that went on in its place, in RFC 3339. */
export const supersededLabel = 'skep.superseded-as-of'

/** Beside `supersededLabel`: `false` if the volume is known to have no changes from after that time, else `true`. */
export const changedLaterLabel = 'skep.changed-later'

/** Beside `supersededLabel`: the id and the stack of its `DroppedMoment`. */
export const momentLabel = 'skep.moment'
export const momentStackLabel = 'skep.moment-of'

/** The volumes of a stack that a node has set aside after one outage, as a moment of `skep restore`. */
export interface DroppedMoment {
  id: string
  /** Empty for services outside stacks. */
  stack: string
}

/** A dropped moment as its node reports it, so that the managers can advise it without a question. */
export interface ReportedMoment extends DroppedMoment {
  /** It has at least the writes from before this time. */
  timeMs: number
  /** The names that its volumes had. */
  volumes: string[]
}

/** A node reports only the newest moments, and only those with so few volumes. */
export const reportedMomentsMax = 100
export const reportedVolumesMax = 100

/** The dropped moments of stacks among volumes with these labels, the newest first. */
export function listReportedMoments(volumes: ReadonlyMap<string, Record<string, string>>): ReportedMoment[] {
  const marked = [...volumes].filter(([, labels]) => labels[momentStackLabel] && labels[supersededLabel])
  return [...groupBy(marked, ([, labels]) => labels[momentLabel] ?? '')]
    .map(([id, copies]) => ({
      id,
      stack: copies[0]?.[1][momentStackLabel] ?? '',
      timeMs: Math.max(...copies.map(([, labels]) => Date.parse(labels[supersededLabel] ?? '') || 0)),
      volumes: copies.map(([name]) => originalNameOf(name)).sort(),
    }))
    .sort((a, b) => b.timeMs - a.timeMs)
    .slice(0, reportedMomentsMax)
}

/** A volume that was set aside after a takeover. */
export interface KeptVolume {
  name: string
  /** False only if it is known to have no write that the copy which went on lacks. */
  hasChanged: boolean
}

/** The name of a volume that a move has set aside. */
export function asideName(name: string, moveId: string): string {
  return `${name.slice(0, 230)}.old-${moveId.slice(0, 12)}`
}

/** The name that `asideName` was given. Any other name stays as it is. */
export const originalNameOf = (name: string): string => name.replace(/\.old-[0-9a-z]{12}$/, '')

/** Whether `asideName` has made this name. */
export const isAsideName = (name: string): boolean => originalNameOf(name) !== name

/** Names the old copy that the restore with this id has left, if there is one. */
export function describeRestored(
  volumes: { has(name: string): boolean },
  name: string,
  id: string,
): { Name: string; KeptAs?: string } {
  return { Name: name, ...(volumes.has(asideName(name, id)) && { KeptAs: asideName(name, id) }) }
}
