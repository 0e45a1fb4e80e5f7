import { request } from 'node:http'
import type { Duplex } from 'node:stream'
import { text } from 'node:stream/consumers'
import { eventually } from '../../support/eventually.js'

/** The longest time that a system gets for one step. */
export const stepTimeoutMs = 240_000

/** Sends a request, and returns the body of the answer. Rejects unless it succeeds. A buffer is sent as it is, and anything else as JSON. */
export type Api = (method: string, path: string, body?: unknown, contentType?: string) => Promise<string>

/** A client that opens a connection for each request, so that it costs a system nothing in between. */
export function apiClient(connect: () => Duplex, headers: Record<string, string> = {}): Api {
  return (method, path, body, contentType = 'application/json') =>
    new Promise((resolve, reject) => {
      const options = { method, path, headers: { ...headers, 'content-type': contentType }, createConnection: connect }
      const outgoing = request({ ...options, timeout: stepTimeoutMs }, (response) => {
        text(response).then((answer) => {
          const status = response.statusCode ?? 0
          if (status < 300) resolve(answer)
          else reject(new Error(`${method} ${path}: ${status} ${answer}`))
        }, reject)
      })
      outgoing.on('timeout', () => outgoing.destroy(new Error(`${method} ${path}: no answer in time`)))
      outgoing.on('error', reject).end(Buffer.isBuffer(body) ? body : JSON.stringify(body))
    })
}

/** Repeats a request until it succeeds. The default pause suits a socket that refuses connections, which costs its daemon nothing. */
export async function retry(what: string, send: () => Promise<unknown>, everyMs = 10): Promise<void> {
  await eventually(what, () => send().then(() => true), { timeoutMs: stepTimeoutMs, everyMs })
}
