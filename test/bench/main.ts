/**
 * Runs benches and prints their figures as a table, then as one line of JSON. See `scripts/bench.sh`.
 *     npm run bench -- [BENCH]... [--peer docker|buildah|podman|etcd|0.2.0|0.3.0|0.4.0|0.5.0|0.6.0]
 *       [--peer nomad] [--peer kubernetes] [--peer restic] [--compose PROGRAM] [--scale 0.2]
 *       [--gigabytes 1,10] [--files 30000,300000]
 *       [--project FOLDER[:FILE]]... [--image ARCHIVE]... [--registry FOLDER] [--managers 3] [--nodes 100,1000]
 *       [--tasks 1000,10000] [--replicas 1000] [--networks] [--ports] [--without STEP,...]
 *       [--profiles FOLDER] [--silent-leader] [--daemon PATH] [--json FILE]
 */
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { programsFolder, repositoryRoot } from '../lab/lab-paths.js'
import { Lab } from '../lab/lab.js'
import type { LabHost } from '../lab/lab-host.js'
import { busyboxArchive } from '../support/images/busybox-image.js'
import {
  earlierCommand,
  earlierDaemon,
  earlierReleases,
  isEarlierRelease,
} from '../support/releases/earlier-release.js'
import { benchAnyNode } from './any-node.js'
import { benchAtRest } from './at-rest.js'
import { benchFollowing } from './following.js'
import { benchAutoscale } from './autoscale.js'
import { benchBackup } from './backup.js'
import type { Bench, BenchContext } from './bench.js'
import { benchBuild } from './build.js'
import { BuildahEngine } from './buildah-engine.js'
import { benchCompose } from './compose.js'
import { benchContainers, benchThousand } from './containers.js'
import { benchCopies } from './copies/copies.js'
import { databaseOf } from './copies/database.js'
import { benchEmptyStacks } from './copies/empty-stacks.js'
import { smallFilesOf } from './copies/small-files.js'
import type { Release } from './copies/small-host.js'
import { benchTrackerCost } from './copies/tracker-cost.js'
import type { Workload } from './copies/workload.js'
import { benchCopy } from './copy.js'
import { benchCopyCost } from './copy-cost.js'
import { benchDashboard } from './dashboard.js'
import { benchDeadHost } from './dead-host.js'
import { benchDeploy } from './deploy.js'
import { TimedDockerEngine } from './docker-engine.js'
import { besideEarlier, measureRelease } from './earlier-figures.js'
import { benchEncrypted } from './encrypted.js'
import { mountExecRoot } from './exec-root.js'
import { benchFailover } from './failover.js'
import { benchFork } from './fork.js'
import { benchHosts } from './hosts.js'
import { benchHttpChanges } from './http-changes.js'
import { benchHttpCpu } from './http-cpu.js'
import { benchHttpRoutes } from './http-routes.js'
import { timedDocker, type MeasuredEngine } from './measured-engine.js'
import { benchIdleServices } from './idle-services.js'
import { removeLabsAndExit, removeLabsOnInterrupt } from './interrupt.js'
import { benchLists } from './lists.js'
import { benchLogs } from './logs.js'
import { benchMemory } from './memory.js'
import { benchMigrate } from './migrate.js'
import { benchMove } from './move.js'
import { benchNetwork } from './network.js'
import { benchNewPrimary } from './new-primary.js'
import { benchPeers } from './peers/peers.js'
import { PodmanEngine } from './podman-engine.js'
import { benchPowerCut } from './power-cut.js'
import { benchPrograms } from './programs.js'
import { benchProjects } from './projects.js'
import { benchLargePull, benchPull } from './pull.js'
import { benchRaft } from './raft.js'
import { benchReplicated } from './replicated.js'
import { formatTable, machineFacts, ratio, type Figure, type Report } from './report.js'
import { benchRollout } from './rollout.js'
import { benchRun } from './run.js'
import { benchScale, sizesOf } from './scale.js'
import { benchSize } from './size.js'
import { benchService } from './service.js'
import { probed, SkepEngine } from './skep-engine.js'
import { benchStack } from './stack.js'
import { benchStalls } from './stalls.js'
import { benchStandby } from './standby.js'
import { benchStats } from './stats.js'
import { benchNodeUsage, benchUsage } from './usage.js'
import { benchSwarmPull } from './swarm-pull.js'
import { benchTaskList } from './task-list.js'
import { benchTraffic } from './traffic.js'
import { benchUsers } from './users.js'
import { benchWake } from './wake.js'
import { benchWrites } from './writes.js'

