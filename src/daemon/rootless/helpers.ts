import { closeSync, openSync, readFileSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { must } from '#base/assert.js'
import { delay, type Clock } from '#base/clock.js'
import { errnoOf, internal, messageOf } from '#base/errors.js'
import { identify, isAlive, type ProcessIdentity } from '#engine/kernel/process.js'
import { hasOutput, spawnWithFds } from '#engine/kernel/spawn.js'
import { bootId, readSysctl } from '#engine/kernel/sysctl.js'
import type { IdRange } from '#model/containers/id-mapping.js'
import { writeFileAtomic } from '#sys/atomic-file.js'
import { exec, execOk } from '#sys/exec.js'
import { namespaceRemedy, type RootlessMeans, type RouterProgram } from './requirements.js'

/** The processes that outlive a daemon without root, as its containers do. */
export interface Helpers {
  /** It does nothing but keep the user, mount and network namespace. */
  keeper: ProcessIdentity
  /**
   * A shell that keeps slirp4netns or pasta running, which connects the network namespace with the host's network. Both
   * end with the keeper.
   */
  router?: ProcessIdentity
  /** Set if the router is pasta. Older releases of it find only the ports of TCP by themselves. */
  pasta?: { findsUdp: boolean }
}

/** The network between the namespace and its router. The addresses are the fixed ones of slirp4netns. */
export const inside = { device: 'tap0', ownAddress: '10.0.2.100', gateway: '10.0.2.2', nameServer: '10.0.2.3' } as const
const mtu = 65_520

/** slirp4netns listens here for changes of published ports. */
export const routerSocket = (execRoot: string): string => join(execRoot, 'slirp4netns.sock')
const recordPath = (execRoot: string): string => join(execRoot, 'namespaces.json')
const logPath = (execRoot: string, program: RouterProgram): string => join(execRoot, `${program}.log`)

/** Undefined if there are none, or they are from before the last boot. */
export async function readHelpers(execRoot: string): Promise<Helpers | undefined> {
  try {
    const { boot, ...helpers } = JSON.parse(await readFile(recordPath(execRoot), 'utf8')) as Helpers & { boot: string }
    return boot === readSysctl(bootId) && isAlive(helpers.keeper) ? helpers : undefined
  } catch (thrown) {
    if (errnoOf(thrown) === 'ENOENT' || thrown instanceof SyntaxError) return undefined
    throw thrown
  }
}

/** Starts those that do not run. Throws `internal` with the remedy. */
export async function startHelpers(
  execRoot: string,
  means: RootlessMeans,
  clock: Clock,
): Promise<Helpers & { router: ProcessIdentity }> {
  const known = await readHelpers(execRoot)
  if (known?.router && isAlive(known.router)) return { ...known, router: known.router }
  const keeper = known?.keeper ?? (await startKeeper(execRoot, means))
  const pasta = means.router.program === 'pasta' ? await releaseOf(means.router.path) : undefined
  const router = await startRouter(execRoot, keeper, means, pasta, clock)
  const helpers = { keeper, router, ...(pasta && { pasta: { findsUdp: pasta.isRecent } }) }
  await writeHelpers(execRoot, helpers)
  return helpers
}

/**
 * The output of the descriptor 3 stays open as long as the process, which others notice. The input tells that it is
 * recorded: if this process is killed before, the keeper ends too.
 */
const keeperScript = 'echo; read -r _ && exec sleep infinity >/dev/null 2>&1'

async function startKeeper(execRoot: string, { programs, uids, gids }: RootlessMeans): Promise<ProcessIdentity> {
  const { unshare, setsid, newuidmap, newgidmap } = programs
  // Mounts of the host appear, such as a disk that is plugged in. The mounts of containers stay inside.
  const args = ['--user', '--mount', '--net', '--propagation', 'slave', '/bin/sh', '-c', keeperScript]
  const child = spawnWithFds(setsid, [unshare, ...args], {
    descriptors: ['input', 'output', 'output', 'output'],
    env: { PATH: process.env['PATH'] || '/usr/bin:/bin' },
    cwd: '/',
  })
  try {
    const problem = text(child.reader(2))
    if (!(await hasOutput(child.reader(1)))) throw new Error((await problem).trim() || 'unshare ended')
    await execOk(newuidmap, [String(child.pid), ...mapWords(uids)])
    await execOk(newgidmap, [String(child.pid), ...mapWords(gids)])
    const keeper = must(identify(child.pid), 'the process waits for its input')
    await writeHelpers(execRoot, { keeper })
    child.writer(0).write('\n')
    return keeper
  } catch (thrown) {
    child.kill('SIGKILL')
    throw internal(`cannot make a user namespace: ${messageOf(thrown)}${namespaceRemedy()}`, thrown)
  }
}

/**
 * Runs the command in its arguments, and again if it fails while the keeper runs, whose process id is `$0`. Only the
 * first run reports that it is ready.
 */
const slirpScript = `"$@"; code=$?; exec 3>/dev/null
while [ $code != 0 ] && [ -e "/proc/$0/ns/net" ]; do sleep 1; "$@"; code=$?; done`

/**
 * The script that supervises pasta, which cannot watch a descriptor: the end of descriptor 4 ends this process group.
 * Descriptor 3 is closed when the first run has ended.
 */
const pastaScript = `(read -r _ <&4; kill 0) 3>&- & exec 4<&-
"$@" 3>&-; exec 3>&-
while sleep 1; do "$@"; done`

const slirpArguments = (execRoot: string, keeper: ProcessIdentity): string[] => [
  ...['--configure', `--mtu=${mtu}`, '--ready-fd=3', '--exit-fd=4', `--api-socket=${routerSocket(execRoot)}`],
  // Servers on the host's loopback trust everybody who reaches them.
  ...['--disable-host-loopback', '--enable-sandbox', '--enable-seccomp'],
  ...[String(keeper.pid), inside.device],
]

const pastaArguments = (keeper: ProcessIdentity, { isRecent, loopbackOptions }: PastaRelease): string[] => [
  ...['--foreground', '--quiet', '--config-net', '--ipv4-only', `--mtu=${mtu}`, `--ns-ifname=${inside.device}`],
  ...[`--address=${inside.ownAddress}`, '--netmask=24', `--gateway=${inside.gateway}`],
  ...[`--dns-forward=${inside.nameServer}`, '--tcp-ports=auto', '--udp-ports=auto'],
  // These keep the host's loopback out of reach. Older releases find no new ports inside unless they also mirror the
  // ports of the host's loopback, which then the daemon and containers on its own network reach, as they do with root.
  ...['--no-map-gw', `--tcp-ns=${isRecent ? 'none' : 'auto'}`, '--udp-ns=none'],
  ...loopbackOptions,
  // Later releases always write there, and are about to lose the option.
  ...(loopbackOptions.length > 0 ? [] : ['--stderr']),
  String(keeper.pid),
]

async function startRouter(
  execRoot: string,
  keeper: ProcessIdentity,
  { programs: { setsid }, router: { program, path } }: RootlessMeans,
  pasta: PastaRelease | undefined,
  clock: Clock,
): Promise<ProcessIdentity> {
  const log = openSync(logPath(execRoot, program), 'w', 0o600)
  const keeperEnds = openSync(`/proc/${keeper.pid}/fd/3`, 'r')
  const [script, args] = pasta
    ? [pastaScript, pastaArguments(keeper, pasta)]
    : [slirpScript, slirpArguments(execRoot, keeper)]
  try {
    const child = spawnWithFds(setsid, ['/bin/sh', '-c', script, String(keeper.pid), path, ...args], {
      descriptors: ['ignore', 'ignore', log, 'output', keeperEnds],
      env: { PATH: process.env['PATH'] || '/usr/bin:/bin' },
    })
    const output = hasOutput(child.reader(3))
    if (!(await (pasta ? getsRoute(keeper, output, clock) : output))) {
      // With what the shell has started.
      process.kill(-child.pid, 'SIGKILL')
      const said = readFileSync(logPath(execRoot, program), 'utf8').split('\n')
      throw internal(
        `${program} does not run: ${said
          .filter((line) => !/ to syslog$/.test(line))
          .join(' ')
          .trim()}`,
      )
    }
    return must(identify(child.pid), 'the router runs')
  } finally {
    closeSync(log)
    closeSync(keeperEnds)
  }
}

const routeTriesMax = 1_000
const routeRetryMs = 20

/** Whether the namespace gets its default route before `ended` settles. pasta has no other sign of being ready. */
async function getsRoute(keeper: ProcessIdentity, ended: Promise<unknown>, clock: Clock): Promise<boolean> {
  const hasEnded = ended.then(() => true)
  for (let tries = 0; tries < routeTriesMax; tries++) {
    const hasRoute = (await readFile(`/proc/${keeper.pid}/net/route`, 'utf8')).includes(`${inside.device}\t00000000\t`)
    // Also after the route is there: a pasta that cannot confine itself ends right after it has set it.
    if (await Promise.race([hasEnded, delay(clock, routeRetryMs)])) return false
    if (hasRoute) return true
  }
  return false
}

interface PastaRelease {
  /** Whether it is of 2024 or later. */
  isRecent: boolean
  /** They take clients of the host's loopback to the loopback inside, which older releases do by themselves. */
  loopbackOptions: string[]
}

async function releaseOf(pasta: string): Promise<PastaRelease> {
  const [version = '', help = ''] = await Promise.all(
    ['--version', '--help'].map((option) => exec(pasta, [option]).then(({ stdout, stderr }) => stdout + stderr)),
  )
  const loopbackOptions = ['--host-lo-to-ns-lo'].filter((option) => help.includes(option))
  // Its version is a date, which some builds do not know.
  const year = Number(/(20\d\d)_?\d\d_?\d\d/.exec(version)?.[1])
  return { isRecent: year >= 2024 || loopbackOptions.length > 0, loopbackOptions }
}

function writeHelpers(execRoot: string, helpers: Helpers): Promise<void> {
  return writeFileAtomic(recordPath(execRoot), `${JSON.stringify({ boot: readSysctl(bootId), ...helpers })}\n`)
}

const mapWords = (ranges: readonly IdRange[]): string[] =>
  ranges.flatMap(({ inside, outside, count }) => [inside, outside, count].map(String))
