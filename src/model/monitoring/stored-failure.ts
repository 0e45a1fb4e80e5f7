/*
 * The parser of skep's own texts about failures. `stored-text.ts` reads the others. Records of 0.4.0 have only a text,
 * and so does any record that a node of that release has written or sent. It drops the failure together with the old text,
 * so the two never disagree.
 *
 * The patterns are the words of 0.4.0. They stay when `failure-message.ts` changes.
 */
import { capitalize } from '#base/sentence.js'
import { chainOf, failureKinds, type Failure, type FailureKind } from './failure.js'

/** The words after which a text quotes a health check, a hook or a template. All that follows counts as private. */
const privateStart =
  /(unhealthy container):|(invalid template) (?:"|in )|(failed its health check) \(|((?:post_start|pre_stop) hook) "/i

/** Removes private output from a text that has no failure beside it. A text made `withoutOutput` stays as it is. */
export function withoutStoredOutput(text: string): string {
  const found = privateStart.exec(text)
  if (!found) return text
  const [, unhealthy, template, check, hook] = found
  return text.slice(0, found.index) + (unhealthy ?? template ?? (check ? `${check}.` : `${hook} failed`))
}

/** The failure, unless a later release has written a kind that this one does not know. */
export function ifKnown(failure: Failure | undefined): Failure | undefined {
  return chainOf(failure).every(({ kind }) => failureKinds.includes(kind)) ? failure : undefined
}

const fixedTaskErrors = new Map<string, FailureKind>([
  ['the host was shut down', 'host-shut-down'],
  ['its node was cut off from the managers, and stopped it', 'cut-off'],
  ['waits until its pre_start has completed', 'pre-start-running'],
])
const awaitedByMessage = new Map<string, NonNullable<Failure['awaits']>>([
  ['waiting for its turn to start', 'turn'],
  ['waiting for the room of the task that it replaces', 'predecessor'],
])
const dataNodeError =
  /^no suitable node \((\S+) holds its (?:volume|directory) (.+?), but (.+?)\)\. (?:The volume cannot move: (.*)\. Or )?(.*)\. ("skep [^"]+" lets the task start on .*)$/s
const remedyStart = /\. (?=(?:Bring|To go on|If its disk|Add such|Or run)\b)/

/** `message` is the one of the task's status, and `hasEnded` whether its state is final. */
export function parseTaskStatus(err: string, message: string, hasEnded: boolean): Failure {
  const awaits = awaitedByMessage.get(message)
  return { ...parseTaskError(err, hasEnded), ...(awaits && { awaits }) }
}

export function parseTaskError(text: string, hasEnded = true): Failure {
  const fixed = fixedTaskErrors.get(text)
  if (fixed) return { kind: fixed }
  const [, ofPreStart] = /^pre_start failed: ?(.*)$/s.exec(text) ?? []
  if (ofPreStart !== undefined) return { kind: 'pre-start-failed', cause: parseTaskError(ofPreStart) }
  const [isUnhealthy, output] = /^unhealthy container(?:: (.*))?$/s.exec(text) ?? []
  if (isUnhealthy) return { kind: 'unhealthy', ...(output && { output }) }
  if (privateStart.test(text)) return { kind: 'error', detail: withoutStoredOutput(text), output: text }
  const [, code, detail] = /^task: non-zero exit \((-?\d+)\)(?:: (.*))?$/s.exec(text) ?? []
  if (detail === 'out of memory') return { kind: 'out-of-memory', exitCode: Number(code) }
  if (code !== undefined) return { kind: 'exited', exitCode: Number(code), ...(detail && { detail }) }
  return parseWait(text) ?? { kind: hasEnded ? 'error' : 'obstacle', detail: text }
}

function parseWait(text: string): Failure | undefined {
  const [, nodeName, name = '', state = '', moveError, ways = '', giveUp = ''] = dataNodeError.exec(text) ?? []
  if (nodeName !== undefined) {
    // The way that loses nothing comes first, and then the newest copy.
    const [first = '', second, ...others] = ways.split(/\. (?=Or run |"skep volume copies )/)
    const remedy = capitalize(second === undefined ? first : `${first}. ${second}`)
    const cause = moveError === undefined ? {} : { cause: { kind: 'error', detail: moveError } as const }
    const alternatives = [...others, giveUp].join('. ')
    const kind = /^(its disk|\S+ holds) /.test(state) ? 'data-obstacle' : 'data-node'
    return { kind, nodeName, name, detail: state, remedy, alternatives, ...cause }
  }
  // A quoted text may have been cut.
  const [isUnplaced, reasons, advice] = /^no suitable node(?: \((.*?)(?:\)\. (.*)|\))?)?$/s.exec(text) ?? []
  if (isUnplaced)
    return { kind: 'unschedulable', ...(reasons && { detail: reasons }), ...(advice && { remedy: advice }) }
  const [, subnet] = /^no address is free in subnet (\S+)/.exec(text) ?? []
  if (subnet !== undefined) return { kind: 'no-address', name: subnet, detail: text }
  if (/^waits until \S+ (has started|is healthy|has completed)/.test(text))
    return { kind: 'dependencies', detail: text }
  const at = text.search(remedyStart)
  const kind = text.startsWith('waits ')
    ? 'waiting'
    : at >= 0 && text.startsWith('its volume ')
      ? 'obstacle'
      : undefined
  if (!kind) return undefined
  if (at < 0) return { kind, detail: text }
  return { kind, detail: text.slice(0, at), remedy: text.slice(at + 2).replace(/^Or run/, 'Run') }
}

const updateHead = /^(?:its )?(update|rollback) (?:was )?(paused|rolled back)(?=$|[ :;.])/
const refusalMark = '; it cannot be rolled back: '
const warningMark = '. Warning: '

/**
 * Undefined if the text is not about an update that has stopped. A health check may print the words of a refusal, so after
 * private output these count only if `rollsBack` says that the service's failure action is a rollback.
 */
export function parseUpdateMessage(text: string, rollsBack = false): Failure | undefined {
  const [head, what, outcome] = updateHead.exec(text) ?? []
  if (head === undefined) return undefined
  const kind = outcome === 'rolled back' ? 'rolled-back' : what === 'update' ? 'update-paused' : 'rollback-paused'
  const rest = text.slice(head.length)
  const mark = kind === 'rolled-back' ? warningMark : refusalMark
  const first = rest.indexOf(mark)
  const followsOutput = first >= 0 && privateStart.test(rest.slice(0, first + mark.length))
  // A failed `pre_start` pauses an update without trying to roll it back.
  const isRefused = rollsBack && kind === 'update-paused' && !/^ due to [^:]*: pre_start failed/.test(rest)
  const at = !followsOutput ? first : isRefused ? rest.lastIndexOf(mark) : -1
  const cause = parseUpdateReason(at < 0 ? rest : rest.slice(0, at))
  const tail = withoutStoredOutput(rest.slice(at + mark.length))
  return {
    kind,
    ...(cause && { cause }),
    ...(at >= 0 && (kind === 'rolled-back' ? { warning: tail } : { refusal: tail })),
  }
}

/** What an automatic rollback takes away. Its `message` has that after `reason`, or after the news that it has completed. */
export function parseRollbackWarning(message: string, reason: string): string | undefined {
  const start = [reason, 'rollback completed']
    .map((text) => text + warningMark)
    .find((text) => message.startsWith(text))
  return start && message.slice(start.length)
}

function parseUpdateReason(text: string): Failure | undefined {
  if (text === '') return undefined
  const [isOfTask, taskId, error = ''] =
    /^(?: due to failure or early termination of task (\w+))?(?:: (.*))?$/s.exec(text) ?? []
  if (isOfTask) return { ...(error === '' ? { kind: 'stopped' } : parseVerdict(error)), ...(taskId && { taskId }) }
  const [, checked, result = ''] = /^ because task (\w+) does not pass its traffic check(?:: (.*))?$/s.exec(text) ?? []
  if (checked !== undefined) return { kind: 'no-traffic', taskId: checked, detail: result }
  const [, unplaced, why = ''] = /^ because there is no node for task (\w+): (.*)$/s.exec(text) ?? []
  if (unplaced !== undefined) return { kind: 'unscheduled', cause: { ...parseTaskError(why, false), taskId: unplaced } }
  const [, figures] = /^ because of its canary: (.*)$/s.exec(text) ?? []
  if (figures !== undefined) return { kind: 'canary', detail: withoutStoredOutput(figures) }
  const [, name] = /^ because that of (\S+) has failed/.exec(text) ?? []
  if (name !== undefined) return { kind: 'cluster-failed', name }
  const reason = text.replace(/^ (because (it )?)?/, '')
  return reason.startsWith('cannot wake: ') ? parseWakeFailure(reason) : parseTaskError(reason)
}

/** The reason of a decision `wake-failed`. */
export function parseWakeFailure(text: string): Failure {
  const [, detail = '', error] = /^(?:cannot wake: )?(.*?)(?:: (.*))?$/s.exec(text) ?? []
  return { kind: 'wake-failed', detail, ...(error && { cause: parseTaskError(error) }) }
}

/** The error of a run of a scheduled job. Undefined unless a task has failed it. */
export function parseRunError(text: string): Failure | undefined {
  const [, name, error = ''] = /^(task \d+|the task on \S+): (.*)$/s.exec(text) ?? []
  return name === undefined ? undefined : { kind: 'run-failed', name, cause: parseTaskError(error) }
}

/** A revision adds the task's error to the verdict on a dependency, after the parentheses. */
const verdictsOnTasks: [RegExp, FailureKind][] = [
  [/^a task is not scheduled yet, and will start when a node can take it/, 'unscheduled'],
  [/^a task is blocked, and will start when the cause is fixed/, 'blocked'],
  [/^its tasks ended and are not restarted/, 'not-restarted'],
  [/^a task failed (?:once|(\d+) times), and is still being restarted/, 'restarting'],
  [/^no task passes the traffic check for the primary/, 'no-primary'],
  [/^no ready and active node meets its constraints/, 'no-node'],
]
const dependencyEnds: [string, FailureKind][] = [
  [', which does not exist', 'dependency-missing'],
  [', which was rolled back', 'dependency-rolled-back'],
  [', whose update has failed', 'member-failed'],
  [', which does not start either (', 'dependency-failed'],
  [' (', 'dependency-paused'],
]

/** The message of a change of a service that has failed or was rolled back. */
export function parseVerdict(text: string): Failure {
  for (const [pattern, kind] of verdictsOnTasks) {
    const [head, count = '1'] = pattern.exec(text) ?? []
    if (head === undefined) continue
    const [, error] = /^\)+: (.*)$/s.exec(text.slice(head.length)) ?? []
    const cause = error && parseTaskError(error, kind !== 'unscheduled' && kind !== 'blocked')
    return { kind, ...(kind === 'restarting' && { count: Number(count) }), ...(cause && { cause }) }
  }
  if (text === 'its tasks exit') return { kind: 'exited', exitCode: 0 }
  const [, result] = /^a task fails its traffic check \((.*?)\)?$/s.exec(text) ?? []
  if (result !== undefined) return { kind: 'no-traffic', detail: result }
  const [, name = '', rest = ''] = /^it waits for ([\w.-]+)(.*)$/s.exec(text) ?? []
  const [end, kind] = dependencyEnds.find(([words]) => rest.startsWith(words)) ?? []
  if (end !== undefined && kind) {
    if (!end.endsWith('(')) return { kind, name }
    const inner = rest.slice(end.length)
    const hasErrorAfter = /(restarted|take it|is fixed)\)+: /.test(withoutStoredOutput(inner))
    return { kind, name, cause: parseVerdict(hasErrorAfter ? inner : inner.replace(/\)$/, '')) }
  }
  if (/^it (waits|pre_start) /.test(text)) return { kind: 'held', cause: parseTaskError(text.slice(3), false) }
  return parseUpdateMessage(text) ?? parseTaskError(text)
}

