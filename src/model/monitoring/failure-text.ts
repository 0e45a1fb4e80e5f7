/* Commands, problems, alerts and the dashboard describe a failure with these sentences. They never quote a task's output. */
import { asSentence, capitalize } from '#base/sentence.js'
import type { Failure } from './failure.js'
import { dataKindOf, failureMessage } from './failure-message.js'

/**
 * Describes the cause of a failure in whole sentences. `who` is the subject of the first sentence, such as `web` or
 * `A new task`. If `task` is given, such as `web.1 on host2`, a sentence about a single task has that as its subject.
 */
export function describeFailure(failure: Failure, who: string, task?: string): string {
  const { kind, name = '', detail = '', exitCode, cause } = failure
  const subject = task ?? who
  const describeCause = (owner = who): string => (cause ? describeFailure(cause, owner, task) : '')
  switch (kind) {
    case 'exited':
      if (exitCode === 0)
        return `${subject} exited with code 0, but a service must keep running. For a program that runs once, set restart: "no".`
      return join(`${subject} exited with code ${exitCode}.`, asSentence(detail))
    case 'out-of-memory':
      return `${subject} ran out of memory and exited with code ${exitCode}.`
    case 'unhealthy':
      return join(`${subject} failed its health check.`, asSentence(detail))
    case 'no-image':
      return join(`${subject} failed. No such image: ${name}.`, asSentence(detail))
    case 'no-program':
      return `${subject} failed. Its container has no program "${name}".`
    case 'host-shut-down':
    case 'cut-off':
      return `${subject} failed. ${asSentence(failureMessage(failure))}`
    case 'namespace-ended':
      return `${subject} was stopped, because ${failureMessage(failure)}.`
    case 'stopped':
      return `${subject} was stopped, or lost with its node.`
    case 'error':
      return join(`${subject} failed.`, asSentence(detail))
    case 'unschedulable':
      return `${subject} has no suitable node${detail && ` (${detail})`}.`
    case 'data-node':
    case 'data-obstacle':
      return describeDataNode(failure)
    case 'no-address':
    case 'obstacle':
      return `${subject} cannot start. ${asSentence(detail)}`
    case 'not-ready':
      return join(`${subject} is not ready.`, asSentence(detail), failure.remedy && asSentence(failure.remedy))
    case 'dependencies':
    case 'waiting':
      return endSentence(`${subject} ${detail}`)
    case 'pre-start-running':
      return `${subject} ${failureMessage(failure)}.`
    case 'migration-running':
      return `${subject} waits until the running migration ${name} has ended.`
    case 'pre-start-failed':
      return describeFailure(cause ?? { kind: 'error' }, `${who} did not start because its pre_start`)
    case 'no-traffic':
      return `${subject} fails its traffic check${detail && `: ${detail}`}.`
    case 'away':
      return `${subject} runs, but ${detail}.`
    case 'no-primary':
      return `No task of ${who} passes the traffic check for the primary${detail && `: ${detail}`}.`
    case 'no-node':
      return `No ready and active node meets the constraints of ${who}.`
    case 'unscheduled':
      return describeCause() || `${subject} has no node.`
    case 'blocked':
    case 'held':
      return describeCause() || `${subject} cannot start.`
    case 'not-restarted':
    case 'restarting':
      return describeCause() || `${subject} failed.`
    case 'canary':
      return `${who} failed as a canary. ${asSentence(detail)}`
    case 'wake-failed':
      return join(`${who} cannot wake.`, asSentence(detail), describeCause('A task'))
    case 'run-failed':
      return describeCause(capitalize(name))
    case 'site-fails':
      return join(
        `${who} does not answer at ${name}${detail && ` (${detail})`}.`,
        failure.remedy && asSentence(failure.remedy),
      )
    case 'dependency-missing':
      return `${who} waits for ${name}, which does not exist.`
    case 'dependency-rolled-back':
      return `${who} waits for ${name}, which was rolled back. Deploy or update ${name} again.`
    case 'dependency-paused':
      return join(`${who} waits for ${name}, whose update is paused.`, describeCause(name))
    case 'dependency-failed':
      return join(`${who} waits for ${name}, which does not start either.`, describeCause(name))
    case 'member-failed':
      return `${who} waits for ${name}, whose update has failed.`
    case 'cluster-failed':
      return `The update of ${name}, which is in the same cluster, has failed.`
    case 'node-awaited':
      return `${failure.nodeName} is down.`
    case 'node-lost':
      return `${failureMessage(failure)}.`
    case 'no-room':
    case 'no-snapshot':
    case 'stack-removed':
    case 'stack-changed':
      return asSentence(failureMessage(failure))
    case 'update-paused':
    case 'rollback-paused':
    case 'rolled-back': {
      const { refusal, warning } = failure
      const refused = refusal === undefined ? '' : join('It cannot be rolled back.', asSentence(refusal))
      // Docker's message names a task that has failed, but not its error.
      const why = !cause || cause.kind === 'stopped' ? `${subject} failed.` : describeCause()
      return join(why, refused, warning && endSentence(`Warning: ${warning}`))
    }
  }
}

