import { StatusError, type ErrorKind } from '#base/errors.js'
import type { RepositoryFault, ScheduleState } from './backup-record.js'

export function describeRepositoryFault(fault: RepositoryFault, repository: string): string {
  return {
    'repository-gone': `the repository ${repository} is gone`,
    'repository-password': `wrong password for the repository ${repository}`,
    'repository-damaged': `the repository is damaged (${repository})`,
  }[fault]
}

const kinds: Record<RepositoryFault, ErrorKind> = {
  'repository-gone': 'unavailable',
  'repository-password': 'invalid',
  'repository-damaged': 'internal',
}

/** `rest` continues the sentence, and begins with its punctuation. */
export function repositoryError(fault: RepositoryFault, repository: string, rest: string): StatusError {
  return new StatusError(kinds[fault], describeRepositoryFault(fault, repository) + rest, { errorCode: fault })
}

/** Whether the error of the schedule shows this fault. Without `repository`, damage to any repository counts. */
export function hasRepositoryFault(
  { unusable }: Pick<ScheduleState, 'unusable'>,
  fault: RepositoryFault,
  repository?: string,
): boolean {
  if (!unusable) return false
  return unusable.faults.includes(fault) && (repository === undefined || repository === unusable.repository)
}
