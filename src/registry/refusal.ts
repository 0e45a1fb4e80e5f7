import { goDuration } from '#base/human-duration.js'
import { parseChallenges } from './challenge.js'
import { RegistryError, type RegistryProblem } from './errors.js'
import { readBody, type Answer } from './transport.js'

const refusalBytesMax = 64 * 1024
const textLengthMax = 1_000
const retryAfterMaxMs = 24 * 3_600_000
/** The longest that a user's request waits for a registry that asks for a pause. */
export const askedWaitMaxMs = 60_000

/** Converts a failed answer to an error, and reads its body. */
export async function refusalOf(answer: Answer, clockNowMs: number): Promise<RegistryError> {
  const body =
    answer.headers['content-length'] === '0'
      ? Buffer.alloc(0)
      : await readBody(answer, refusalBytesMax).catch(() => Buffer.alloc(0))
  const found = problemsOf(body)
  const { status } = answer
  if (status === 401) {
    const scoped = parseChallenges(answer.headers['www-authenticate']).some(
      (challenge) => challenge.parameters['error'] === 'insufficient_scope',
    )
    if (scoped) found.unshift({ code: 'DENIED', message: 'requested access to the resource is denied' })
    else if (found.length === 0) found.push({ code: 'UNAUTHORIZED', message: 'authentication required' })
  }
  // Docker Hub explains its pull limit in plain text: https://docs.docker.com/docker-hub/usage/pulls/
  if (
    status === 429 &&
    found.length === 0 &&
    body.length > 0 &&
    answer.headers['content-type']?.startsWith('text/plain')
  )
    found.push({ code: 'TOOMANYREQUESTS', message: printable(body.toString('utf8').trim()) })
  const problems = found.slice(0, scopedOnly(found))
  const message =
    problems.length > 0
      ? problems.map(({ code, message: words }) => `${code.toLowerCase().replaceAll('_', ' ')}: ${words}`).join(', ')
      : `received unexpected HTTP status: ${status} ${answer.body.statusMessage ?? ''}`.trimEnd()
  return errorOfAnswer(answer, problems, message, clockNowMs)
}

/** The error with the answer's `Retry-After`. A pause that no request waits for is also named in the text. */
export function errorOfAnswer(
  { status, headers }: Answer,
  problems: readonly RegistryProblem[],
  message: string,
  clockNowMs: number,
): RegistryError {
  const waitMs = retryAfterMs(headers['retry-after'], clockNowMs)
  if (waitMs === undefined || waitMs <= askedWaitMaxMs) return new RegistryError(status, problems, message, waitMs)
  const wait = goDuration(Math.ceil(waitMs / 1000) * 1e9)
  return new RegistryError(status, problems, `${message} (try again in ${wait})`, waitMs)
}

/** A denied scope explains all other errors. */
function scopedOnly(problems: readonly RegistryProblem[]): number {
  return problems[0]?.code === 'DENIED' ? 1 : problems.length
}

/** The entries of an error document. Empty if the body is something else. */
export function problemsOf(body: Buffer): RegistryProblem[] {
  let parsed: unknown
  try {
    parsed = JSON.parse(body.toString('utf8'))
  } catch {
    return []
  }
  const fields = typeof parsed === 'object' && parsed !== null ? (parsed as Record<string, unknown>) : {}
  const errors: unknown = fields['errors']
  if (!Array.isArray(errors)) {
    const details = fields['details'] ?? fields['message']
    return typeof details === 'string' ? [{ code: 'UNKNOWN', message: printable(details) }] : []
  }
  return errors.slice(0, 5).flatMap((one: unknown): RegistryProblem[] => {
    if (typeof one !== 'object' || one === null) return []
    const { code, message } = one as Record<string, unknown>
    if (typeof code !== 'string') return []
    return [{ code: printable(code), message: typeof message === 'string' ? printable(message) : '' }]
  })
}

/** A registry's text appears on terminals and in logs. */
export function printable(text: string): string {
  return text.slice(0, textLengthMax).replace(/[\x00-\x1f\x7f-\x9f]+/g, ' ')
}

function retryAfterMs(header: string | undefined, nowMs: number): number | undefined {
  if (header === undefined) return undefined
  const ms = /^\d+$/.test(header) ? Number(header) * 1000 : Date.parse(header) - nowMs
  return Number.isFinite(ms) ? Math.min(Math.max(ms, 0), retryAfterMaxMs) : undefined
}
