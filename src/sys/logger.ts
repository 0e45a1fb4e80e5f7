import { pino, type DestinationStream } from 'pino'
import type { LogFields, Logger } from '#base/log.js'

/** The levels of dockerd's `--log-level`. */
const logLevels = ['debug', 'info', 'warn', 'error', 'fatal'] as const
export type LogLevel = (typeof logLevels)[number]

/** A logger whose level can change, also for its children. */
export interface AdjustableLogger extends Logger {
  setLevel(level: LogLevel): void
}

/** `json`, or `text` as dockerd writes it: `time="..." level=info msg="..." name=value`. */
export type LogFormat = 'json' | 'text'

/** A pino logger that writes lines to standard error, or to `destination`. */
export function createLogger(
  level: LogLevel,
  destination: DestinationStream = pino.destination({ fd: 2, sync: true }),
  format: LogFormat = 'json',
): AdjustableLogger {
  let least = logLevels.indexOf(level)
  const passes = (one: LogLevel): boolean => logLevels.indexOf(one) >= least
  const root = pino(
    {
      level: 'debug',
      base: null,
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
    },
    format === 'json' ? destination : { write: (line: string) => destination.write(textLine(line)) },
  )
  // Pino's own children repeat a key that their parent has ("Duplicate keys caveat" in its manual).
  const wrap = (bound: LogFields): Logger => ({
    debug: (message, fields) => {
      if (passes('debug')) root.debug({ ...bound, ...fields }, message)
    },
    info: (message, fields) => {
      if (passes('info')) root.info({ ...bound, ...fields }, message)
    },
    warn: (message, fields) => {
      if (passes('warn')) root.warn({ ...bound, ...fields }, message)
    },
    error: (message, fields) => {
      if (passes('error')) root.error({ ...bound, ...fields }, message)
    },
    child: (fields) => wrap({ ...bound, ...fields }),
  })
  return { ...wrap({}), setLevel: (changed) => void (least = logLevels.indexOf(changed)) }
}

/** A JSON line of pino in the format of logrus, which parsers of Docker's log know. */
function textLine(line: string): string {
  const { time, level, msg, ...fields } = JSON.parse(line) as Record<string, unknown>
  const parts = Object.entries(fields).map(([name, value]) => {
    // As in logrus, errors are shown without their stack.
    const isError = name === 'err' && typeof value === 'object' && value !== null && 'message' in value
    return isError ? `error=${textValue(value.message)}` : `${name}=${textValue(value)}`
  })
  const shownLevel = level === 'warn' ? 'warning' : String(level)
  return `${[`time=${JSON.stringify(time)}`, `level=${shownLevel}`, `msg=${textValue(msg)}`, ...parts].join(' ')}\n`
}

function textValue(value: unknown): string {
  const text = typeof value === 'string' ? value : JSON.stringify(value)
  return /^[\w./@^+:-]+$/.test(text) ? text : JSON.stringify(text)
}
