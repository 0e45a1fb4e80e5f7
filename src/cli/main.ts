import { existsSync } from 'node:fs'
import { setDefaultAutoSelectFamilyAttemptTimeout } from 'node:net'
import { constants, homedir } from 'node:os'
import { addressAttemptMs } from '#base/address-attempt.js'
import { unavailable } from '#base/errors.js'
import type { EngineApi } from '#client/engine.js'
import { defaultHost } from '#client/host.js'
import { systemClock } from '#sys/system-clock.js'
import type { Context } from './context.js'
import { endpointOf, hasSocket, type Endpoint, type GlobalFlagValues } from '#client/config/contexts/endpoint.js'
import { isWindows } from '#sys/portable-files.js'
import { loadCommand } from './command-loaders.js'
import { createEngineApi } from './engine-api.js'
import { runProgram, type Program } from './program.js'
import { SshRoute } from './ssh-route.js'
import { systemNetwork } from './system-network.js'
import { commit, version } from './version.js'

/** Signals that end a command. A verb may handle them itself. */
const endingSignals: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM']
/** The shell's exit code for a program that a signal ended: 128 plus the signal's number. */
const endedBy = (signal: NodeJS.Signals): number => 128 + constants.signals[signal]

/** Handles the signals of this process. They end the command unless a verb handles them. */
class Signals {
  private readonly controller = new AbortController()
  private readonly handlers: ((signal: NodeJS.Signals) => void)[] = []
  /** Set once a verb handles a closed output. It stays, because later writes fail too while the verb cleans up. */
  private onClosedOutput: (() => void) | undefined
  /** Resolves with the exit code when a signal ends the command. */
  readonly ended: Promise<number>

  constructor() {
    this.ended = new Promise((resolve) => {
      for (const name of endingSignals) {
        process.on(name, () => {
          const handler = this.handlers.at(-1)
          if (handler) {
            handler(name)
            return
          }
          this.controller.abort()
          resolve(endedBy(name))
        })
      }
    })
  }

  get signal(): AbortSignal {
    return this.controller.signal
  }

  /** The reader of our output is gone (`skep ps | head -1`). */
  closeOutput(): void {
    if (this.onClosedOutput) this.onClosedOutput()
    else process.exit(endedBy('SIGPIPE'))
  }

  take(handler: (signal: NodeJS.Signals) => void, { withSigpipe = false } = {}): Disposable {
    if (withSigpipe) this.onClosedOutput = () => handler('SIGPIPE')
    this.handlers.push(handler)
    const others = forwardedSignals.map((name) => ({ name, listener: () => handler(name) }))
    for (const { name, listener } of others) process.on(name, listener)
    return {
      [Symbol.dispose]: () => {
        this.handlers.splice(this.handlers.indexOf(handler), 1)
        for (const { name, listener } of others) process.off(name, listener)
      },
    }
  }
}

/** Further signals for a verb that handles signals. */
const forwardedSignals: readonly NodeJS.Signals[] = ['SIGHUP', 'SIGQUIT', 'SIGUSR2', 'SIGALRM', 'SIGCONT', 'SIGWINCH']

/** Without a prototype, so that a variable named `constructor` exists only if somebody set it. */
const environment: NodeJS.ProcessEnv = Object.assign(Object.create(null) as NodeJS.ProcessEnv, process.env)
// Windows has no HOME, and spells the other one `Path`, which only `process.env` itself forgives.
if (isWindows()) Object.assign(environment, { HOME: homedir(), PATH: process.env['PATH'] })

/** The usual error asks whether skepd runs, which misleads on a laptop that has only the client's package. */
function explainMissingDaemon(endpoint: Endpoint): Endpoint {
  if (endpoint.host !== defaultHost || hasSocket(defaultHost) || existsSync(new URL('skepd', import.meta.url)))
    return endpoint
  const message = `Cannot connect to the skep daemon at ${defaultHost}. This is only the client: choose a swarm with "skep context use NAME" or "-H ssh://USER@HOST", or create one with "skep swarm init ssh://USER@HOST".`
  return { ...endpoint, dial: () => Promise.reject(unavailable(message)) }
}

const words = process.argv.slice(2)
/** Set once the command has used a context over ssh. */
let sshRoute: SshRoute | undefined

function contextOf(flags: GlobalFlagValues, signals: Signals): Context {
  let endpoint: Endpoint | undefined
  let api: EngineApi | undefined
  const getEndpoint = (): Endpoint => {
    endpoint ??= explainMissingDaemon(endpointOf(flags, process.env))
    if (endpoint.overSsh) sshRoute ??= new SshRoute(endpoint.overSsh, context, words)
    return sshRoute?.endpoint ?? endpoint
  }
  const context: Context = {
    // Looked up on first use, because help, completion and contexts need no daemon.
    get api() {
      return (api ??= createEngineApi(getEndpoint(), flags.node))
    },
    get host() {
      return getEndpoint().host
    },
    findStandIn(failure) {
      const standIn = sshRoute?.findStandIn(failure)
      return standIn && { api: createEngineApi(standIn, flags.node), host: standIn.host }
    },
    globals: flags,
    // Opened on first use, because most commands read nothing.
    get stdin() {
      return process.stdin
    },
    stdout: process.stdout,
    stderr: process.stderr,
    environment,
    clock: systemClock,
    network: systemNetwork(systemClock),
    signal: signals.signal,
    takeSignals: (handler, options) => signals.take(handler, options),
  }
  return context
}

function flushStream(stream: NodeJS.WriteStream): Promise<void> {
  return new Promise((resolve) => stream.write('', () => resolve()))
}

function main(): void {
  const signals = new Signals()
  for (const stream of [process.stdout, process.stderr])
    stream.on('error', ({ code, message }: NodeJS.ErrnoException) => {
      if (code === 'EPIPE') return signals.closeOutput()
      if (stream === process.stdout) process.stderr.write(`skep: cannot write the output: ${message}\n`)
      return process.exit(1)
    })
  setDefaultAutoSelectFamilyAttemptTimeout(addressAttemptMs)
  const program: Program = {
    sections: async () => (await import('./tree.js')).sections,
    command: loadCommand,
    version,
    commit,
  }
  const finished = runProgram(program, words, process, (flags) => contextOf(flags, signals))
  // A pipe takes 64 KB at once: the rest is written when its reader is ready.
  const written = finished.then(async (code) => {
    await sshRoute?.finish(code)
    await Promise.all([process.stdout, process.stderr].map(flushStream))
    return code
  })
  void Promise.race([written, signals.ended]).then(
    (code) => process.exit(code),
    (thrown: unknown) => {
      process.stderr.write(`skep: ${thrown instanceof Error ? (thrown.stack ?? thrown.message) : String(thrown)}\n`)
      process.exit(1)
    },
  )
}

main()
