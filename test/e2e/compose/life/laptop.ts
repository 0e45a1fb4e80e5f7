import { once } from 'node:events'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { environment, type LabHost, type Outcome } from '../../../lab/lab-host.js'
import type { Lab } from '../../../lab/lab.js'
import { skepProgram } from '../../../lab/skep-in-process.js'
import { stretchByLoad } from '../../../support/eventually.js'
import { openApiPort } from '../../../support/hosts/lab-users.js'

const commandMaxMs = 300_000

interface Circumstances {
  input?: string
  /** The working directory. */
  directory?: string
  /** Aborting it kills the command with SIGKILL. */
  signal?: AbortSignal
}

/**
 * The owner's machine, which has the projects and no daemon. It reaches the swarm through the API port, with an admin's key.
 * Its commands have no terminal, so one that has a question refuses to go on.
 */
export class Laptop {
  /** The commands so far, with their output. */
  readonly transcript: string[] = []
  readonly projects: string
  /** With a VPN, it is a member. */
  readonly machine: LabHost

  constructor(private readonly lab: Lab) {
    this.machine = lab.network === 'vpn' ? lab.vpn.laptop : lab.outside
    this.projects = join(lab.folder, 'projects')
    mkdirSync(this.projects)
  }

  /** The key never expires, because an aged swarm is off for more than a year. */
  async connect(manager: LabHost): Promise<void> {
    await openApiPort(manager)
    const invitation = await manager.skep('user', 'create', 'owner', '--role', 'admin', '--expires', '0')
    await this.skep('context', 'join', 'prod', invitation)
    await this.skep('context', 'use', 'prod')
  }

  /** Throws unless the command exits with 0. */
  async skep(...args: string[]): Promise<void> {
    if ((await this.trySkep(...args)).code !== 0) throw new Error(this.transcript.at(-1))
  }

  trySkep(...args: string[]): Promise<Outcome> {
    return this.run(args)
  }

  async run(args: readonly string[], circumstances: Circumstances = {}): Promise<Outcome> {
    const outcome = await this.start(args, circumstances)
    const { stdout, stderr, code, signal } = outcome
    const time = new Date().toISOString()
    const output = args.includes('json') ? '' : stdout
    this.transcript.push(`# skep ${args.join(' ')}\n${output}${stderr}(${signal ?? `exit code ${code}`} at ${time})`)
    return outcome
  }

  /** Only a process of its own has a working directory, and can have another date than the machine. */
  private async start(args: readonly string[], { input = '', directory, signal }: Circumstances): Promise<Outcome> {
    const { machine, lab } = this
    const timeout = stretchByLoad(commandMaxMs)
    const dated = lab.host(1).wallClock.environment
    if (directory === undefined && Object.keys(dated).length === 0)
      return machine.runSkep(args, { input, timeoutMs: timeout })
    const child = machine.spawn(process.execPath, [skepProgram, ...args], {
      cwd: directory ?? this.projects,
      env: { ...environment(machine.folder), ...dated },
      timeout,
      killSignal: 'SIGKILL',
    })
    signal?.addEventListener('abort', () => child.kill('SIGKILL'))
    const texts = { stdout: '', stderr: '' }
    for (const name of ['stdout', 'stderr'] as const)
      child[name]?.setEncoding('utf8').on('data', (chunk: string) => (texts[name] += chunk))
    // A command need not read its input.
    child.stdin?.on('error', () => undefined).end(input)
    await once(child, 'close')
    return { ...texts, code: child.exitCode, signal: child.signalCode }
  }
}
