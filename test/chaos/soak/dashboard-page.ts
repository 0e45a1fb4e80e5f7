import { once } from 'node:events'
import { join } from 'node:path'
import { WebSocket } from 'ws'
import { socketPath, socketProtocol, type PageMessage, type ServerMessage } from '#dashboard/protocol.js'
import type { FollowQuery } from '#dashboard/server/operations/logs.js'
import type { UsageQuery } from '#model/monitoring/usage.js'
import type { LabHost } from '../../lab/lab-host.js'
import { startDashboard, type DashboardProcess } from '../../support/dashboard/dashboard-process.js'
import { signIn } from '../../support/dashboard/dashboard-socket.js'
import type { Reading } from './growth.js'
import { heapProbe, measureNodeProcess } from './process-measures.js'

/** `skep dashboard` with the connection of one page, which watches the swarm and follows a log for the whole run. */
export class DashboardPage implements AsyncDisposable {
  items = 0
  private lastId = 0

  private constructor(
    private readonly command: DashboardProcess,
    private readonly socket: WebSocket,
    private readonly heapFile: string,
    onProblem: (problem: string) => void,
  ) {
    const logs: FollowQuery = {
      source: { services: ['logger', 'job'], tasks: [] },
      search: '',
      tail: 10,
      positions: [],
    }
    const streams = new Map([
      [this.start('state.watch'), 'state'],
      [this.start('logs.follow', logs), 'logs'],
    ])
    socket.on('error', (error) => onProblem(`the dashboard's connection has failed: ${error.message}`))
    socket.on('close', () => onProblem("the dashboard's connection has closed"))
    socket.on('message', (data: Buffer) => {
      const message = JSON.parse(data.toString()) as ServerMessage
      if (message.type === 'item') {
        this.items++
        this.send({ type: 'ack', id: message.id })
      } else if (message.type === 'error') onProblem(`the dashboard has sent an error: ${message.message}`)
      else if (streams.has(message.id)) onProblem(`the dashboard's stream of ${streams.get(message.id)} has ended`)
    })
  }

  static async open(host: LabHost, onProblem: (problem: string) => void): Promise<DashboardPage> {
    const heapFile = join(host.folder, 'dashboard-heap')
    const env = { NODE_OPTIONS: `--require ${JSON.stringify(heapProbe)}`, HEAP_PROBE: heapFile }
    const command = await startDashboard(`unix://${host.socketPath}`, [], env)
    try {
      const { origin } = command
      const { key } = await signIn({ signInUrl: await command.takeSignInUrl() })
      const socket = new WebSocket(origin + socketPath, [socketProtocol, key], { origin })
      await once(socket, 'open')
      return new DashboardPage(command, socket, heapFile, onProblem)
    } catch (thrown) {
      await command[Symbol.asyncDispose]()
      throw thrown
    }
  }

  /** Makes the calls that a page repeats. */
  refresh(): void {
    this.start('state.doctor')
    this.start('state.usage', { scope: 'services', services: [], nodes: [], history: true } satisfies UsageQuery)
  }

  measure(): Promise<Reading[]> {
    return measureNodeProcess('dashboard', this.command.pid, this.heapFile)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.socket.removeAllListeners('close').removeAllListeners('message').terminate()
    await this.command[Symbol.asyncDispose]()
  }

  private start(name: string, input?: unknown): number {
    this.send({ type: 'start', id: ++this.lastId, name, input })
    return this.lastId
  }

  private send(message: PageMessage): void {
    this.socket.send(JSON.stringify(message))
  }
}
