import { isAscii } from 'node:buffer'
import type { IncomingHttpHeaders } from 'node:http'
import type { Readable } from 'node:stream'
import { invalid, messageOf } from '#base/errors.js'
import { requireShallow } from '#base/json-depth.js'
import { TimeSlice } from '#base/time-slice.js'
import type { Check } from '#model/schema/json-check.js'
import { requestBytesMax } from '#model/size-limits.js'
import { jsonFault } from './json-fault.js'
import { checkReviewedJson } from './unambiguous-request.js'

/** More than the largest config (1,000 KiB, larger in base 64) with its labels. Streamed bodies have no limit. */
export const jsonBytesMax = requestBytesMax
/**
 * How much of a larger body is read and discarded, because most clients read the response only after they sent
 * everything.
 */
export const discardedBytesMax = 64 * 1024 * 1024

/** Larger bodies are parsed one in each turn of the event loop. */
const heavyBytesMin = 64 * 1024
const heavySlice = new TimeSlice(0)

export const isJsonType = (contentType = ''): boolean =>
  contentType.split(';')[0]?.trim().toLowerCase() === 'application/json'

/** Reads a body. `data` is undefined if it is over the limit. */
export async function readBody(body: Readable): Promise<{ size: number; data?: Buffer }> {
  const chunks: Buffer[] = []
  let size = 0
  for await (const chunk of body as AsyncIterable<Buffer>) {
    size += chunk.length
    if (size <= jsonBytesMax) chunks.push(chunk)
    else chunks.length = 0
    if (size > discardedBytesMax) break
  }
  return size > jsonBytesMax ? { size } : { size, data: Buffer.concat(chunks) }
}

/**
 * Reads the request's body as checked JSON. Throws `invalid` for a body over the limit, a missing content type or one
 * other than JSON, damaged JSON, a wrong type, and, unless `whenEmpty` is given, an empty body.
 */
export async function readJson<T>(
  body: Readable,
  { headers, isReviewed }: { headers: IncomingHttpHeaders; isReviewed: boolean },
  check: Check<T>,
  whenEmpty?: T,
): Promise<T> {
  const { size, data } = await readBody(body)
  if (!data) throw invalid(`the request body is too large: at most ${jsonBytesMax} bytes are taken`)
  if (size === 0) {
    if (whenEmpty !== undefined) return whenEmpty
    throw invalid('invalid JSON: EOF while reading request body: a JSON object is needed')
  }
  // As in Docker, a content type is required: web pages may send requests without one to other hosts.
  const type = headers['content-type'] ?? ''
  if (!isJsonType(type)) {
    throw invalid(`unsupported Content-Type header (${type}): must be 'application/json'`)
  }
  if (size >= heavyBytesMin) await heavySlice.nextTurn()
  // Decoding ASCII as Latin-1 keeps a long text out of the garbage-collected heap.
  const content = data.toString(isAscii(data) ? 'latin1' : 'utf8')
  let parsed: unknown
  try {
    parsed = JSON.parse(content)
  } catch (cause) {
    throw invalid(jsonFault(content, messageOf(cause)), cause)
  }
  if (parsed === null && whenEmpty !== undefined) return whenEmpty
  const checked = isReviewed ? checkReviewedJson(content, parsed, check) : check(parsed, '')
  // Unknown fields are gone by now, whatever their depth.
  requireShallow(checked, 'the request body')
  return checked
}
