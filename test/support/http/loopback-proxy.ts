import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import * as http from 'node:http'
import * as https from 'node:https'
import { type AddressInfo, type Server } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { accessLogDirectory, accessLogFile } from '#agent/http/access-log.js'
import { reloadMaster, waitForStart } from '#agent/http/master-socket.js'
import { ProxyConfigurator } from '#agent/http/proxy-configurator.js'
import { configArguments } from '#agent/http/proxy-files.js'
import type { ProxyKeyPair, ProxyRoute, ProxyState, ProxyTask } from '#agent/http/proxy-state.js'
import { sendCommands } from '#agent/http/runtime-api.js'
import { nullLogger } from '#base/log.js'
import { Scope } from '#base/scope.js'
import { parseHttpRoutes } from '#model/http/http-route.js'
import { systemClock } from '#sys/system-clock.js'
import { freePort } from '../free-port.js'
import { issueCertificate } from './issue-certificate.js'
import { ManualClock } from '../clocks/manual-clock.js'

export interface Answer {
  status: number
  headers: http.IncomingHttpHeaders
  body: string
}

/** The answer of a task that `startTask` made without a handler. */
export interface Echo {
  task: string
  url: string
  headers: http.IncomingHttpHeaders
  bytes: number
}

export type RequestOptions = https.RequestOptions & { body?: string | Buffer; tls?: boolean }

export const routesOf = (serviceId: string, label: string): ProxyRoute[] =>
  parseHttpRoutes(label).map((route) => ({ serviceId, route }))

export async function keyPairFor(name: string): Promise<ProxyKeyPair> {
  const { pem, keyPem } = await issueCertificate(name)
  return { chainPem: pem, keyPem }
}

/** A real HAProxy with its configurator, and servers that stand for tasks, all on loopback. */
export class LoopbackProxy {
  readonly directory = mkdtempSync(join(tmpdir(), 'skep-proxy-'))
  readonly clock = new ManualClock()
  /** How often HAProxy was started or reloaded. */
  loads = 0
  configurator = this.newConfigurator()
  /** The port on which all tasks listen, each on an address of its own. */
  taskPort = 0
  /** Ends with `close`. A test that has timed out never reaches its own cleanup, and may go on after that. */
  readonly scope = new Scope()
  private master: ChildProcess | undefined
  private serverCount = 0

  private constructor(public state: ProxyState) {
    for (const name of ['run', accessLogDirectory]) mkdirSync(join(this.directory, name))
  }

  /** HAProxy starts with the first `apply`. */
  static async create(): Promise<LoopbackProxy> {
    const [httpPort, httpsPort] = await Promise.all([freePort(), freePort()])
    return new LoopbackProxy({
      settings: { httpPort, httpsPort, trustedProxies: [] },
      routes: [],
      tasks: new Map(),
      certificates: [],
      defaultCertificate: await keyPairFor('default'),
      users: new Map(),
      acmeThumbprint: 'thumb-print',
    })
  }

  newConfigurator(): ProxyConfigurator {
    const { directory, clock } = this
    const listenAddresses = ['127.0.0.1', '::1']
    return new ProxyConfigurator({ directory, clock, log: nullLogger, listenAddresses, load: () => this.load() })
  }

  apply(change: Partial<ProxyState> = {}): Promise<void> {
    this.state = { ...this.state, ...change }
    return this.configurator.apply(this.state)
  }

  /** Serves the routes of the label, in which PORT stands for the tasks' port, by one service. */
  serve(label: string, tasks: ProxyTask[], change: Partial<ProxyState> = {}): Promise<void> {
    return this.apply({ routes: this.routes('web', label), tasks: new Map([['web', tasks]]), ...change })
  }

  routes(serviceId: string, label: string): ProxyRoute[] {
    return routesOf(serviceId, label.replaceAll('PORT', String(this.taskPort)))
  }

  startTask(id: string, handler?: http.RequestListener): Promise<ProxyTask> {
    const echo: http.RequestListener = (request, response) => {
      let bytes = 0
      request.on('data', (chunk: Buffer) => (bytes += chunk.length))
      request.on('end', () =>
        response.end(JSON.stringify({ task: id, url: request.url, headers: request.headers, bytes })),
      )
    }
    return this.listen(id, http.createServer(handler ?? echo))
  }

  async listen(id: string, server: Server): Promise<ProxyTask> {
    const address = `127.${Math.floor(this.serverCount / 250)}.3.${(this.serverCount++ % 250) + 1}`
    server.on('connection', (socket) => this.scope.defer(() => socket.destroy()))
    await once(server.listen(this.taskPort, address), 'listening')
    this.scope.defer(() => server.close())
    this.taskPort = (server.address() as AddressInfo).port
    return { id, address, isServing: true }
  }

  /** Sends the request for `name/path` with the path as it is written. */
  open(address: string, { tls, headers, ...options }: RequestOptions = {}): http.ClientRequest {
    const [, host = '', path = ''] = /^([^/]*)(.*)$/.exec(address) ?? []
    const { httpPort, httpsPort } = this.state.settings
    return (tls ? https : http).request({
      host: '127.0.0.1',
      port: tls ? httpsPort : httpPort,
      path: path || '/',
      agent: false,
      rejectUnauthorized: false,
      headers: { host, ...(headers as http.OutgoingHttpHeaders) },
      ...options,
    })
  }

  async request(address: string, options: RequestOptions = {}): Promise<Answer> {
    const [response] = (await once(this.open(address, options).end(options.body), 'response')) as [http.IncomingMessage]
    return { status: response.statusCode ?? 0, headers: response.headers, body: await text(response) }
  }

  async status(address: string, options?: RequestOptions): Promise<number> {
    return (await this.request(address, options)).status
  }

  async echo(address: string, options?: RequestOptions): Promise<Echo> {
    const { status, body } = await this.request(address, options)
    if (status !== 200) throw new Error(`${address} gave ${status}: ${body}`)
    return JSON.parse(body) as Echo
  }

  async command(line: string): Promise<string> {
    return (await sendCommands(join(this.directory, 'run/admin.sock'), [{ line }])).join()
  }

  /** Starts or reloads HAProxy from the files as they are. */
  async load(): Promise<void> {
    this.scope.signal.throwIfAborted()
    this.loads++
    const outputPath = join(this.directory, 'haproxy.out')
    writeFileSync(outputPath, '')
    const readOutput = (): string => readFileSync(outputPath, 'utf8')
    const requireRunning = (): void => {
      if (!this.master) throw new Error(readOutput())
    }
    const master = { directory: this.directory, clock: systemClock, requireRunning }
    if (this.master) {
      if (!(await reloadMaster(master))) throw new Error(readOutput())
      return
    }
    const outputs = [join(this.directory, accessLogFile), outputPath].map((path) => openSync(path, 'a'))
    this.master = spawn('haproxy', ['-W', ...configArguments, '-S', 'unix@run/master.sock'], {
      cwd: this.directory,
      env: { PATH: `${process.env.PATH}:/usr/sbin` },
      stdio: ['ignore', ...outputs],
    }).once('close', () => (this.master = undefined))
    for (const output of outputs) closeSync(output)
    await waitForStart(master, readOutput)
  }

  async stopHaproxy(): Promise<void> {
    if (this.master?.kill('SIGTERM')) await once(this.master, 'close')
  }

  async close(): Promise<void> {
    await this.scope[Symbol.asyncDispose]()
    await this.stopHaproxy()
    rmSync(this.directory, { recursive: true, force: true })
  }
}
