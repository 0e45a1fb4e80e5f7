import { invalid, messageOf } from '#base/errors.js'
import { parseBool, parseDurationMs } from '#base/values.js'

/**
 * A label of a service's containers: `skep.traffic-check=http=8008/primary,primary=true`. A task that fails the check gets
 * no traffic, and keeps running. As a part of the task's spec, a change is rolled out and back like any other.
 */
export const trafficCheckLabel = 'skep.traffic-check'

export type TrafficProbe =
  | { kind: 'http'; port: number; path: string }
  | { kind: 'tcp'; port: number }
  /** `test` is that of a health check: `CMD` or `CMD-SHELL`, and the arguments. */
  | { kind: 'command'; test: string[] }

export interface TrafficCheck {
  probe: TrafficProbe
  intervalMs: number
  timeoutMs: number
  /** This many failures in a row take a task out of traffic. One success brings it back. */
  retries: number
  /** Only one task of the service gets traffic, and it is normal that the others fail. */
  selectsPrimary: boolean
  /** Asks a task that is not the primary whether it has caught up. */
  replica?: TrafficProbe
}

/** One run of a check. */
export type ProbeRequest = Pick<TrafficCheck, 'probe' | 'timeoutMs'>

/** Two failures and the way to all nodes fit into a second. A command costs a process each time, so it runs less often. */
const defaults = { intervalMs: 300, commandIntervalMs: 2_000, timeoutMs: 2_000, retries: 2 }
const lengthMax = 4096
const quotedLengthMax = 200
const durationMinMs = 100
const durationMaxMs = 3_600_000
const replicaKeys = ['replica-http', 'replica-tcp', 'replica-test']
const keys = ['http', 'tcp', 'test', 'interval', 'timeout', 'retries', 'primary', ...replicaKeys]

/** Throws `invalid` with the right form. */
export function parseTrafficCheck(text: string): TrafficCheck {
  try {
    if (text.length > lengthMax) throw invalid(`it has more than ${lengthMax} characters`)
    return readCheck(readPairs(text))
  } catch (thrown) {
    const quoted = JSON.stringify(text.slice(0, quotedLengthMax))
    throw invalid(`invalid traffic check ${quoted}: ${messageOf(thrown)}`, thrown)
  }
}

/** Whether the command of `test` has what looks like an option for replicas, which would have to come before it. */
export function swallowsReplicaOption({ probe }: TrafficCheck): boolean {
  return probe.kind === 'command' && probe.test.some((word) => /, *replica-(http|tcp|test)=/.test(word))
}

/** The text of a command in the label. `test` is that of a health check. */
export function writeTest(key: 'test' | 'replica-test', test: readonly string[]): string {
  const [kind, line = ''] = test
  const text = kind === 'CMD-SHELL' && test.length === 2 ? line : JSON.stringify(test)
  if (key === 'test' || !/, *test=/.test(text)) return text
  // This comma would end the command, so it is written as an escape of JSON.
  return JSON.stringify(test).replaceAll(/,(?= *test=)/g, String.raw`\u002c`)
}

/** A command may contain commas. So `test` takes the rest of the text, and `replica-test` the rest of what is before it. */
function readPairs(text: string): Map<string, string> {
  const given = new Map<string, string>()
  let options = text
  for (const key of ['test', 'replica-test']) {
    const command = new RegExp(`(?:^|,) *${key}=(.*)$`, 's').exec(options)
    if (command) given.set(key, command[1]?.trim() ?? '')
    options = options.slice(0, command?.index)
  }
  for (const pair of options === '' ? [] : options.split(',').map((one) => one.trim())) {
    const [, key = pair, value = pair === 'primary' ? 'true' : undefined] = /^([^=]*)=(.*)$/s.exec(pair) ?? []
    if (!keys.includes(key) || value === undefined)
      throw invalid(`unknown option ${JSON.stringify(pair)}: write KEY=VALUE with one of ${keys.join(', ')}`)
    if (given.has(key)) throw invalid(`${key} is given twice`)
    given.set(key, value)
  }
  return given
}

function readCheck(given: ReadonlyMap<string, string>): TrafficCheck {
  if (given.has('replica-test') && !['http', 'tcp', 'test'].some((key) => given.has(key)))
    throw invalid('give one of http=PORT/PATH and tcp=PORT before replica-test, or test=COMMAND after it')
  const probe = readProbe(given, '')
  const readDuration = (key: string, defaultMs: number): number => {
    const text = given.get(key)
    const ms = text === undefined ? defaultMs : Math.round(parseDurationMs(text) ?? 0)
    if (ms < durationMinMs || ms > durationMaxMs)
      throw invalid(`${key} needs a duration from 100ms to 1h, as in ${key}=2s`)
    return ms
  }
  const retries = given.get('retries') ?? String(defaults.retries)
  if (!/^[1-9]\d{0,2}$/.test(retries)) throw invalid('retries needs a number from 1 to 999')
  const selectsPrimary = parseBool(given.get('primary') ?? 'false')
  if (selectsPrimary === undefined) throw invalid('primary needs true or false')
  const replica = replicaKeys.some((key) => given.has(key)) ? readProbe(given, 'replica-') : undefined
  if (replica && !selectsPrimary) throw invalid('a check for replicas needs primary=true, before any command')
  return {
    probe,
    intervalMs: readDuration('interval', probe.kind === 'command' ? defaults.commandIntervalMs : defaults.intervalMs),
    timeoutMs: readDuration('timeout', defaults.timeoutMs),
    retries: Number(retries),
    selectsPrimary,
    ...(replica && { replica }),
  }
}

function readProbe(given: ReadonlyMap<string, string>, prefix: '' | 'replica-'): TrafficProbe {
  const [httpKey, tcpKey, testKey] = [`${prefix}http`, `${prefix}tcp`, `${prefix}test`]
  const [http, tcp, test] = [given.get(httpKey), given.get(tcpKey), given.get(testKey)]
  if ([http, tcp, test].filter((one) => one !== undefined).length !== 1)
    throw invalid(`give exactly one of ${httpKey}=PORT/PATH, ${tcpKey}=PORT and ${testKey}=COMMAND`)
  if (test !== undefined) return { kind: 'command', test: readTest(testKey, test) }
  if (tcp !== undefined) return { kind: 'tcp', port: readPort(tcp, `${tcpKey} needs a port, as in ${tcpKey}=5432`) }
  // The path goes into a request line, so it has neither spaces nor control characters.
  const [, port = '', path = '/'] = /^(\d+)(\/[!-~]*)?$/.exec(http ?? '') ?? []
  const form = `${httpKey} needs a port and a path, as in ${httpKey}=8080/ready`
  return { kind: 'http', port: readPort(port, form), path }
}

function readPort(text: string, form: string): number {
  if (!/^[1-9]\d{0,4}$/.test(text) || Number(text) > 65_535) throw invalid(form)
  return Number(text)
}

/** A line for the shell, or the list of a Compose file in JSON. A line may begin with the shell's `[`. */
function readTest(key: string, text: string): string[] {
  if (text === '') throw invalid(`${key} needs a command`)
  if (!/^\[(["\]]|\s+"CMD)/.test(text)) return ['CMD-SHELL', text]
  const words = parseWords(text)
  if (words.length > 1 && (words[0] === 'CMD' || words[0] === 'CMD-SHELL')) return words
  throw invalid(`${key} needs a command line, or a list such as ["CMD", "pg_isready"]`)
}

function parseWords(json: string): string[] {
  try {
    const words = JSON.parse(json) as unknown[]
    return words.every((word) => typeof word === 'string') ? words : []
  } catch {
    return []
  }
}