/** The message of a revision that has failed or was rolled back. */
export function parseRevisionMessage(text: string): Failure {
  const [, service, verdict = ''] = /^([\w.-]+): (.*)$/s.exec(text) ?? []
  return service === undefined ? parseTaskError(text) : { ...parseVerdict(verdict), service }
}

const fixedRestoreErrors = new Map<string, FailureKind>([
  ['the stack was removed', 'stack-removed'],
  ['the stack was changed before it was known to run', 'stack-changed'],
])

/** The error of a restore, in the words of 0.5.0. Undefined unless the leader has worded it. */
export function parseRestoreError(text: string): Failure | undefined {
  const fixed = fixedRestoreErrors.get(text)
  if (fixed) return { kind: fixed }
  const [, nodeName, remedy] = /^(\S+) (?:has gone down|is down\. (Bring it back, or .*))$/.exec(text) ?? []
  if (nodeName === undefined) return undefined
  return remedy === undefined ? { kind: 'node-lost', nodeName } : { kind: 'node-awaited', nodeName, remedy }
}

/** The stored problem of a host is what its node has reported, after the host's name. */
export function splitHostProblem(message: string): { host: string; text: string } {
  const [, host = '', text = message] = /^(\S+): (.*)$/s.exec(message) ?? []
  return { host, text }
}