/** Benchmarks of daemons, which can have a peer. */
const engineBenches: Readonly<Record<string, Bench>> = {
  run: benchRun,
  containers: benchContainers,
  thousand: benchThousand,
  programs: benchPrograms,
  compose: (context) => benchCompose(values.compose)(context),
  build: benchBuild,
  copy: benchCopy,
  service: benchService,
  'task-list': benchTaskList,
  memory: benchMemory,
  projects: (context) => benchProjects({ folders: values.project, images: values.image })(context),
  pull: (context) => benchPull(values.registry)(context),
  'large-pull': (context) => benchLargePull(values.registry)(context),
  stalls: benchStalls,
  logs: benchLogs,
  stats: benchStats,
  'node-usage': benchNodeUsage,
}
/** Benchmarks that measure how long the daemon's event loop was blocked. */
const probedBenches: ReadonlySet<string> = new Set(['copy', 'projects', 'pull', 'large-pull', 'stalls', 'logs'])
/** Only some benches measure these, so any of them can be given beside another peer. */
const benchesOfFurtherPeers: Readonly<Record<string, readonly string[]>> = {
  nomad: ['peers'],
  kubernetes: ['peers'],
  restic: ['database-copies', 'file-copies'],
}
const furtherPeers = Object.keys(benchesOfFurtherPeers)
const enginePeers: Readonly<Record<string, (host: LabHost) => MeasuredEngine>> = {
  docker: (host) => new TimedDockerEngine(host),
  buildah: (host) => new BuildahEngine(host),
  podman: (host) => new PodmanEngine(host),
}
const otherBenches: Readonly<Record<string, Bench>> = {
  peers: (context) => benchPeers(context, { daemon: resolve(values.daemon), peers, without }),
  network: (context) =>
    benchNetwork(context, {
      daemon: resolve(values.daemon),
      peer: peer === 'docker',
      tables: !without.includes('tables'),
      overlay: !without.includes('overlay'),
    }),
  encrypted: (context) => benchEncrypted(context, resolve(values.daemon)),
  'any-node': (context) => benchAnyNode(context, resolve(values.daemon)),
  users: (context) => benchUsers(context, resolve(values.daemon)),
  'dead-host': (context) => benchDeadHost(context, resolve(values.daemon)),
  failover: (context) => benchFailover(context, resolve(values.daemon)),
  'power-cut': (context) => benchPowerCut(context, resolve(values.daemon)),
  'copy-cost': (context) => benchCopyCost(context, resolve(values.daemon)),
  'new-primary': (context) =>
    benchNewPrimary(context, resolve(values.daemon), isEarlierRelease(peer) ? peer : undefined),
  'swarm-pull': (context) => benchSwarmPull(context, resolve(values.daemon)),
  'http-cpu': (context) =>
    benchHttpCpu(context, { daemon: resolve(values.daemon), versions: !without.includes('versions') }),
  'http-routes': (context) => benchHttpRoutes(context, resolve(values.daemon)),
  traffic: (context) => benchTraffic(context, resolve(values.daemon)),
  'http-changes': (context) => benchHttpChanges(context, resolve(values.daemon)),
  move: (context) => benchMove(context, resolve(values.daemon)),
  migrate: (context) => benchMigrate(context, resolve(values.daemon)),
  hosts: (context) => benchHosts(context, resolve(values.daemon)),
  backup: (context) => benchBackup(context, resolve(values.daemon)),
  'database-copies': (context) => runCopies(context, 'database-copies', listSizes('gigabytes').map(databaseOf)),
  'file-copies': (context) => runCopies(context, 'file-copies', listSizes('files').map(Math.ceil).map(smallFilesOf)),
  'empty-stacks': async (context) => benchEmptyStacks(context, await listReleases()),
  'tracker-cost': (context) => benchTrackerCost(context, ownRelease()),
  fork: (context) => benchFork(context, resolve(values.daemon), without),
  standby: (context) => benchStandby(context, resolve(values.daemon), isEarlierRelease(peer) ? peer : undefined),
  rollout: (context) => benchRollout(context, { daemon: resolve(values.daemon), peer: peer === 'docker' }),
  stack: (context) => benchStack(context, { daemon: resolve(values.daemon), peer: peer === 'docker' }),
  deploy: (context) => benchDeploy(context, { daemon: resolve(values.daemon), peer: peer === 'docker' }),
  wake: (context) => benchWake(context, { daemon: resolve(values.daemon), peer: peer === 'docker' }),
  autoscale: (context) => benchAutoscale(context, resolve(values.daemon)),
  dashboard: benchDashboard,
  lists: benchLists,
  raft: benchRaft,
  usage: benchUsage,
  'at-rest': (context) => benchAtRest(context, resolve(values.daemon), isEarlierRelease(peer) ? peer : undefined),
  size: (context) => benchSize(context, resolve(values.daemon)),
  following: (context) => benchFollowing(context, resolve(values.daemon)),
  'idle-services': benchIdleServices,
  writes: (context) => (peer === 'etcd' ? benchReplicated(context) : benchWrites(context, [resolve(values.daemon)])),
  scale: (context) =>
    benchScale(context, {
      managers: positive('managers'),
      sizes: sizesOf(values.nodes, values.tasks),
      replicas: positive('replicas'),
      networks: values.networks,
      ports: values.ports,
      silentLeader: values['silent-leader'] ?? false,
      without,
      ...(values.profiles !== undefined && { profiles: resolve(values.profiles) }),
    }),
}

