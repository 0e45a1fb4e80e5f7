import protobuf from 'protobufjs/minimal.js'
import type { Clock } from '#base/clock.js'
import { shortWarning, type BuildWarnings } from '#model/builds/build-warning.js'
import type { BuildMessage } from '#model/engine-api/build.js'
import type { Span } from './build-spans.js'
import { digestOf } from '#sys/digest.js'
import { buildkit } from './gen/buildkit.js'

/** A step of the build; times in milliseconds since the epoch. */
interface Vertex {
  digest: string
  name: string
  cached: boolean
  startedMs: number
  completedMs?: number
  error?: string
}

/** The lane of messages that belong to no stage. */
const commonLane = ''

/** The name of the step that gets the Dockerfile starts with this. Warnings about the Dockerfile belong to it. */
export const definitionStep = '[internal] load build definition'
/** With each warning, clients get the Dockerfile to show its lines, unless it is longer. */
const warnedTextCharactersMax = 64 * 1024

/** The record of a build has this many steps, with this much of their names and errors. */
const spansMax = 500
const spanTextMax = 200

/** States of a layer in which nothing is transferred yet. */
const idleStates = /^(Pulling from |Pulling fs layer$|Waiting$|Verifying Checksum$|Preparing$)/
const endStates = / complete$|^Already exists$|^Pushed$|^Layer already exists$|^Mounted from /

/**
 * Reports a build's progress like BuildKit: every step is a vertex that starts and completes, output is its log, and
 * transfers are its statuses. Returns messages `moby.buildkit.v1.StatusResponse` (github.com/moby/buildkit,
 * api/services/control/control.proto).
 */
export class BuildProgress {
  /** The running vertices by their lanes. */
  private readonly running = new Map<string, Vertex>()
  private steps = 0
  /** The digest of the step that gets the Dockerfile. */
  private definition: string | undefined
  readonly counts = { total: 0, completed: 0, cached: 0 }
  /** The first completed steps, for the trace. */
  readonly spans: Span[] = []
  /** When transfers started, by lane and id. */
  private readonly transfers = new Map<string, number>()

  constructor(private readonly clock: Clock) {}

  /** Converts one line of progress to BuildKit's format. Empty if BuildKit has no such line. */
  translate(message: BuildMessage): Buffer[] {
    const { stream, id, status, step, warnings } = message
    if (warnings) return this.warn(warnings)
    const lane = step?.lane ?? commonLane
    if (step?.starts !== undefined) return this.begin(step.starts, lane)
    if (step?.ends) return this.end(step.error, lane)
    if (step?.cached) {
      const vertex = this.running.get(lane)
      if (vertex) vertex.cached = true
      return []
    }
    if (id !== undefined && status !== undefined) return this.transfer(lane, id, status, message.progressDetail ?? {})
    if (stream === undefined) return []
    // Notes for people, which BuildKit does not show: ids of images and containers.
    const isNote = step?.output === undefined && /^( ---> |Successfully (built|tagged) )/.test(stream)
    return isNote ? [] : this.log(lane, stream, step?.output)
  }

  /** Another step starts, so the last one of the lane is complete. */
  begin(name: string, lane = commonLane): Buffer[] {
    const before = this.complete(lane)
    // Two steps may have the same text.
    const digest = digestOf(`${this.steps++} ${name}`)
    const vertex = { digest, name, cached: false, startedMs: this.clock.nowMs() }
    if (name.startsWith(definitionStep)) this.definition = digest
    this.running.set(lane, vertex)
    this.counts.total++
    return [
      response((writer) => {
        if (before) writeVertex(writer, before)
        writeVertex(writer, vertex)
      }),
    ]
  }

  /** Warnings belong to the step that gets the Dockerfile, which is over by now. */
  private warn({ source, found }: BuildWarnings): Buffer[] {
    const lane = 'definition'
    const begun = this.definition === undefined ? [...this.begin(`${definitionStep} from ${source.name}`, lane)] : []
    const vertex = this.definition ?? ''
    const info =
      source.text.length > warnedTextCharactersMax
        ? null
        : { filename: source.name, data: Buffer.from(source.text), language: 'Dockerfile' }
    const warnings = found.map((one) => {
      const lines = Array.from({ length: one.lines.last - one.lines.first + 1 }, (_, n) => one.lines.first + n)
      const warning = {
        vertex,
        level: 1,
        url: one.url,
        info,
        short: Buffer.from(shortWarning(one)),
        detail: [Buffer.from(one.description)],
        ranges: lines.map((line) => ({ start: { line }, end: { line } })),
      }
      return Buffer.from(buildkit.control.StatusResponse.encode({ warnings: [warning] }).finish())
    })
    return [...begun, ...warnings, ...(begun.length > 0 ? this.end(undefined, lane) : [])]
  }

  /** The current step of the lane has ended. */
  end(error?: string, lane = commonLane): Buffer[] {
    const vertex = this.complete(lane, error)
    return vertex ? [response((writer) => writeVertex(writer, vertex))] : []
  }

