import { once } from 'node:events'
import { Agent, request, type IncomingMessage } from 'node:http'
import { Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import { connect, type TLSSocket } from 'node:tls'
import { WebSocket } from 'ws'
import { messageOf } from '#base/errors.js'
import { inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import type { LabHost } from '../../lab/lab-host.js'

/** Longer than a proxy holds a request. */
const answerTimeoutMs = 60_000

/** Opens a connection to the HTTPS port of a host. Whoever cares checks the certificate. */
export function connectByTls(from: LabHost, to: LabHost, name: string): TLSSocket {
  const fd = inNetns(from.netns, () => openSocket({ protocol: 'tcp', family: 4 }))
  const socket = new Socket({ fd }).connect(443, to.ipv4).setNoDelay()
  return connect({ socket, servername: name, rejectUnauthorized: false })
}

/** Sends requests for one name to one host by HTTPS, and keeps its connection. It never repeats a request. */
export class KeptConnection implements Disposable {
  private readonly agent = new Agent({ keepAlive: true })
  private socket: TLSSocket | undefined

  constructor(
    from: LabHost,
    readonly to: LabHost,
    private readonly name: string,
  ) {
    this.agent.createConnection = () => (this.socket = connectByTls(from, to, name))
  }

  /** The certificate of the connection, once there has been an answer. */
  get certificate() {
    return this.socket?.getPeerX509Certificate()
  }

  /** A POST if there is a body. Returns the answer, and throws unless its status is 200. */
  async send(path: string, body?: string): Promise<string> {
    const method = body === undefined ? 'GET' : 'POST'
    const outgoing = request({ agent: this.agent, host: this.name, method, path })
    outgoing.setTimeout(answerTimeoutMs, () => outgoing.destroy(new Error('no answer in time')))
    const [response] = (await once(outgoing.end(body), 'response')) as [IncomingMessage]
    outgoing.on('error', (error) => response.destroy(error))
    const answer = await text(response)
    if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`)
    return answer
  }

  [Symbol.dispose](): void {
    this.agent.destroy()
  }
}

/**
 * Requests without a pause on each connection, every second one a POST, to the program of `createEchoService`. It answers
 * after `answerMs`, which sets the pace and still keeps a request under way at every moment.
 */
export class HttpLoad {
  answered = 0
  slowestMs = 0
  readonly failures: string[] = []
  /** For the texts of failures. */
  phase = ''
  private isStopped = false
  private readonly running: Promise<unknown>

  constructor(
    connections: readonly KeptConnection[],
    private readonly answerMs = 50,
  ) {
    this.running = Promise.all(connections.map((connection, n) => this.keepSending(connection, n)))
  }

  async stop(): Promise<void> {
    this.isStopped = true
    await this.running
  }

  private async keepSending(kept: KeptConnection, client: number): Promise<void> {
    using connection = kept
    // About one a second. The number is odd, so that slow requests are GETs and POSTs in turn.
    const slowEvery = 2 * Math.ceil(500 / this.answerMs) + 1
    for (let n = client; !this.isStopped; n++) {
      const body = n % 2 === 0 ? undefined : `request ${n} of client ${client}`
      // Some outlast the time that a task without routes gets before its stop signal.
      const path = `/?ms=${n % slowEvery === 0 ? 700 : this.answerMs}`
      const fromMs = performance.now()
      try {
        const answer = await connection.send(path, body)
        if (answer !== `echo: ${body ?? ''}`) throw new Error(`wrong answer: ${answer}`)
        this.answered++
      } catch (thrown) {
        const method = body === undefined ? 'GET' : 'POST'
        this.failures.push(`${this.phase}: ${method} through ${connection.to.name}: ${messageOf(thrown)}`)
        await new Promise((resolve) => setTimeout(resolve, 50))
      }
      this.slowestMs = Math.max(this.slowestMs, performance.now() - fromMs)
    }
  }
}

export async function openWebSocket(from: LabHost, to: LabHost, name: string): Promise<WebSocket> {
  const socket = new WebSocket(`wss://${name}/`, { createConnection: () => connectByTls(from, to, name) })
  await once(socket, 'open')
  return socket.on('error', () => undefined)
}

/** Whether the other end still answers a ping. */
export function isAlive(socket: WebSocket): Promise<boolean> {
  if (socket.readyState !== WebSocket.OPEN) return Promise.resolve(false)
  socket.ping()
  return once(socket, 'pong', { signal: AbortSignal.timeout(answerTimeoutMs) }).then(
    () => true,
    () => false,
  )
}
