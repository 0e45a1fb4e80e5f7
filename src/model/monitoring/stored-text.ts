/*
 * Reads the sentences that 0.4.0 has stored or sends, where later releases have a code or a field beside the sentence.
 * `stored-failure.ts` does the same for the failures of tasks and updates. No other file reads skep's own sentences.
 *
 * The patterns are the words of 0.4.0, and stay when a sentence is reworded. Callers use them only if the field is absent.
 */
import { parseErrorCode, type ErrorCode } from '#base/errors.js'
import type { RepositoryFault } from '../data/backup-record.js'
import type { JobRun, MissedRuns } from '../jobs/job-runs.js'
import type { DiskFault, NodeStatusCause, ProxyFault } from '../node.js'
import type { TaskMark } from '../task.js'

const errorTexts: readonly [ErrorCode, RegExp][] = [
  ['changes-refused', /Nothing was changed\./],
  ['secret-kept', /^secret \S+ is kept, /],
  ['late-answer', /^node \S+ did not answer within \d+ s$/],
  ['unknown-move', /: it is unknown on this node;/],
  ['pause-limit', /was given up after a pause of/],
  ['volume-in-use', /"skep service scale SERVICE=0"/],
]

/** The code of an error that another daemon has sent. */
export function receivedErrorCode(sent: unknown, message: string): ErrorCode | undefined {
  return sent ? parseErrorCode(sent) : errorTexts.find(([, pattern]) => pattern.test(message))?.[0]
}

/** Whether a daemon from before sign-in has refused a request because its key is not a user's. */
export const isOldUnknownKey = (message: string): boolean => message.startsWith('this swarm does not know your key')

/** Whether a difference in the plan of a daemon that cannot keep an image is a newer build of it. */
export const isOldNewBuild = (difference: string): boolean => difference.startsWith('new build')

/** Whether the error of a backup shows the fault. Without `repository`, damage to any repository counts. */
export function hasOldRepositoryFault(error: string, fault: RepositoryFault, repository?: string): boolean {
  const texts: Record<RepositoryFault, string> = {
    'repository-gone': `the repository ${repository} is gone`,
    'repository-password': `wrong password for the repository ${repository}`,
    'repository-damaged': `the repository is damaged${repository === undefined ? '' : ` (${repository})`}`,
  }
  return error.includes(texts[fault])
}

const nodeMessages: readonly [NodeStatusCause, RegExp][] = [
  ['unreachable', /^its host is unreachable/],
  ['outdated', /^the node runs skep \S+, but this swarm needs /],
  ['disk-failed', /^disk failed/],
  ['disk-hangs', /^disk hangs/],
  ['short-of-space', /^short of disk space/],
]

/** Reads the message of a node's status. */
export function parseNodeMessage(message: string): NodeStatusCause | undefined {
  return nodeMessages.find(([, pattern]) => pattern.test(message))?.[0]
}

/** The fault in the message of a node whose data path does not work, without the remedy. */
export function parseDataPathMessage(message: string): string {
  return message.replace(/^data path/, 'its data path').split(': ', 1)[0] ?? ''
}

/** Reads the `diskProblem` of a node's description. */
export function parseDiskProblem(problem: string): DiskFault {
  return {
    kind: problem.startsWith('disk hangs') ? 'disk-hangs' : 'disk-failed',
    detail: problem.replace(/^.*?: /, ''),
  }
}

/** Reads the `proxyProblem` of a node's description. Undefined if it has no remedy. */
export function parseProxyProblem(problem: string): ProxyFault | undefined {
  const [cause = '', remedy] = problem.split(/: ((?:stop|install|remove) .*)/s, 2)
  const [, port] = /^port (\d+) is in use$/.exec(cause) ?? []
  return remedy === undefined ? undefined : { cause, remedy, ...(port && { takenPort: Number(port) }) }
}

/** Whether a node's finding is that it has no session. */
export const isOldSessionFinding = (message: string): boolean =>
  message.startsWith('This node cannot reach the leader.')

/** Reads the error of a run that was stopped. */
export function parseStopCause(error: string): JobRun['stopCause'] {
  if (/^run \d+ replaced it$/.test(error)) return 'replaced'
  return error.startsWith('it reached its time limit') ? 'time-limit' : undefined
}

/** Reads the reason of the decision `run-missed`. */
export function parseMissedRuns(reason: string): MissedRuns {
  const [summary = '', cause = ''] = reason.split(': ')
  return { summary, cause }
}

/** Whether a node has kept a volume of a removed stack for a service. */
export const isOldNeededVolume = (error: string): boolean => error === 'a service mounts it, or would after a rollback'

/** Whether the problem of a planned move is that the drain keeps the members of a cluster apart. */
export const isOldMembersApart = (problem: string): boolean =>
  problem === 'every node that could take it has another member of its cluster'

const taskMessages = new Map<string, TaskMark>([
  ['waiting for another address, because the task that it replaces may still run', 'needs-own-address'],
  ['completed in another swarm', 'imported'],
  ['stopping, because the node has no manager', 'cut-off'],
])

/** Reads the message of a task's status. */
export const parseTaskMark = (message: string): TaskMark | undefined => taskMessages.get(message)
