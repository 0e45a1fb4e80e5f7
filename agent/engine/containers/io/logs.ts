import { anySignal } from '#base/abort.js'
import type { LogsOptions, OutputChunk } from '#model/engine-api/attach.js'
import { readAhead } from '#base/streams.js'
import { LogDecoder, logTimeMs, logTimeUtc, type LogLine } from '../../log-drivers/log-line.js'
import { LogFramer } from '../../log-drivers/frames.js'
import { readRaw, type LogWriter, type RawChunk } from '../../log-drivers/read.js'
import type { LogSegments } from '../../log-drivers/segments.js'

const newline = Buffer.from('\n')

/** Where to read a container's log. */
export interface LogSource {
  segments: LogSegments
  writer: LogWriter
  /** The text that `--details` adds before each line. */
  details: string
  tty: boolean
  /** Set if the log is read from its plugin instead of the files. */
  fromPlugin?: (options: LogsOptions, signal: AbortSignal) => AsyncIterable<Buffer>
}

/**
 * The logged output line by line, and with `follow` also new lines until the container ends. As in Docker, the last
 * `tail` lines are selected first, then the lines of the requested streams between `sinceMs` and `untilMs`.
 * `unfinished` includes a line without an end.
 */
export async function* readLogs(
  source: LogSource,
  options: LogsOptions,
  signal: AbortSignal,
  unfinished = true,
): AsyncGenerator<OutputChunk> {
  const decoder = new LogDecoder(undefined, options.untilMs || Infinity)
  const toOutputChunks = (lines: LogLine[]): OutputChunk[] =>
    lines.flatMap((line) => {
      if (!options[line.stream]) return []
      if (options.sinceMs !== undefined && logTimeMs(line.time) < options.sinceMs) return []
      const parts = [line.data]
      if (options.timestamps) parts.unshift(Buffer.from(`${logTimeUtc(line.time)} `))
      if (line.ended) parts.push(newline)
      return [{ stream: line.stream, data: Buffer.concat(parts) }]
    })
  // A plugin does not say where its old lines end.
  if (source.fromPlugin && options.follow) options.onCaughtUp?.()
  for await (const { data, idle, droppedBytes } of chunksOf(source, options, signal)) {
    if (droppedBytes) options.onSkipped?.()
    yield* toOutputChunks(decoder.decode(data))
    // Followers see a prompt at once, before its line is complete.
    if ((idle || decoder.hasPassed) && unfinished) yield* toOutputChunks(decoder.flush())
    if (decoder.hasPassed) return
    if (idle) options.onCaughtUp?.()
  }
}

/** Like `readLogs`, but in the API's format, with many lines at a time, for logs of any size. */
export async function* readLogFrames(
  source: LogSource,
  options: LogsOptions,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const { details, tty } = source
  const { stdout, stderr, timestamps, sinceMs, untilMs, joinLines } = options
  const framer = new LogFramer({
    stdout,
    stderr,
    timestamps,
    tty,
    ...(options.details && { details }),
    ...(sinceMs !== undefined && { sinceMs }),
    ...(untilMs && { untilMs }),
    ...(joinLines && { joinLines }),
  })
  const stopping = new AbortController()
  using either = anySignal(signal, stopping.signal)
  const raw = chunksOf(source, options, either)
  for await (const { data } of readAhead(raw, () => stopping.abort())) {
    const frames = data.length === 0 ? data : framer.encode(data)
    if (frames.length > 0) yield frames
    if (framer.passed) return
  }
}

function chunksOf(
  { segments, writer, fromPlugin }: LogSource,
  options: LogsOptions,
  signal: AbortSignal,
): AsyncGenerator<Chunk, void, undefined> {
  if (fromPlugin) return withEnd(fromPlugin(options, signal))
  const { follow, tail, sinceMs } = options
  return readRaw(
    segments,
    writer,
    { follow, ...(tail !== undefined && { tail }), ...(sinceMs !== undefined && { sinceMs }) },
    signal,
  )
}

type Chunk = Pick<RawChunk, 'data' | 'idle'> & { droppedBytes?: number }

async function* withEnd(chunks: AsyncIterable<Buffer>): AsyncGenerator<Chunk, void, undefined> {
  for await (const data of chunks) yield { data, idle: false }
  yield { data: Buffer.alloc(0), idle: true }
}
