/**
 * Runs the built command line in the tests' own process, because starting Node.js costs many times more than most
 * commands. The program is compiled once, and evaluated anew for each command, so commands share no variable. Each gets
 * a stand-in for `process`, and its exit ends its timers, connections and children, as the end of a process would.
 */
import childProcess from 'node:child_process'
import dns from 'node:dns/promises'
import { EventEmitter } from 'node:events'
import { readFileSync } from 'node:fs'
import http from 'node:http'
import https from 'node:https'
import { createRequire } from 'node:module'
import net from 'node:net'
import { join } from 'node:path'
import { Readable, Writable } from 'node:stream'
import { setTimeout as pause } from 'node:timers/promises'
import tls from 'node:tls'
import { compileFunction } from 'node:vm'
import { defaultHost } from '#client/host.js'
import { inNetns } from '#engine/kernel/netns.js'
import { programsFolder } from './lab-paths.js'
import { connectFrom } from './underlay.js'
import type { Outcome, RunOptions } from './run-program.js'

export const skepProgram = join(programsFolder, 'skep')

/** These commands listen, use TCP for more than the API, or keep an SSH login until their process ends. */
const needsProcess =
  /(^| )(context|dashboard|dial-stdio|import|migrate|port-forward|publish|node (add|reboot)|swarm upgrade)( |$)|(ssh|tcp|oci):\/\//

export const canRunInProcess = (args: readonly string[]): boolean => !needsProcess.test(args.join(' '))

/** The time that Node.js takes to start. With it, commands follow each other no faster than in a user's script. */
const startMs = 60

/** Runs a command until it exits, or ends it after `timeoutMs` like SIGKILL. It reaches its daemon by a Unix socket or TLS. */
export async function runSkepInProcess(args: readonly string[], options: RunOptions): Promise<Outcome> {
  const program = (compiled ??= compileProgram())
  await pause(startMs)
  return new Promise((resolve) => new Command(args, options, resolve).start(program))
}

type CommonJsModule = (exports: object, require: unknown, module: object, filename: string, folder: string) => void
type Program = (process: object, setTimeout: unknown) => CommonJsModule

let compiled: Program | undefined
const requireOfProgram = createRequire(skepProgram)

/** The program's text is in the comments after a mark (scripts/fast-start.mjs). */
function compileProgram(): Program {
  const [, commented] = readFileSync(skepProgram, 'latin1').split('\n//program\n//')
  if (commented === undefined) throw new Error(`${skepProgram} has no program: run "npm run build"`)
  const source = `return ${commented.replaceAll('\n//', '\n')}`
  return compileFunction(source, ['process', 'setTimeout'], { filename: skepProgram }) as Program
}

/** One run of the program. */
class Command {
  private readonly output = { stdout: [] as Buffer[], stderr: [] as Buffer[] }
  /** Each ends something that the command has begun. */
  private readonly cleanUps = new Set<() => void>()
  private hasExited = false

  constructor(
    private readonly args: readonly string[],
    private readonly options: RunOptions,
    private readonly onExit: (outcome: Outcome) => void,
  ) {}

  start(program: Program): void {
    const modules = this.createModules()
    const require = (name: string): unknown => modules[name] ?? requireOfProgram(name)
    const ownProcess = (modules['process'] = this.createProcess(require))
    const setTimer = (callback: () => void, delayMs: number): NodeJS.Timeout => {
      const timer = setTimeout(callback, delayMs)
      this.endAtExit(() => clearTimeout(timer))
      return timer
    }
    program(ownProcess, setTimer)({}, require, {}, skepProgram, programsFolder)
    setTimer(() => this.exit(null, 'SIGKILL'), this.options.timeoutMs)
  }

