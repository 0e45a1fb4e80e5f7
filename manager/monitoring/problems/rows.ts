import { isInFuture } from '#base/clock-watch.js'
import { deepEqual } from '#model/schema/equality.js'
import { endedProblemKeptMs, isOpenProblem, type Problem } from '#model/monitoring/problem.js'
import { problemKindOf, type ProblemCode } from '#model/monitoring/problem-codes.js'
import { withoutMeasurements } from '#model/monitoring/problem-text.js'
import { withoutOutput } from '#model/monitoring/failure.js'
import { publicText } from '#model/monitoring/public-text.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import type { JudgedFault } from './causes.js'
import { flapMaxMs } from './half-broken.js'
import type { NodeAnswers } from './node-answers.js'
import { sharedCodes } from './shared-causes.js'

/** A table with this many rows takes no new warning. Thousands of equal hosts may each lack several programs. */
export const rowsForWarningsMax = 1_000
/** What a dead host has caused needs some time to recover after its return, and is no news meanwhile. */
const causeLingersMs = 60_000
/** These may last for days, and explain a fault only for as long as the judge says so. */
const lastingCauses: readonly string[] = ['node-flapping', 'quorum-flapping', 'host-busy'] satisfies ProblemCode[]
/** Only a node that is ready shows whether these have ended. */
const seenOnReadyNodes: readonly string[] = ['node-down', 'node-impaired', 'proxy-failed'] satisfies ProblemCode[]

type Row = Omit<Problem, 'meta'>
/** Without a row, the problem is removed. */
export type RowChange = { id: string; row?: Row }

/** The writes for faults that are new or have changed. `sinceMsOf` is undefined for a fault that may not be stored yet. */
export function planFaults(
  tx: ReadTx,
  faults: readonly JudgedFault[],
  sinceMsOf: (fault: JudgedFault) => number | undefined,
  nowMs: number,
): RowChange[] {
  const changes: RowChange[] = []
  const present = new Set(faults.map(({ id }) => id))
  for (const fault of faults) {
    const stored = tx.get('problem', fault.id)
    const old = stored && isOpenProblem(stored) ? stored : undefined
    if (!stored && fault.level === 'warning' && tx.count('problem') + changes.length >= rowsForWarningsMax) continue
    // A problem that a wrong clock has dated in the future would never become an alert.
    const sinceMs = old && isInFuture(old.sinceMs, nowMs) ? nowMs : (old?.sinceMs ?? sinceMsOf(fault))
    if (sinceMs === undefined) continue
    const row = rowOf(fault, sinceMs)
    const cause = old && row.causeId === '' ? tx.get('problem', old.causeId) : undefined
    // The nodes report the end of a shared fault one after the other, and the last of them is no new problem.
    if (cause?.code === row.code && sharedCodes.includes(row.code)) {
      if (!present.has(cause.id) && isRecent(cause, nowMs)) row.causeId = cause.id
    } else if (cause && isLingering(tx, cause, row, nowMs))
      Object.assign(row, { causeId: cause.id }, !fault.finding && { nodeId: cause.nodeId })
    if (!old || old.sinceMs !== sinceMs || !isSame(old, row)) changes.push({ id: row.id, row })
  }
  return changes
}

const isRecent = ({ endedMs }: Problem, nowMs: number): boolean => nowMs - (endedMs ?? nowMs) < causeLingersMs

/** Whether a cause that the judge does not name any more still explains the row. */
function isLingering(tx: ReadTx, cause: Problem, { subject }: Row, nowMs: number): boolean {
  if (!lastingCauses.includes(cause.code)) return isRecent(cause, nowMs)
  if (cause.code !== 'node-flapping' || subject.kind === 'node') return false
  return nowMs - (tx.get('node', cause.nodeId)?.outages?.timesMs.at(-1) ?? 0) < flapMaxMs + causeLingersMs
}

