import type { AttachOptions, LogsOptions, WaitCondition } from '#model/engine-api/attach.js'
import type { Clock, Timer } from '#base/clock.js'
import { invalid, messageOf } from '#base/errors.js'
import { encodeLogFailure, encodeOutput, serveAttach, serveWebSocket, streamType } from '../hijack.js'
import type { Query } from '../query.js'
import { atLeast } from '../versions.js'
import type { Handler } from '../route.js'
import type { ContainersBackend } from './backend.js'

const conditions: readonly WaitCondition[] = ['not-running', 'next-exit', 'removed']

/**
 * How long to delay the response header of a wait for `not-running`. An attached client reads its connections in the
 * order in which data arrives, so a header before the last output would make it exit too early.
 */
const waitHeaderDelayMs = 10

/** Endpoints whose response grows over time. */
export function streamHandlers(containers: ContainersBackend, clock: Clock) {
  const logs: Handler = async (exchange) => {
    const { query, signal } = exchange
    const options = { ...readLogsOptions(query), joinLines: readsStreams(exchange.headers['user-agent']) }
    const { tty, chunks, frames } = await containers.logs(exchange.param('id'), options, signal)
    exchange.startStream(streamType(tty, exchange.version))
    try {
      if (frames) for await (const batch of frames) await exchange.write(batch)
      else for await (const chunk of chunks) await exchange.write(encodeOutput(tty, chunk))
    } catch (thrown) {
      if (signal.aborted) throw thrown
      await exchange.write(encodeLogFailure(tty, thrown))
    }
    exchange.end()
  }

  const stats: Handler = async (exchange) => {
    const { query, signal } = exchange
    const oneShot = query.flag('one-shot')
    const once = !query.flag('stream', true)
    if (oneShot && !once) throw invalid('cannot have stream=true and one-shot=true')
    const samples = containers.stats(exchange.param('id'), { once, oneShot }, signal)[Symbol.asyncIterator]()
    // Read the first sample before the header, so that a missing container gives a 404.
    let sample = await samples.next()
    exchange.startStream('application/json')
    for (; sample.done !== true; sample = await samples.next())
      await exchange.write(`${JSON.stringify(sample.value)}\n`)
    exchange.end()
  }

  const attach: Handler = async (exchange) => {
    exchange.plainErrors = true
    await serveAttach(exchange, await containers.attach(exchange.param('id'), readAttachOptions(exchange.query)))
  }

  const attachWebSocket: Handler = async (exchange) => {
    const id = exchange.param('id')
    // Like Docker, look for the container first.
    await containers.inspect(id, { size: false })
    exchange.requireWebSocket()
    // Clients of older versions always got all streams.
    const all = atLeast(exchange.version, '1.42') ? {} : { stdin: true, stdout: true, stderr: true }
    await serveWebSocket(exchange, await containers.attach(id, { ...readAttachOptions(exchange.query), ...all }))
  }

  const wait: Handler = async (exchange) => {
    const asked = exchange.query.text('condition') ?? 'not-running'
    const condition = conditions.find((one) => one === asked)
    if (!condition) throw invalid(`invalid condition: "${asked}", use one of ${conditions.join(', ')}`)
    let armed = false
    const sendHeader = () => {
      armed = true
      if (exchange.open && !exchange.signal.aborted) exchange.startStream('application/json')
    }
    let timer: Timer | undefined
    const onAccepted = () => {
      armed = true
      // For the other conditions, a client waits for the header before it starts the container.
      if (condition === 'not-running') timer = clock.setTimer(waitHeaderDelayMs, sendHeader)
      else sendHeader()
    }
    try {
      const { exitCode, error } = await containers.wait(exchange.param('id'), condition, onAccepted, exchange.signal)
      sendHeader()
      await exchange.write(
        `${JSON.stringify({ StatusCode: exitCode, ...(error !== undefined && { Error: { Message: error } }) })}\n`,
      )
    } catch (thrown) {
      if (!armed || exchange.signal.aborted) throw thrown
      sendHeader()
      // The header is already sent, so the error goes into the body, where clients of `wait` read it.
      await exchange.write(`${JSON.stringify({ StatusCode: -1, Error: { Message: messageOf(thrown) } })}\n`)
    } finally {
      timer?.cancel()
    }
    exchange.end()
  }

  return { logs, stats, attach, attachWebSocket, wait }
}

/**
 * True for clients that reassemble frames into two streams. They get frames with many lines, which is several times
 * faster. Docker sends one frame for each line, and programs with SDKs (testcontainers-go, docker-py, Portainer's
 * pages) take a frame for a line, so unknown clients get that.
 */
export function readsStreams(userAgent: string | undefined): boolean {
  return /^(Docker-Client\/|compose\/|skep(\/|$))/.test(userAgent ?? '')
}

function readAttachOptions(query: Query): AttachOptions {
  const detachKeys = query.text('detachKeys')
  return {
    stdin: query.flag('stdin'),
    stdout: query.flag('stdout'),
    stderr: query.flag('stderr'),
    logs: query.flag('logs'),
    stream: query.flag('stream'),
    ...(detachKeys !== undefined && { detachKeys }),
  }
}

/** The query parameters of the log endpoints. Throws `invalid` if no stream is chosen. */
export function readLogsOptions(query: Query): LogsOptions {
  const stdout = query.flag('stdout')
  const stderr = query.flag('stderr')
  if (!stdout && !stderr) throw invalid("must specify at least one of 'stdout' or 'stderr'")
  const tail = tailLines(query)
  const sinceMs = query.timeMs('since')
  const untilMs = query.timeMs('until')
  return {
    stdout,
    stderr,
    follow: query.flag('follow'),
    timestamps: query.flag('timestamps'),
    details: query.flag('details'),
    ...(tail !== undefined && { tail }),
    ...(sinceMs !== undefined && { sinceMs }),
    ...(untilMs !== undefined && { untilMs }),
  }
}

/** `all` and anything but a number from 0 mean everything. */
function tailLines(query: Query): number | undefined {
  const value = query.text('tail')
  return value !== undefined && /^\d+$/.test(value) ? Number(value) : undefined
}
