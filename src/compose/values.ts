import { splitWords } from '#base/words.js'
import { messageOf } from '#base/errors.js'
import { writeTest } from '#model/services/traffic-check.js'
import { anyOf } from './json-schema.js'
import {
  bytes,
  flag,
  labels,
  list,
  mapping,
  namedMapping,
  text,
  texts,
  whole,
  type Read,
  type Shape,
} from './shapes.js'

/** The keys that Docker's drivers know are texts and numbers. */
export const options = labels

/** A command line: a list, or a text that is split as in a shell. A later file's takes the place of an earlier one's. */
export const command: Shape<string[] | null> = {
  read(node, at) {
    if (node.value === null) return null
    if (Array.isArray(node.value)) return words.read(node, at)
    const line = text.read(node, at)
    if (line === undefined) return undefined
    try {
      return splitWords(line)
    } catch (thrown) {
      return at.reportMistake(node, messageOf(thrown))
    }
  },
  merge: (_, over) => over,
  write: (value) => value,
  omits: (value) => value === null,
  schema: () => texts.schema(),
}
const words = list(text, { replaced: true })

/** The command of a health check. A single text is for a shell. */
export const healthTest: Shape<string[]> = {
  ...words,
  schema: () => texts.schema(),
  read(node, at) {
    if (Array.isArray(node.value)) return words.read(node, at)
    const line = text.read(node, at)
    return line === undefined ? undefined : ['CMD-SHELL', line]
  },
}

const trafficCheckOptions = mapping({
  http: text,
  tcp: text,
  interval: text,
  timeout: text,
  retries: text,
  primary: flag,
  test: healthTest,
  replica: mapping({ http: text, tcp: text, test: healthTest }),
})

/** `x-traffic-check`: the text of its label, or a mapping of the options in it. */
export const trafficCheck: Shape<string> = {
  ...text,
  schema: () => anyOf(text.schema(), trafficCheckOptions.schema()),
  read(node, at) {
    if (!(node.value instanceof Map)) return text.read(node, at)
    const { test, replica, ...options } = trafficCheckOptions.merge(undefined, trafficCheckOptions.read(node, at) ?? {})
    const { http, tcp, test: replicaTest } = replica ?? {}
    if (replica && (http ?? tcp ?? replicaTest) === undefined)
      return at.reportMistake(node, 'replica needs one of http, tcp and test')
    // The commands come last, because they may contain commas.
    const pairs = Object.entries({
      ...options,
      'replica-http': http,
      'replica-tcp': tcp,
      'replica-test': replicaTest && writeTest('replica-test', replicaTest),
      test: test && writeTest('test', test),
    }).filter(([key, value]) => !key.startsWith('x-') && value !== undefined)
    return pairs.map(([key, value]) => `${key}=${String(value)}`).join(',')
  },
}

/** Addresses by host name: `{db: 10.0.0.2}`, `["db=10.0.0.2"]` or `["db:10.0.0.2"]`. */
export const hosts: Shape<Record<string, string[]>> = {
  read(node, at) {
    if (!Array.isArray(node.value)) return namedMapping(texts).read(node, at)
    const found = new Map<string, string[]>()
    for (const item of texts.read(node, at) ?? []) {
      const [, host = '', address = ''] = /^([^=:]*)[=:](.*)$/.exec(item) ?? []
      if (host === '' || address === '') return at.reportMistake(node, `bad host name '${item}'`)
      found.set(host, [...(found.get(host) ?? []), address.replace(/^\[(.*)\]$/, '$1')])
    }
    return Object.fromEntries(found)
  },
  merge: (base, over) => namedMapping(texts).merge(base, over),
  write: (value) =>
    Object.entries(value)
      .flatMap(([host, addresses]) => addresses.map((one) => `${host}=${one}`))
      .sort(),
  schema: () => anyOf(namedMapping(texts).schema(), words.schema()),
}

const limitPair = mapping({ soft: whole, hard: whole }, { required: ['soft', 'hard'] })
export const limits = namedMapping<number | Read<typeof limitPair>>(
  {
    read: (node, at) => (node.value instanceof Map ? limitPair.read(node, at) : whole.read(node, at)),
    // One of two files may have a number, and the other a mapping.
    merge: (_, over) => over,
    write: (value) => (typeof value === 'number' ? value : limitPair.write(value)),
    schema: () => anyOf(whole.schema(), limitPair.schema()),
  },
  { pattern: /^[a-z]+$/ },
)

export const deviceRequest = mapping(
  {
    capabilities: texts,
    driver: text,
    count: {
      ...text,
      read(node, at) {
        const count = text.read(node, at)
        if (count === undefined || /^(all|-?\d+)$/.test(count) || !at.reader.options.interpolate) return count
        return at.reportMistake(node, 'must be "all" or an integer')
      },
      write: (count) => (count === 'all' ? -1 : Number(count)),
    },
    device_ids: texts,
    options,
  },
  {
    short: (value, at, node) => (value === 'all' ? { count: 'all' } : at.reportMistake(node, 'must be all, or a list')),
  },
)
export type DeviceRequest = Read<typeof deviceRequest>

export const blockLimit = mapping({ path: text, rate: bytes })
export const blockWeight = mapping({ path: text, weight: whole })

export const device = mapping(
  { source: text, target: text, permissions: text },
  {
    required: ['source'],
    short(value, at, node) {
      const [source = '', target = source, access = 'rwm', ...more] = String(value).split(':')
      if (more.length > 0)
        return at.reportMistake(node, `confusing device mapping, please use long syntax: ${String(value)}`)
      return { source, target, permissions: access }
    },
  },
)

/** `logging`: the options of another driver do not count. */
const logging = mapping({ driver: text, options })
export const loggingOfOneDriver: typeof logging = {
  ...logging,
  merge: (base, over) =>
    logging.merge(
      base?.driver !== undefined && over.driver !== undefined && base.driver !== over.driver ? undefined : base,
      over,
    ),
}

export const pullPolicy = scalarLike(
  text,
  /^(always|never|build|if_not_present|missing|refresh|daily|weekly|every_([0-9]+[wdhms])+)$/,
  'must be always, never, build, missing, daily, weekly or every_<duration>',
)

function scalarLike(shape: Shape<string>, pattern: RegExp, problem: string): Shape<string> {
  return {
    ...shape,
    read(node, at) {
      const value = shape.read(node, at)
      if (value === undefined || pattern.test(value) || !at.reader.options.interpolate) return value
      return at.reportMistake(node, problem)
    },
  }
}
