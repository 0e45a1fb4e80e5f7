import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { startSwarm, tasks } from '../lab/swarm.js'
import type { Lab } from '../lab/lab.js'
import type { LabHost } from '../lab/lab-host.js'
import { eventually } from '../support/eventually.js'
import { startLabRegistry, type LabRegistry } from '../support/registries/lab-registry.js'
import { registryProgram } from '../support/registries/registry-process.js'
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

/** `plain` is `docker pull` on each node before the job. With `swarm`, the job's tasks get the image. */
type Method = 'plain' | 'swarm'

/** An image from a registry with TLS to five nodes, until each has tried to start a task of it. */
export async function benchSwarmPull(context: BenchContext, daemon: string): Promise<Figure[]> {
  const bytes = usualBytes * Math.min(1, context.scale)
  const flags = ['--log-level', 'info', '--insecure-registry', '10.77.0.0/24']
  const lab = await startSwarm({ hosts: nodeCount, managers: 1, heartbeat: '10s', daemon: [daemon], flags })
  let registry: LabRegistry | undefined
  try {
    context.say('swarm-pull: the images are made')
    // A real program, because the cost of unpacking and the bytes to send depend on how the files compress.
    const sample = readFileSync(must(registryProgram, 'docker-registry is installed'))
    const [small, large] = [await layeredImage(3, 10e6, sample), await layeredImage(20, bytes, sample)]
    await fillRegistry(lab.folder, { 'bench/small:1': small, 'bench/large:1': large })
    registry = await startLabRegistry(lab.outside, join(lab.folder, 'data'), { tls: true })

    context.say('swarm-pull: to warm up')
    for (const method of ['plain', 'swarm'] as const) await measure(lab, registry, 'small', method)
    context.say('swarm-pull: plain pulls')
    const plain = await measure(lab, registry, 'large', 'plain')
    context.say('swarm-pull: through the swarm')
    const swarm = await measure(lab, registry, 'large', 'swarm')

    const size = large.layers.reduce((sum, { data }) => sum + data.length, large.config.length)
    const mean = (values: number[]): number => values.reduce((sum, one) => sum + one, 0) / values.length
    const subject = `${bytes / 1e6} MB from a registry to five nodes`
    const figures: [string, Figure['unit'], number][] = [
      ['the image, compressed', 'MB', size / 1e6],
      ["the registry's bytes, by the image's size", 'times', swarm.registryBytes / size],
      ['CPU per node, by a plain pull', 'times', mean(swarm.cpuMs) / mean(plain.cpuMs)],
      [
        'CPU of the busiest node, by the busiest in plain pulls',
        'times',
        Math.max(...swarm.cpuMs) / Math.max(...plain.cpuMs),
      ],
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

/** Runs a global job of the image, and removes both afterwards. Either method has the job and the polling of its tasks. */
async function measure(lab: Lab, registry: LabRegistry, name: string, method: Method): Promise<Cost> {
  const manager = lab.host(1)
  const image = `${registry.address}/bench/${name}@${readDigest(lab, name)}`
  const onAll = (verb: string, path: string): Promise<string[]> =>
    Promise.all(lab.hosts.map((host) => request(host, verb, path)))
  const runJob = async (): Promise<void> => {
    if (method === 'plain') await onAll('POST', `/images/create?fromImage=${image}`)
    const TaskTemplate = { ContainerSpec: { Image: image }, RestartPolicy: { Condition: 'none' } }
    await request(manager, 'POST', '/services/create', { Name: name, Mode: { GlobalJob: {} }, TaskTemplate })
  }
  // The image has no programs, so a task that has got it fails at its start.
  const haveEnded = async (): Promise<boolean> =>
    (await tasks(manager, name)).filter(({ Status }) => Status.Err !== undefined && Status.State !== 'preparing')
      .length >= nodeCount
  const readCpu = (): number[] => lab.hosts.map((host) => cpuMs([host.daemon?.pid ?? 0]))

  emptyWriteCache()
  const [before, bytesBefore, startMs] = [readCpu(), registry.sentBytes(), performance.now()]
  await Promise.all([runJob(), eventually('each task has its image', haveEnded, { timeoutMs, everyMs: 500 })])
  const cost = {
    tookMs: performance.now() - startMs,
    cpuMs: readCpu().map((ms, n) => ms - (before[n] ?? 0)),
    registryBytes: registry.sentBytes() - bytesBefore,
  }

  // This fails if a task has ended without the image.
  const [inspected = ''] = await onAll('GET', `/images/${image}/json`)
  await request(manager, 'DELETE', `/services/${name}`)
  // A container would keep the layers for the next measurement.
  const areRemoved = async (): Promise<boolean> =>
    (await onAll('GET', '/containers/json?all=1')).every((list) => list.trim() === '[]')
  await eventually("the job's containers are removed", areRemoved, { timeoutMs, everyMs: 250 })
  await onAll('DELETE', `/images/${(JSON.parse(inspected) as { Id: string }).Id}?force=1`)
  return cost
}

/** The digest of an image's manifest, from the registry's files. */
function readDigest(lab: Lab, name: string): string {
  const repository = join(lab.folder, 'data/docker/registry/v2/repositories/bench', name)
  return readFileSync(join(repository, '_manifests/tags/1/current/link'), 'utf8')
}

async function request(host: LabHost, verb: string, path: string, json?: object): Promise<string> {
  const { status, body } = await host.api(verb, `/v1.48${path}`, json, timeoutMs)
  if (status >= 300 || body.includes('errorDetail')) throw new Error(`${host.name}: ${verb} ${path}: ${body}`)
  return body
}
