import { spawn } from 'node:child_process'
import type { ChildProcess, SpawnOptions } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { request } from 'node:http'
import { join } from 'node:path'
import { endpointVariables } from '#client/config/contexts/endpoint.js'
import { inNetns } from '#engine/kernel/netns.js'
import { exec } from '#sys/exec.js'
import { pathWithDocker } from '../support/hosts/docker-client.js'
import { stretchByLoad } from '../support/eventually.js'
import { programsFolder } from './lab-paths.js'
import { LabDaemon } from './lab-daemon.js'
import { runProgram, type Outcome, type RunOptions } from './run-program.js'
import { canRunInProcess, runSkepInProcess, skepProgram } from './skep-in-process.js'
import type { Underlay, Uplink } from './underlay.js'
import { connectFrom, ipv4Of, ipv6Of } from './underlay.js'
import { vpnAddressOf } from './vpn.js'
import { WallClock } from './wall-clock.js'

export type { Outcome }

export interface HttpAnswer {
  status: number
  headers: Record<string, string | string[] | undefined>
  body: string
}

type ProgramOptions = Partial<Omit<RunOptions, 'netns'>>

export interface LabHostDeps {
  /** The host's number on the underlay. */
  n: number
  labFolder: string
  cgroupName: string
  underlay: Underlay
  uplink: Uplink
  hasVpn: boolean
  /** The daemon's program and its first arguments. */
  daemon: readonly string[]
}

/** Benchmarks set this: each command gets its own process, and daemons keep V8's settings. */
const isPlain = process.env['SKEP_LAB_PLAIN'] === '1'

const skepd = join(programsFolder, 'skepd')
const compiler = join(import.meta.dirname, 'compiled-daemon.cjs')
let compiled: Promise<unknown> | undefined

/**
 * V8's defaults suit a daemon that runs for months. One that lives for a minute gains little from collecting garbage
 * and optimizing code early, and spends an eighth of its CPU time on it.
 */
const shortLifeFlags = [
  '--min-semi-space-size=8',
  '--initial-old-space-size=128',
  '--no-memory-reducer',
  '--single-threaded-gc',
  '--no-flush-bytecode',
  '--invocation-count-for-maglev=3000',
  '--invocation-count-for-turbofan=24000',
]
const node = [process.execPath, ...shortLifeFlags]

/** The command of the daemon in `dist/` as users run it: with nightly schedules, and without the lab's compiled code and V8 flags. */
export const plainDaemon: readonly string[] = [process.execPath, skepd]
/** The command of the daemon in `dist/` for tests: with `shortLifeFlags`, and the code that `compileDaemon` has stored. */
export const builtDaemon: readonly string[] = isPlain ? plainDaemon : [...node, '--require', compiler, skepd]

/** One process compiles, and the others wait for it. If it fails, daemons only start slower. */
export async function compileDaemon(): Promise<void> {
  if (isPlain) return
  compiled ??= exec('flock', [compiler, ...node, compiler, skepd], { env: { PATH: process.env['PATH'] } })
  await compiled
}

/** `10.77.0.1:80` or `[fd77::1]:80` */
export const withPort = (address: string, port: number): string =>
  `${address.includes(':') ? `[${address}]` : address}:${port}`

/** A host of the lab: a network namespace on the underlay, a folder, and a daemon if one is started. */
export class LabHost {
  /** Its addresses on the underlay. A host with IPv6 alone lacks the first, and behind NAT both are its router's. */
  readonly ipv4: string
  readonly ipv6: string
  /** The namespace's file, for `nsenter --net=<path>`. */
  readonly netns: string
  readonly folder: string
  readonly wallClock: WallClock
  private process: LabDaemon | undefined
  private lastArgs: readonly string[] = []
  /** The daemon's program and its first arguments. */
  private installed: readonly string[]

  constructor(private readonly deps: LabHostDeps) {
    const { n, labFolder, underlay } = deps
    this.installed = deps.daemon
    this.ipv4 = ipv4Of(n)
    this.ipv6 = ipv6Of(n)
    this.folder = join(labFolder, `h${n}`)
    this.netns = join(labFolder, `h${n}.net`)
    this.wallClock = new WallClock(join(this.folder, 'wall-clock'))
    mkdirSync(this.folder, { recursive: true })
    underlay.plug(n, this.netns, deps.uplink)
  }

  get n(): number {
    return this.deps.n
  }

