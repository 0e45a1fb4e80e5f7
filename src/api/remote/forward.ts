import { request as httpRequest, type ClientRequest, type IncomingHttpHeaders, type IncomingMessage } from 'node:http'
import type { Duplex } from 'node:stream'
import { onAbort } from '#base/abort.js'
import { invalid, StatusError } from '#base/errors.js'
import { readAtMost } from '#base/streams.js'
import { nextTurn } from '#base/time-slice.js'
import { jsonBytesMax, readBody } from '../body.js'
import type { Exchange } from '../exchange.js'
import { multiplexedStream } from '../hijack.js'
import { joinStreams } from './join-streams.js'

/** An answer of a node that is complete at once. */
export interface WholeAnswer {
  status: number
  text: string
}

export interface Forwarding {
  /** The path at the node, without version and query. */
  path: string
  /** The route takes the connection over, at once or after a body of JSON. */
  upgrade?: 'atOnce' | 'afterBody' | undefined
  /** Returns the text to send for an answer, or throws in its place. */
  amend?: (answer: WholeAnswer) => string
}

/** The largest answer that is not a stream, such as the changed files of a container. */
const answerBytesMax = 64 * 1024 * 1024
/** These concern one connection (RFC 9110, 7.6.1), or are no business of the node. */
const ownHeaders = ['connection', 'keep-alive', 'upgrade', 'transfer-encoding', 'expect', 'authorization']
/** The headers of an answer that the manager passes on. A node must not set others, such as cookies, in its name. */
const answerHeaders = ['content-type', 'content-encoding', 'x-docker-container-path-stat']

/** Sends the request to a node's Engine API on `connection`, and its answer to the client. Closes the connection. */
export async function forward(exchange: Exchange, connection: Duplex, forwarding: Forwarding): Promise<void> {
  using _aborted = onAbort(exchange.signal, () => connection.destroy())
  try {
    const request = await sendRequest(exchange, connection, forwarding)
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request.on('response', resolve).on('error', reject)
      request.on('upgrade', (upgraded, _socket, head) => {
        if (head.length > 0) connection.unshift(head)
        resolve(upgraded)
      })
    })
    if (response.statusCode === 101) {
      const type = response.headers['content-type'] ?? 'application/octet-stream'
      const client = await exchange.hijack(type, pickHeaders(response.headers, ['sec-websocket-accept']))
      return await joinStreams(exchange, client, connection, type === multiplexedStream ? 'kept' : 'raw')
    }
    await sendAnswer(exchange, response, forwarding)
    // Not a reset, because HTTP/2 takes many of them for an attack.
    if (request.writableEnded) connection.end().resume()
    else connection.destroy()
  } catch (thrown) {
    const failure: unknown = exchange.signal.reason ?? connection.errored ?? thrown
    connection.destroy()
    throw failure
  }
}

/** Sends a request without a body to a node's Engine API, and returns the answer. Closes the connection. */
export async function requestWhole(
  connection: Duplex,
  method: string,
  path: string,
  signal: AbortSignal,
): Promise<WholeAnswer> {
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      httpRequest({ method, path, signal, createConnection: () => connection }, resolve)
        .on('error', reject)
        .end()
    })
    const text = (await readAtMost(response as AsyncIterable<Buffer>, answerBytesMax, tooLarge)).toString()
    connection.end().resume()
    return { status: response.statusCode ?? 500, text }
  } catch (thrown) {
    connection.destroy()
    throw thrown
  }
}

const tooLarge = (): Error => new StatusError('exhausted', `the answer of the node is over ${answerBytesMax} bytes`)

async function sendRequest(exchange: Exchange, connection: Duplex, forwarding: Forwarding): Promise<ClientRequest> {
  const { path, upgrade } = forwarding
  const headers = Object.fromEntries(Object.entries(exchange.headers).filter(([name]) => !ownHeaders.includes(name)))
  const open = (more: IncomingHttpHeaders): ClientRequest =>
    httpRequest({
      method: exchange.method,
      path: exchange.uriWithPath(path),
      headers: { ...headers, ...more },
      createConnection: () => connection,
    })
  if (!upgrade) {
    const chunked = exchange.headers['transfer-encoding'] !== undefined && { 'transfer-encoding': 'chunked' }
    // A node that refuses early would close the connection while the body is written, and its answer would be lost.
    return exchange.body.pipe(open({ connection: 'keep-alive', ...chunked }))
  }
  const { data } = upgrade === 'afterBody' ? await readBody(exchange.body) : { data: Buffer.alloc(0) }
  if (!data) throw invalid(`the request body is too large: at most ${jsonBytesMax} bytes are taken`)
  const protocol = exchange.headers.upgrade ?? 'tcp'
  return open({ connection: 'Upgrade', upgrade: protocol, 'content-length': String(data.length) }).end(data)
}

async function sendAnswer(exchange: Exchange, response: IncomingMessage, { amend }: Forwarding): Promise<void> {
  const { statusCode: status = 500 } = response
  const headers = pickHeaders(response.headers, answerHeaders)
  const chunks = response as AsyncIterable<Buffer>
  if (status === 200 && exchange.method !== 'HEAD' && response.headers['content-length'] === undefined) {
    const { 'Content-Type': type = 'application/octet-stream', ...others } = headers
    exchange.startStream(type, others)
    for await (const chunk of chunks) {
      await exchange.write(chunk)
      // TLS delivers 16 KB at a time. All that arrives in one turn of the event loop goes into the next write.
      await nextTurn()
    }
    return exchange.end()
  }
  const received = (await readAtMost(chunks, answerBytesMax, tooLarge)).toString()
  const text = amend?.({ status, text: received }) ?? received
  if (text === '') exchange.empty(status, headers)
  else exchange.text(status, text, headers)
}

/** The named headers, as the daemon spells them: `Content-Type`. */
function pickHeaders(headers: IncomingHttpHeaders, names: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    names
      .filter((name) => headers[name] !== undefined)
      .map((name) => [name.replace(/\b[a-z]/g, (letter) => letter.toUpperCase()), String(headers[name])]),
  )
}
