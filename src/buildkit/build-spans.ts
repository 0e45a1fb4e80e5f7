import { createHash } from 'node:crypto'
import { rfc3339 } from '#base/clock.js'

/** The media type of the trace in a build's record. */
export const traceType = 'application/vnd.buildkit.otlp.json.v0'

/** A build or one of its steps. Times are milliseconds since the epoch. */
export interface Span {
  name: string
  startedMs: number
  completedMs: number
  cached?: boolean
  error?: string
}

/** The id of a span's parent if it has none. */
const noSpan = '0'.repeat(16)
/** OpenTelemetry's kind of a span within one program. */
const internalKind = 1

/**
 * The trace of a build, which `docker buildx history trace` shows: a span for the build, and one below it for each step.
 * Each is a line of JSON (github.com/docker/buildx, util/otelutil/span.go). The ids follow from the build's reference.
 */
export function traceOf(ref: string, build: Span, steps: readonly Span[]): Buffer {
  const traceId = createHash('sha256').update(ref).digest('hex').slice(0, 32)
  const contextOf = (spanId: string): object => ({ TraceID: traceId, SpanID: spanId, TraceFlags: '01' })
  const idOf = (n: number): string => (n + 1).toString(16).padStart(noSpan.length, '0')
  const lines = [build, ...steps].map(({ name, startedMs, completedMs, cached = false, error }, n) => ({
    Name: name,
    SpanContext: contextOf(idOf(n)),
    Parent: contextOf(n === 0 ? noSpan : idOf(0)),
    SpanKind: internalKind,
    StartTime: rfc3339(startedMs),
    EndTime: rfc3339(completedMs),
    Attributes: cached ? [{ Key: 'cached', Value: { Type: 'BOOL', Value: true } }] : [],
    Status: { Code: error === undefined ? 'Unset' : 'Error', Description: error ?? '' },
    Resource: [{ Key: 'service.name', Value: { Type: 'STRING', Value: 'skepd' } }],
  }))
  return Buffer.from(lines.map((line) => `${JSON.stringify(line)}\n`).join(''))
}
