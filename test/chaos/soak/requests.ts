import { once, setMaxListeners } from 'node:events'
import { request, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout as wait } from 'node:timers/promises'
import { messageOf } from '#base/errors.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { KeptConnection } from '../../support/http/http-load.js'
import { connectFrom } from '../../support/http/sleep-lab.js'
import { cycleMs, publishedPort } from './workload.js'

/** Sends a GET, or a POST if there is a body, and returns the answer. */
type Send = (body?: string) => Promise<string>

/** The steady load on the services of the workload, through every host. No request is repeated. */
export class Requests implements AsyncDisposable {
  answered = 0
  slowestMs = 0
  private readonly startMs = performance.now()
  private readonly stopping = new AbortController()
  private readonly clients: Promise<void>[] = []

  constructor(
    private readonly lab: Lab,
    private readonly onLost: (problem: string) => void,
  ) {
    setMaxListeners(0, this.stopping.signal)
    const isPeak = (): boolean => (performance.now() - this.startMs) % cycleMs < cycleMs / 3
    for (const host of lab.hosts)
      this.clients.push(
        this.sendByHttps(host, 'app.internal', () => 250),
        this.sendByHttps(host, 'elastic.internal', () => (isPeak() ? 200 : 2_000)),
        this.sendByHttp(host, 'app.internal', 80, () => 500),
        this.sendByHttp(host, 'published', publishedPort, () => 500),
        // The hosts take turns in waking the service.
        this.sendByHttp(host, 'sleeper.internal', 80, () => cycleMs, (cycleMs * (host.n - 1)) / lab.hosts.length),
      )
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.stopping.abort()
    await Promise.all(this.clients)
  }

  /** Keeps its connection. */
  private async sendByHttps(host: LabHost, name: string, pauseMs: () => number): Promise<void> {
    using connection = new KeptConnection(this.lab.outside, host, name)
    await this.keepSending(`https://${name} on ${host.name}`, (body) => connection.send('/?ms=20', body), pauseMs)
  }

  /** Opens a connection for each request. */
  private async sendByHttp(host: LabHost, name: string, port: number, pauseMs: () => number, delayMs = 0) {
    const send: Send = async (body) => {
      const outgoing = request({
        method: body === undefined ? 'GET' : 'POST',
        path: '/?ms=20',
        headers: { host: name, connection: 'close' },
        signal: AbortSignal.timeout(60_000),
        createConnection: () => connectFrom(this.lab.outside, host.ipv4, port),
      })
      const [response] = (await once(outgoing.end(body), 'response')) as [IncomingMessage]
      outgoing.on('error', (error) => response.destroy(error))
      const answer = await text(response)
      if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`)
      return answer
    }
    await this.pause(delayMs)
    await this.keepSending(`http://${name}:${port} on ${host.name}`, send, pauseMs)
  }

  private async keepSending(target: string, send: Send, pauseMs: () => number): Promise<void> {
    for (let n = 0; !this.stopping.signal.aborted; n++) {
      const body = n % 2 === 0 ? undefined : `request ${n}`
      const fromMs = performance.now()
      try {
        const answer = await send(body)
        if (answer !== `echo: ${body ?? ''}`) throw new Error(`wrong answer: ${answer}`)
        this.answered++
      } catch (thrown) {
        this.onLost(`lost a ${body === undefined ? 'GET' : 'POST'} to ${target}: ${messageOf(thrown)}`)
      }
      this.slowestMs = Math.max(this.slowestMs, performance.now() - fromMs)
      await this.pause(pauseMs())
    }
  }

  private async pause(ms: number): Promise<void> {
    await wait(ms, undefined, { signal: this.stopping.signal }).catch(() => undefined)
  }
}
