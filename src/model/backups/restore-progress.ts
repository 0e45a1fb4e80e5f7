/* The words for the progress and the end of a restore, which the commands and the dashboard share. */
import { humanSize } from '#base/byte-size.js'
import { listSome } from '#base/list-some.js'
import { asSentence } from '#base/sentence.js'
import { nothingChanged } from '../stacks/change-plan.js'
import type { StackRestoreJson } from './restore-requests.js'
import { restoreCommand } from './stack-moment.js'
import type { RestorePhase } from './stack-restore.js'

const activities: Partial<Record<RestorePhase, string>> = {
  staging: 'Downloading the backup',
  stopping: 'Stopping the tasks',
  swapping: 'Putting the data in place',
  starting: 'Starting the services',
}

/** The staging has a line for each tenth of the data. Empty between two steps. */
export function describeRestoreProgress({ Phase, Error: error, Data, FromSnapshot }: StackRestoreJson): string {
  if (error !== '') return `Waiting: ${error}`
  const total = Data.reduce((sum, { Bytes }) => sum + Bytes, 0)
  const tenths = Math.floor((10 * Data.reduce((sum, { StagedBytes }) => sum + StagedBytes, 0)) / total)
  const share = Phase === 'staging' && tenths > 0 && tenths < 10 ? `: ${tenths * 10}% of ${humanSize(total, 3)}` : ''
  const activity = FromSnapshot && Phase === 'staging' ? 'Preparing the data of the snapshot' : activities[Phase]
  return Phase === 'staging' && tenths === 10 ? '' : `${activity ?? ''}${share}`
}

/** A line with what the judge has seen of a restored stack. */
export function describeRestoreProof({ Proof }: StackRestoreJson): string {
  return Proof ? `It ${Proof.Text}.\n` : ''
}

export function describeRestored(ended: StackRestoreJson, stack: string): string {
  const warning = ended.Shortfall === undefined ? '' : `${asSentence(ended.Shortfall)}\n`
  return `Stack ${stack} is restored, and runs as revision ${ended.Revision}.\n${warning}${describeRestoreProof(ended)}`
}

/** A stack that had no services has no moment before its restore. */
export function describeWayBack({ Kept, ConsumesSnapshot, UndoMoment }: StackRestoreJson, stack: string): string {
  const copies = listSome(
    Kept.map(({ KeptAs, NodeName }) => `${KeptAs} on ${NodeName}`),
    10,
  )
  return [
    ConsumesSnapshot && 'The disk had no room for a copy of the snapshot, so the snapshot is used up.\n',
    Kept.length > 0 && `The replaced data is kept until you remove it: ${copies}.\n`,
    UndoMoment !== undefined && `To undo this, run "${restoreCommand(stack, UndoMoment)}".\n`,
  ]
    .filter(Boolean)
    .join('')
}

/** For services that do not run, a caller may know the `cause` in better words, and have lines of `evidence`. */
export function describeRestoreError(
  { Phase, Error: error, SiteError, Revision, Warning, Shortfall }: StackRestoreJson,
  stack: string,
  { cause = error, evidence = [] }: { cause?: string; evidence?: readonly string[] } = {},
): string {
  if (Warning !== '') return `Stack ${stack} was not restored. ${asSentence(error)} ${asSentence(Warning)}`
  if (Shortfall !== undefined) return `Stack ${stack} was not restored. ${asSentence(error)} ${asSentence(Shortfall)}`
  if (Phase === 'cancelled') return `The restore of ${stack} was cancelled. ${nothingChanged}`
  if (Revision === 0) return `Stack ${stack} was not restored. ${asSentence(error)} ${nothingChanged}`
  const state = SiteError
    ? `The data of ${stack} is restored, but ${SiteError}`
    : `The restored stack ${stack} does not run: ${cause}`
  return [state, ...evidence, `See "skep status ${stack}".`].join('\n')
}
