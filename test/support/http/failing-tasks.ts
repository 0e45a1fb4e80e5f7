import { createServer, type IncomingMessage, type Server } from 'node:http'
import type { ProxyTask } from '#agent/http/proxy-state.js'
import type { LoopbackProxy } from './loopback-proxy.js'

/** What a task has sent when it fails. */
export const sentBefore = {
  'before the headers': '',
  'during the headers': 'HTTP/1.1 200 OK\r\nContent-Le',
  'in a body of known length': 'HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nwh',
  'in a chunked body': 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nwh\r\n',
}

export interface Failure {
  kind: 'refuses' | 'resets' | 'closes' | 'hangs' | 'dies'
  moment: keyof typeof sentBefore
  /** Whether each task that gets the request fails, or only the first. */
  repeats: boolean
}

export const isInHeaders = ({ moment }: Pick<Failure, 'moment'>): boolean => moment.endsWith('headers')

/** Three replicas that fail at every path but `/`, and otherwise answer `whole`. */
export class FailingTasks {
  readonly tasks: ProxyTask[] = []
  /** The task of each run of the request that fails. */
  readonly runs: string[] = []
  /** Call it when the client has the headers. An earlier reset could overtake them. */
  onHeaders = (): void => undefined
  private onRun = (): void => undefined
  readonly firstRun = new Promise<void>((resolve) => (this.onRun = resolve))
  private readonly servers: Server[] = []

  constructor(private readonly failure: Failure) {}

  async start(proxy: LoopbackProxy): Promise<this> {
    for (const id of ['one', 'two', 'three']) {
      const server: Server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
        request.resume().on('end', () => {
          if (request.url === '/' || !this.fail(id, server, request)) response.end('whole')
        })
      })
      this.servers.push(server)
      this.tasks.push(await proxy.listen(id, server))
    }
    return this
  }

  /** Call it just before the request. */
  prepare(): void {
    if (this.failure.kind === 'refuses') for (const server of this.servers.slice(0, 2)) server.close()
  }

  /** Returns false if this run is to succeed. */
  private fail(id: string, server: Server, { socket }: IncomingMessage): boolean {
    const { kind, moment, repeats } = this.failure
    this.runs.push(id)
    this.onRun()
    if (kind === 'refuses' || (this.runs.length > 1 && !repeats)) return false
    const breakOff = (): void => {
      if (kind === 'resets') socket.resetAndDestroy()
      if (kind === 'closes') socket.end()
      if (kind === 'dies') server.close().closeAllConnections()
    }
    if (!isInHeaders({ moment })) this.onHeaders = breakOff
    socket.write(sentBefore[moment], isInHeaders({ moment }) ? breakOff : undefined)
    return true
  }
}
