import { setTimeout as wait } from 'node:timers/promises'
import { repetitions, type BenchContext } from './bench.js'
import type { Figure } from './report.js'
import { RealHosts } from './size/real-hosts.js'
import { SimulatedNodes } from './size/simulated-nodes.js'
import type { Size, SizedSwarm } from './size/sized-swarm.js'
import { rounded, summarise } from './statistics.js'

/** They have V8 optimise the code of an update, and fill the history of tasks, so that each later one removes old tasks. */
const warmUpdates = 12
const usualUpdates = 5
/** The removal of old tasks and the verdict follow the end of an update, and count for its CPU time. */
const afterUpdateMs = 500
/** V8 goes on compiling and collecting garbage for a while after work. */
const settleMs = 3_000
/** A multiple of the periods of most timers in the daemons. */
const restMs = 10_000

/** Whether the cost of one service's update, and the cost at rest, grow with the number of other services. */
export async function benchSize(context: BenchContext, daemon: string): Promise<Figure[]> {
  const figures: Figure[] = []
  for (const create of [() => RealHosts.create(context, [daemon]), () => SimulatedNodes.create()]) {
    await using swarm = await create()
    figures.push(...(await measureSizes(context, swarm)))
  }
  return figures
}

async function measureSizes(context: BenchContext, swarm: SizedSwarm): Promise<Figure[]> {
  const { subject } = swarm
  const figures: Figure[] = []
  const add = (figure: string, unit: Figure['unit'], value: number): void => {
    context.say(`size: ${subject}: ${figure}: ${rounded(value)} ${unit}`)
    figures.push({ bench: 'size', subject, figure, unit, skep: rounded(value) })
  }
  /** Returns the CPU at rest. */
  const restAt = async (size: Size): Promise<number> => {
    add(`tasks, ${size}`, 'times', await swarm.resize(size))
    const percent = await measureRest(swarm)
    add(`CPU at rest, ${size}`, '%', percent)
    return percent
  }
  const updates = repetitions(context, usualUpdates)

  const restAtSize = await restAt('at size')
  for (let round = 0; round < warmUpdates; round++) await swarm.updateOne(0)
  const atSize = await measureUpdates(swarm, updates)
  add('CPU at rest, ratio to a tenth', 'times', restAtSize / (await restAt('at a tenth')))
  await restAt('alone')
  const alone = await measureUpdates(swarm, updates)

  for (const [figure, key] of [
    ['update of one service', 'tookMs'],
    ['CPU time for that update', 'cpuMs'],
  ] as const) {
    add(`${figure}, alone`, 'ms', alone[key])
    add(`${figure}, at size`, 'ms', atSize[key])
    add(`${figure}, ratio`, 'times', atSize[key] / alone[key])
  }
  return figures
}

/** In percent of one core. */
async function measureRest(swarm: SizedSwarm): Promise<number> {
  await wait(settleMs)
  const beforeMs = await swarm.cpuMs()
  await wait(restMs)
  return (100 * ((await swarm.cpuMs()) - beforeMs)) / restMs
}

/** Returns the medians. */
async function measureUpdates(swarm: SizedSwarm, count: number): Promise<{ tookMs: number; cpuMs: number }> {
  const tookMs: number[] = []
  const cpuMs: number[] = []
  for (let round = 0; round < count; round++) {
    const [startCpuMs, startMs] = [await swarm.cpuMs(), performance.now()]
    await swarm.updateOne(1)
    tookMs.push(performance.now() - startMs)
    await wait(afterUpdateMs)
    cpuMs.push((await swarm.cpuMs()) - startCpuMs)
  }
  return { tookMs: summarise(tookMs).median, cpuMs: summarise(cpuMs).median }
}
