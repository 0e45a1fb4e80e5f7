import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { WebSocket } from 'ws'
import { Queue } from '#base/queue.js'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import { socketPath, socketProtocol, type PageMessage, type ServerMessage } from '#dashboard/protocol.js'
import { operations } from '#dashboard/server/operations.js'
import { DashboardServer, type DashboardDeps } from '#dashboard/server/server.js'
import { systemClock } from '#sys/system-clock.js'

/** The dashboard's server in this process, for the daemon at `host`, with one file in place of the built pages. */
export async function startDashboardServer(host: string, over: Partial<DashboardDeps> = {}): Promise<DashboardServer> {
  const assetsDirectory = await mkdtemp(join(tmpdir(), 'skep-assets-'))
  try {
    await writeFile(join(assetsDirectory, 'main.js'), 'export {}')
    const api = new EngineApi(new Client({ host }))
    const deps = { api, clock: systemClock, operations, readOnly: false, port: 0, onSignIn: () => undefined }
    return await DashboardServer.start({
      ...deps,
      connectionFlags: [],
      removeStack: () => Promise.resolve(),
      environment: { DOCKER_CONFIG: assetsDirectory },
      assetsDirectory,
      ...over,
    })
  } finally {
    await rm(assetsDirectory, { recursive: true })
  }
}

/** Uses the server's token as a browser does. */
export async function signIn(server: Pick<DashboardServer, 'signInUrl'>): Promise<{ cookie: string; key: string }> {
  const response = await fetch(server.signInUrl)
  const [cookie = ''] = (response.headers.get('set-cookie') ?? '').split(';')
  return { cookie, key: /data-key="([^"]+)"/.exec(await response.text())?.[1] ?? '' }
}

/** A page's end of the WebSocket. */
export class PageSocket {
  private readonly received: AsyncIterator<ServerMessage>

  private constructor(readonly socket: WebSocket) {
    const queue = new Queue<ServerMessage>(Infinity)
    socket.on('message', (data: Buffer) => queue.push(JSON.parse(data.toString()) as ServerMessage))
    socket.on('close', () => queue.close())
    this.received = queue[Symbol.asyncIterator]()
  }

  static async open(server: Pick<DashboardServer, 'signInUrl' | 'origin'>): Promise<PageSocket> {
    const { key } = await signIn(server)
    const { origin } = server
    const opened = new PageSocket(new WebSocket(origin + socketPath, [socketProtocol, key], { origin }))
    await once(opened.socket, 'open')
    return opened
  }

  send(message: PageMessage): void {
    this.socket.send(JSON.stringify(message))
  }

  async receive(): Promise<ServerMessage> {
    const next = await this.received.next()
    if (next.done) throw new Error('the socket is closed')
    return next.value
  }

  /** Starts an operation, and returns the next message. */
  start(id: number, name: string, input?: unknown): Promise<ServerMessage> {
    this.send({ type: 'start', id, name, input })
    return this.receive()
  }
}
