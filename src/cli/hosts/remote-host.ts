import type { Duplex } from 'node:stream'
import { invalid, messageOf, unavailable } from '#base/errors.js'
import { joinWords } from '#base/words.js'
import { Client } from '#client/client.js'
import { endpointVariables } from '#client/config/contexts/endpoint.js'
import { explainRefusal, LoginError } from '#client/config/contexts/login-error.js'
import { createSharedSshDialer, type SharedSshDialer } from '#client/config/contexts/shared-ssh.js'
import { EngineApi } from '#client/engine.js'
import { hostText, parseHost, type SshHost } from '#client/host.js'
import { ProgramEndError } from '#sys/exec.js'
import type { Context, InputStream } from '../context.js'
import { prompt } from '../prompt.js'

const outputCharactersMax = 1_000_000
const quotedCharactersMax = 200
/** Root's current context on the host may lead to another daemon, and so may the variables of its login. */
const withOwnDaemon = ['sh', '-c', `unset ${endpointVariables.join(' ')}; SKEP_CONTEXT=default exec skep "$@"`, 'sh']
const refusedSudo =
  /sudo(?:-rs)?: .*(?:required|not found|tty|afraid|incorrect|Authentication failed).*|.*(?:sudoers|not allowed to execute).*/
/** The words of sudo and of sudo-rs. */
const neededPassword = /a password is required|interactive authentication is required/
const wrongPassword = /incorrect (?:password|authentication) attempt|Authentication failed/
const passwordAttemptsMax = 3
const asRoot = '[ "$(id -u)" = 0 ] || LC_ALL=C exec sudo -n -- "$@"; exec "$@"'
/** sudo reads the password as the first line of the input. With -k it does so also after an earlier login. */
const asRootWithPassword = 'LC_ALL=C exec sudo -S -k -p "" -- "$@"'
/** A PAM module may admit the user in another way. Each program would then get the password as its first line. */
const checkPasswordRead =
  '! read -r line || { echo "sudo reads no password: log in as root, or allow sudo without one" >&2; exit 1; }'

/** The passwords that sudo has accepted, by the command's input and the host's address. A command may log in several times. */
const sudoPasswords = new WeakMap<InputStream, Map<string, string>>()

type Terminal = Pick<Context, 'stdin' | 'stdout'>

/** A host on which commands run as root, through the system's ssh and, for other users, sudo. */
export class RemoteHost {
  readonly address: SshHost
  /** The address as `ssh://[user@]host[:port]`. */
  readonly url: string
  /** The host's own daemon, which may restart between two requests. */
  readonly api: EngineApi
  private readonly dial: SharedSshDialer
  private readonly terminal: Terminal | undefined
  private password: string | undefined

  /** Throws `invalid` unless `url` begins with `ssh://`. Nothing connects yet. */
  constructor(
    {
      clock,
      environment,
      stdin,
      stderr,
    }: Pick<Context, 'clock' | 'environment'> & Partial<Pick<Context, 'stdin' | 'stderr'>>,
    url: string,
  ) {
    const address = url.startsWith('ssh://') ? parseHost(url, false) : undefined
    if (address?.kind !== 'ssh') throw invalid(`"${url}" is not an ssh address: write ssh://[USER@]HOST[:PORT]`)
    this.address = address
    this.url = hostText(address)
    // The question has to show also if the output goes to a file.
    this.terminal = stdin?.isTTY && stderr ? { stdin, stdout: stderr } : undefined
    this.password = stdin && sudoPasswords.get(stdin)?.get(this.url)
    this.dial = createSharedSshDialer({ clock, environment })
    const socket = address.path === undefined ? [] : ['--host', `unix://${address.path}`]
    const dialSsh = (): Promise<Duplex> => this.start([...withOwnDaemon, ...socket, 'system', 'dial-stdio'])
    this.api = new EngineApi(new Client({ host: this.url, dialSsh, reusesSessions: true }))
  }

