import { randomBytes } from 'node:crypto'
import { constants, mkdirSync, openSync, rmSync } from 'node:fs'
import { Socket } from 'node:net'
import { join } from 'node:path'
import protobuf from 'protobufjs/minimal.js'
import { onAbort } from '#base/abort.js'
import { delay, withTimeout, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { makeNode, NodeKind } from '../../kernel/mknod.js'
import { unreadBytes } from '../../kernel/pipe-fill.js'
import type { FoundPlugin } from '../../plugin-protocol/plugins.js'
import { logFraction, logTimeMs, sentTime, type LogLine } from '../log-line.js'
import type { LogOptions } from '../options.js'
import type { LogContext } from '../tag.js'
import type { LogTarget } from './target.js'

/** The directory of the streams, as plugins see it (docs.docker.com, "Docker log driver plugins"). */
export const streamsFolder = '/run/docker/logging'
const callMaxMs = 30_000
/** A plugin that reads nothing for this long has failed. */
const writeMaxMs = 30_000
/** The longest pause between two looks at whether the plugin has read everything. */
const drainPauseMaxMs = 100

interface Stream {
  /** Its path for the plugin. */
  file: string
  socket: Socket
  /** The file descriptor of the socket. */
  fd: number
  plugin: FoundPlugin
  /** Its path on this host. */
  path: string
}

/** Sends lines to a plugin through a FIFO. After a failure, the plugin gets a new one. */
export function pluginTarget(
  find: () => Promise<FoundPlugin>,
  options: LogOptions,
  context: LogContext,
  clock: Clock,
): LogTarget {
  let stream: Stream | undefined
  const end = async (): Promise<void> => {
    const ended = stream
    stream = undefined
    if (!ended) return
    await ended.plugin.client.call('LogDriver.StopLogging', { File: ended.file }, callMaxMs).catch(() => undefined)
    ended.socket.destroy()
    rmSync(ended.path, { force: true })
  }
  const ensureStream = async (): Promise<Stream> => (stream ??= await start(await find(), infoOf(options, context)))
  return {
    begin: async () => {
      await ensureStream()
    },
    send: async (lines, signal) => {
      signal.throwIfAborted()
      const open = await ensureStream()
      try {
        await withTimeout(clock, writeMaxMs, deliver(open, Buffer.concat(lines.map(frameOf)), clock, signal), () =>
          unavailable('the log plugin reads nothing'),
        )
      } catch (thrown) {
        await end()
        throw thrown
      }
    },
    close: () => void end(),
  }
}

async function start(plugin: FoundPlugin, info: Record<string, unknown>): Promise<Stream> {
  const name = randomBytes(32).toString('hex')
  const { root, path } = plugin.managed?.onHost(streamsFolder) ?? { root: streamsFolder, path: '' }
  const folder = join(root, path)
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  const fifo = join(folder, name)
  makeNode(fifo, NodeKind.fifo, 0o700)
  // Open for reading too, so that a plugin that ends does not break it, and not through a link of the plugin.
  const fd = openSync(fifo, constants.O_RDWR | constants.O_NONBLOCK | constants.O_NOFOLLOW)
  const socket = new Socket({ fd, readable: false, writable: true })
  socket.on('error', () => undefined)
  const file = `${streamsFolder}/${name}`
  try {
    await plugin.client.call('LogDriver.StartLogging', { File: file, Info: info }, callMaxMs)
  } catch (thrown) {
    socket.destroy()
    rmSync(fifo, { force: true })
    throw thrown
  }
  return { file, socket, fd, plugin, path: fifo }
}

/**
 * Resolves when the plugin has read the data. What is still in the FIFO is lost if the plugin crashes, and many close it
 * at once when they hear of the container's end.
 */
async function deliver({ socket, fd }: Stream, data: Buffer, clock: Clock, signal: AbortSignal): Promise<void> {
  await write(socket, data, signal)
  for (let pauseMs = 1; !socket.destroyed && unreadBytes(fd) > 0; pauseMs = Math.min(2 * pauseMs, drainPauseMaxMs))
    await delay(clock, pauseMs, signal)
}

function write(socket: Socket, data: Buffer, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const aborted = onAbort(signal, () => reject(unavailable('the log is no longer sent')))
    socket.write(data, (thrown) => {
      aborted[Symbol.dispose]()
      if (thrown) reject(thrown)
      else resolve()
    })
  })
}

/** The description of a container for plugins, with the names of Docker's protocol. */
export function infoOf(options: LogOptions, context: LogContext): Record<string, unknown> {
  const [program = '', ...args] = context.command
  return {
    Config: options,
    ContainerID: context.id,
    ContainerName: `/${context.name}`,
    ContainerEntrypoint: program,
    ContainerArgs: args,
    ContainerImageID: context.imageId,
    ContainerImageName: context.imageRef,
    ContainerCreated: new Date(context.createdMs).toISOString(),
    ContainerEnv: context.env,
    ContainerLabels: context.labels,
    LogPath: '',
    DaemonName: 'docker',
  }
}

/** Docker's `LogEntry`, after its length in four bytes. The numbers are the fields of its definition. */
function frameOf(line: LogLine): Buffer {
  const { stream, data, part } = line
  const time = sentTime(line)
  const nanoseconds = BigInt(Math.floor(logTimeMs(time) / 1000)) * 1_000_000_000n + BigInt(logFraction(time))
  const low = Number(nanoseconds & 0xffff_ffffn)
  const high = Number(nanoseconds >> 32n)
  const writer = protobuf.Writer.create()
  writer.uint32(fieldTag(1, 2)).string(stream)
  writer.uint32(fieldTag(2, 0)).int64({ low, high, unsigned: false } as never)
  writer.uint32(fieldTag(3, 2)).bytes(data)
  if (part) {
    writer.uint32(fieldTag(4, 0)).bool(true)
    writer.uint32(fieldTag(5, 2)).fork()
    if (part.last) writer.uint32(fieldTag(1, 0)).bool(true)
    writer.uint32(fieldTag(2, 2)).string(part.id)
    writer.uint32(fieldTag(3, 0)).int32(part.ordinal)
    writer.ldelim()
  }
  const entry = writer.finish()
  const frame = Buffer.alloc(4 + entry.length)
  frame.writeUInt32BE(entry.length, 0)
  frame.set(entry, 4)
  return frame
}

const fieldTag = (number: number, wireType: number): number => (number << 3) | wireType
