import { createServer, type Server } from 'node:http'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Changes } from '#client/plans.js'

export interface RecordedCall {
  method: string
  path: string
  query: Record<string, string>
  body: unknown
}

/**
 * The daemon's answer to `METHOD /path`. A function is called for each request. An `Error` is a 404 with its message.
 */
export type Answers = Readonly<Record<string, unknown>>

/** What `stack deploy` needs for a new stack. */
export const deploymentAnswers: Answers = {
  'GET /containers/json': [],
  'GET /services': [],
  'GET /networks': [],
  'GET /secrets': [],
  'GET /configs': [],
  'GET /info': { Swarm: { NodeID: 'n', ControlAvailable: true } },
  'POST /skep/v1/apply': { Changes: [] },
}

/**
 * An Engine API that answers from a table and records the requests. Anything else is a 404, for skep's own routes with
 * the words of Docker's engine.
 */
export class FakeDaemon implements AsyncDisposable {
  readonly calls: RecordedCall[] = []

  private constructor(
    private readonly server: Server,
    private readonly folder: string,
    readonly host: string,
  ) {}

  static async start(answers: Answers, headers: Record<string, string> = {}): Promise<FakeDaemon> {
    const folder = mkdtempSync(join(tmpdir(), 'skep-cli-'))
    const path = join(folder, 'sock')
    const server = createServer((request, response) => {
      const chunks: Buffer[] = []
      request.on('data', (chunk: Buffer) => chunks.push(chunk))
      request.on('end', () => {
        const url = new URL(request.url ?? '/', 'http://localhost')
        const place = url.pathname.replace(/^\/v1\.\d+/, '')
        const key = `${request.method ?? 'GET'} ${place}`
        if (place !== '/_ping')
          daemon.record(request.method ?? 'GET', place, url.searchParams, Buffer.concat(chunks).toString())
        const found = place === '/_ping' ? 'OK' : answers[key]
        const answer: unknown = typeof found === 'function' ? (found as () => unknown)() : found
        const missing = answer === undefined || answer instanceof Error
        response.writeHead(missing ? 404 : answer === null ? 204 : 200, {
          'Content-Type': 'application/json',
          'Api-Version': '1.55',
          ...headers,
        })
        const unknown = place.startsWith('/skep/') ? 'page not found' : `no answer to ${key}`
        const failure = { message: answer instanceof Error ? answer.message : unknown }
        response.end(answer === null ? undefined : JSON.stringify(missing ? failure : answer))
      })
    })
    await new Promise<void>((resolve) => server.listen(path, resolve))
    const daemon = new FakeDaemon(server, folder, `unix://${path}`)
    return daemon
  }

  /** What a deployment has sent. */
  get changes(): Changes | undefined {
    return this.calls.find(({ path }) => path === '/skep/v1/apply')?.body as Changes | undefined
  }

  private record(method: string, path: string, query: URLSearchParams, text: string): void {
    this.calls.push({
      method,
      path,
      query: Object.fromEntries(query),
      body: text === '' ? undefined : JSON.parse(text),
    })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.server.closeAllConnections()
    await new Promise((resolve) => this.server.close(resolve))
    rmSync(this.folder, { recursive: true, force: true })
  }
}
