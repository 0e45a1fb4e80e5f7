import { join } from 'node:path'
import { startSwarm, tasks } from '../e2e/support.js'
import type { Lab } from '../lab/lab.js'
import { eventually } from '../support/eventually.js'
import { startLabRegistry, type LabRegistry } from '../support/lab-registry.js'
import type { BenchContext } from './bench.js'
import { layeredImage } from './layered-image.js'
import { cpuMs, emptyWriteCache } from './measured-engine.js'
import { fillRegistry } from './pull.js'
import type { Figure } from './report.js'
import { rounded } from './statistics.js'

const nodeCount = 5
const usualBytes = 300e6
const timeoutMs = 900_000

interface Cost {
  tookMs: number
  /** Of each daemon. */
  cpuMs: number[]
  registryBytes: number
}

/** An image from a registry to five nodes: as the image of a global job, and by `docker pull` on each. */
export async function benchSwarmPull(context: BenchContext, daemon: string): Promise<Figure[]> {
  const bytes = usualBytes * Math.min(1, context.scale)
  const flags = ['--log-level', 'info', '--insecure-registry', '10.77.0.0/24']
  const lab = await startSwarm({ hosts: nodeCount, managers: 1, daemon: [daemon], flags })
  let registry: LabRegistry | undefined
  try {
    await lab.host(1).docker('swarm', 'update', '--dispatcher-heartbeat', '10s')
    context.say('swarm-pull: the images are made')
    const [small, large] = [await layeredImage(3, 10e6), await layeredImage(20, bytes)]
    await fillRegistry(lab.folder, { 'bench/small:1': small, 'bench/large:1': large })
    registry = await startLabRegistry(lab.outside, join(lab.folder, 'data'))
    await compare(lab, registry, 'small')
    context.say('swarm-pull: plain pulls, and then a job')
    const { plain, swarm } = await compare(lab, registry, 'large')
    const size = large.layers.reduce((sum, { data }) => sum + data.length, large.config.length)
    const mean = (values: number[]): number => values.reduce((sum, one) => sum + one, 0) / values.length
    const subject = `${bytes / 1e6} MB from a registry to five nodes`
    const figures: [string, Figure['unit'], number][] = [
      ["the registry's bytes, by the image's size", 'times', swarm.registryBytes / size],
      ['CPU per node, by a plain pull', 'times', mean(swarm.cpuMs) / mean(plain.cpuMs)],
      ['CPU of the busiest node, by a plain pull', 'times', Math.max(...swarm.cpuMs) / mean(plain.cpuMs)],
      ['CPU per node', 'ms', mean(swarm.cpuMs)],
      ['CPU of a plain pull', 'ms', mean(plain.cpuMs)],
      ['time', 'ms', swarm.tookMs],
      ['time of five plain pulls at once', 'ms', plain.tookMs],
    ]
    return figures.map(([figure, unit, value]) => ({
      bench: 'swarm-pull',
      subject,
      figure,
      unit,
      skep: rounded(value),
    }))
  } finally {
    registry?.stop()
    // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
    await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
  }
}

async function compare(lab: Lab, registry: LabRegistry, name: string): Promise<{ plain: Cost; swarm: Cost }> {
  const manager = lab.host(1)
  const tag = `${registry.address}/bench/${name}:1`
  const onAll = (method: string, path: string) =>
    Promise.all(
      lab.hosts.map(async (host) => {
        const { status, body } = await host.api(method, `/v1.48${path}`, undefined, timeoutMs)
        if (status !== 200 || body.includes('errorDetail')) throw new Error(`${method} ${path}: ${body}`)
      }),
    )
  const plain = await measure(lab, registry, () => onAll('POST', `/images/create?fromImage=${tag}`))
  const image = await manager.docker('image', 'inspect', '-f', '{{index .RepoDigests 0}}', tag)
  await onAll('DELETE', `/images/${await manager.docker('image', 'inspect', '-f', '{{.Id}}', tag)}?force=1`)
  const swarm = await measure(lab, registry, async () => {
    const TaskTemplate = { ContainerSpec: { Image: image }, RestartPolicy: { Condition: 'none' } }
    await manager.api('POST', '/v1.48/services/create', { Name: name, Mode: { GlobalJob: {} }, TaskTemplate })
    // The image has no programs, so a task that has got it fails at its start.
    const haveEnded = async (): Promise<boolean> =>
      (await tasks(manager, name)).filter(({ Status }) => Status.Err !== undefined && Status.State !== 'preparing')
        .length >= nodeCount
    await eventually('each task has its image', haveEnded, { timeoutMs, everyMs: 250 })
  })
  await onAll('GET', `/images/${image}/json`)
  return { plain, swarm }
}

async function measure(lab: Lab, registry: LabRegistry, work: () => Promise<unknown>): Promise<Cost> {
  const readCpu = (): number[] => lab.hosts.map((host) => cpuMs([host.daemon?.pid ?? 0]))
  emptyWriteCache()
  const [before, bytesBefore, startMs] = [readCpu(), registry.sentBytes(), performance.now()]
  await work()
  return {
    tookMs: performance.now() - startMs,
    cpuMs: readCpu().map((ms, n) => ms - (before[n] ?? 0)),
    registryBytes: registry.sentBytes() - bytesBefore,
  }
}
