import { randomBytes } from 'node:crypto'
import { decode, encode, ExtensionCodec } from '@msgpack/msgpack'
import type { Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { logFraction, logTimeMs, sentTime, type LogLine } from '../log-line.js'
import { fluentdAddress, readDurationMs, readFlag, type LogOptions } from '../options.js'
import { extraAttributes, tagOf, type LogContext } from '../tag.js'
import { LogConnection } from './connection.js'
import type { LogTarget } from './target.js'

/** The forward protocol, version 1: github.com/fluent/fluentd/wiki/Forward-Protocol-Specification-v1. */
class EventTime {
  constructor(
    readonly seconds: number,
    readonly nanoseconds: number,
  ) {}
}

const eventTimeType = 0
const extensions = new ExtensionCodec()
extensions.register({
  type: eventTimeType,
  encode: (value) => {
    if (!(value instanceof EventTime)) return null
    const bytes = Buffer.alloc(8)
    bytes.writeUInt32BE(value.seconds, 0)
    bytes.writeUInt32BE(value.nanoseconds, 4)
    return bytes
  },
  decode: (bytes) => {
    const view = Buffer.from(bytes)
    return new EventTime(view.readUInt32BE(0), view.readUInt32BE(4))
  },
})

/** Lines of one container in forward mode: `[tag, [[time, record], ...], options]`. */
function fluentdBatch(
  lines: readonly LogLine[],
  context: LogContext,
  options: LogOptions,
  chunkId?: string,
): Uint8Array {
  const precise = readFlag(options, 'fluentd-sub-second-precision') === true
  const common = { container_id: context.id, container_name: `/${context.name}`, ...extraAttributes(context, options) }
  const entries = lines.map((line) => {
    const seconds = Math.floor(logTimeMs(sentTime(line)) / 1000)
    const nanoseconds = Number(logFraction(sentTime(line)))
    const record = {
      ...common,
      source: line.stream,
      ...(line.part && {
        partial_message: 'true',
        partial_id: line.part.id,
        partial_ordinal: String(line.part.ordinal),
        partial_last: String(line.part.last),
      }),
    }
    return encodeEntry(precise ? new EventTime(seconds, nanoseconds) : seconds, record, line.data)
  })
  const listHead = Buffer.of(Format.array32, 0, 0, 0, 0)
  listHead.writeUInt32BE(entries.length, 1)
  const option = { size: entries.length, ...(chunkId !== undefined && { chunk: chunkId }) }
  const tag = encode(tagOf(context, options))
  return Buffer.concat([Buffer.of(Format.arrayOfThree), tag, listHead, ...entries, encode(option)])
}

/** First bytes of values in MessagePack (github.com/msgpack/msgpack, spec.md). */
const Format = { arrayOfThree: 0x93, array32: 0xdd, bin8: 0xc4, str8: 0xd9 } as const

/**
 * `[time, record]`, with the bytes of the line unchanged as the text `log`: a part of a long line may end within a
 * character, which the receiver gets back when it joins the parts. The library writes only whole characters as text. So
 * the line is written as binary data at the end, and its type is then changed to the text with the same size of length.
 */
function encodeEntry(time: EventTime | number, record: Record<string, string>, data: Uint8Array): Uint8Array {
  const { log: _attribute, ...others } = record
  const entry = encode([time, { ...others, log: data }], { extensionCodec: extensions })
  const at = entry.length - data.length - (data.length < 2 ** 8 ? 2 : data.length < 2 ** 16 ? 3 : 5)
  entry[at] = (entry[at] ?? 0) - Format.bin8 + Format.str8
  return entry
}

/**
 * Sends lines to fluentd or Fluent Bit. With `fluentd-request-ack`, a batch counts as sent after its acknowledgement.
 */
export function fluentdTarget(options: LogOptions, context: LogContext, clock: Clock): LogTarget {
  const address = fluentdAddress(options['fluentd-address'] || '127.0.0.1:24224')
  if (!address)
    return { send: () => Promise.reject(unavailable('fluentd: the address cannot be read')), close: () => undefined }
  const connection = new LogConnection(address, clock, address.scheme === 'tls' ? () => ({}) : undefined, {
    writeMs: readDurationMs(options, 'fluentd-write-timeout'),
    readMs: readDurationMs(options, 'fluentd-read-timeout'),
  })
  const wantsAck = readFlag(options, 'fluentd-request-ack') === true
  return {
    send: async (lines, signal) => {
      const id = wantsAck ? randomBytes(16).toString('base64') : undefined
      const answer = wantsAck ? connection : undefined
      await connection.write(fluentdBatch(lines, context, options, id), signal)
      if (!answer) return
      const { ack } = decode(await answer.read(signal)) as { ack?: unknown }
      if (ack === id) return
      connection.close()
      throw unavailable('fluentd acknowledged another batch than the one sent')
    },
    close: () => connection.close(),
  }
}
