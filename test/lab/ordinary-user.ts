import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, chownSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { errnoOf } from '#base/errors.js'
import { eventually } from '../support/eventually.js'
import type { LabHost, Outcome } from './lab-host.js'
import { programsFolder } from './lab-paths.js'
import { copyForAllUsers } from './public-copy.js'

/** Ids that no account of a machine has, and no other test that runs at the same time. */
export const userId = 1_900_000_000 + process.pid
export const firstSubordinateId = 2_000_000_000 + (process.pid % 30_000) * 65_536

/**
 * Makes the files of a machine with one more user, and runs until its input ends. `$1` is the folder, `$2` the user
 * and `$3` a control group for the user's services.
 */
const machine = `set -e
mount -t overlay overlay -o "lowerdir=/etc,upperdir=$1/etc,workdir=$1/work" /etc
mknod -m 666 "$1/tun" c 10 200; chmod 666 "$1/tun"; mount --bind "$1/tun" /dev/net/tun
mknod -m 666 "$1/fuse" c 10 229; mount --bind "$1/fuse" /dev/fuse
[ -e /sys/fs/cgroup/cgroup.controllers ] || mount -t cgroup2 cgroup2 /sys/fs/cgroup
for group in "$3" "$3/skepd.service"; do
  mkdir "/sys/fs/cgroup/$group"
  for file in . cgroup.procs cgroup.subtree_control cgroup.threads; do chown "$2:$2" "/sys/fs/cgroup/$group/$file"; done
done
echo ready; cat
for group in $(find "/sys/fs/cgroup/$3" -depth -type d); do rmdir "$group"; done`

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL')
  } catch (thrown) {
    if (errnoOf(thrown) !== 'ESRCH') throw thrown
  }
}

/**
 * An account without root on a host of the lab. Its lines in /etc and its devices only exist in a mount namespace, and
 * its services have control groups as systemd gives them.
 */
export class OrdinaryUser {
  readonly home: string
  readonly runtimeFolder: string

  private constructor(
    private readonly host: LabHost,
    private readonly machine: ChildProcess,
    private readonly cgroup: string,
  ) {
    this.home = join(host.folder, 'home')
    this.runtimeFolder = join(host.folder, 'run')
  }

  static async create(host: LabHost): Promise<OrdinaryUser> {
    const { folder } = host
    const lines: Record<string, string> = {
      passwd: `${readFileSync('/etc/passwd', 'utf8')}\nalice:x:${userId}:${userId}::${folder}/home:/bin/sh\n`,
      group: `${readFileSync('/etc/group', 'utf8')}\nalice:x:${userId}:\n`,
      subuid: `alice:${firstSubordinateId}:65536\n`,
      subgid: `alice:${firstSubordinateId}:65536\n`,
    }
    for (const name of ['etc', 'work', 'home', 'run']) mkdirSync(join(folder, name), { mode: 0o755 })
    for (const [name, text] of Object.entries(lines)) writeFileSync(join(folder, 'etc', name), text, { mode: 0o644 })
    for (const name of ['home', 'run']) chownSync(join(folder, name), userId, userId)
    chmodSync(join(folder, 'run'), 0o700)
    copyForAllUsers(process.execPath, join(folder, 'node'))
    copyForAllUsers(programsFolder, join(folder, 'programs'))
    const cgroup = `sklab-user-${process.pid}`
    const child = host.spawn(
      'unshare',
      [...['--mount', '--propagation', 'private', 'sh', '-c', machine, 'sh'], ...[folder, String(userId), cgroup]],
      { stdio: ['pipe', 'pipe', 'inherit'] },
    )
    await Promise.race([
      once(child.stdout ?? child, 'data'),
      once(child, 'exit').then(() => Promise.reject(new Error('the machine of an ordinary user cannot be made'))),
    ])
    return new OrdinaryUser(host, child, cgroup)
  }

