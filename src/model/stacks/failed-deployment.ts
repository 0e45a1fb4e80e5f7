/** Describes a stack after a failed deployment, in the words that commands, problems and alerts share. */
import { listSome } from '#base/list-some.js'
import { adviseChoice, restoreCommand } from '../backups/stack-moment.js'
import { describeTime } from '../monitoring/problem-text.js'
import { namedMax, type AftermathJson } from './aftermath.js'
import { isFailing } from './recheck.js'

/**
 * The leader's rollback:
 * - `pending`: it has yet to decide, or the rollback has no verdict.
 * - `completed`, `failed`: the verdict on it. It may have left services out.
 * - `none`: the leader has left the stack as it is.
 */
export type RollbackState = 'pending' | 'completed' | 'failed' | 'none'

export interface ServiceAfterFailure {
  name: string
  /** The version of its running tasks, or without any, of its next one. `same` if the deployment has not changed it. */
  version: 'new' | 'earlier' | 'both' | 'same'
  /** `failing`: a task runs at the moment, but its version has failed. */
  state: 'up' | 'failing' | 'down' | 'removed'
}

/** A stack's last deployment, if it has failed and is one that the leader rolls back. */
export interface FailedDeployment {
  revision: number
  rollback: RollbackState
  /** The revision to go back to. Absent if none has worked. */
  target?: number
  /** Set if the tasks of the target have run, but the stack did not work then either. Nobody advises such a rollback. */
  hasTargetFailed?: boolean
  /** Set if a snapshot has data that the deployment may have changed, and leads back to this revision. */
  dataTarget?: number
  /** Sentences that say why services have not gone back. Empty if all have. */
  reason: string
  /** The services that are meant to run all the time. */
  services: ServiceAfterFailure[]
}

/** A `FailedDeployment` in the API's JSON. */
export interface FailedDeploymentJson {
  Revision: number
  Rollback: 'pending' | 'completed' | 'failed' | 'none'
  Target?: number
  /** Set if the stack has never worked in that revision. */
  HasTargetFailed?: boolean
  DataTarget?: number
  Reason: string
  Services: {
    Name: string
    Version: 'new' | 'earlier' | 'both' | 'same'
    State: 'up' | 'failing' | 'down' | 'removed'
  }[]
}

export function encodeFailedDeployment(failed: FailedDeployment): FailedDeploymentJson {
  return {
    Revision: failed.revision,
    Rollback: failed.rollback,
    ...(failed.target !== undefined && { Target: failed.target }),
    ...(failed.hasTargetFailed && { HasTargetFailed: true }),
    ...(failed.dataTarget !== undefined && { DataTarget: failed.dataTarget }),
    Reason: failed.reason,
    Services: failed.services.map(({ name, version, state }) => ({ Name: name, Version: version, State: state })),
  }
}

const versionTexts = {
  new: 'the new version',
  earlier: 'the earlier version',
  both: 'both versions',
  same: 'its unchanged version',
}

/** A sentence such as `shop_web is down, with the new version.` */
export function describeService({ Name, Version, State }: FailedDeploymentJson['Services'][number]): string {
  if (State === 'removed') return `${Name} was removed.`
  if (State === 'down') return `${Name} is down, with ${versionTexts[Version]}.`
  return `${Name} runs ${versionTexts[Version]}${State === 'failing' ? ', which has failed' : ''}.`
}

/** The state of the services that a short message has to name: those that are not simply as before. */
export function describeLeftServices({ Services: services }: FailedDeploymentJson): string {
  const left = services.filter(({ Version, State }) => State !== 'up' || Version === 'new' || Version === 'both')
  const more = left.length > namedMax ? [`${left.length - namedMax} more are not as before.`] : []
  return [...left.slice(0, namedMax).map(describeService), ...more].join(' ')
}

/**
 * Advises on what has not gone back. If the stack does not work after a rollback, that is one command. Empty if all has gone
 * back and works, or the leader is not done. `failed` is absent after a user's rollback.
 */
export function describeChoices(
  stack: string,
  failed: FailedDeploymentJson | undefined,
  aftermath: AftermathJson | undefined,
): string {
  if (failed?.Rollback === 'pending' || aftermath?.Verdict?.Outcome === 'running') return ''
  const reason = failed?.Reason ?? ''
  const target = failed?.HasTargetFailed ? undefined : failed?.Target
  const snapshot = aftermath?.Snapshot
  const withData = snapshot && describeReturn(stack, snapshot)
  if (failed?.Rollback === 'failed' || (failed?.Rollback !== 'none' && isFailing(aftermath?.Verdict))) {
    const command = aftermath?.BeforeCommand
    // The deployment's own snapshot has what that command has written.
    if (command)
      return `A command has run another version on the data before this deployment. If the earlier version cannot use that data, run "${restoreCommand(stack, command.Moment)}". That returns the code and the data to ${describeTime(command.Time)}, and drops all later writes.${snapshot ? ` The moment ${snapshot.Moment}, of ${describeTime(snapshot.Time)}, drops fewer, but keeps what the command has done.` : ''}`
    if (withData) return `If the earlier version cannot use the data as it is now, ${withData}`
    if (reason !== '' && target !== undefined)
      return `To take the other services back too, run "skep stack rollback --to ${target} ${stack}".`
    const working = aftermath?.WorkingRevision
    if (working !== undefined)
      return `To return to revision ${working}, which has worked, run "skep stack rollback --to ${working} ${stack}".`
    return `No snapshot of this deployment helps here. ${adviseEarlierData(stack)}`
  }
  if (!failed) return ''
  const withoutData = reason !== '' && target !== undefined ? `${describeWaysOn(stack, target)} ` : ''
  if (snapshot) return withoutData + adviseAfterDamage(stack, snapshot)
  if (reason === '') return ''
  if (target === undefined) return 'Deploy a corrected version.'
  return `${withoutData}That undoes no changes to data, so if the earlier version cannot read it, ${adviseChoice(stack)} instead.`
}

type SnapshotJson = NonNullable<AftermathJson['Snapshot']>

export const adviseAfterDamage = (stack: string, snapshot: SnapshotJson): string =>
  `If the failed version has damaged the data, ${describeReturn(stack, snapshot)}`

function describeReturn(stack: string, { Moment, Data, Time, Target }: SnapshotJson): string {
  return `run "${restoreCommand(stack, Moment)}". That returns the code and ${listSome(Data, namedMax)} to ${describeTime(Time)}, before revision ${Target + 1}, and drops all later writes there.`
}

export const adviseEarlierData = (stack: string): string =>
  `If the earlier version cannot use the data, deploy a corrected version or ${adviseChoice(stack)}.`

function describeWaysOn(stack: string, target: number): string {
  return `Deploy a corrected version, or go back anyway with "skep stack rollback --to ${target} ${stack}".`
}
