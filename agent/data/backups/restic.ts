import { mkdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Writable } from 'node:stream'
import { onAbort } from '#base/abort.js'
import { assert } from '#base/assert.js'
import type { Clock, Timer } from '#base/clock.js'
import { internal, StatusError } from '#base/errors.js'
import { spawnWithFds } from '#engine/kernel/spawn.js'
import { envProgram, programEnvironment } from '#engine/volume/programs.js'
import type { Credentials, Repository } from '#model/data/backup-repository.js'
import { hostVersions } from '#model/hosts/host-versions.js'
import { isAtLeast } from '#model/release.js'
import { Proxies, type ProxySettings } from '#registry/proxies.js'
import { exec } from '#sys/exec.js'
import { stallMinutes, StallWatch, watchWrittenBytes } from './stall-watch.js'

const oldestVersion = hostVersions.restic.min
const versionKeepMs = 60_000
/** restic removes its lock after SIGINT. One that hangs on a server is killed after this time. */
const stopTimeoutMs = 5_000
const messageCharactersMax = 4_000
/** The list of snapshots is one line, of about 1 kB for each. */
const lineCharactersMax = 64 * 1024 * 1024

/** The commands that start restic. Each replaces itself with the next, so the kernel kills restic when the daemon dies. */
const launcher =
  'setpriv --pdeathsig KILL nice -n 10 ionice -t -c 2 -n 7 unshare --uts --mount --propagation slave'.split(' ')

/** More flags of `unshare`. restic tests the process of a lock by sending SIGHUP to its id, which may be in use again. */
const isolation = ['--pid', '--fork', '--kill-child']

/**
 * Arguments: a directory, pairs of a name and a source, `--`, and the command. The directory becomes a tmpfs that
 * only restic sees. It has the key for ssh, and each source under its name, so that snapshots always have the same paths.
 *
 * When memory runs out, the kernel kills restic before any database. In a user namespace only the program `hostname`
 * can set the name. Without it, restic keeps the real name, which is safe unless it runs isolated, as process 1.
 */
const setUpScript = `set -e
echo 1000 >/proc/self/oom_score_adj
{ echo 0 >"$CGROUP_PROCS"; } 2>/dev/null || :
[ -z "$OWN_NAME" ] || { echo "$OWN_NAME" >/proc/sys/kernel/hostname || hostname "$OWN_NAME"; } 2>/dev/null || [ $$ != 1 ]
mount -n -t tmpfs -o mode=700 skep "$1"
cd -P "$1"
shift
(umask 077; printf '%s\\n' "$SSH_PRIVATE_KEY" >.key; printf '%s\\n' "$SSH_KNOWN_HOSTS" >.known_hosts)
unset SSH_PRIVATE_KEY SSH_KNOWN_HOSTS
while [ "$1" != -- ]; do
  if [ -f "$2" ]; then : >"./$1"; else mkdir -p "./$1"; fi
  mount -n --rbind "$2" "./$1"
  shift 2
done
shift
exec "$@"`

/** ssh uses the credentials alone: neither the host's configuration nor its keys. */
const sshFlags = [
  ...['-F', '/dev/null', '-i', '.key'],
  ...[
    ...['BatchMode=yes', 'IdentitiesOnly=yes', 'StrictHostKeyChecking=yes', 'UpdateHostKeys=no'],
    ...['UserKnownHostsFile=.known_hosts', 'GlobalKnownHostsFile=/dev/null', 'ServerAliveInterval=20'],
  ].flatMap((setting) => ['-o', setting]),
]

export interface ResticDeps {
  /** An empty directory, on which each restic mounts a tmpfs of its own. */
  workFolder: string
  /** For restic's cache and temporary files, which are encrypted. */
  cacheFolder: string
  environment: NodeJS.ProcessEnv
  /** The daemon's proxies for outgoing traffic. */
  proxies?: ProxySettings
  /** The cgroup with a low CPU weight that restic joins. */
  cgroup?: { acquire(): { processesFile: string | undefined } & Disposable }
  clock: Clock
}

export interface ResticAccess {
  repository: Repository
  credentials: Credentials
}

export interface ResticOptions {
  signal: AbortSignal
  /** Directories and files that restic finds in its working directory, under their names. */
  sources?: readonly { name: string; folder: string }[]
  input?: string
  /** Gets standard output as it is, at its own pace. It is not ended. */
  output?: Writable
  /** The host name that restic sees. */
  hostname?: string
  /** Hides all other processes from restic. */
  isIsolated?: boolean
  /** Ends restic once its standard error matches. */
  stopAt?: RegExp
  /** Gets each line of standard output that is JSON. */
  onJson?(value: unknown): void
  /** Gets the bytes that restic has written so far, each second. */
  onWritten?(bytes: number): void
  /** Gets the path of each file that `backup --json` could not save whole, and restic's message. That may be empty. */
  onUnread?(path: string, message: string): void
  /** `stop` ends restic, which then has no exit code of success. */
  onLine?(line: string, stop: () => void): void
}