  /** The address at which a client outside reaches the host, or its router. */
  get publicAddress(): string {
    return this.deps.uplink === 'ipv6' ? this.ipv6 : this.ipv4
  }
  /** The address at which the other hosts reach it. */
  get address(): string {
    return this.deps.hasVpn ? vpnAddressOf(this.n) : this.publicAddress
  }
  get isBehindNat(): boolean {
    return this.deps.uplink === 'nat'
  }
  /** Undefined unless it is behind NAT. */
  get router(): { netns: string; ipv4: string } | undefined {
    return this.isBehindNat ? this.deps.underlay.routerOf(this.n) : undefined
  }

  get name(): string {
    return `h${this.n}`
  }
  get dataRoot(): string {
    return join(this.folder, 'data')
  }
  get execRoot(): string {
    return join(this.folder, 'exec')
  }
  get socketPath(): string {
    return join(this.folder, 'skep.sock')
  }
  get logPath(): string {
    return join(this.folder, 'daemon.log')
  }
  /** The daemon's parent cgroup for containers. */
  get cgroupParent(): string {
    return `/${this.deps.cgroupName}/${this.name}`
  }

  /** Starts a program on this host. The process id is that of the program itself. */
  spawn(program: string, args: readonly string[], options: SpawnOptions = {}): ChildProcess {
    // A new process inherits the network namespace of the thread that forks, and forking is synchronous.
    return inNetns(this.netns, () => spawn(program, args, { env: environment(this.folder), ...options }))
  }

  /** Runs a program until it ends. */
  run(program: string, args: readonly string[], options: ProgramOptions = {}): Promise<Outcome> {
    return runProgram(program, args, this.withDefaults(options))
  }

  /** Runs a program and returns its standard output without the last newline. Throws if it fails. */
  async runOk(program: string, args: readonly string[], options: ProgramOptions = {}): Promise<string> {
    return this.outputOf(program, args, await this.run(program, args, options))
  }

  /**
   * Runs the skep command line on this host, mostly without a process of its own. A test of that process, such as its
   * signals, terminal or working directory, starts it with `run` or `spawn`.
   */
  runSkep(args: readonly string[], options: ProgramOptions = {}): Promise<Outcome> {
    if (isPlain || !canRunInProcess(args)) return this.run(process.execPath, [skepProgram, ...args], options)
    return runSkepInProcess(args, this.withDefaults(options))
  }
  /** The same with the result of `runOk`. */
  async runSkepOk(args: readonly string[], options: ProgramOptions = {}): Promise<string> {
    return this.outputOf('skep', args, await this.runSkep(args, options))
  }

  /** Runs the docker client with this host's daemon. Throws if it fails. */
  docker(...args: string[]): Promise<string> {
    return this.runOk('docker', ['-H', `unix://${this.socketPath}`, ...args])
  }
  /** Runs the skep command line with this host's daemon. Throws if it fails. */
  skep(...args: string[]): Promise<string> {
    return this.runSkepOk(['-H', `unix://${this.socketPath}`, ...args])
  }
  /** The same for commands that may fail. */
  trySkep(...args: string[]): Promise<Outcome> {
    return this.runSkep(['-H', `unix://${this.socketPath}`, ...args])
  }
  tryDocker(...args: string[]): Promise<Outcome> {
    return this.run('docker', ['-H', `unix://${this.socketPath}`, ...args])
  }

  /** Sends an HTTP request to a TCP port from this host. Rejects without an answer within `timeoutMs`. */
  http(
    url: string,
    { method = 'GET', timeoutMs = stretchByLoad(3_000) }: { method?: string; timeoutMs?: number } = {},
  ): Promise<HttpAnswer> {
    const { hostname, port, pathname, search, host } = new URL(url)
    const address = hostname.replace(/^\[(.*)\]$/, '$1')
    return exchange(
      {
        method,
        path: `${pathname}${search}`,
        headers: { host, connection: 'close' },
        timeout: timeoutMs,
        createConnection: () => connectFrom(this.netns, address, Number(port || 80)),
      },
      `${this.name}: ${method} ${url}`,
    )
  }

  /** Sends a request to the daemon's Engine API, and returns the answer whatever its status is. */
  api(method: string, path: string, body?: unknown, timeoutMs = stretchByLoad(30_000)): Promise<HttpAnswer> {
    return exchange(
      { method, path, socketPath: this.socketPath, timeout: timeoutMs, headers: { host: 'skep', connection: 'close' } },
      `${this.name}: ${method} ${path}`,
      body,
    )
  }