  /** Runs a program of the build as a service of the user. */
  run(program: 'skep' | 'skepd', args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<Outcome> {
    return this.host.run('nsenter', this.words(program, args, env))
  }

  /** Runs a command with the user's daemon, and returns its output. Throws if it fails. */
  async skep(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.run('skep', args)
    if (code !== 0) throw new Error(`skep ${args.join(' ')}: ${stdout}${stderr}`)
    return stdout.trimEnd()
  }

  /** Starts the user's daemon, and waits until it answers. Returns its process, whose output is in the host's log. */
  async startDaemon(log: number): Promise<ChildProcess> {
    const child = this.host.spawn('nsenter', this.words('skepd', ['--log-format', 'text'], {}), {
      stdio: ['ignore', log, log],
    })
    await eventually(
      'the daemon of an ordinary user answers',
      async () => child.exitCode !== null || (await this.run('skep', ['version'])).code === 0,
      { timeoutMs: 30_000 },
    )
    if (child.exitCode !== null) throw new Error(readFileSync(this.host.logPath, 'utf8'))
    return child
  }

  /** The commands of all processes that this user or its subordinate ids have, without those that wait to be reaped. */
  processes(): { pid: number; command: string }[] {
    return readdirSync('/proc').flatMap((pid) => {
      try {
        const status = readFileSync(`/proc/${pid}/status`, 'utf8')
        const uid = Number(/^Uid:\s*(\d+)/m.exec(status)?.[1])
        const isOurs = uid === userId || (uid >= firstSubordinateId && uid < firstSubordinateId + 65_536)
        return isOurs && !/^State:\s*Z/m.test(status)
          ? [{ pid: Number(pid), command: readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ').trim() }]
          : []
      } catch {
        return []
      }
    })
  }

  /** Replaces the machine's name servers, as programs do when its network changes. */
  setResolvConf(text: string): Promise<void> {
    return this.administer('printf %s "$1" >/etc/resolv.conf.new; mv /etc/resolv.conf.new /etc/resolv.conf', text)
  }

  /** Makes a program of the machine look as if it was not installed. */
  hide(program: string): Promise<void> {
    return this.administer('mount --bind /dev/null "$(command -v "$1")"', program)
  }

  /** Puts the home folder on an overlay, as in a container. The kernel takes no writable layers there. */
  putHomeOnOverlay(): Promise<void> {
    const script = `cd "$1"; mkdir home-upper home-work; chown --reference home home-upper
mount -t overlay overlay -o "lowerdir=$1/home,upperdir=$1/home-upper,workdir=$1/home-work" home`
    return this.administer(script, this.host.folder)
  }

  /** Runs a script as the machine's root. */
  private async administer(script: string, word: string): Promise<void> {
    await this.host.runOk('nsenter', ['--mount', '--target', String(this.machine.pid), 'sh', '-ec', script, 'sh', word])
  }

  /** The control groups that the daemon has made. */
  groups(): string[] {
    return readdirSync(this.cgroupFolder).filter((name) => name.startsWith('skep-'))
  }

  private get cgroupFolder(): string {
    return `/proc/${this.machine.pid}/root/sys/fs/cgroup/${this.cgroup}`
  }

  /** Kills the user's processes that run a program. */
  end(program: string): void {
    for (const { pid, command } of this.processes())
      if (basename(command.split(' ')[0] ?? '').startsWith(program)) kill(pid)
  }

  /** Ends all processes of the user, and removes its control groups. */
  async remove(): Promise<void> {
    await eventually('the processes of an ordinary user end', () => {
      const left = this.processes()
      for (const { pid } of left) kill(pid)
      // The threads of a killed process stay in its group for a while after its main thread.
      return left.length === 0 && readFileSync(join(this.cgroupFolder, 'cgroup.events'), 'utf8').includes('populated 0')
    })
    const ended = once(this.machine, 'exit')
    this.machine.stdin?.end()
    await ended
  }

  private words(program: string, args: readonly string[], env: NodeJS.ProcessEnv): string[] {
    const { folder } = this.host
    const all = {
      HOME: this.home,
      XDG_RUNTIME_DIR: this.runtimeFolder,
      // Never the machine's own daemon.
      SKEP_HOST: `unix://${this.runtimeFolder}/skep.sock`,
      PATH: process.env['PATH'],
      ...env,
    }
    const variables = Object.entries(all).map(([name, value]) => `${name}=${value}`)
    const join = `echo $$ >/sys/fs/cgroup/${this.cgroup}/skepd.service/cgroup.procs; SYSTEMD_EXEC_PID=$$ exec "$@"`
    return [
      ...['--mount', '--target', String(this.machine.pid), 'sh', '-c', join, 'sh'],
      ...['setpriv', '--reuid', String(userId), '--regid', String(userId), '--clear-groups', 'env', ...variables],
      ...[`${folder}/node`, `${folder}/programs/${program}`, ...args],
    ]
  }
}