const { values, positionals, tokens } = parseArgs({
  allowPositionals: true,
  tokens: true,
  options: {
    peer: { type: 'string', multiple: true, default: [] },
    compose: { type: 'string' },
    scale: { type: 'string', default: '1' },
    project: { type: 'string', multiple: true, default: [] },
    image: { type: 'string', multiple: true, default: [] },
    registry: { type: 'string' },
    gigabytes: { type: 'string', default: '1,10' },
    files: { type: 'string', default: '30000,300000' },
    managers: { type: 'string', default: '3' },
    nodes: { type: 'string', default: '100,200' },
    tasks: { type: 'string', default: '2000' },
    replicas: { type: 'string', default: '1000' },
    networks: { type: 'boolean', default: false },
    'silent-leader': { type: 'boolean' },
    ports: { type: 'boolean', default: false },
    without: { type: 'string' },
    profiles: { type: 'string' },
    daemon: { type: 'string', default: join(programsFolder, 'skepd') },
    json: { type: 'string', default: join(repositoryRoot, '.cache/bench.json') },
  },
})

const peers = [...new Set(values.peer)]
/** The peer of all other benches. */
const [peer, secondPeer] = peers.filter((name) => !furtherPeers.includes(name))
const without = values.without?.split(',') ?? []

async function main(): Promise<number> {
  const all = { ...engineBenches, ...otherBenches }
  const unknown = positionals.find((name) => !(name in all))
  if (unknown !== undefined) throw new Error(`there is no bench '${unknown}' (known: ${Object.keys(all).join(', ')})`)
  const release = isEarlierRelease(peer) ? peer : undefined
  checkPeers()
  const scale = Number(values.scale)
  if (!(scale > 0)) throw new Error(`--scale takes a number above 0, not '${values.scale}'`)
  const wanted = positionals.length > 0 ? positionals : Object.keys(all)
  const failures: string[] = []
  const say = (line: string): void => void process.stderr.write(`-- ${line}\n`)
  const fail = (message: string): void => {
    failures.push(message)
    say(`failed: ${message}`)
  }
  const context = { scale, say, fail }
  const machine = machineFacts()

  // These run the earlier daemon themselves, because no earlier release has them.
  const selfCompared = [
    'at-rest',
    'standby',
    'new-primary',
    'database-copies',
    'file-copies',
    'empty-stacks',
    'tracker-cost',
  ]
  const ofRelease = positionals.filter((name) => !selfCompared.includes(name))
  const needsRelease = release !== undefined && wanted.some((name) => !selfCompared.includes(name))
  const earlier = !needsRelease ? [] : await measureRelease(release, argsForRelease(ofRelease), context.say)
  const own: Figure[] = []
  const onEngines = wanted.filter((name) => name in engineBenches)
  // A daemon with a probe must not be used for measuring memory and speed.
  const [watched, plain] = [
    onEngines.filter((name) => probedBenches.has(name)),
    onEngines.filter((name) => !probedBenches.has(name)),
  ]
  if (plain.length > 0) own.push(...(await runOnEngines(plain, context, false)))
  if (watched.length > 0) own.push(...(await runOnEngines(watched, context, true)))
  for (const name of wanted) own.push(...((await otherBenches[name]?.({ ...context, engines: [] })) ?? []))
  const figures = besideEarlier(own, earlier)

  const report: Report = {
    at: new Date().toISOString(),
    machine,
    skep: versionOf(values.daemon),
    ...(peer !== undefined && {
      peer: release ?? versionOf(peer === 'docker' ? 'dockerd' : peer),
    }),
    figures: figures.map((figure) => {
      const peerToSkep = ratio(figure)
      return { ...figure, ...(peerToSkep !== undefined && { peerToSkep }) }
    }),
    failures,
  }
  mkdirSync(dirname(resolve(values.json)), { recursive: true })
  writeFileSync(values.json, `${JSON.stringify(report, undefined, 2)}\n`)
  process.stdout.write(
    `${machine.system}, Linux ${machine.kernel}, ${machine.cores} x ${machine.cpu}, Node.js ${machine.node}, load ${machine.loadBefore}\n`,
  )
  process.stdout.write(`${formatTable(figures, peer ?? 'other')}\n${JSON.stringify(report)}\n`)
  return failures.length > 0 ? 1 : 0
}

