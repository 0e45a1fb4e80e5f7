import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { mkdirSync, readFileSync } from 'node:fs'
import { request, type IncomingMessage } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { connect } from 'node:tls'
import { messageOf } from '#base/errors.js'
import { Scope } from '#base/scope.js'
import { converged } from '../../../lab/swarm.js'
import type { Lab } from '../../../lab/lab.js'
import type { LabHost } from '../../../lab/lab-host.js'
import { signal } from '../../../lab/lab-paths.js'
import { connectFrom } from '../../../lab/underlay.js'
import { eventually } from '../../../support/eventually.js'
import { page } from './swarm.js'

const answerTimeoutMs = 3_000

export interface SiteOptions {
  flags?: string[]
  command?: string[]
  routeOptions?: string
  /** Without it, the task may run only on the site's host. */
  canMove?: boolean
}

/** The service that one row breaks, and its client: nginx with a published port and an HTTPS route. */
export class Site {
  readonly name: string
  readonly folder: string
  /** What an operator does to remove the cause, in reverse order. */
  readonly remedies = new Scope()
  /** Clients that come until the site is removed. */
  readonly visitors = new Scope()
  /** The hosts that the client connects to. */
  entries: LabHost[]
  /** The root that the client trusts. Without it, certificates are not checked. */
  caFile: string | undefined
  /** The main process of the task, as `findTask` last saw it. */
  pid = 0
  private readonly services: string[] = []

  constructor(
    readonly lab: Lab,
    readonly manager: LabHost,
    readonly host: LabHost,
    readonly port: number,
  ) {
    this.name = `site${port}`
    this.folder = join(lab.folder, this.name)
    this.entries = [...new Set([manager, host])]
    mkdirSync(this.folder)
  }

  async create({ flags = [], command = [], routeOptions = '', canMove = false }: SiteOptions): Promise<void> {
    const route = `${this.name}.test=80 ${routeOptions}`.trim()
    await this.createService(this.name, '--publish', `${this.port}:80`, '--http', route, ...flags, 'site', ...command)
    await this.findTask()
    if (canMove) await this.manager.skep('service', 'update', '-d', '--constraint-rm', this.constraint, this.name)
  }

  /** Creates a service on the site's host, which is removed with the site. */
  async createService(name: string, ...args: string[]): Promise<void> {
    const flags = ['-d', '--no-resolve-image', '--stop-grace-period', '2s', '--constraint', this.constraint]
    await this.manager.skep('service', 'create', '--name', name, ...flags, ...args)
    this.services.push(name)
  }

  /** Waits for the containers to go, because a late change of the node's tables could repair the next break by chance. */
  async remove(): Promise<void> {
    await this.visitors[Symbol.asyncDispose]()
    if (this.services.length === 0) return
    await this.manager.skep('service', 'rm', ...this.services)
    const isGone = async (): Promise<boolean> =>
      !(await this.host.api('GET', '/containers/json?all=1')).body.includes(this.name)
    await eventually(`the containers of ${this.name} are gone`, isGone, { timeoutMs: 60_000 })
  }

  async findTask(): Promise<void> {
    const [task] = await converged(this.manager, this.name, 1, 60_000)
    const { body } = await this.host.api('GET', `/containers/${task?.Status.ContainerStatus?.ContainerID}/json`)
    this.pid = (JSON.parse(body) as { State: { Pid: number } }).State.Pid
  }

  /** The processes of the task, the main one first. */
  listProcesses(pid = this.pid): number[] {
    assert.ok(pid > 1, `${this.name} has no process`)
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? []
    return [pid, ...children.flatMap((child) => this.listProcesses(Number(child)))]
  }

  signalTask(name: NodeJS.Signals): void {
    for (const pid of this.listProcesses()) signal(pid, name)
  }

  /** Reads a page and uploads a file, by the port and the route of each entry. Returns the first failure. */
  async findFailure(): Promise<string | undefined> {
    for (const entry of this.entries)
      for (const url of [`http://${this.name}.test:${this.port}/`, `https://${this.name}.test/`]) {
        const failure = await this.use(entry, url).then(() => undefined, messageOf)
        if (failure !== undefined) return `${url} at ${entry.name}: ${failure}`
      }
    return undefined
  }

  async waitUntilUsable(timeoutMs: number): Promise<void> {
    const isUsable = async (): Promise<boolean> => {
      const failure = await this.findFailure()
      return failure === undefined || assert.fail(failure)
    }
    await eventually(`the client can use ${this.name}`, isUsable, { timeoutMs, everyMs: 1_000 })
  }

  private async use(entry: LabHost, url: string): Promise<void> {
    const { status, body } = await this.request(entry, new URL(url))
    assert.ok(body === page, `another page, with status ${status}`)
    const upload = await this.request(entry, new URL('upload', url), page)
    assert.ok(upload.status < 300, `the upload gets status ${upload.status}`)
  }

  /** Sends a GET, or a PUT of `upload`, on a new connection. The rows send thousands, too many to start curl for each. */
  async request(entry: LabHost, url: URL, upload?: string): Promise<{ status: number; body: string }> {
    const isSecure = url.protocol === 'https:'
    const socket = connectFrom(this.lab.outside.netns, entry.ipv4, isSecure ? 443 : Number(url.port))
    const trust = this.caFile === undefined ? { rejectUnauthorized: false } : { ca: readFileSync(this.caFile) }
    const connection = isSecure ? connect({ socket, servername: url.hostname, ...trust }) : socket
    const outgoing = request({
      method: upload === undefined ? 'GET' : 'PUT',
      path: url.pathname,
      headers: { host: url.host, connection: 'close' },
      createConnection: () => connection,
      signal: AbortSignal.timeout(answerTimeoutMs),
    })
    try {
      const [response] = (await once(outgoing.end(upload), 'response')) as [IncomingMessage]
      outgoing.on('error', (error) => response.destroy(error))
      return { status: response.statusCode ?? 0, body: await text(response) }
    } finally {
      connection.destroy()
    }
  }

  private get constraint(): string {
    return `node.hostname==${this.host.name}`
  }
}
