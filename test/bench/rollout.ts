import { randomBytes } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { TaskJson } from '../lab/swarm.js'
import { Lab } from '../lab/lab.js'
import { busyboxArchive } from '../support/images/busybox-image.js'
import { eventually } from '../support/eventually.js'
import { startLabRegistry } from '../support/registries/lab-registry.js'
import { paired, repetitions, type BenchContext } from './bench.js'
import { TimedDockerEngine } from './docker-engine.js'
import { getJson, type MeasuredEngine } from './measured-engine.js'
import type { Figure } from './report.js'
import { SkepEngine } from './skep-engine.js'
import { summarise } from './statistics.js'

const nodeCount = 3
const usualRounds = 7
const layerBytes = 1_000_000
/** `sleep` as the main process ignores SIGTERM, and the wait would be measured. */
const dockerfile = 'FROM busybox\nSTOPSIGNAL SIGKILL\nCMD ["sleep", "86400"]\nCOPY layer /layer\n'

/** The swarm of one engine, and how an image gets to its nodes. */
interface Side {
  name: string
  engine: MeasuredEngine
  repository: string
  /** Builds the image, and does what else the other nodes need to get it. */
  ship(image: string, folder: string): Promise<unknown>
  /** Its own client. */
  client(...args: string[]): Promise<string>
}

/**
 * From the start of a build with one changed layer until three nodes run it. skep has no registry. Docker pushes to one
 * on the same network, from which its nodes pull. Each has its own client, and they take turns.
 */
export async function benchRollout(context: BenchContext, deps: { daemon: string; peer: boolean }): Promise<Figure[]> {
  const lab = await Lab.create({ hosts: deps.peer ? 2 * nodeCount : nodeCount, daemon: [deps.daemon] })
  const registry = `${lab.outside.ipv4}:5000`
  const skep = lab.hosts.slice(0, nodeCount).map((host) => new SkepEngine(host))
  const docker = lab.hosts
    .slice(nodeCount)
    .map((host) => new TimedDockerEngine(host, ['--insecure-registry', registry]))
  try {
    await startLabRegistry(lab.outside, join(lab.folder, 'registry'))
    const folder = join(lab.folder, 'context')
    mkdirSync(folder)
    writeFileSync(join(folder, 'Dockerfile'), dockerfile)
    // Both clients ask the registry for the tag. It never has skep's.
    const sides = [skepSide(await startSwarm(lab, skep), registry)]
    if (deps.peer) sides.push(dockerSide(await startSwarm(lab, docker), registry))

    const tookMs = new Map(sides.map(({ name }) => [name, [] as number[]]))
    const rounds = repetitions(context, usualRounds)
    // Round 0 creates the service and brings the base layer to all nodes.
    for (let round = 0; round <= rounds; round++)
      for (const side of sides) {
        context.say(`rollout: round ${round} of ${rounds}, ${side.name}`)
        writeFileSync(join(folder, 'layer'), randomBytes(layerBytes))
        const startMs = performance.now()
        await rollOut(side, round, folder)
        if (round > 0) tookMs.get(side.name)?.push(performance.now() - startMs)
      }
    for (const { host } of [...skep, ...docker].reverse()) await host.docker('swarm', 'leave', '--force')
    const medians = new Map([...tookMs].map(([name, values]) => [name, summarise(values).median]))
    const subject = 'one changed layer of 1 MB, from build to running on three nodes'
    return [{ bench: 'rollout', subject, figure: 'median', unit: 'ms', ...paired(medians) }]
  } finally {
    for (const engine of [...docker].reverse())
      await engine.stop().catch((thrown: unknown) => context.say(`docker does not stop: ${String(thrown)}`))
    // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
    await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
  }
}

function skepSide(engine: MeasuredEngine, registry: string): Side {
  const manager = engine.host
  return {
    name: 'skep',
    engine,
    repository: `${registry}/unpushed`,
    ship: (image, folder) => manager.skep('build', '-q', '-t', image, folder),
    client: (...args) => manager.skep(...args),
  }
}

function dockerSide(engine: MeasuredEngine, registry: string): Side {
  const manager = engine.host
  return {
    name: 'docker',
    engine,
    repository: `${registry}/web`,
    async ship(image, folder) {
      await manager.docker('build', '-q', '-t', image, folder)
      await manager.docker('push', '-q', image)
    },
    client: (...args) => manager.docker(...args),
  }
}

async function rollOut(side: Side, round: number, folder: string): Promise<void> {
  const image = `${side.repository}:${round}`
  await side.ship(image, folder)
  const settings = ['--mode', 'global', '--update-parallelism', '0', '--update-monitor', '1ms']
  if (round === 0) await side.client('service', 'create', '-d', '--name', 'web', ...settings, image)
  else await side.client('service', 'update', '-d', '--image', image, 'web')
  const runsEverywhere = async (): Promise<boolean> =>
    (await getJson<TaskJson[]>(side.engine, '/v1.41/tasks')).filter(
      ({ Spec, Status }) => Status.State === 'running' && Spec.ContainerSpec.Image.split('@')[0] === image,
    ).length === nodeCount
  await eventually(`${side.name}: all nodes run ${image}`, runsEverywhere, { timeoutMs: 120_000, everyMs: 20 })
}

/** Returns the manager, which alone has the base image. */
export async function startSwarm(lab: Lab, engines: readonly MeasuredEngine[]): Promise<MeasuredEngine> {
  for (const engine of engines) await engine.start()
  const [first, ...workers] = engines
  if (!first) throw new Error('a swarm needs a host')
  const manager = first.host
  const archive = join(lab.folder, 'busybox.tar')
  writeFileSync(archive, await busyboxArchive([{ name: 'busybox:latest', command: ['sh'] }]))
  await manager.docker('load', '-q', '-i', archive)
  await manager.docker('swarm', 'init', '--advertise-addr', manager.ipv4)
  const token = await manager.docker('swarm', 'join-token', '-q', 'worker')
  for (const { host: worker } of workers)
    await worker.docker('swarm', 'join', '--token', token, '--advertise-addr', worker.ipv4, `${manager.ipv4}:2377`)
  return first
}
