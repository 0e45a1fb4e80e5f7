import type { ChildProcess } from 'node:child_process'
import { closeSync, existsSync, openSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { errnoOf } from '#base/errors.js'
import { processesOf, signal } from '../lab/lab-paths.js'
import { environment, type LabHost } from '../lab/lab-host.js'
import { eventually } from '../support/eventually.js'
import type { MeasuredEngine } from './measured-engine.js'

/** Paths that dockerd and containerd use whatever folders they are given. */
const foldersOutside = ['/run/containerd', '/run/docker', '/etc/docker', '/opt/containerd', '/run/nri']

/**
 * The dockerd on the PATH with its own containerd, on a host of the lab, whose clean-up includes its processes,
 * mounts, namespaces and control groups. The few files elsewhere are removed, unless they existed before.
 */
export class DockerEngine implements MeasuredEngine {
  readonly name = 'docker'
  /** The command that starts dockerd, if any. */
  protected readonly launcher: readonly string[] = []
  private child: ChildProcess | undefined
  private readonly before = new Set(filesOutside())

  constructor(
    readonly host: LabHost,
    private readonly furtherArgs: readonly string[] = [],
    private readonly furtherEnv: NodeJS.ProcessEnv = {},
  ) {}

  async start(): Promise<void> {
    const { host } = this
    const log = openSync(host.logPath, 'a')
    const args = [
      ...['--data-root', host.dataRoot, '--exec-root', host.execRoot, '-H', `unix://${host.socketPath}`],
      ...['--pidfile', join(host.folder, 'dockerd.pid'), '--cgroup-parent', host.cgroupParent, '--log-level', 'warn'],
      ...this.furtherArgs,
    ]
    const env = { ...environment(host.folder), ...this.furtherEnv }
    const [program = '', ...words] = [...this.launcher, 'dockerd', ...args]
    const child = host.spawn(program, words, { env, stdio: ['ignore', log, log], cwd: host.folder, detached: true })
    this.child = child
    closeSync(log)
    child.unref()
    const failed = new Promise<never>((_, reject) => child.once('error', reject))
    failed.catch(() => undefined)
    const answers = eventually(
      'dockerd answers',
      async () => {
        if (child.exitCode !== null) throw new Error(`dockerd ended (exit code ${child.exitCode})`)
        return existsSync(host.socketPath) && (await host.api('GET', '/_ping', undefined, 2_000)).status === 200
      },
      { timeoutMs: 60_000 },
    )
    try {
      await Promise.race([answers, failed])
    } catch (cause) {
      throw new Error(
        `${String(cause)}\n${existsSync(host.logPath) ? readFileSync(host.logPath, 'utf8').slice(-4000) : ''}`,
        { cause },
      )
    }
  }

  async stop(): Promise<void> {
    await this.end()
    // The sockets of another lab's engine are among these files.
    if (isDockerRunning()) return
    for (const path of filesOutside()) if (!this.before.has(path)) rmSync(path, { recursive: true, force: true })
  }

  /** Ends the daemon, and leaves the files that it shares with other engines on this machine. */
  async end(): Promise<void> {
    const { child } = this
    if (child?.pid !== undefined && child.exitCode === null && child.signalCode === null) {
      const ended = new Promise((resolve) => child.once('exit', resolve))
      child.ref()
      signal(child.pid, 'SIGTERM')
      await ended
    }
  }

  daemonPids(): number[] {
    return processesOf(this.host.folder)
      .filter(({ command }) => /^\S*(dockerd|containerd) /.test(command))
      .map(({ pid }) => pid)
  }

  isSupervisor(command: string): boolean {
    return /^\S*containerd-shim/.test(command)
  }
}

const showOwnInterfaces = `mkdir -p "$0"
mount -t sysfs sysfs "$0"
for path in class/net devices/virtual/net; do mount --bind "$0/$path" "/sys/$path"; done
exec "$@"`

/**
 * A dockerd whose speed is measured. It sees the interfaces of its host in /sys, as on a real one, because it would wait
 * 20 ms for each that it does not find there. That takes a mount namespace, which hides its mounts from this process.
 */
export class TimedDockerEngine extends DockerEngine {
  protected override readonly launcher = [
    'unshare',
    '--mount',
    'sh',
    '-ec',
    showOwnInterfaces,
    join(this.host.folder, 'sys'),
  ]
}

function isDockerRunning(): boolean {
  return readdirSync('/proc').some((pid) => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0')[0]?.endsWith('dockerd')
    } catch {
      // It is no process, or has ended.
      return false
    }
  })
}

/** The entries of these folders, beginning with the folders themselves. */
function filesOutside(): string[] {
  return foldersOutside.filter((folder) => existsSync(folder)).flatMap((folder) => [folder, ...below(folder)])
}

function below(folder: string): string[] {
  try {
    return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
      const path = join(folder, entry.name)
      return entry.isDirectory() ? [path, ...below(path)] : [path]
    })
  } catch (thrown) {
    // Another lab's engine has just removed it.
    if (errnoOf(thrown) === 'ENOENT') return []
    throw thrown
  }
}
