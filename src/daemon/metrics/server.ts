import { createServer } from 'node:http'
import { conflict, errnoOf, internal, invalid, messageOf, notFound } from '#base/errors.js'

/** Parses `host:port`. Without a host, only this host can connect. Throws `invalid`. */
export function parseMetricsAddress(text: string): { host: string; port: number } {
  const found = /^(\[[^\]]+\]|[^:/]*):(\d{1,5})$/.exec(text)
  const port = Number(found?.[2])
  if (!found || port > 65_535) throw invalid(`invalid metrics address ${text}: HOST:PORT expected`)
  return { host: (found[1] ?? '').replace(/^\[|\]$/g, '') || '127.0.0.1', port }
}

/** The content of an answer. */
export interface MetricsText {
  contentType: string
  text: string
}

/**
 * Serves only `GET /metrics` for Prometheus. Throws `conflict` if the address is in use. Disposing closes it. `port` is
 * the one it listens on, or 0 for a unix socket.
 */
export async function serveMetrics(
  address: { host: string; port: number } | { path: string },
  read: () => Promise<MetricsText>,
): Promise<AsyncDisposable & { port: number }> {
  const server = createServer((request, response) => {
    const answer = async (): Promise<void> => {
      if (request.url?.split('?')[0] !== '/metrics') throw notFound('page not found')
      const { contentType, text } = await read()
      response.writeHead(200, { 'Content-Type': contentType })
      response.end(request.method === 'HEAD' ? undefined : text)
    }
    answer().catch((thrown: unknown) => {
      response.writeHead(request.url?.split('?')[0] === '/metrics' ? 500 : 404, { 'Content-Type': 'text/plain' })
      response.end(`${messageOf(thrown)}\n`)
    })
  })
  await new Promise<void>((resolve, reject) => {
    const where = 'path' in address ? address.path : `${address.host}:${address.port}`
    server.once('error', (cause) =>
      reject(
        errnoOf(cause) === 'EADDRINUSE'
          ? conflict(`cannot serve metrics on ${where}: address already in use`, cause)
          : internal(`cannot serve metrics on ${where}: ${cause.message}`, cause),
      ),
    )
    server.listen(address, resolve)
  })
  const bound = server.address()
  return {
    port: typeof bound === 'object' && bound ? bound.port : 0,
    [Symbol.asyncDispose]: () =>
      new Promise<void>((resolve) => {
        server.close(() => resolve())
        server.closeAllConnections()
      }),
  }
}
