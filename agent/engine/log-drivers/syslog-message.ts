/** The names of facilities by their numbers: RFC 5424, table 1, with syslog(3)'s names. */
const facilities = [
  'kern',
  'user',
  'mail',
  'daemon',
  'auth',
  'syslog',
  'lpr',
  'news',
  'uucp',
  'cron',
  'authpriv',
  'ftp',
  '',
  '',
  '',
  '',
  'local0',
  'local1',
  'local2',
  'local3',
  'local4',
  'local5',
  'local6',
  'local7',
]
const facilityDaemon = 3
const severityError = 3
const severityInfo = 6

/** The empty format is the older BSD one with local time, which Docker's driver writes to local sockets. */
export const syslogFormats = ['', 'rfc3164', 'rfc5424', 'rfc5424micro'] as const
export type SyslogFormat = (typeof syslogFormats)[number]

/** A facility by name or number. `daemon` if none is given, undefined for an unknown one. */
export function facilityNumber(text: string): number | undefined {
  if (text === '') return facilityDaemon
  const named = facilities.indexOf(text)
  if (named >= 0) return named
  return /^\d+$/.test(text) && Number(text) < facilities.length ? Number(text) : undefined
}

export interface SyslogFields {
  facility: number
  stream: 'stdout' | 'stderr'
  timeMs: number
  /** The fraction of the second as at least six digits. */
  fraction: string
  hostname: string
  tag: string
  pid: number
  text: string
}

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec']

/** One message without framing. Standard error has the severity `err`, the rest `info`, as in Docker. */
export function syslogMessage(format: SyslogFormat, fields: SyslogFields): string {
  const priority = fields.facility * 8 + (fields.stream === 'stderr' ? severityError : severityInfo)
  const { hostname, tag, pid, text } = fields
  switch (format) {
    case 'rfc5424':
      return `<${priority}>1 ${rfc3339(fields.timeMs)} ${hostname} ${tag} ${pid} ${tag} - ${text}`
    case 'rfc5424micro':
      return `<${priority}>1 ${rfc3339(fields.timeMs, `.${fields.fraction.slice(0, 6)}`)} ${hostname} ${tag} ${pid} ${tag} - ${text}`
    case 'rfc3164':
      return `<${priority}>${bsdTime(fields.timeMs)} ${hostname} ${tag}[${pid}]: ${text}`
    case '':
      return `<${priority}>${bsdTime(fields.timeMs)} ${tag}[${pid}]: ${text}`
  }
}

const twoDigits = (value: number): string => String(value).padStart(2, '0')
const clockTime = (at: Date): string => [at.getHours(), at.getMinutes(), at.getSeconds()].map(twoDigits).join(':')

/** `Nov 22 02:10:27`, local time: RFC 3164, section 4.1.2. */
function bsdTime(timeMs: number): string {
  const at = new Date(timeMs)
  return `${months[at.getMonth()] ?? ''} ${String(at.getDate()).padStart(2, ' ')} ${clockTime(at)}`
}

/**
 * `2026-11-22T02:10:27+01:00`. Receivers write the time as it arrives, so it is local like the time in the host's other
 * messages.
 */
function rfc3339(timeMs: number, fraction = ''): string {
  const at = new Date(timeMs)
  const minutes = -at.getTimezoneOffset()
  const offset = `${minutes < 0 ? '-' : '+'}${twoDigits(Math.floor(Math.abs(minutes) / 60))}:${twoDigits(Math.abs(minutes) % 60)}`
  const day = [at.getFullYear(), twoDigits(at.getMonth() + 1), twoDigits(at.getDate())].join('-')
  return `${day}T${clockTime(at)}${fraction}${minutes === 0 ? 'Z' : offset}`
}