  /** The JSON at a path of the daemon's Engine API. Throws unless the status is 200. */
  async getJson<T>(path: string, timeoutMs?: number): Promise<T> {
    const { status, body } = await this.api('GET', path, undefined, timeoutMs)
    if (status !== 200) throw new Error(`${this.name}: GET ${path}: ${status} ${body}`)
    return JSON.parse(body) as T
  }

  /** The daemon that was started last. Undefined before the first start. */
  get daemon(): LabDaemon | undefined {
    return this.process
  }
  get running(): boolean {
    return this.process?.running ?? false
  }

  /** Starts the daemon with these flags in addition to the lab's, and waits until it answers. */
  async startDaemon(args: readonly string[] = []): Promise<void> {
    if (this.running) throw new Error(`${this.name}: the daemon runs already`)
    this.lastArgs = args
    this.process = new LabDaemon(this, this.installed, args)
    await this.process.ready()
  }

  /** Kills the daemon with SIGKILL, as in a crash. Nothing is cleaned up. */
  async kill9(): Promise<void> {
    await this.process?.end('SIGKILL')
  }
  /** Sends SIGTERM and waits for the end. Throws if it takes longer than `timeoutMs`. */
  async stop(timeoutMs = 20_000): Promise<void> {
    await this.process?.end('SIGTERM', timeoutMs)
  }
  /** Stops the daemon, unless it is dead, and starts it with the same flags. */
  async restart(): Promise<void> {
    await this.stop()
    await this.startDaemon(this.lastArgs)
  }
  /** Restarts the daemon as the one in `dist/`, whichever the lab began with. */
  async upgrade(): Promise<void> {
    this.installed = builtDaemon
    await this.restart()
  }
  /** Restarts the daemon as an earlier release. */
  async downgrade(daemon: string[]): Promise<void> {
    this.installed = daemon
    await this.restart()
  }
  /** Freezes the daemon's process. Its sockets stay open, and nothing answers. */
  freeze(): void {
    this.process?.signal('SIGSTOP')
  }
  thaw(): void {
    this.process?.signal('SIGCONT')
  }

  /** Disconnects the host from the underlay. */
  cutOff(): void {
    this.deps.underlay.setPort(this.n, false)
  }
  heal(): void {
    this.deps.underlay.setPort(this.n, true)
  }

  /** Gives the host a new network namespace, as a boot does. */
  resetNetwork(): void {
    const { underlay, uplink } = this.deps
    underlay.unplug(this.n, this.netns)
    underlay.plug(this.n, this.netns, uplink)
  }

  private withDefaults({ input = '', env, timeoutMs = stretchByLoad(60_000) }: ProgramOptions): RunOptions {
    return { netns: this.netns, input, env: { ...environment(this.folder), ...env }, timeoutMs }
  }

  private outputOf(program: string, args: readonly string[], { code, signal, stdout, stderr }: Outcome): string {
    if (code === 0) return stdout.replace(/\n$/, '')
    throw new Error(
      `${this.name}: ${program} ${args.join(' ')}: ${signal ?? `exit code ${String(code)}`}\n${stdout}${stderr}`,
    )
  }
}

/**
 * The environment of programs in the lab, without the caller's settings for docker, and with a fast start of Node.js.
 */
export function environment(folder: string): NodeJS.ProcessEnv {
  const env: NodeJS.ProcessEnv = {
    ...process.env,
    PATH: pathWithDocker,
    DOCKER_CONFIG: join(folder, 'docker-config'),
    SKEP_CONFIG: join(folder, 'skep-config'),
  }
  for (const name of [
    ...endpointVariables,
    'DOCKER_CONTEXT',
    'NODE_OPTIONS',
    'NODE_EXTRA_CA_CERTS',
    'HTTP_PROXY',
    'HTTPS_PROXY',
    'http_proxy',
    'https_proxy',
  ]) {
    delete env[name]
  }
  return env
}

function exchange(options: Parameters<typeof request>[1], what: string, body?: unknown): Promise<HttpAnswer> {
  return new Promise((resolve, reject) => {
    const text = body === undefined ? undefined : JSON.stringify(body)
    const outgoing = request(options as object, (response) => {
      let answer = ''
      response.setEncoding('utf8').on('data', (chunk: string) => (answer += chunk))
      response.on('error', reject)
      response.on('end', () => resolve({ status: response.statusCode ?? 0, headers: response.headers, body: answer }))
    })
    outgoing.on('timeout', () => outgoing.destroy(new Error(`${what}: no answer in time`)))
    outgoing.on('error', (cause) => reject(new Error(`${what}: ${cause.message}`, { cause })))
    if (text !== undefined) outgoing.setHeader('content-type', 'application/json')
    outgoing.end(text)
  })
}