export interface ResticEnd {
  /** Null if it was stopped, or a signal ended it. */
  code: number | null
  /** The end of its standard error on one line, without credentials. */
  messages: string
}

let lastChecked: { stamp: string; version: string } | undefined

/** Returns restic's version. Throws `unsupported` with the remedy if it is missing or too old. */
export async function checkRestic({ environment, clock }: ResticDeps): Promise<string> {
  const { PATH: path = '' } = programEnvironment(environment)
  const files = await Promise.all(path.split(':').map((folder) => stat(join(folder, 'restic')).catch(() => undefined)))
  // A file may be a script that starts the real restic, so the answer also expires.
  const period = Math.floor(clock.monotonicMs() / versionKeepMs)
  const stamp = JSON.stringify([path, period, files.map((file) => file && [file.ino, file.ctimeMs])])
  if (lastChecked?.stamp !== stamp) lastChecked = { stamp, version: await askVersion(environment) }
  return lastChecked.version
}

async function askVersion(environment: NodeJS.ProcessEnv): Promise<string> {
  const { code, stdout, stderr } = await exec(envProgram, [...launcher, 'restic', 'version'], {
    env: programEnvironment(environment),
  })
  const version = /^restic (\d+\.\d+\.\d+)/.exec(stdout)?.[1]
  if (code === 0 && version !== undefined && isAtLeast(version, oldestVersion)) return version
  let problem = `cannot run restic (${stderr.trim()})`
  if (/restic: No such file/.test(stderr)) problem = 'restic is not installed'
  else if (version !== undefined) problem = `restic ${version} is too old`
  // The distribution's own package is the one that is too old.
  const source = version === undefined ? 'with "apt install restic"' : 'from https://restic.net'
  const remedy = `install restic ${oldestVersion} or later and util-linux on the volume's host, for example ${source}`
  throw new StatusError('unsupported', `${problem}: ${remedy}`)
}

/** Runs restic with low priority. Throws the signal's reason once restic has ended because of it, and `deadline` if it stalls. */
export function runRestic(
  deps: ResticDeps,
  access: ResticAccess,
  args: readonly string[],
  options: ResticOptions,
): Promise<ResticEnd> {
  return runCommand(deps, access, ['restic', ...sshOptions(access.repository), ...args], options)
}

/** Runs OpenSSH's `sftp` as it would restic, with the commands in `input`. It stops at the first that fails. */
export function runSftp(deps: ResticDeps, access: ResticAccess, options: ResticOptions): Promise<ResticEnd> {
  assert(access.repository.kind === 'sftp', 'only a repository on SFTP has a server for it')
  const { user, host, port } = access.repository
  return runCommand(deps, access, ['sftp', ...sshFlags, '-b', '-', '-P', port, `${user}@[${host}]`], options)
}

