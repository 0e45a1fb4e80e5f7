import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { withTimeout } from '#base/clock.js'
import { defaults } from '#model/defaults.js'
import { systemClock } from '#sys/system-clock.js'
import { Lab } from '../lab/lab.js'
import { busyboxArchive, type ImageRecipe } from '../support/images/busybox-image.js'
import { eventually } from '../support/eventually.js'
import { startLabRegistry } from '../support/registries/lab-registry.js'
import { repetitions, type BenchContext } from './bench.js'
import { TimedDockerEngine } from './docker-engine.js'
import { mountExecRoot } from './exec-root.js'
import { cpuMs, getJson, type MeasuredEngine } from './measured-engine.js'
import type { Figure } from './report.js'
import { startSwarm } from './rollout.js'
import { RunningContainers } from './running-containers.js'
import { SkepEngine } from './skep-engine.js'
import { serviceNames, stackFile, taskCount, type Balancing } from './stack-file.js'
import { summarise } from './statistics.js'

const nodeCount = 3
const usualRounds = 3
const stack = 'shop'
const polling = { timeoutMs: 180_000, everyMs: 50 }
/** The first deployment brings version 1, and the update version 2. */
const steps = ['first deployment', 'update of all'] as const

/** One way to deploy the stack. The first engine is the manager. */
interface Side {
  engines: readonly [MeasuredEngine, ...MeasuredEngine[]]
  balancing: Balancing
  /** Whether `stack deploy` gets `--detach=false`. */
  waits: boolean
}

interface Sample {
  tookMs: number
  /** The CPU time of the three daemons. */
  cpuMs: number
  /** From the end of the last task's monitoring period until the command has returned. */
  lateMs: number
}

/**
 * A stack of 20 services on three hosts, from the start of `stack deploy` until all tasks of the new version run and no
 * other does. The hosts have the images, and each engine has its own client. Docker's virtual IPs need IPVS in the kernel,
 * so both get a file with `dnsrr` and ports in host mode. skep also gets one with virtual IPs and ingress ports.
 */
export async function benchStack(context: BenchContext, deps: { daemon: string; peer: boolean }): Promise<Figure[]> {
  const lab = await Lab.create({ hosts: deps.peer ? 2 * nodeCount : nodeCount, daemon: [deps.daemon] })
  const flags = ['--insecure-registry', registryOf(lab)]
  const skep = lab.hosts.slice(0, nodeCount).map((host) => new SkepEngine(host, undefined, flags))
  const docker = lab.hosts.slice(nodeCount).map((host) => new TimedDockerEngine(host, flags))
  try {
    lab.hosts.forEach(mountExecRoot)
    await startLabRegistry(lab.outside, join(lab.folder, 'registry'))
    const engines = await startWithImages(lab, skep)
    const sides = new Map<string, Side>([
      ['dnsrr', { engines, balancing: 'dnsrr', waits: false }],
      ['vip', { engines, balancing: 'vip', waits: false }],
      ['waiting', { engines, balancing: 'vip', waits: true }],
    ])
    if (deps.peer)
      sides.set('docker', { engines: await startWithImages(lab, docker), balancing: 'dnsrr', waits: false })

    const samples = new Map([...sides.keys()].map((name) => [name, [] as Sample[][]]))
    const rounds = repetitions(context, usualRounds)
    for (let round = 1; round <= rounds; round++)
      for (const [name, side] of sides) {
        // It takes long, and its figure hardly varies.
        if (side.waits && round > 1) continue
        using running = await RunningContainers.watch(side.engines)
        const taken = [await deploy(lab, side, 1, running), await deploy(lab, side, 2, running)]
        const times = taken.map(({ tookMs }) => `${Math.round(tookMs)} ms`).join(', ')
        context.say(`stack: round ${round} of ${rounds}, ${name}: ${times}`)
        samples.get(name)?.push(taken)
        await removeStack(side)
      }
    for (const { host } of [...skep, ...docker].reverse()) await host.docker('swarm', 'leave', '--force')
    return figuresOf(samples)
  } finally {
    for (const engine of [...docker].reverse())
      await engine.stop().catch((thrown: unknown) => context.say(`docker does not stop: ${String(thrown)}`))
    // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
    await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
  }
}

const registryOf = (lab: Lab): string => `${lab.outside.ipv4}:5000`
const imageOf = (lab: Lab, version: number): string => `${registryOf(lab)}/shop:${version}`

/** A web server that answers with its version, and ends on SIGTERM. */
function recipeOf(lab: Lab, version: number): ImageRecipe {
  return {
    name: imageOf(lab, version),
    command: ['sh', '-c', 'trap exit TERM; httpd -f -p 80 -h /www & wait'],
    files: { '/www/index.html': { content: `version ${version}` } },
  }
}

/** Starts a swarm whose hosts have pulled both versions. */
async function startWithImages(lab: Lab, engines: readonly MeasuredEngine[]): Promise<Side['engines']> {
  const manager = await startSwarm(lab, engines)
  const recipes = [recipeOf(lab, 1), recipeOf(lab, 2)]
  const archive = join(lab.folder, 'shop.tar')
  writeFileSync(archive, await busyboxArchive(recipes))
  await manager.host.docker('load', '-q', '-i', archive)
  for (const { name } of recipes) {
    await manager.host.docker('push', '-q', name)
    for (const { host } of engines) await host.docker('pull', '-q', name)
  }
  return [manager, ...engines.slice(1)]
}

