/**
 * Tasks, updates and revisions keep their errors in Docker's words, one inside the other:
 * `worker: update paused: task: non-zero exit (3)`. These functions make sentences of them.
 */
import { asSentence, capitalize } from '#base/sentence.js'
import { nonZeroExit } from '../task.js'

const exitError = new RegExp(`^${nonZeroExit} \\((-?\\d+)\\)(?:: (.*))?$`, 's')
const updateError =
  /^(?:its )?(update|rollback) (?:was )?(paused|rolled back)(?: due to failure or early termination of task \w+| because ([^:]*))?(?:: (.*?))?(?:; it cannot be rolled back: (.*?))?(\. Warning: .*)?$/s

/** `who` begins the sentence. `withoutPrivateText` removes the output of a health check by the words before it. */
export function describeTaskFailure(who: string, error: string): string {
  const [, ofPreStart] = /^pre_start failed: (.*)/s.exec(error) ?? []
  if (ofPreStart !== undefined) return describeTaskFailure(`${who} did not start because its pre_start`, ofPreStart)
  const [, code, reason] = exitError.exec(error) ?? []
  if (reason === 'out of memory') return `${who} ran out of memory and exited with code ${code}.`
  if (code !== undefined) return `${who} exited with code ${code}.${reason ? ` ${asSentence(reason)}` : ''}`
  const [isUnhealthy, output] = /^unhealthy container(?:: (.*))?$/s.exec(error) ?? []
  if (isUnhealthy) return `${who} failed its health check${output ? ` (${output})` : ''}.`
  return `${who} failed. ${asSentence(error)}`.trim()
}

/** Why an update has stopped, given the message of its status. Undefined if the message does not say that. */
export function describeUpdateCause(who: string, message: string): string | undefined {
  const [isKnown, , , because, error = '', refusal, losses = ''] = updateError.exec(message) ?? []
  if (!isKnown) return undefined
  const cause = because === undefined ? describeTaskFailure(who, error) : describeOtherCause(who, because, error)
  const after = [refusal && `It cannot be rolled back. ${asSentence(refusal)}`, asSentence(losses.slice(2))]
  return [cause.trim(), ...after].filter(Boolean).join(' ')
}

function describeOtherCause(who: string, because: string, error: string): string {
  if (because.startsWith('there is no node')) return explainWait(who, error).cause
  const what = because === 'of its canary' ? `${who} failed as a canary` : because.replace(/^it /, `${who} `)
  return `${what}. ${asSentence(error)}`
}

/** `The update of web is paused. A new task exited with code 3.` */
export function describeUpdateFailure(service: string, message: string): string {
  const [, kind = 'update', state] = updateError.exec(message) ?? []
  const outcome = state === undefined ? 'failed' : state === 'paused' ? 'is paused' : 'was rolled back'
  return `The ${kind} of ${service} ${outcome}. ${describeUpdateCause('A new task', message) ?? asSentence(message)}`
}

/** Splits the message of a revision that has failed. `service` is the name without the stack's, and may be empty. */
export function explainRevisionFailure(message: string): { service: string; cause: string } {
  const [, service = '', error = ''] = /^([\w.-]+): (.*)$/s.exec(message) ?? []
  if (service === '') return { service, cause: asSentence(message) }
  if (error === 'its tasks exit') return { service, cause: `${service} exited instead of staying up.` }
  if (error.startsWith('no suitable node')) return { service, cause: explainWait(service, error).cause }
  if (/^(a|no) task \w+ (its|the) traffic check/.test(error))
    return { service, cause: asSentence(error).replace(' task ', ` task of ${service} `) }
  if (error.startsWith('it waits ')) return { service, cause: asSentence(error).replace(/^It/, service) }
  return { service, cause: describeUpdateCause(service, error) ?? describeTaskFailure(service, error) }
}

/** The message of a revision with any outcome. */
export function describeRevisionMessage(outcome: string, message: string): string {
  return outcome === 'failed' || outcome === 'rolled_back' ? explainRevisionFailure(message).cause : message
}

/** See `waitText`, whose last sentence offers a start without the data. That is no remedy to be followed in a hurry. */
const homeError =
  /^no suitable node \((\S+) holds its (volume|directory) (.+?), but (.+?)\)\. (?:(The volume cannot move: .*)\. Or )?(.*)\. "skep [^"]+" lets the task start on /s
/** The first words of the remedies that the errors of waiting tasks contain. */
const remedyStart = /(?<=\.) (?=(?:Bring|To go on|If its disk|Add such|Or run)\b)/

/** Splits the error of a task that waits into the cause and, if it has one, the remedy. */
export function explainWait(who: string, error: string): { cause: string; remedy?: string } {
  const [, node, kind, name, state = '', moveError, ways = ''] = homeError.exec(error) ?? []
  if (node !== undefined) {
    const clause = state.includes(' holds ') ? `but ${state}` : `which ${state}`
    // The way that loses nothing comes first, and then the newest copy.
    const remedy = ways.split(/\. (?=Or run |"skep volume copies )/, 2).join('. ')
    return {
      cause: `Its ${kind} ${name} is on ${node}, ${clause}.${moveError ? ` ${moveError}.` : ''}`,
      remedy: `${capitalize(remedy)}.`,
    }
  }
  if (error.startsWith('no suitable node')) return { cause: `${who} has ${error}.` }
  const isOwnText = /^(waits|its volume) /.test(error)
  const at = isOwnText ? error.search(remedyStart) : -1
  const text = at < 0 ? error : error.slice(0, at)
  const cause = text.startsWith('waits ')
    ? `${who} ${text.replace(/\.?$/, '.')}`
    : `${who} cannot start. ${asSentence(text)}`
  return at < 0 ? { cause } : { cause, remedy: asSentence(error.slice(at).replace(/^ Or run/, 'Run')) }
}