function checkPeers(): void {
  const known = [...Object.keys(enginePeers), ...furtherPeers, 'etcd', ...earlierReleases]
  const unknown = peers.find((name) => !known.includes(name))
  if (unknown !== undefined) throw new Error(`there is no peer '${unknown}' (known: ${known.join(', ')})`)
  if (secondPeer !== undefined)
    throw new Error(
      `${String(peer)} and ${secondPeer} need a run each: only ${furtherPeers.join(', ')} can be added to a peer`,
    )
  if (peer === 'etcd' && positionals.join() !== 'writes')
    throw new Error('etcd is a peer for one bench only: writes --peer etcd')
  for (const name of peers) {
    const benches = benchesOfFurtherPeers[name]
    if (benches && positionals.length > 0 && !benches.some((bench) => positionals.includes(bench)))
      throw new Error(`${name} is a peer only for ${benches.join(' and ')}: ${benches[0]} --peer ${name}`)
  }
}

function ownRelease(): Release {
  const daemon = resolve(values.daemon)
  return {
    name: 'skep',
    daemon: [process.execPath, daemon],
    command: [process.execPath, join(dirname(daemon), 'skep')],
  }
}

async function listReleases(): Promise<Release[]> {
  if (!isEarlierRelease(peer)) return [ownRelease()]
  return [ownRelease(), { name: peer, daemon: await earlierDaemon(peer), command: await earlierCommand(peer) }]
}

async function runCopies(context: BenchContext, bench: string, workloads: readonly Workload[]): Promise<Figure[]> {
  const options = { releases: await listReleases(), hasRestic: peers.includes('restic'), without }
  return benchCopies(context, bench, workloads, options)
}

function listSizes(option: 'gigabytes' | 'files'): number[] {
  const sizes = values[option].split(',').map(Number)
  if (!sizes.every((size) => size > 0 && Number.isFinite(size)))
    throw new Error(`--${option} takes numbers above 0 with commas between them, not '${values[option]}'`)
  return sizes
}

/** The arguments, without those that concern only the current source. */
function argsForRelease(benches: readonly string[]): string[] {
  const options = tokens.filter((token) => token.kind === 'option')
  const shared = options.filter(({ name }) => !['peer', 'daemon', 'json', 'profiles'].includes(name))
  return [...benches, ...shared.map(({ name, value }) => (value === undefined ? `--${name}` : `--${name}=${value}`))]
}

function positive(option: 'managers' | 'replicas'): number {
  const number = Number(values[option])
  if (!Number.isInteger(number) || number < 1)
    throw new Error(`--${option} takes a whole number above 0, not '${values[option]}'`)
  return number
}

/** Each engine on its own host, with the image for the benchmarks. */
async function runOnEngines(
  names: readonly string[],
  context: Omit<BenchContext, 'engines'>,
  probe: boolean,
): Promise<Figure[]> {
  const probeFolder = probe ? mkdtempSync(join(tmpdir(), 'skep-bench-probe-')) : undefined
  const program = resolve(values.daemon)
  const createPeer = enginePeers[peer ?? '']
  const lab = await Lab.create({
    hosts: createPeer ? 2 : 1,
    daemon: probeFolder === undefined ? [program] : probed(program, probeFolder),
  })
  const engines: MeasuredEngine[] = [new SkepEngine(lab.host(1), probeFolder)]
  if (createPeer) engines.push(createPeer(lab.host(2)))
  try {
    const archive = join(lab.folder, 'busybox.tar')
    writeFileSync(archive, await busyboxArchive([{ name: 'busybox:latest', command: ['sh'] }]))
    for (const engine of engines) {
      mountExecRoot(engine.host)
      await engine.start()
      await timedDocker(engine, ['load', '-i', archive])
      await engine.stop()
    }
    const figures: Figure[] = []
    for (const name of names) figures.push(...((await engineBenches[name]?.({ ...context, engines })) ?? []))
    return figures
  } finally {
    // A daemon may still run after a failure.
    for (const engine of engines)
      await engine.stop().catch((thrown: unknown) => context.say(`${engine.name} does not stop: ${String(thrown)}`))
    // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
    await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
    if (probeFolder !== undefined) rmSync(probeFolder, { recursive: true, force: true })
  }
}

function versionOf(program: string): string {
  return (spawnSync(program, ['--version'], { encoding: 'utf8' }).stdout ?? '').trim()
}

removeLabsOnInterrupt()
main().then(removeLabsAndExit, (thrown: unknown) => {
  process.stderr.write(`bench: ${thrown instanceof Error ? thrown.message : String(thrown)}\n`)
  return removeLabsAndExit(1)
})
