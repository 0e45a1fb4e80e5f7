import type { DockerfileSource, LineRange } from '#model/builds/dockerfile-error.js'

/**
 * A part of a build's progress in BuildKit's format: `moby.buildkit.v1.StatusResponse` (github.com/moby/buildkit,
 * api/services/control/control.proto). Times are in milliseconds since the epoch.
 */
export interface SolveStatus {
  vertexes: Vertex[]
  statuses: Transfer[]
  logs: StepOutput[]
  warnings: StepWarning[]
}

/** A warning about the Dockerfile. */
export interface StepWarning {
  vertex: string
  short: string
  detail: string[]
  url: string
  source?: DockerfileSource
  lines?: LineRange
}

export interface Vertex {
  digest: string
  name: string
  cached: boolean
  startedMs?: number
  completedMs?: number
  error: string
}

/** Something that a step transfers or unpacks. */
export interface Transfer {
  id: string
  vertex: string
  current: number
  total: number
  timeMs: number
  startedMs?: number
  completedMs?: number
}

export interface StepOutput {
  vertex: string
  timeMs: number
  /** 2 for standard error. */
  stream: number
  data: Buffer
}

type Field = { number: number; value: number; bytes: Buffer }

/** Decodes a message. Throws `RangeError` if it is truncated. */
export function decodeStatus(message: Buffer): SolveStatus {
  const status: SolveStatus = { vertexes: [], statuses: [], logs: [], warnings: [] }
  for (const { number, bytes } of fieldsOf(message)) {
    if (number === 1) status.vertexes.push(vertexOf(bytes))
    else if (number === 2) status.statuses.push(transferOf(bytes))
    else if (number === 3) status.logs.push(outputOf(bytes))
    else if (number === 4) status.warnings.push(warningOf(bytes))
  }
  return status
}

function vertexOf(message: Buffer): Vertex {
  const vertex: Vertex = { digest: '', name: '', cached: false, error: '' }
  for (const { number, value, bytes } of fieldsOf(message)) {
    if (number === 1) vertex.digest = bytes.toString()
    else if (number === 3) vertex.name = bytes.toString()
    else if (number === 4) vertex.cached = value !== 0
    else if (number === 5) vertex.startedMs = timeOf(bytes)
    else if (number === 6) vertex.completedMs = timeOf(bytes)
    else if (number === 7) vertex.error = bytes.toString()
  }
  return vertex
}

function transferOf(message: Buffer): Transfer {
  const transfer: Transfer = { id: '', vertex: '', current: 0, total: 0, timeMs: 0 }
  for (const { number, value, bytes } of fieldsOf(message)) {
    if (number === 1) transfer.id = bytes.toString()
    else if (number === 2) transfer.vertex = bytes.toString()
    else if (number === 4) transfer.current = value
    else if (number === 5) transfer.total = value
    else if (number === 6) transfer.timeMs = timeOf(bytes)
    else if (number === 7) transfer.startedMs = timeOf(bytes)
    else if (number === 8) transfer.completedMs = timeOf(bytes)
  }
  return transfer
}

function outputOf(message: Buffer): StepOutput {
  const output: StepOutput = { vertex: '', timeMs: 0, stream: 1, data: Buffer.alloc(0) }
  for (const { number, value, bytes } of fieldsOf(message)) {
    if (number === 1) output.vertex = bytes.toString()
    else if (number === 2) output.timeMs = timeOf(bytes)
    else if (number === 3) output.stream = value
    else if (number === 4) output.data = bytes
  }
  return output
}

function warningOf(message: Buffer): StepWarning {
  const warning: StepWarning = { vertex: '', short: '', detail: [], url: '' }
  for (const { number, bytes } of fieldsOf(message)) {
    if (number === 1) warning.vertex = bytes.toString()
    else if (number === 3) warning.short = bytes.toString()
    else if (number === 4) warning.detail.push(bytes.toString())
    else if (number === 5) warning.url = bytes.toString()
    else if (number === 6) warning.source = { name: textField(bytes, 1), text: textField(bytes, 2) }
    else if (number === 7) {
      const line = lineOf(bytes)
      warning.lines = { first: warning.lines?.first ?? line, last: line }
    }
  }
  return warning
}

function textField(message: Buffer, wanted: number): string {
  for (const { number, bytes } of fieldsOf(message)) if (number === wanted) return bytes.toString()
  return ''
}

/** The first line of a range. */
function lineOf(range: Buffer): number {
  for (const { number, bytes: position } of fieldsOf(range))
    if (number === 1) for (const { number: field, value } of fieldsOf(position)) if (field === 1) return value
  return 0
}

/** `google.protobuf.Timestamp` */
function timeOf(message: Buffer): number {
  let ms = 0
  for (const { number, value } of fieldsOf(message)) ms += number === 1 ? value * 1000 : value / 1e6
  return ms
}

function* fieldsOf(message: Buffer): Generator<Field, void, undefined> {
  let at = 0
  const varint = (): number => {
    let value = 0
    for (let factor = 1; ; factor *= 128) {
      const byte = message.readUInt8(at++)
      value += (byte & 127) * factor
      if (byte < 128) return value
    }
  }
  const empty = Buffer.alloc(0)
  while (at < message.length) {
    const tag = varint()
    const number = Math.floor(tag / 8)
    const kind = tag % 8
    if (kind === 0) yield { number, value: varint(), bytes: empty }
    else {
      const length = kind === 1 ? 8 : kind === 5 ? 4 : varint()
      if (at + length > message.length) throw new RangeError('a message of the build is truncated')
      if (kind === 2) yield { number, value: 0, bytes: message.subarray(at, at + length) }
      at += length
    }
  }
}

/** As `docker buildx build --progress rawjson` prints it. */
export function statusJson({ vertexes, statuses, logs, warnings }: SolveStatus): string {
  const time = (ms: number | undefined): string | undefined =>
    ms === undefined ? undefined : new Date(ms).toISOString()
  return JSON.stringify({
    ...(vertexes.length > 0 && {
      vertexes: vertexes.map(({ digest, name, cached, startedMs, completedMs, error }) => ({
        digest,
        name,
        started: time(startedMs),
        completed: time(completedMs),
        ...(cached && { cached }),
        ...(error !== '' && { error }),
      })),
    }),
    ...(statuses.length > 0 && {
      statuses: statuses.map(({ id, vertex, current, total, timeMs, startedMs, completedMs }) => ({
        id,
        vertex,
        ...(total > 0 && { total }),
        current,
        timestamp: time(timeMs),
        started: time(startedMs),
        completed: time(completedMs),
      })),
    }),
    ...(logs.length > 0 && {
      logs: logs.map(({ vertex, timeMs, stream, data }) => ({
        vertex,
        stream,
        data: data.toString('base64'),
        timestamp: time(timeMs),
      })),
    }),
    ...(warnings.length > 0 && {
      warnings: warnings.map(({ vertex, short, detail, url, lines }) => ({
        vertex,
        level: 1,
        short: base64(short),
        detail: detail.map(base64),
        url,
        ...(lines && { range: [{ start: { line: lines.first }, end: { line: lines.last } }] }),
      })),
    }),
  })
}

function base64(text: string): string {
  return Buffer.from(text).toString('base64')
}
