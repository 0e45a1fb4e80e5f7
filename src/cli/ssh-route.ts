import type { Endpoint } from '#client/config/contexts/endpoint.js'
import { findLoginError } from '#client/config/contexts/login-error.js'
import { SshManagers } from '#client/config/contexts/ssh-managers.js'
import type { Context } from './context.js'
import { escapeInLines } from './terminal-text.js'

/** The nouns and verbs that do the same on every manager. All others concern the host that the context names. */
export const swarmCommands: readonly string[] = [
  ...['alert', 'backup', 'config', 'http', 'issuer', 'node', 'secret', 'service', 'stack', 'user'],
  ...['audit', 'dashboard', 'deploy', 'port-forward', 'status', 'system doctor', 'whoami'],
  ...['backup', 'ca', 'join-token', 'rebalance', 'resume', 'unlock-key', 'update', 'upgrade'].map(
    (verb) => `swarm ${verb}`,
  ),
  // The other verbs take a name for a volume of the connected host, if no service uses it.
  ...['confirm', 'copies', 'moves', 'promote'].map((verb) => `volume ${verb}`),
]

/** After these, the next command may already need another manager. */
const changingManagers = ['node add', 'node demote', 'node promote', 'node rm', 'node update']

type Invoked = Pick<Context, 'command' | 'args' | 'globals'>

/** Whether any manager may run the command. `words` is the whole command line. */
export function worksOnAnyManager({ command = '', args = [], globals }: Invoked, words: readonly string[]): boolean {
  if (words.some((word) => /(?:^|=)self$/.test(word))) return false
  if (globals.node !== undefined) return true
  if (command === 'node ps' && args.length === 0) return false
  return swarmCommands.some((one) => command === one || command.startsWith(`${one} `))
}

/** Leads one command through a context over ssh: to the context's host, or to whichever manager works. */
export class SshRoute {
  private readonly managers: SshManagers
  private readonly isFree: boolean

  constructor(
    private readonly stored: NonNullable<Endpoint['overSsh']>,
    private readonly context: Invoked & Pick<Context, 'clock' | 'stderr'>,
    words: readonly string[],
  ) {
    const { context: saved, store } = stored
    this.isFree = worksOnAnyManager(context, words)
    this.managers = new SshManagers(saved, {
      store,
      clock: context.clock,
      onStandIn: (address, reason = 'it did not work at the last try') =>
        this.print(`Using the manager ${address} in place of ${saved.host}: ${reason}`),
    })
  }

  /** The address to which requests go now. */
  get host(): string {
    return this.isFree ? this.managers.address : this.stored.context.host
  }

  get endpoint(): Endpoint {
    const { host, managers } = this
    return this.isFree ? this.anyManager : { host, tls: undefined, dialSsh: managers.dialOwnHost }
  }

  /** For a command that may turn out to be about a stack. Undefined unless `failure` means that its host is away. */
  findStandIn(failure: unknown): Endpoint | undefined {
    const login = findLoginError(failure)
    if (this.isFree || !login || login.isRefused || this.managers.others.length === 0) return undefined
    this.managers.passOverOwnHost()
    return this.anyManager
  }

  private get anyManager(): Endpoint {
    const { managers } = this
    return { host: managers.address, tls: undefined, dial: () => managers.connect(), managers }
  }

  /** Call it when the command has ended. It never rejects. */
  async finish(exitCode: number): Promise<void> {
    const { command = '', args = [], globals } = this.context
    const { managers } = this
    if (exitCode !== 0) {
      if (this.isFree || !managers.hasOwnHostFailed || managers.others.length === 0) return
      return this.print(
        `This command concerns the host ${this.host}, so no other manager was tried. To run it on another node, put "--node NAME" or "-H ${managers.others[0]}" before the command.`,
      )
    }
    if (changingManagers.includes(command)) return managers.refresh()
    const isHere = globals.node === undefined && !args.some((one) => one.startsWith('ssh://'))
    if (isHere && ['swarm init', 'swarm join'].includes(command)) await managers.adoptOwnSwarm()
  }

  private print(line: string): void {
    this.context.stderr.write(escapeInLines(`${line}\n`))
  }
}
