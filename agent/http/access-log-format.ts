import { rfc3339 } from '#base/clock.js'
import type { HttpLogEntry } from '#model/http/http-log.js'
import { openRetries } from './proxy-attempts.js'
import { routeField } from './proxy-maps.js'
import { maintenanceMark } from './proxy-pages.js'

/**
 * The end in milliseconds, `ROUTE,SERVICE`, `TASKS,OPEN_RETRIES` (see proxy-attempts.ts), status, milliseconds in all
 * and for the answer's body, termination state,
 * client, bytes received and sent, method, name and path (configuration.txt, section 8.2.6). A value that does
 * not exist is `-`, `-1` or `<NOSRV>`. The client chooses the last three, so HAProxy may cut a long line there.
 */
export const accessLogFormat = (client: string): string =>
  `%[date(0,ms)] %[${routeField('logged')}] %[var(txn.tasks)],%[${openRetries}] %ST %Ta %Td %ts %[${client}] %U %B %HM %[var(txn.host),bytes(0,255),json] %HPO`

const head = /(\d+) (\S+) ([^\s/,]+)(?:\/(\S\S))?(?:,-?(\S*))? (-?\d+) (-?\d+) (-?\d+) (\S\S) /y
const rest = /^(\S+) (\d+) (\d+) (\S*) ?(.*?) ?(\S*)$/s
/** The status that nginx logs for a client that left. */
export const clientLeftStatus = 499
const noTasks: readonly string[] = []

/** The start of a line, which is all that the figures need. */
export interface LoggedRequest {
  timeMs: number
  /** `ROUTE,SERVICE`, or `-`. */
  target: string
  taskId: string
  /** The tasks of the earlier attempts. */
  failedTaskIds: readonly string[]
  /** Whether the maintenance page has kept the request from the tasks. */
  isMaintenance: boolean
  status: number
  latencyMs: number
  durationMs: number
  termination: string
  /** The offset of the remaining fields in the text. */
  restOffset: number
}

/** Parses the line that begins at an offset. Undefined for other lines, such as those of failed TLS handshakes. */
export function parseRequest(text: string, offset: number): LoggedRequest | undefined {
  head.lastIndex = offset
  const fields = head.exec(text) as string[] | null
  if (!fields) return undefined
  const tasks = (fields[3] ?? '') + (fields[5] ?? '')
  const lastOffset = tasks.lastIndexOf('+') + 1
  const taskId = isTask(tasks.slice(lastOffset)) ? tasks.slice(lastOffset) : ''
  const durationMs = Math.max(0, Number(fields[7]))
  const bodyMs = Number(fields[8])
  const termination = fields[4] ?? fields[9] ?? ''
  const status = Number(fields[6]) < 100 ? missingStatus(termination) : Number(fields[6])
  // HAProxy logs 400 or 503 for a client that left before the answer's headers.
  const hasClientLeft = termination[0] === 'C' && bodyMs < 0 && taskId !== ''
  return {
    timeMs: Number(fields[1]),
    target: fields[2] ?? '',
    taskId,
    failedTaskIds: lastOffset === 0 ? noTasks : tasks.split('+').slice(0, -1).filter(isTask),
    isMaintenance: tasks === maintenanceMark,
    status: hasClientLeft || termination === 'CC' ? clientLeftStatus : status,
    latencyMs: Math.max(0, durationMs - Math.max(0, bodyMs)),
    durationMs,
    termination,
    restOffset: head.lastIndex,
  }
}

/** HAProxy sends no status for a request over HTTP/2 that it cannot parse, nor 2.6 for an upload that a task breaks off. */
function missingStatus(termination: string): number {
  if (termination === 'PR') return 400
  return /^s/i.test(termination) ? 502 : clientLeftStatus
}

const isTask = (field: string): boolean => field !== '-' && field[0] !== '<'

export function splitTarget(target: string): { route: string; serviceId: string } {
  const [route = '', serviceId] = target.split(',')
  return serviceId === undefined ? { route: '', serviceId: '' } : { route, serviceId }
}

/** `request` is the result of `parseRequest(line, 0)`. */
export function completeEntry(request: LoggedRequest, line: string): HttpLogEntry {
  const printable = line.slice(request.restOffset).replace(/[^ -~]/g, escapeByte)
  const [, client = '', received = 0, sent = 0, method = '', host = '', path = ''] = rest.exec(printable) ?? []
  const { route, serviceId } = splitTarget(request.target)
  return {
    Time: rfc3339(request.timeMs),
    Client: client,
    Method: method,
    Host: host === '-' ? '' : host,
    Path: path,
    Status: request.status,
    LatencyMs: request.latencyMs,
    DurationMs: request.durationMs,
    ReceivedBytes: Number(received),
    SentBytes: Number(sent),
    Route: route,
    ServiceID: serviceId,
    TaskID: request.taskId,
    ...(request.failedTaskIds.length > 0 && { FailedTaskIDs: [...request.failedTaskIds] }),
    Termination: request.termination,
    ...(request.isMaintenance && { Maintenance: true as const }),
  }
}

/** HAProxy writes such bytes of a path in this way. */
const escapeByte = (byte: string): string => `#${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`

/** The line with which the daemon marks a gap. It begins with a line break, because the line before may be cut. */
export const gapLine = (timeMs: number, reason: string): string => `\ngap ${Math.ceil(timeMs)} ${reason}\n`

export function parseGap(line: string): { timeMs: number; reason: string } | undefined {
  const [, time, reason] = /^gap (\d+) ([ -~]+)$/.exec(line) ?? []
  return reason === undefined ? undefined : { timeMs: Number(time), reason }
}
