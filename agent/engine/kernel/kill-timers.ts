import { spawn, type ChildProcess } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Clock } from '#base/clock.js'
import { errnoOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { ThawSwitch } from './thaw-guard.js'

/**
 * Lists its directory at least every 2 s, and ends when that is gone or names another daemon. A listing may miss the file
 * during a rename. It also ends once the container is dead, unless its daemon lives and could start it again.
 * The deadline is in hundredths of a second since the boot, which also counts the time of a suspend.
 * A frozen process of cgroups v1 dies only once it is thawed. Kernels before 5.14 have no `cgroup.kill`.
 */
const script = `while [ -d "$1" ]; do
  for file in "$1"/*; do file=\${file##*/}; done
  if [ "$file" = '*' ]; then sleep 0.1; continue; fi
  [ "\${file#*-}" = "$2" ] || exit
  read -r uptime _ </proc/uptime
  left=$((\${file%-*} - \${uptime%.*} * 100 - 1\${uptime#*.} + 100))
  if [ $left -le 0 ]; then
    group=\${3%/*}
    [ -e "$group/cgroup.kill" ] && echo 1 >"$group/cgroup.kill"
    while read -r pid; do kill -9 "$pid"; done <"$group/cgroup.procs"
    echo "$4" >"$3"
    sleep 0.2
    [ -e "/proc/$2" ] || read -r pid <"$group/cgroup.procs" || exit
  elif [ $left -le 200 ]; then sleep 0.1
  else sleep 2
  fi
done`

interface KillTimerDeps {
  /** On a file system that a boot empties. */
  directory: string
  /** Finds the file that thaws the container's cgroup. Undefined if there is no such container. */
  thawSwitchOf: (containerRef: string) => ThawSwitch | undefined
  /** Takes a process out of the daemon's cgroup. */
  onProcess: (pid: number) => Promise<void>
  daemonPid: number
  clock: Clock
  log: Logger
}

const readUptimeMs = (): number => 1000 * Number.parseFloat(readFileSync('/proc/uptime', 'utf8'))

/**
 * Keeps a shell for each timer, which kills a container's processes at the deadline without the daemon. A timer is a
 * directory with one empty file, `DEADLINE-PID`. That takes no space in a tmpfs, and a renewal takes no inode either,
 * so a full `/run` ends no lease.
 */
export class ShellKillTimers {
  private readonly shells = new Map<string, ChildProcess>()

  constructor(private readonly deps: KillTimerDeps) {}

  set(name: string, containerRef: string, atMs: number): void {
    const { directory, daemonPid, clock } = this.deps
    // In this order, a pause between the two readings can only make the deadline earlier.
    const deadlineMs = readUptimeMs() + atMs - clock.monotonicMs()
    const folder = join(directory, name)
    const path = join(folder, `${Math.max(0, Math.floor(deadlineMs / 10))}-${daemonPid}`)
    mkdirSync(folder, { recursive: true, mode: 0o700 })
    const [last] = readdirSync(folder)
    if (last === undefined) writeFileSync(path, '')
    else renameSync(join(folder, last), path)
    // So each renewal also replaces a shell that was killed.
    if (!this.shells.has(name)) this.startShell(name, containerRef)
  }

  read(name: string): number | undefined {
    const { directory, clock, log } = this.deps
    try {
      const deadlineMs = 10 * Number.parseInt(readdirSync(join(directory, name))[0] ?? '')
      return Number.isNaN(deadlineMs) ? undefined : clock.monotonicMs() + deadlineMs - readUptimeMs()
    } catch (err) {
      if (errnoOf(err) !== 'ENOENT') log.warn('cannot read the deadline of a container', { name, err })
      return undefined
    }
  }

  cancel(name: string): void {
    const { directory, log } = this.deps
    const pid = this.shells.get(name)?.pid
    this.shells.delete(name)
    try {
      rmSync(join(directory, name), { recursive: true, force: true })
      // The whole group, for the shell's `sleep`.
      if (pid !== undefined) process.kill(-pid, 'SIGKILL')
    } catch (err) {
      log.warn('cannot remove the deadline of a container', { name, err })
    }
  }

  keepOnly(isKept: (name: string) => boolean): void {
    const { directory } = this.deps
    for (const name of existsSync(directory) ? readdirSync(directory) : []) if (!isKept(name)) this.cancel(name)
  }

  private startShell(name: string, containerRef: string): void {
    const { directory, daemonPid, thawSwitchOf, onProcess, log } = this.deps
    const thaw = thawSwitchOf(containerRef)
    if (!thaw) return
    const args = ['-c', script, 'skep-lease', join(directory, name), String(daemonPid), thaw.file, thaw.value]
    const shell = spawn('/bin/sh', args, { stdio: 'ignore', detached: true, cwd: '/', env: {} })
    const forget = (): void => {
      if (this.shells.get(name) === shell) this.shells.delete(name)
    }
    const warn = (err: unknown): void => log.warn('cannot watch the deadline of a container', { name, err })
    shell.on('exit', forget).on('error', warn).unref()
    if (shell.pid === undefined) throw new Error('cannot start /bin/sh')
    this.shells.set(name, shell)
    onProcess(shell.pid).catch(warn)
  }
}
