import type { Duplex } from 'node:stream'
import { invalid, messageOf, unavailable } from '#base/errors.js'
import { joinWords } from '#base/words.js'
import { Client } from '#client/client.js'
import { LoginError } from '#client/config/contexts/login-error.js'
import { createSharedSshDialer, type SharedSshDialer } from '#client/config/contexts/shared-ssh.js'
import { EngineApi } from '#client/engine.js'
import { hostText, parseHost, type SshHost } from '#client/host.js'
import type { Context } from '../context.js'

const outputCharactersMax = 1_000_000
const quotedCharactersMax = 200
/** Root's current context on the host may lead to another daemon. */
const withOwnDaemon = ['sh', '-c', 'SKEP_CONTEXT=default exec skep "$@"', 'sh']
const refusedSudo = /sudo(?:-rs)?: .*(?:required|not found|tty|afraid).*|.*(?:sudoers|not allowed to execute).*/
const asRoot = '[ "$(id -u)" = 0 ] || exec sudo -n -- "$@"; exec "$@"'

/** A host on which commands run as root, through the system's ssh and, for other users, sudo. */
export class RemoteHost {
  readonly address: SshHost
  /** The address as `ssh://[user@]host[:port]`. */
  readonly url: string
  /** The host's own daemon, which may restart between two requests. */
  readonly api: EngineApi
  private readonly dial: SharedSshDialer

  /** Throws `invalid` unless `url` begins with `ssh://`. Nothing connects yet. */
  constructor({ clock, environment }: Pick<Context, 'clock' | 'environment'>, url: string) {
    const address = url.startsWith('ssh://') ? parseHost(url, false) : undefined
    if (address?.kind !== 'ssh') throw invalid(`"${url}" is not an ssh address: write ssh://[USER@]HOST[:PORT]`)
    this.address = address
    this.url = hostText(address)
    this.dial = createSharedSshDialer({ clock, environment })
    const socket = address.path === undefined ? [] : ['--host', `unix://${address.path}`]
    const dialSsh = (): Promise<Duplex> => this.start([...withOwnDaemon, ...socket, 'system', 'dial-stdio'])
    this.api = new EngineApi(new Client({ host: this.url, dialSsh, reusesSessions: true }))
  }

  /** Throws `unavailable` unless commands run as root, and the login adds nothing to their output. */
  async checkLogin(): Promise<void> {
    // The line break finds the C shells, which cannot pass on a script.
    const greeting = await this.run('true\n')
    if (greeting === '') return
    throw unavailable(
      `its login prints ${quote(greeting)}, which would corrupt the daemon's answers: let files such as ~/.bashrc print only in interactive shells`,
    )
  }

  /** Starts a program as root, and returns its standard input and output. Each word stays one argument. */
  start(words: readonly string[]): Promise<Duplex> {
    return this.dial(this.address, joinWords(['sh', '-c', asRoot, 'sh', ...words]))
  }

  /**
   * Runs a shell script as root, with `args` as "$1" and so on, and returns its output. Other users of both machines can
   * see the arguments, so secrets belong in `input`. Throws `unavailable`, with the remedy if ssh or sudo has refused.
   */
  async run(script: string, args: readonly string[] = [], input?: Uint8Array): Promise<string> {
    let output = ''
    try {
      const session = await this.start(['sh', '-c', script, 'sh', ...args])
      for await (const text of session.end(input).setEncoding('utf8') as AsyncIterable<string>)
        output = `${output}${text}`.slice(-outputCharactersMax)
      return output
    } catch (thrown) {
      const message = messageOf(thrown)
      const cause = refusedSudo.test(message) ? new LoginError(message, true) : thrown
      throw unavailable(explainFailure(this.url, message, output), cause)
    }
  }
}

const quote = (output: string): string => JSON.stringify(output.trim().slice(-quotedCharactersMax))

/** Adds the remedy to the messages of OpenSSH and sudo. */
function explainFailure(url: string, message: string, output: string): string {
  const said = message.replace(/^ssh ended with exit code \d+: /, '').replaceAll('\r', '')
  if (/Host key for .* has changed|IDENTIFICATION HAS CHANGED/.test(said))
    return `its host key has changed: run "ssh ${url}", which says what to do`
  if (said.includes('Host key verification failed'))
    return `its host key is unknown: run "ssh ${url}" once, and compare the fingerprint`
  if (said.includes('Permission denied (')) return `it refuses the login: make "ssh ${url}" work, or name another user`
  const sudo = refusedSudo.exec(said)
  if (sudo) return `the user cannot become root (${sudo[0]}): log in as root, or allow sudo without a password`
  if (/^Unmatched '/m.test(said)) return 'its login shell is csh or tcsh: name a user with another shell'
  if (!/^ssh ended with exit code \d+$/.test(said)) return said
  // Cloud images print the right user's name in place of root's command, and `LogLevel QUIET` hides ssh's reasons.
  return output.trim() === '' ? `${said}: try "ssh -v ${url}"` : `${said}: ${quote(output)}`
}
