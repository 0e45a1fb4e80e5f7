import { conflict, invalid, notFound } from '#base/errors.js'
import { formatZonedTime } from '#base/local-time.js'
import { endOfChoiceMs, isBackupId, malformedChoice, normalizeBackupChoice } from './backup-choice.js'
import { isHeldMomentId, parseRevisionAfter, type StackMomentJson } from './stack-moment.js'

/** The user's clock may be behind by this much. A wrong time zone is off by more. */
const clockSkewMaxMs = 60_000

export const isMomentId = (at: string): boolean =>
  isBackupId(at) || isHeldMomentId(at) || parseRevisionAfter(at) !== undefined

/** Whether the choice can mean only one moment, so that no list is needed. Any other id may be the start of several. */
export const isWholeMomentId = (choice: string): boolean => isMomentId(choice) && !isBackupId(choice)

/** Whether the id that a user has given, or its start, means the moment with this id. */
export const isOfMoment = (choice: string, id: string): boolean =>
  id === choice || (isBackupId(choice) && (id.startsWith(choice) || choice.startsWith(id)))

/** Turns the value of `--at` into the start of an id, or a time in RFC 3339. Throws `invalid`. */
export function normalizeMomentChoice(at: string, nowMs: number): string {
  const lower = at.trim().toLowerCase()
  if (isMomentId(lower)) return lower
  // A small number is meant as a revision or lacks its unit, and is no Unix time.
  if (/^\d+$/.test(lower) && lower.length < 10) throw malformedChoice(at)
  // JavaScript takes February 30 for a day in March.
  const day = /^\d{4}-\d\d-\d\d/.exec(lower)?.[0]
  if (day !== undefined && !new Date(day).toJSON()?.startsWith(day)) throw malformedChoice(at)
  // Plans print their times in this form.
  const time = at.trim().replace(/ UTC([-+]\d\d:\d\d)?$/i, (_, offset = 'Z') => offset)
  return normalizeBackupChoice(time, nowMs)
}

/**
 * No time chooses an old copy, which has only some volumes, nor what a restore has replaced, which somebody did not want.
 * Nor does it choose a standby copy, which may be of a later time when the restore begins.
 */
export const isChosenByTime = ({ Kind }: StackMomentJson): boolean =>
  !['old-copy', 'replaced', 'standby'].includes(Kind)

/** The moment with that id, or the last one up to that time. `moments` has the newest first. */
export function chooseMoment(
  moments: readonly StackMomentJson[],
  stack: string,
  choice: string,
  nowMs: number,
  listing = `See "skep restore ${stack}"`,
): StackMomentJson {
  if (isMomentId(choice)) {
    const [found, other] = moments.filter(({ ID }) => isOfMoment(choice, ID))
    if (other) throw conflict(`several moments of ${stack} begin with ${choice}: give more of the id`)
    if (!found) throw notFound(`stack ${stack} has no moment ${choice}. ${listing}`)
    return found
  }
  const timeMs = Date.parse(choice)
  // The newest moment would be the wrong one, because it already has the mistake that the user wants to undo.
  if (timeMs > nowMs + clockSkewMaxMs && !moments.some(({ Time }) => Date.parse(Time) >= timeMs))
    throw invalid(
      `${formatZonedTime(timeMs)} is in the future: it is now ${formatZonedTime(nowMs)}. Check the time zone, or give an age such as 2h`,
    )
  const whole = moments.filter(isChosenByTime)
  const found = whole.find(({ Time }) => Date.parse(Time) <= endOfChoiceMs(choice))
  if (found) return found
  const first = whole.at(-1)
  const ofFirst = first ? `: its first is of ${formatZonedTime(Date.parse(first.Time))}` : ''
  throw notFound(`stack ${stack} has no moment up to ${formatZonedTime(timeMs)}${ofFirst}. ${listing}`)
}
