/* The words for the progress and the end of a restore, which the commands and the dashboard share. */
import { describeBytes, type ByteCounts } from '#base/byte-progress.js'
import { listSome } from '#base/list-some.js'
import { asSentence } from '#base/sentence.js'
import { nothingChanged } from '../stacks/change-plan.js'
import type { ImageProgressJson, StackRestoreJson } from './restore-requests.js'
import { restoreCommand } from './stack-moment.js'
import type { RestorePhase } from './stack-restore.js'

const activities: Partial<Record<RestorePhase, string>> = {
  stopping: 'stopping the tasks',
  swapping: 'putting the data in place',
  starting: 'starting the services',
}

/** A restore loads the images before the data, and they may take longer. */
export function measureStaging(step: string, data: ByteCounts, images?: ImageProgressJson): [step: string, ByteCounts] {
  if (!images) return [step, data]
  const { Names, DoneBytes: doneBytes, TotalBytes: totalBytes } = images
  return [`downloading the image${Names.length === 1 ? '' : 's'} ${listSome(Names)}`, { doneBytes, totalBytes }]
}

/** The present step, which is empty between two. Only the staging has bytes. */
export function measureRestore(restore: StackRestoreJson): [step: string, ByteCounts] {
  const { Phase, Error: error, Data, FromSnapshot, Images } = restore
  const none = { doneBytes: 0, totalBytes: 0 }
  if (error !== '') return [`waiting: ${error}`, none]
  if (Phase !== 'staging') return [activities[Phase] ?? '', none]
  const doneBytes = Data.reduce((sum, { StagedBytes }) => sum + StagedBytes, 0)
  const totalBytes = Data.reduce((sum, { Bytes }) => sum + Bytes, 0)
  const step = FromSnapshot ? 'preparing the data of the snapshot' : 'downloading the backup'
  return measureStaging(step, { doneBytes, totalBytes }, Images)
}

/** Empty between two steps. */
export function describeRestoreProgress(restore: StackRestoreJson, describeCounts = describeBytes): string {
  const [step, counts] = measureRestore(restore)
  const bytes = describeCounts(counts)
  return `${step.charAt(0).toUpperCase()}${step.slice(1)}${bytes && `: ${bytes}`}`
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
export function describeWayBack(ended: StackRestoreJson, stack: string): string {
  const { UndoMoment: moment } = ended
  return (
    describeKeptData(ended) + (moment === undefined ? '' : `To undo this, run "${restoreCommand(stack, moment)}".\n`)
  )
}

export function describeKeptData({ Kept, ConsumesSnapshot }: StackRestoreJson): string {
  const copies = listSome(
    Kept.map(({ KeptAs, NodeName }) => `${KeptAs} on ${NodeName}`),
    10,
  )
  return [
    ConsumesSnapshot && 'The disk had no room for a copy of the snapshot, so the snapshot is used up.\n',
    Kept.length > 0 && `The replaced data is kept until you remove it: ${copies}.\n`,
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