  /**
   * Throws `unavailable` unless commands run as root, and the login adds nothing to their output. On a terminal, asks for
   * the password if sudo needs one.
   */
  async checkLogin(): Promise<void> {
    // The line break finds the C shells, which cannot pass on a script.
    const greeting = await this.run('true\n').catch((thrown: unknown) => {
      if (!this.terminal || !neededPassword.test(messageOf(thrown))) throw thrown
      return this.logInWithPassword(this.terminal, thrown)
    })
    if (greeting === '') return
    throw unavailable(
      `its login prints ${quote(greeting)}, which would corrupt the daemon's answers: let files such as ~/.bashrc print only in interactive shells`,
    )
  }

  /** Starts a program as root, and returns its standard input and output. Each word stays one argument. */
  async start(words: readonly string[]): Promise<Duplex> {
    const { password } = this
    const script = password === undefined ? asRoot : asRootWithPassword
    const session = await this.dial(this.address, joinWords(['sh', '-c', script, 'sh', ...words]))
    if (password !== undefined) session.write(`${password}\n`)
    return session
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
      throw unavailable(explainFailure(this.url, thrown, output), cause)
    }
  }

  /** The host's address at which ssh has arrived, as SSH_CONNECTION in ssh(1) has it. sudo would drop that variable. */
  async readArrivalAddress(): Promise<string | undefined> {
    const session = await this.dial(this.address, joinWords(['sh', '-c', 'echo "$SSH_CONNECTION"']))
    let output = ''
    for await (const text of session.end().setEncoding('utf8') as AsyncIterable<string>)
      output = `${output}${text}`.slice(-outputCharactersMax)
    return output.split(' ')[2]
  }

  /** Asks until sudo accepts the password, and returns the output of that login. An empty answer throws `refusal`. */
  private async logInWithPassword(terminal: Terminal, refusal: unknown): Promise<string> {
    const { stdin, stdout } = terminal
    for (let attempt = 1; ; attempt++) {
      const password = await prompt(terminal, `Password for sudo on ${this.url}: `, false).finally(() =>
        stdout.write('\n'),
      )
      if (password === '') throw refusal
      this.password = password
      try {
        const output = await this.run(checkPasswordRead)
        sudoPasswords.set(stdin, new Map(sudoPasswords.get(stdin)).set(this.url, password))
        return output
      } catch (thrown) {
        this.password = undefined
        if (attempt === passwordAttemptsMax || !wrongPassword.test(messageOf(thrown))) throw thrown
        stdout.write('Sorry, try again.\n')
      }
    }
  }
}

const quote = (output: string): string => JSON.stringify(output.trim().slice(-quotedCharactersMax))

/** Adds the remedy to the messages of OpenSSH and sudo. */
function explainFailure(url: string, thrown: unknown, output: string): string {
  const ended = thrown instanceof LoginError ? thrown.cause : thrown
  const said = (ended instanceof ProgramEndError ? ended.said : messageOf(thrown)).replaceAll('\r', '')
  const refusal = explainRefusal(url, said)
  if (refusal !== undefined) return refusal
  const sudo = refusedSudo.exec(said)
  if (sudo) {
    let remedy = 'allow this user to run sudo'
    if (wrongPassword.test(sudo[0])) remedy = "enter this user's password"
    else if (neededPassword.test(sudo[0])) remedy = 'enter the password on a terminal, or allow sudo without one'
    return `the user cannot become root (${sudo[0]}): log in as root, or ${remedy}`
  }
  if (/^Unmatched '/m.test(said)) return 'its login shell is csh or tcsh: name a user with another shell'
  if (said !== '') return said
  // Cloud images print the right user's name in place of root's command, and `LogLevel QUIET` hides ssh's reasons.
  return output.trim() === '' ? `${messageOf(thrown)}: try "ssh -v ${url}"` : `${messageOf(thrown)}: ${quote(output)}`
}
