import { closeSync, existsSync, mkdirSync, openSync } from 'node:fs'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import { delay, type Clock } from '#base/clock.js'
import { conflict } from '#base/errors.js'
import { must } from '#base/assert.js'
import { tryLock } from '#engine/kernel/files.js'
import { replaceProcess } from '#engine/kernel/replace-process.js'
import { readSysctl } from '#engine/kernel/sysctl.js'
import type { DaemonConfig } from '../config.js'
import { startHelpers } from './helpers.js'
import { hostInterfaces } from './host-interfaces.js'
import { refuseSettings } from './refused-settings.js'
import { requireMeans } from './requirements.js'
import { withSession, type RootlessSession } from './session.js'

/** Another daemon may be starting or ending. */
const lockTriesMax = 500
const lockRetryMs = 20
/** The first socket of systemd's socket units (sd_listen_fds(3)). */
const activatedFirst = 3

/**
 * Runs this program again in namespaces where an ordinary user is root, as Podman and RootlessKit do, with the same
 * process id. Namespaces of an earlier daemon are used again, because its containers live in them. Returns only by
 * throwing: `internal` or `invalid` with what is missing, `conflict`.
 */
export async function enterNamespaces(config: DaemonConfig, clock: Clock): Promise<never> {
  refuseSettings(config)
  const execRoot = config['exec-root']
  const means = await requireMeans(process.env)
  mkdirSync(execRoot, { recursive: true, mode: 0o711 })
  const lock = await lockNamespaces(execRoot, clock)
  const { keeper, router, pasta } = await startHelpers(execRoot, means, clock)
  if (!existsSync(config['data-root'])) process.stderr.write(firstHints(config.host[0] ?? ''))
  const session: RootlessSession = {
    folder: process.cwd(),
    lock,
    firstPort: Number(readSysctl('net/ipv4/ip_unprivileged_port_start') ?? 1024),
    interfaces: hostInterfaces(),
    router: { program: pasta ? 'pasta' : 'slirp4netns', pid: router.pid, findsUdp: pasta?.findsUdp ?? true },
  }
  const activated = Array.from({ length: Number(process.env['LISTEN_FDS'] ?? 0) }, (_, index) => activatedFirst + index)
  return replaceProcess({
    program: means.programs.nsenter,
    args: [
      ...['--target', String(keeper.pid), '--user', '--mount', '--net', '--preserve-credentials', '--'],
      ...[process.execPath, ...process.execArgv, must(process.argv[1], 'a program runs'), ...process.argv.slice(2)],
    ],
    env: withSession(process.env, session),
    descriptors: [0, 1, 2, lock, ...activated],
  })
}

/** For the first start. */
function firstHints(host: string): string {
  const { username } = userInfo()
  return `skepd runs without root, as ${username}. Other programs find it with one of these:
  export DOCKER_HOST=${host}
  docker context create skep --docker host=${host} && docker context use skep
It ends when ${username} logs out, unless this is set: sudo loginctl enable-linger ${username}
`
}

/** Whoever has this lock may start and end the helpers. Returns its descriptor. Throws `conflict`. */
async function lockNamespaces(execRoot: string, clock: Clock): Promise<number> {
  const lock = openLock(execRoot)
  for (let tries = 0; !tryLock(lock); tries++) {
    if (tries === lockTriesMax) {
      closeSync(lock)
      throw conflict(`another skepd is starting with the exec root ${execRoot}`)
    }
    await delay(clock, lockRetryMs)
  }
  return lock
}

export function openLock(execRoot: string): number {
  return openSync(join(execRoot, 'namespaces.lock'), 'a', 0o600)
}
