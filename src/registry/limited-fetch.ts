import { ConnectionError, connectionFailure } from './errors.js'
import { readBody, type Transport, type Trust } from './transport.js'

export type LimitedFetch = (
  url: string,
  options: { method: string; headers: Record<string, string>; body?: unknown; signal?: AbortSignal | undefined },
) => Promise<Response>

const answerBytesMax = 1024 * 1024

/**
 * A `fetch` for the libraries of OpenID Connect, with the transport's proxies and a limit on each answer. It sends only
 * forms, only over HTTPS, and follows no redirect.
 */
export function limitedFetch(transport: Transport, trust: Trust): LimitedFetch {
  return async (address, { method, headers, body, signal = new AbortController().signal }) => {
    const url = new URL(address)
    if (url.protocol !== 'https:') throw new Error(`${url.host} is not asked without HTTPS`)
    const form = body instanceof URLSearchParams && { body: Buffer.from(body.toString()) }
    const answer = await transport
      .send({ method: method === 'POST' ? 'POST' : 'GET', url, headers, ...form, trust, signal })
      .catch((thrown: unknown) => {
        throw new Error(
          signal.aborted ? `${url.host} does not answer` : connectionFailure(url, (thrown as Error).cause),
          { cause: thrown },
        )
      })
    const content = await readBody(answer, answerBytesMax)
    return new Response(content.length > 0 ? content : null, {
      status: answer.status,
      headers: { 'content-type': answer.headers['content-type'] ?? '' },
    })
  }
}

/** Whether a call of those libraries has failed because the server's certificate could not be verified. */
export function isCertificateFailure(thrown: unknown): boolean {
  if (thrown instanceof ConnectionError) return thrown.isUntrusted
  return thrown instanceof Error && isCertificateFailure(thrown.cause)
}

/** Why a call of those libraries has failed. They wrap the errors of `fetch`, and keep an answer as the cause. */
export function explainFetchFailure(thrown: unknown): string {
  if (!(thrown instanceof Error)) return String(thrown)
  if (thrown.cause instanceof Response) return `it answers with status ${thrown.cause.status}: ${thrown.message}`
  return thrown.name === 'ClientError' && thrown.cause instanceof Error
    ? explainFetchFailure(thrown.cause)
    : thrown.message
}
