import { rfc3339 } from '#base/clock.js'
import type { HttpLogEntry } from '#model/http-log.js'
import { routeField } from './proxy-maps.js'

/**
 * The end in milliseconds, `ROUTE,SERVICE`, task, status, milliseconds in all and for the answer's body, termination
 * state, client, bytes received and sent, method, name and path (configuration.txt, section 8.2.6). A value that does
 * not exist is `-`, `-1` or `<NOSRV>`. The client chooses the last three, so HAProxy may cut a long line there.
 */
export const accessLogFormat = (client: string): string =>
  `%[date(0,ms)] %[${routeField('logged')}] %s %ST %Ta %Td %ts %[${client}] %U %B %HM %[var(txn.host),bytes(0,255),json] %HPO`

const head = /(\d+) (\S+) (\S+) (-?\d+) (-?\d+) (-?\d+) (\S\S) /y
const rest = /^(\S+) (\d+) (\d+) (\S*) ?(.*?) ?(\S*)$/s
/** The status that nginx logs for a client that left. */
const clientLeftStatus = 499

/** The start of a line, which is all that the figures need. */
export interface LoggedRequest {
  timeMs: number
  /** `ROUTE,SERVICE`, or `-`. */
  target: string
  taskId: string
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
  const server = fields[3] ?? ''
  // A request over HTTP/2 that HAProxy cannot parse is reset without a status.
  const status = fields[7] === 'PR' && Number(fields[4]) < 100 ? 400 : Number(fields[4])
  const durationMs = Math.max(0, Number(fields[5]))
  const bodyMs = Number(fields[6])
  const termination = fields[7] ?? ''
  // HAProxy logs 400 or 503 for a client that left before the answer's headers.
  const hasClientLeft = termination[0] === 'C' && bodyMs < 0 && server !== '<NOSRV>'
  return {
    timeMs: Number(fields[1]),
    target: fields[2] ?? '',
    taskId: server[0] === '<' ? '' : server,
    status: hasClientLeft || status < 100 || termination === 'CC' ? clientLeftStatus : status,
    latencyMs: Math.max(0, durationMs - Math.max(0, bodyMs)),
    durationMs,
    termination,
    restOffset: head.lastIndex,
  }
}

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
    Termination: request.termination,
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
