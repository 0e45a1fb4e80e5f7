import { mkdtempSync } from 'node:fs'
import type { Duplex } from 'node:stream'
import type { Clock, Timer } from '#base/clock.js'
import { hostText, type SshHost } from '#client/host.js'
import { execOk, NoProgramError, programConnection, ProgramEndError, runAfterExit } from '#sys/exec.js'
import { systemClock } from '#sys/system-clock.js'
import { isWindows } from '#sys/portable-files.js'
import { LoginError } from './login-error.js'

/** OpenSSH's words for a login that the server has refused (sshconnect2.c, and sshd's auth.c). */
const refusedLogin = /Permission denied \(|Too many authentication failures/
/** The exit code of ssh for its own errors. Any other is the remote command's (ssh(1)). */
const sshFailedCode = 255
/** sshd allows 10 sessions in a login (MaxSessions), and learns of the end of one a little later than we do. */
const sessionsMax = 8
/** If all sessions stay open for this long, they are streams such as logs, and further ones need another login. */
const sessionWaitMs = 3_000

export interface SshOptions {
  clock?: Clock
  /** Whether a refused login is tried again. Hosts ban an address after a few of them. */
  retriesRefusal?: boolean
  /** Whether ssh fails where it would ask for a password, or whether to trust a host key. */
  neverAsks?: boolean
  /** In place of the usual time. The user's own `ConnectTimeout` wins over it. */
  connectTimeoutSeconds?: number
  /** Of `ssh`, with the PATH on which it is found. */
  environment?: NodeJS.ProcessEnv
}

/** Connects to the daemon, or to the standard streams of `command`, which the host's shell runs. */
export type SharedSshDialer = (host: SshHost, command?: string) => Promise<Duplex>

/**
 * A dialer whose connections to a host share one login (ControlMaster in ssh_config(5)). Each login may ask for a
 * password, and firewalls limit their rate. The login ends with this process, or after a minute without use.
 */
export function createSharedSshDialer(options: SshOptions = {}): SharedSshDialer {
  const hosts = new Map<string, HostLogins>()
  return (host, command) => {
    const logins = hosts.get(hostText(host)) ?? new HostLogins(host, options)
    hosts.set(hostText(host), logins)
    return logins.connect(command)
  }
}

interface Login {
  /** The arguments of `ssh` that select it. */
  readonly words: readonly string[]
  sessions: number
  /** Whether one of its open sessions has had an answer. Sessions that start earlier would each log in. */
  isOpen: boolean
}

class HostLogins {
  private readonly logins: Login[] = []
  private readonly waiting: { start: (login: Login) => void; reject: (thrown: unknown) => void }[] = []
  /** The user's settings for the host, as `ssh -G` prints them. */
  private settings: Promise<string> | undefined
  private refusal: string | undefined
  private timer: Timer | undefined

  constructor(
    private readonly host: SshHost,
    private readonly options: SshOptions,
  ) {}

  async connect(command: string | undefined): Promise<Duplex> {
    // If this fails, so does the connection, with a better message.
    this.settings ??= execOk('ssh', ['-G', ...sshDestination(this.host)], { env: this.options.environment }).catch(
      () => '',
    )
    const settings = await this.settings
    if (this.refusal !== undefined)
      throw new LoginError(`${this.refusal}: correct the login, and start this command again`, true)
    if (this.logins.length === 0) this.addLogin(settings)
    const words = [...this.listOverrides(settings).flatMap((option) => ['-o', option]), ...sshWords(this.host, command)]
    return new Promise((resolve, reject) => {
      this.waiting.push({ start: (login) => resolve(this.startSession(login, words)), reject })
      this.startSessions()
    })
  }

  /** Of two values for an option, ssh takes the first. */
  private listOverrides(settings: string): string[] {
    const { neverAsks, connectTimeoutSeconds } = this.options
    const overrides = neverAsks ? ['BatchMode=yes'] : []
    // ssh refuses a command while the user's settings have one too, such as tmux.
    if (/^remotecommand /m.test(settings)) overrides.push('RemoteCommand=none')
    if (connectTimeoutSeconds !== undefined)
      overrides.push(`ConnectTimeout=${/^connecttimeout (\d+)/m.exec(settings)?.[1] ?? connectTimeoutSeconds}`)
    return overrides
  }

  /** A user who shares logins between commands keeps doing so: `settings` win. */
  private addLogin(settings = ''): void {
    // OpenSSH for Windows cannot share a login, so each connection there has its own.
    const isShared = !isWindows()
    const options = isShared ? ['ControlMaster=auto'] : []
    if (isShared && !/^controlpersist (?!no$)/m.test(settings)) options.push('ControlPersist=60')
    // Otherwise a login whose network is gone would hold up all later connections.
    if (!/^serveraliveinterval [1-9]/m.test(settings)) options.push('ServerAliveInterval=5')
    if (isShared && !/^controlpath /m.test(settings))
      options.push(`ControlPath=${reserveSocket(this.host, this.options.environment)}`)
    this.logins.push({ words: options.flatMap((option) => ['-o', option]), sessions: 0, isOpen: false })
  }

  private startSessions(): void {
    while (this.waiting.length > 0) {
      const login = this.logins.find(({ sessions }) => sessions < sessionsMax)
      if (!login) return this.addLoginLater()
      if (!login.isOpen && login.sessions > 0) return
      this.timer?.cancel()
      this.timer = undefined
      this.waiting.shift()?.start(login)
    }
  }

  private addLoginLater(): void {
    const { clock = systemClock } = this.options
    this.timer ??= clock.setTimer(sessionWaitMs, () => {
      this.addLogin()
      this.startSessions()
    })
  }

  private startSession(login: Login, words: readonly string[]): Duplex {
    login.sessions++
    const connection = programConnection('ssh', [...login.words, ...words], {
      env: this.options.environment,
      onFirstOutput: () => {
        login.isOpen = true
        this.startSessions()
      },
      onFailure: (cause, exitCode) => {
        const isRefused = refusedLogin.test(cause.message)
        const failure = exitCode === sshFailedCode ? new LoginError(cause.message, isRefused, cause) : addRemedy(cause)
        if (login.isOpen) return failure
        if (isRefused && !this.options.retriesRefusal) this.refusal = failure.message
        // They have waited for this login.
        for (const { reject } of this.waiting.splice(0)) reject(failure)
        return failure
      },
    })
    return connection.once('close', () => {
      if (--login.sessions === 0) login.isOpen = false
      this.startSessions()
    })
  }
}

function addRemedy(failure: Error): Error {
  const { message } = failure
  if (failure instanceof NoProgramError) return new Error(`${message}: install OpenSSH's client`)
  // These are the words of dash, bash and zsh.
  if (!(failure instanceof ProgramEndError) || !/skep: (?:command )?not found|not found: skep/.test(failure.said))
    return failure
  const remedy = 'install skep there with "skep swarm init ssh://HOST" or "skep node add ssh://HOST"'
  return new ProgramEndError(failure.program, failure.end, `${failure.said}: ${remedy}`)
}

/** Ends the login whose socket is in the directory `$1`. The other arguments are its destination. */
const logoutScript = `directory=$1; shift
[ ! -e "$directory/login" ] || ssh -S "$directory/login" -O exit "$@"
command -p rm -rf -- "$directory"`

/** The path for the socket of a login, which ends when this process exits. */
function reserveSocket(host: SshHost, environment: NodeJS.ProcessEnv | undefined): string {
  // TMPDIR may be too long for the path of a socket.
  const directory = mkdtempSync('/tmp/skep-ssh-')
  runAfterExit(logoutScript, [directory, ...sshDestination(host)], environment)
  return `${directory}/login`
}

/** The arguments for `ssh` that run `command`. Without one, the host's skep forwards its standard streams to the daemon. */
export function sshWords(host: SshHost, command?: string): string[] {
  const { path } = host
  const login = ['-o', 'ConnectTimeout=30', '-T', ...sshDestination(host)]
  if (command !== undefined) return [...login, command]
  return [
    ...login,
    'skep',
    // A shell on the other host splits the words.
    ...(path === undefined ? [] : ['--host', `'unix://${path.replaceAll("'", "'\\''")}'`]),
    ...['system', 'dial-stdio'],
  ]
}

function sshDestination({ user, hostname, port }: SshHost): string[] {
  return [
    ...(user === undefined ? [] : ['-l', user]),
    ...(port === undefined ? [] : ['-p', String(port)]),
    '--',
    hostname,
  ]
}
