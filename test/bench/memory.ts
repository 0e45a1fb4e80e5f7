import { eventually } from '../support/eventually.js'
import { paired, type Bench, type BenchContext } from './bench.js'
import {
  cpuMs,
  getJson,
  memoryOf,
  supervisorPids,
  timedDocker,
  type Memory,
  type MeasuredEngine,
} from './measured-engine.js'
import type { Figure } from './report.js'
import { rounded } from './statistics.js'

const fewContainers = 20
const manyContainers = 50
const kinds = ['residentMb', 'proportionalMb', 'anonymousMb'] as const
/** The time after which garbage collectors and caches have settled. */
const settleMs = 5_000
/** After work, V8 collects a few more times in the next half minute. */
const untilRestMs = 30_000
/** The time over which the processor time at rest is measured. It has two of each periodic check. */
const restMs = 10_000

/** The memory, and the percent of a core, by subject. */
interface Measured {
  memories: Map<string, Memory>
  percents: Map<string, number>
}

/** The memory and processor time of the daemon's processes at rest: alone, with containers, and as a swarm's manager. */
export const benchMemory: Bench = async (context) => {
  const measured = new Map<string, Measured>()
  for (const engine of context.engines) measured.set(engine.name, await measure(context, engine))
  const subjects = [...(measured.get('skep')?.memories.keys() ?? [])]
  const sizes = subjects.flatMap((subject) =>
    kinds.map((kind): Figure => {
      const values = new Map(
        [...measured].map(([name, { memories }]) => [name, rounded(memories.get(subject)?.[kind] ?? Number.NaN)]),
      )
      return { bench: 'memory', subject, figure: kind.replace(/Mb$/, ''), unit: 'MB', ...paired(values) }
    }),
  )
  const loads = [...(measured.get('skep')?.percents.keys() ?? [])].map((subject): Figure => {
    const values = new Map(
      [...measured].map(([name, { percents }]) => [name, rounded(percents.get(subject) ?? Number.NaN)]),
    )
    return { bench: 'memory', subject, figure: 'of a core', unit: '%', ...paired(values) }
  })
  return [...sizes, ...loads]
}

async function measure(context: BenchContext, engine: MeasuredEngine): Promise<Measured> {
  const memories = new Map<string, Memory>()
  const settled = async (): Promise<Memory> => {
    await new Promise((resolve) => setTimeout(resolve, settleMs))
    return memoryOf(engine.daemonPids())
  }
  const percents = new Map<string, number>()
  const atRest = async (subject: string): Promise<void> => {
    await new Promise((resolve) => setTimeout(resolve, untilRestMs))
    const pids = engine.daemonPids()
    const beforeMs = cpuMs(pids)
    await new Promise((resolve) => setTimeout(resolve, restMs))
    percents.set(subject, (100 * (cpuMs(pids) - beforeMs)) / restMs)
    memories.set(subject, memoryOf(pids))
  }
  // The image exists already, so this is the daemon after a reboot.
  await engine.start()
  context.say(`memory: ${engine.name} idle`)
  await atRest('daemon, idle after its start')

  context.say(`memory: ${engine.name} with ${manyContainers} containers`)
  await runContainers(engine, 0, fewContainers)
  const few = await settled()
  await runContainers(engine, fewContainers, manyContainers)
  const added = perContainer(few, await settled())
  await atRest(`daemon, ${manyContainers} containers`)
  memories.set(`daemon, per container (${fewContainers} to ${manyContainers})`, added)
  const supervisors = supervisorPids(engine)
  if (supervisors.length === 0) throw new Error(`${engine.name}: no process that looks after a container was found`)
  const all = memoryOf(supervisors)
  memories.set(
    'supervisor process of a container',
    each((kind) => all[kind] / supervisors.length),
  )
  await removeContainers(engine)
  await engine.stop()

  await engine.start()
  context.say(`memory: ${engine.name} as the manager of a swarm`)
  await timedDocker(engine, ['swarm', 'init', '--advertise-addr', '127.0.0.1', '--listen-addr', '127.0.0.1:2377'])
  memories.set('daemon, manager of a swarm of one', await settled())
  await engine.stop()
  // The state after a manager's reboot.
  await engine.start()
  await atRest('daemon, manager after its start')
  await timedDocker(engine, ['swarm', 'leave', '--force'])
  await engine.stop()
  return { memories, percents }
}

async function runContainers(engine: MeasuredEngine, from: number, to: number): Promise<void> {
  for (let n = from; n < to; n++)
    await timedDocker(engine, ['run', '-d', '--name', `bench${n}`, '--network', 'bridge', 'busybox', 'sleep', '86400'])
}

async function removeContainers(engine: MeasuredEngine): Promise<void> {
  const ids = (await getJson<{ Id: string }[]>(engine, '/containers/json?all=true')).map(({ Id }) => Id)
  for (const id of ids) await engine.host.api('DELETE', `/containers/${id}?force=1`)
  await eventually(
    `${engine.name}: the containers are gone`,
    async () => (await getJson<unknown[]>(engine, '/containers/json?all=true')).length === 0,
  )
}

function perContainer(few: Memory, many: Memory): Memory {
  return each((kind) => (many[kind] - few[kind]) / (manyContainers - fewContainers))
}

function each(figure: (kind: keyof Memory) => number): Memory {
  return {
    residentMb: figure('residentMb'),
    proportionalMb: figure('proportionalMb'),
    anonymousMb: figure('anonymousMb'),
  }
}