function runClient({ name, host }: MeasuredEngine, ...args: string[]): Promise<string> {
  return name === 'skep' ? host.skep(...args) : host.docker(...args)
}

async function deploy(
  lab: Lab,
  { engines, balancing, waits }: Side,
  version: number,
  running: RunningContainers,
): Promise<Sample> {
  const [manager] = engines
  const image = imageOf(lab, version)
  const file = join(lab.folder, 'stack.json')
  writeFileSync(join(lab.folder, 'settings'), 'colour=blue\n')
  writeFileSync(file, JSON.stringify(stackFile(image, balancing, './settings')))
  const pids = engines.flatMap((engine) => engine.daemonPids())
  const [startMs, startCpuMs] = [performance.now(), cpuMs(pids)]
  const command = runClient(manager, 'stack', 'deploy', '-c', file, ...(waits ? ['--detach=false'] : []), stack)
  const tooLate = (): Error => new Error(`${manager.name}: not all tasks run ${image}`)
  const allRun = withTimeout(systemClock, polling.timeoutMs, running.whenAllRun(taskCount, image), tooLate)
  const [returnedMs, sample] = await Promise.all([
    command.then(() => performance.now() - startMs),
    allRun.then(() => ({ tookMs: performance.now() - startMs, cpuMs: cpuMs(pids) - startCpuMs })),
  ])
  await checkNames(engines, version)
  return { ...sample, lateMs: returnedMs - sample.tookMs - defaults.monitorNs / 1e6 }
}

/** Throws unless a task reaches by name a service that runs only on another host, and gets this version's answer. */
async function checkNames(engines: Side['engines'], version: number): Promise<void> {
  const { client, server } = serviceNames
  const containersOf = ({ host }: MeasuredEngine, service: string): Promise<string> =>
    host.docker('ps', '-q', '--filter', `label=com.docker.swarm.service.name=${stack}_${service}`)
  for (const engine of engines) {
    const [container] = (await containersOf(engine, client)).split('\n')
    if (!container || (await containersOf(engine, server)) !== '') continue
    const getsAnswer = async (): Promise<boolean> =>
      (await engine.host.docker('exec', container, 'wget', '-qO-', `http://${server}/`)) === `version ${version}`
    await eventually(`${engine.name}: ${client} reaches ${server}`, getsAnswer, polling)
    return
  }
  throw new Error(`no host runs ${client} without ${server}`)
}

async function removeStack({ engines }: Side): Promise<void> {
  const [manager] = engines
  await runClient(manager, 'stack', 'rm', stack)
  const isEmpty = async (engine: MeasuredEngine, path: string): Promise<boolean> =>
    (await getJson<unknown[]>(engine, path)).length === 0
  const networks = `/v1.41/networks?filters=${encodeURIComponent(JSON.stringify({ name: [stack] }))}`
  for (const engine of engines)
    for (const path of ['/v1.41/containers/json?all=1', networks])
      await eventually(`${engine.name}: ${path} is empty`, () => isEmpty(engine, path), polling)
  await eventually(`${manager.name}: no task is left`, () => isEmpty(manager, '/v1.41/tasks'), polling)
}

/** `samples` has the rounds of each side, and each round has a sample for each step. */
function figuresOf(samples: ReadonlyMap<string, readonly Sample[][]>): Figure[] {
  const firstOf = (side: string): number => Math.round(samples.get(side)?.[0]?.[0]?.tookMs ?? Number.NaN)
  // Node.js compiles a function when it first runs, and optimises it only later.
  const cold: Figure = {
    bench: 'stack',
    subject: `${steps[0]}, on daemons that have run no task yet`,
    figure: 'one sample',
    unit: 'ms',
    skep: firstOf('dnsrr'),
    ...(samples.has('docker') && { peer: firstOf('docker') }),
  }
  const medians = steps.flatMap((step, index) => {
    const median = (side: string, key: keyof Sample): number =>
      summarise((samples.get(side) ?? []).flatMap((round) => round[index]?.[key] ?? [])).median
    const figure = (side: string, subject: string, key: keyof Sample): Figure => ({
      bench: 'stack',
      subject: `${step}, ${subject}`,
      figure: key === 'cpuMs' ? 'CPU time of the daemons' : 'median',
      unit: 'ms',
      skep: median(side, key),
      ...(samples.has('docker') && side !== 'waiting' && { peer: median('docker', key) }),
    })
    return [
      figure('dnsrr', 'dnsrr and host ports', 'tookMs'),
      figure('vip', 'skep with virtual IPs and ingress ports', 'tookMs'),
      figure('vip', 'skep with virtual IPs and ingress ports', 'cpuMs'),
      figure('waiting', 'from the end of the monitoring period until --detach=false returns', 'lateMs'),
    ]
  })
  return [cold, ...medians]
}