/** Returns sentences such as `The update of web is paused. A new task exited with code 3.` */
export function describeUpdateFailure(failure: Failure, service: string, task?: string): string {
  const { kind, detail = '' } = failure
  if (!isUpdateFailure(failure)) return join(`The update of ${service} failed.`, asSentence(detail))
  const what = kind === 'rollback-paused' ? 'rollback' : 'update'
  const outcome = kind === 'rolled-back' ? 'was rolled back' : 'is paused'
  const who = failure.cause?.kind === 'no-primary' ? service : 'A new task'
  return `The ${what} of ${service} ${outcome}. ${describeFailure(failure, who, task)}`
}

export const isUpdateFailure = ({ kind }: Failure): boolean =>
  kind === 'update-paused' || kind === 'rollback-paused' || kind === 'rolled-back'

/** Returns a sentence such as `worker exited with code 3.` */
export function describeRevisionFailure(failure: Failure): string {
  return failure.service === undefined ? asSentence(failure.detail ?? '') : describeFailure(failure, failure.service)
}

/** Says why a restore has failed, or what it waits for. */
export function describeRestoreFailure(failure: Failure): string {
  const isPlain = failure.service === undefined && (failure.kind === 'error' || failure.kind === 'obstacle')
  return isPlain ? asSentence(failure.detail ?? '') : describeFailure(failure, failure.service ?? 'It')
}

/** Says what will happen to the tasks of a version that has failed. It is empty if `describeFailure` says that already. */
export function describeOutlook({ kind, count }: Failure): string {
  if (kind === 'restarting')
    return `It has failed ${count === 1 ? 'once' : `${count} times`}, and is still being restarted.`
  if (kind === 'not-restarted') return 'It is not restarted.'
  if (kind === 'unscheduled' || kind === 'no-node') return 'It will start when a node can take it.'
  return kind === 'blocked' ? 'It will start when the cause is fixed.' : ''
}

/** Returns the failure's own remedy, or else the first remedy among its causes. It skips those that `describeFailure` has. */
export function describeRemedy({ kind, remedy, cause }: Failure): string | undefined {
  return remedy && kind !== 'not-ready' ? asSentence(remedy) : cause && describeRemedy(cause)
}

function describeDataNode({ kind, name = '', nodeName, detail = '', cause }: Failure): string {
  const moveError = cause && `The volume cannot move: ${cause.detail}.`
  return join(
    `Its ${dataKindOf(name)} ${name} is on ${nodeName}, ${kind === 'data-node' ? 'which' : 'but'} ${detail}.`,
    moveError,
  )
}

const endSentence = (text: string): string => (text.endsWith('.') ? text : `${text}.`)
const join = (...sentences: (string | undefined)[]): string => sentences.filter(Boolean).join(' ')