  private complete(lane: string, error?: string): Vertex | undefined {
    const vertex = this.running.get(lane)
    this.running.delete(lane)
    if (vertex) this.counts.completed++
    if (vertex?.cached) this.counts.cached++
    for (const key of this.transfers.keys()) if (key.startsWith(`${lane}\n`)) this.transfers.delete(key)
    if (!vertex) return undefined
    const ended = { completedMs: this.clock.nowMs(), ...(error !== undefined && { error }) }
    if (this.spans.length < spansMax)
      this.spans.push({
        name: vertex.name.slice(0, spanTextMax),
        startedMs: vertex.startedMs,
        completedMs: ended.completedMs,
        cached: vertex.cached,
        ...(error !== undefined && { error: error.slice(0, spanTextMax) }),
      })
    return { ...vertex, ...ended }
  }

  private log(lane: string, text: string, output: 'stdout' | 'stderr' | undefined): Buffer[] {
    const begun = this.running.has(lane) ? [] : this.begin(definitionStep, lane)
    // The classic builder marks standard error with a colour.
    const error = output === 'stderr' ? /^\u001b\[91m([^]*)\u001b\[0m$/.exec(text) : null
    const digest = this.running.get(lane)?.digest ?? ''
    const nowMs = this.clock.nowMs()
    return [...begun, response((writer) => writeLog(writer, digest, nowMs, error ? 2 : 1, error?.[1] ?? text))]
  }

  private transfer(
    lane: string,
    id: string,
    state: string,
    { current = 0, total = 0 }: NonNullable<BuildMessage['progressDetail']>,
  ): Buffer[] {
    if (idleStates.test(state)) return []
    // Something that is reported only when it is complete, such as an imported cache, is a step of its own.
    if (!this.running.has(lane) && endStates.test(state)) return [...this.begin(id, lane), ...this.end(undefined, lane)]
    const begun = this.running.has(lane) ? [] : this.begin('[internal] load metadata', lane)
    const nowMs = this.clock.nowMs()
    const unpacking = state === 'Extracting' || state === 'Pull complete'
    const shownId = unpacking ? `extracting ${id}` : id
    const key = `${lane}\n${shownId}`
    const startedMs = this.transfers.get(key) ?? nowMs
    this.transfers.set(key, startedMs)
    const completedMs = endStates.test(state) ? nowMs : undefined
    const digest = this.running.get(lane)?.digest ?? ''
    return [
      ...begun,
      response((writer) =>
        writeStatus(writer, { id: shownId, digest, name: state, current, total, nowMs, startedMs, completedMs }),
      ),
    ]
  }
}

function response(write: (writer: protobuf.Writer) => void): Buffer {
  const writer = protobuf.Writer.create()
  write(writer)
  return Buffer.from(writer.finish())
}

/** The key of a field with a length before its value. Others are numbers (`numberField`). */
const field = (number: number): number => (number << 3) | 2
const numberField = (number: number): number => number << 3

function writeTime(writer: protobuf.Writer, number: number, ms: number | undefined): void {
  if (ms === undefined) return
  writer
    .uint32(field(number))
    .fork()
    .uint32(numberField(1))
    .int64(Math.floor(ms / 1000))
    .uint32(numberField(2))
    .int32((ms % 1000) * 1e6)
    .ldelim()
}

function writeVertex(writer: protobuf.Writer, vertex: Vertex): void {
  writer.uint32(field(1)).fork()
  writer.uint32(field(1)).string(vertex.digest).uint32(field(3)).string(vertex.name)
  if (vertex.cached) writer.uint32(numberField(4)).bool(true)
  writeTime(writer, 5, vertex.startedMs)
  writeTime(writer, 6, vertex.completedMs)
  if (vertex.error !== undefined) writer.uint32(field(7)).string(vertex.error)
  writer.ldelim()
}

interface Transfer {
  id: string
  digest: string
  name: string
  current: number
  total: number
  nowMs: number
  startedMs: number
  completedMs: number | undefined
}

function writeStatus(
  writer: protobuf.Writer,
  { id, digest, name, current, total, nowMs, startedMs, completedMs }: Transfer,
): void {
  writer.uint32(field(2)).fork()
  writer.uint32(field(1)).string(id).uint32(field(2)).string(digest).uint32(field(3)).string(name)
  writer.uint32(numberField(4)).int64(current).uint32(numberField(5)).int64(total)
  writeTime(writer, 6, nowMs)
  writeTime(writer, 7, startedMs)
  writeTime(writer, 8, completedMs)
  writer.ldelim()
}

function writeLog(writer: protobuf.Writer, digest: string, nowMs: number, stream: 1 | 2, text: string): void {
  writer.uint32(field(3)).fork()
  writer.uint32(field(1)).string(digest)
  writeTime(writer, 2, nowMs)
  writer.uint32(numberField(3)).int64(stream).uint32(field(4)).bytes(Buffer.from(text)).ldelim()
}