  /** No signal reaches it. */
  private createProcess(getBuiltinModule: (name: string) => unknown): object {
    const { platform, arch, pid, version, versions, execPath, getuid } = process
    const collect = (chunks: Buffer[]): Writable =>
      new Writable({
        write: (chunk: Buffer, _encoding, done) => {
          chunks.push(Buffer.from(chunk))
          done()
        },
      })
    return Object.assign(new EventEmitter(), {
      platform,
      arch,
      pid,
      version,
      versions,
      execPath,
      getuid,
      argv: [execPath, skepProgram, ...this.args],
      env: { ...this.options.env },
      stdin: Readable.from([Buffer.from(this.options.input)], { objectMode: false }),
      stdout: collect(this.output.stdout),
      stderr: collect(this.output.stderr),
      cwd: () => process.cwd(),
      getBuiltinModule,
      exit: (code: number) => this.exit(code, null),
    })
  }

  /** The modules of Node.js with which the program makes connections and starts children. */
  private createModules(): Record<string, object> {
    const request = (options: http.RequestOptions): http.ClientRequest => {
      if (options.createConnection) return http.request(options)
      if (!options.socketPath) throw new Error(`"skep ${this.args.join(' ')}" uses plain TCP: add it to needsProcess`)
      // The machine that runs the tests may have a daemon of its own.
      if (`unix://${options.socketPath}` === defaultHost)
        throw new Error(`"skep ${this.args.join(' ')}" would leave the lab: give it -H or a context`)
      return http.request(options).once('socket', (socket) => this.closeAtExit(socket))
    }
    const connect = (options: net.NetConnectOpts): net.Socket =>
      this.closeAtExit(
        'port' in options ? connectFrom(this.options.netns, String(options.host), options.port) : net.connect(options),
      )
    // A look-up would run in a thread outside the lab, and ask the machine's name servers.
    const lookup = (name: string): Promise<never> =>
      Promise.reject(Object.assign(new Error(`getaddrinfo ENOTFOUND ${name}`), { code: 'ENOTFOUND' }))
    const connectTls = ({ host, port, ...options }: tls.ConnectionOptions): net.Socket => {
      const socket = connectFrom(this.options.netns, String(host), Number(port))
      return this.closeAtExit(tls.connect({ ...options, host, socket }))
    }
    const requestTls = ({ agent: _none, ...options }: https.RequestOptions): http.ClientRequest => {
      const { host, port, ca, cert, key, rejectUnauthorized } = options
      const target = { host: String(host), port: Number(port), ca, cert, key, rejectUnauthorized }
      return https.request({ ...options, createConnection: () => connectTls(target) })
    }
    const spawn = (name: string, args: string[], options: childProcess.SpawnOptions): childProcess.ChildProcess => {
      const env = options.env ?? this.options.env
      const child = inNetns(this.options.netns, () => childProcess.spawn(name, args, { ...options, env }))
      this.endAtExit(() => child.kill('SIGKILL'))
      return child
    }
    return {
      'node:dns/promises': { ...dns, lookup },
      'node:http': { ...http, request },
      'node:https': { ...https, request: requestTls },
      'node:net': { ...net, connect, createConnection: connect },
      'node:tls': { ...tls, connect: connectTls },
      'node:child_process': { ...childProcess, spawn },
    }
  }

  private closeAtExit(socket: net.Socket): net.Socket {
    this.endAtExit(() => {
      // A program that has exited does not hear of it.
      socket.removeAllListeners()
      socket.on('error', () => undefined).destroy()
    })
    return socket
  }

  /** Code that was waiting may go on after the exit. What it begins then ends at once. */
  private endAtExit(cleanUp: () => void): void {
    if (this.hasExited) cleanUp()
    else this.cleanUps.add(cleanUp)
  }

  private exit(code: number | null, signal: NodeJS.Signals | null): void {
    if (this.hasExited) return
    this.hasExited = true
    const { stdout, stderr } = this.output
    this.onExit({ code, signal, stdout: Buffer.concat(stdout).toString(), stderr: Buffer.concat(stderr).toString() })
    for (const cleanUp of this.cleanUps) cleanUp()
  }
}