/** The writes that end the problems which are known to be over, and remove those that ended long ago. */
export function planEnds(tx: ReadTx, faults: readonly JudgedFault[], answers: NodeAnswers, nowMs: number): RowChange[] {
  const present = new Set(faults.map(({ id }) => id))
  return tx.list('problem').flatMap((problem): RowChange[] => {
    const { id, sinceMs, endedMs } = problem
    if (present.has(id)) return []
    if (endedMs !== undefined)
      return nowMs - endedMs >= endedProblemKeptMs || isInFuture(endedMs, nowMs) ? [{ id }] : []
    const startMs = isInFuture(sinceMs, nowMs) ? nowMs : sinceMs
    return isUnknown(tx, problem, answers)
      ? []
      : [{ id, row: { ...problem, sinceMs: startMs, endedMs: Math.max(startMs, nowMs) } }]
  })
}

/** The open problems that the judge has not found now, and that are not known to be over either. */
export function listUnjudged(tx: ReadTx, faults: readonly JudgedFault[], answers: NodeAnswers): Problem[] {
  const present = new Set(faults.map(({ id }) => id))
  return tx
    .list('problem')
    .filter((problem) => isOpenProblem(problem) && !present.has(problem.id))
    .filter((problem) => !problem.isFromJudge || isUnknown(tx, problem, answers))
}

export function writeRow(tx: WriteTx, { id, row }: RowChange): void {
  const old = tx.get('problem', id)
  if (row && old) tx.update('problem', { ...row, meta: old.meta })
  else if (row) tx.create('problem', row)
  else if (old) tx.remove('problem', id)
}

/** Whether the problem may still be there although no check has found it. */
function isUnknown(tx: ReadTx, { code, nodeId, subject }: Problem, answers: NodeAnswers): boolean {
  if (code === 'clocks-differ' || code === 'mtus-differ')
    return tx.list('node').some(({ id, status }) => status.state !== 'down' && !answers.has(id))
  const node = tx.get('node', nodeId)
  if (!node) return false
  // Only rounds that succeed show how long they freeze.
  if (code === 'standby-freezes')
    return tx
      .standbysOfVolume(subject.id)
      .some((one) => one.primaryId === nodeId && one.everyMs > 0 && (one.error !== '' || node.status.state !== 'ready'))
  if (code === 'node-silent' || problemKindOf(code).section === 'host') return typeof answers.get(nodeId) !== 'object'
  return seenOnReadyNodes.includes(code) && node.status.state !== 'ready'
}

function rowOf(
  { id, code, subject, level, message, remedy, nodeId = '', causeId, failure, isFromJudge }: JudgedFault,
  sinceMs: number,
): Row {
  return {
    id,
    code,
    subject,
    level,
    message: publicText(message),
    remedy: publicText(remedy ?? problemKindOf(code).remedy),
    ...(failure && { failure: withoutOutput(failure) }),
    sinceMs,
    nodeId,
    causeId,
    ...(isFromJudge && { isFromJudge }),
  }
}

function isSame(old: Row, row: Row): boolean {
  const fieldsOf = (one: Row): unknown => [one.subject, one.level, one.nodeId, one.causeId, one.isFromJudge]
  if (!deepEqual(fieldsOf(old), fieldsOf(row))) return false
  // Which of the right clocks is named beside the wrong one changes with each measurement.
  if (row.code === 'clocks-differ' || (old.message === row.message && old.remedy === row.remedy)) return true
  // Counts of tasks, exit codes and numbers of runs are no measurements: they change only when something has happened.
  const isExact =
    ['service', 'stack'].includes(row.subject.kind) &&
    problemKindOf(row.code).section !== 'host' &&
    row.code !== 'update-waiting' &&
    row.causeId === ''
  const textOf = ({ message, remedy }: Row): string => withoutMeasurements(`${message} ${remedy}`)
  return !isExact && textOf(old) === textOf(row)
}
