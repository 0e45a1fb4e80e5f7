import protobuf from 'protobufjs/minimal.js'
import { anySignal } from '#base/abort.js'
import { rfc3339, zeroTime, type Clock, type Timer } from '#base/clock.js'
import { internal, unavailable } from '#base/errors.js'
import { UnknownMethodError, type PluginClient } from '../plugin-protocol/plugin-client.js'

/** Reads a container's log back from its plugin (docs.docker.com, "Docker log driver plugins", `ReadLogs`). */

const capabilitiesTimeoutMs = 10_000
/** A plugin that sends nothing for this long has failed, unless it is asked to follow. */
const silenceMaxMs = 30_000
/** Some plugins follow for ever. After the container's end, this much silence ends it. */
const idleAfterEndTimeoutMs = 1_000
/** Docker's limit is a little lower. */
const entryBytesMax = 2 * 1024 * 1024

export interface PluginLogRequest {
  /** The description of the container. */
  info: Record<string, unknown>
  tail?: number
  sinceMs?: number
  untilMs?: number
  /** To follow the log: resolves when the plugin has got its last line. */
  followUntil?: Promise<void>
}

/** Whether the plugin says that it can. Throws if it does not answer. */
export async function readsLogs(client: PluginClient): Promise<boolean> {
  try {
    const { Cap } = await client.call('LogDriver.Capabilities', {}, capabilitiesTimeoutMs)
    return (Cap as { ReadLogs?: unknown } | null | undefined)?.ReadLogs === true
  } catch (thrown) {
    // The method is optional.
    if (thrown instanceof UnknownMethodError) return false
    throw thrown
  }
}

/** The log in the format of this host's files (see `LogEntry`). Throws if the plugin fails, is silent or sends nonsense. */
export async function* readPluginLog(
  client: PluginClient,
  { info, tail = -1, sinceMs, untilMs, followUntil }: PluginLogRequest,
  clock: Clock,
  signal: AbortSignal,
): AsyncGenerator<Buffer, void, undefined> {
  const stop = new AbortController()
  let follows = followUntil !== undefined
  let isWaiting = false
  let timer: Timer | undefined
  /** Only the time spent waiting for the plugin counts, not the time spent waiting for a slow client. */
  const wait = (waits: boolean): void => {
    isWaiting = waits
    timer?.cancel()
    if (waits && !follows)
      timer = clock.setTimer(followUntil ? idleAfterEndTimeoutMs : silenceMaxMs, () => stop.abort())
  }
  void followUntil?.then(() => {
    follows = false
    wait(isWaiting)
  })
  const timeOf = (ms: number | undefined): string => (ms ? rfc3339(ms) : zeroTime)
  // Times have whole milliseconds here. The caller selects exactly.
  const config = { Since: timeOf(sinceMs), Until: timeOf(untilMs && untilMs + 1), Tail: tail, Follow: follows }
  let rest: Buffer = Buffer.alloc(0)
  try {
    wait(true)
    using ends = anySignal(signal, stop.signal)
    for await (const chunk of client.stream('LogDriver.ReadLogs', { Info: info, Config: config }, ends)) {
      wait(false)
      rest = Buffer.concat([rest, chunk])
      const lines: Buffer[] = []
      for (let entry = firstEntry(rest, client); entry; entry = firstEntry(rest, client)) {
        lines.push(linesOf(entry, client))
        rest = rest.subarray(4 + entry.length)
      }
      yield Buffer.concat(lines)
      wait(true)
    }
    if (rest.length > 0) throw badAnswerError(client)
  } catch (thrown) {
    if (signal.aborted || (stop.signal.aborted && followUntil)) return
    if (!stop.signal.aborted) throw thrown
    throw unavailable(`plugin ${client.name} sent nothing of the log for ${silenceMaxMs / 1000} seconds`)
  } finally {
    wait(false)
  }
}

const badAnswerError = ({ name }: PluginClient, cause?: unknown): Error =>
  internal(`plugin ${name} answered /LogDriver.ReadLogs with something that is not a log`, cause)

/** Each entry follows its length in four bytes. Undefined while it is not complete. */
function firstEntry(data: Buffer, client: PluginClient): Buffer | undefined {
  if (data.length < 4) return undefined
  const length = data.readUInt32BE(0)
  if (length > entryBytesMax) throw badAnswerError(client)
  return data.length < 4 + length ? undefined : data.subarray(4, 4 + length)
}

/** Converts Docker's `LogEntry`. The numbers are the fields of its definition. */
function linesOf(entry: Buffer, client: PluginClient): Buffer {
  let stream = 'stdout'
  let nanoseconds = 0n
  let text = ''
  try {
    const reader = protobuf.Reader.create(entry)
    while (reader.pos < reader.len) {
      const tag = reader.uint32()
      const field = tag >>> 3
      if (field === 1) stream = reader.string() === 'stderr' ? 'stderr' : 'stdout'
      else if (field === 2) nanoseconds = readNanoseconds(reader)
      else if (field === 3) text = Buffer.from(reader.bytes()).toString('latin1')
      else reader.skipType(tag & 7)
    }
  } catch (thrown) {
    throw badAnswerError(client, thrown)
  }
  const seconds = new Date(Number(nanoseconds / 1_000_000n)).toISOString().slice(0, 19)
  const start = `${seconds}.${String(nanoseconds % 1_000_000_000n).padStart(9, '0')}+00:00 ${stream}`
  // As in Docker, only a newline ends a line. Plugins do not mark the parts of long ones reliably.
  const lines = text.split('\n')
  const unfinished = lines.pop() ?? ''
  const entries = [...lines.map((line) => `${start} F ${line}\n`), unfinished && `${start} P ${unfinished}\n`]
  return Buffer.from(entries.join(''), 'latin1')
}

/** A varint of 64 bits, which a number would round. Times before 1970 become 0. */
function readNanoseconds(reader: protobuf.Reader): bigint {
  const from = reader.pos
  reader.skip()
  const value = [...reader.buf.subarray(from, Math.min(reader.pos, from + 10))].reduceRight(
    (sum, byte) => (sum << 7n) | BigInt(byte & 0x7f),
    0n,
  )
  return value < 2n ** 63n ? value : 0n
}