async function runCommand(
  deps: ResticDeps,
  { repository, credentials }: ResticAccess,
  command: readonly string[],
  {
    signal,
    sources = [],
    input = '',
    output,
    hostname = '',
    isIsolated,
    stopAt,
    onJson,
    onWritten,
    onUnread,
    onLine,
  }: ResticOptions,
): Promise<ResticEnd> {
  const temporary = join(deps.cacheFolder, 'tmp')
  for (const folder of [deps.workFolder, temporary]) await mkdir(folder, { recursive: true, mode: 0o700 })
  signal.throwIfAborted()
  using cgroup = deps.cgroup?.acquire()
  const env = {
    ...(deps.proxies && new Proxies(deps.proxies).environment()),
    ...programEnvironment(deps.environment),
    ...credentials,
    RESTIC_REPOSITORY: repository.text,
    RESTIC_CACHE_DIR: deps.cacheFolder,
    RESTIC_PROGRESS_FPS: '2',
    TMPDIR: temporary,
    OWN_NAME: hostname,
    CGROUP_PROCS: cgroup?.processesFile ?? '/dev/null',
  }
  const script = ['sh', '-c', setUpScript, 'sh', deps.workFolder, ...sources.flatMap((one) => [one.name, one.folder])]
  const start = [...launcher, ...(isIsolated ? isolation : []), ...script]
  const child = spawnWithFds(envProgram, [...start, '--', ...command], {
    env,
    cwd: '/',
    descriptors: ['input', 'output', 'output'],
  })
  let killer: Timer | undefined
  const stop = (): void => {
    // restic counts as ended only once its output is read.
    child.reader(1).unpipe().resume()
    child.kill('SIGINT')
    killer ??= deps.clock.setTimer(stopTimeoutMs, () => child.kill('SIGKILL'))
  }
  using _aborted = onAbort(signal, stop)
  child.writer(0).end(input)
  let [line, messages] = ['', '']
  let failure: Error | undefined
  let printedBytes = 0
  let hasStalled = false
  let hasMatched = false
  using _watch = new StallWatch({
    pid: child.pid,
    countPrintedBytes: () => printedBytes,
    onStall() {
      hasStalled = true
      stop()
    },
    clock: deps.clock,
  })
  using _written = onWritten && watchWrittenBytes(deps.clock, child.pid, onWritten)
  child
    .reader(2)
    .setEncoding('utf8')
    .on('data', (text: string) => {
      printedBytes += Buffer.byteLength(text)
      if (hasMatched) return
      const all = hideCredentials(`${messages}${text}`, credentials)
      const found = stopAt?.exec(all)
      // The summary has only the last lines. So the messages end with the line that names the cause.
      const lineEnd = found ? all.indexOf('\n', found.index + found[0].length - 1) : -1
      hasMatched = lineEnd >= 0
      messages = (hasMatched ? all.slice(0, lineEnd) : all).slice(-messageCharactersMax)
      if (found && !killer) stop()
    })
  if (onUnread) createInterface(child.reader(2)).on('line', (text) => reportUnread(text, onUnread))
  const readLines = (text: string): void => {
    printedBytes += Buffer.byteLength(text)
    if (failure || !(onJson || onLine)) return
    const lines = text.split('\n')
    lines[0] = `${line}${lines[0]}`
    line = lines.pop() ?? ''
    try {
      if (line.length > lineCharactersMax) throw internal('restic has printed too much: forget old snapshots')
      for (const whole of lines) {
        onLine?.(whole, stop)
        if (/^(\{|\[[{\]])/.test(whole)) onJson?.(JSON.parse(whole))
      }
    } catch (thrown) {
      failure = thrown as Error
      stop()
    }
  }
  if (output) child.reader(1).pipe(output, { end: false })
  else child.reader(1).setEncoding('utf8').on('data', readLines)
  const ended = await child.ended
  killer?.cancel()
  // A stop discards output. And restic may end with 0 after SIGINT, its work undone: see Exit in its cmd/restic/cleanup.go.
  const code = killer ? null : ended.code
  if (failure) throw failure
  if (code !== 0 && signal.aborted) throw withMessages(signal.reason, summarize(messages))
  if (code !== 0 && hasStalled) {
    const stalled = `restic has made no progress with ${repository.text} for ${stallMinutes} minutes: check its server or disk`
    throw withMessages(new StatusError('deadline', stalled), summarize(messages))
  }
  return { code, messages: summarize(messages) }
}

/** While restic waits for a server, it says why. */
function withMessages(reason: unknown, messages: string): unknown {
  const isTimeout = reason instanceof StatusError && reason.kind === 'deadline'
  return isTimeout && messages !== '' ? new StatusError('deadline', `${reason.message} (${messages})`) : reason
}

function sshOptions(repository: Repository): string[] {
  if (repository.kind !== 'sftp') return []
  const { user, host, port } = repository
  const ssh = `ssh ${sshFlags.join(' ')} -l ${user} -p ${port} ${host} -s sftp`
  // restic gives up when its command ends, often before it has passed on what ssh has said.
  return ['-o', `sftp.command=sh -c '${ssh} || { sleep 1; exit 255; }'`]
}

function hideCredentials(text: string, credentials: Credentials): string {
  const { RESTIC_PASSWORD, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN } = credentials
  // Hiding a value of a few letters in ordinary words would give it away.
  return [RESTIC_PASSWORD, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN].reduce<string>(
    (hidden, value = '') => (value.length < 8 ? hidden : hidden.replaceAll(value, '***')),
    text,
  )
}

/** The last distinct messages. With `--json`, some are objects. Go adds the calls that led to some errors. */
function summarize(stderr: string): string {
  const lines = stderr
    .replace(/^\S+\n\t.*$/gm, '')
    .replace(/Is there a repository at the following location\?(\n|\\n)[^"\n]*/g, '')
    .split('\n')
    .map((line) => textOf(line).replace(/\s+/g, ' ').trim())
  return [...new Set(lines.filter(Boolean))].slice(-6).join('; ')
}

/** The scan, which only estimates the size, meets errors of its own. */
function reportUnread(line: string, onUnread: (path: string, message: string) => void): void {
  try {
    const { during, item, error } = JSON.parse(line) as { during?: string; item?: string; error?: { message?: string } }
    if (during === 'archival') onUnread(item ?? '', error?.message ?? '')
  } catch {
    // Warnings are plain text.
  }
}

/** A pattern of `--exclude` or `--include` that matches only this path. */
export const toPattern = (path: string): string => path.replaceAll(/[\\*?[\]]/g, '\\$&')

function textOf(line: string): string {
  try {
    const { message, error, item } = JSON.parse(line) as {
      message?: string
      error?: { message?: string }
      item?: string
    }
    return message ?? error?.message ?? (item === undefined ? line : `cannot read ${item}`)
  } catch {
    return line
  }
}
