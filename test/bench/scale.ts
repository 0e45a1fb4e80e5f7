import Table from 'cli-table3'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { eventually } from '../support/eventually.js'
import type { Bench } from './bench.js'
import type { Figure } from './report.js'
import type { TableTraffic } from './scale/agents-process.js'
import { ScaleSwarm, type CpuTimes } from './scale/swarm.js'
import { rounded } from './statistics.js'

export interface ScaleOptions {
  managers: number
  /** Nodes and tasks of each swarm that is measured. */
  sizes: readonly { nodes: number; tasks: number }[]
  /** The replicas of each service. */
  replicas: number
  /** Whether each service has an overlay network of its own. */
  networks: boolean
  /** Whether every tenth service publishes a port on all nodes. */
  ports: boolean
  /** Whether the leader is frozen instead of killed, so that its connections stay open. */
  silentLeader: boolean
  /** The phases to leave out. */
  without: readonly string[]
  /** Where to write CPU profiles of the leader, a follower and a process of agents. */
  profiles?: string
}

const parts = ['leader', 'followers', 'agents'] as const
const optionalPhases = ['rest', 'update', 'drain', 'death']
const restMs = 5_000
const progressMs = 10_000
/** An update needs two addresses for each. */
const replicasOnNetworkMax = 100
const drainedMax = 100
const timeoutMs = 1_800_000

/**
 * Measures swarms of several sizes: real managers, and the agents of many nodes without containers. Prints how each
 * figure grows with the size.
 */
export async function benchScale(context: Parameters<Bench>[0], options: ScaleOptions): Promise<Figure[]> {
  const unknown = options.without.find((name) => !optionalPhases.includes(name))
  if (unknown !== undefined) throw new Error(`--without takes ${optionalPhases.join(', ')}, not '${unknown}'`)
  if (options.networks && options.replicas > replicasOnNetworkMax)
    throw new Error(`--networks needs --replicas ${replicasOnNetworkMax} or fewer: a network has 256 addresses`)
  const figures: Figure[] = []
  if (options.profiles !== undefined) mkdirSync(options.profiles, { recursive: true })
  for (const { nodes, tasks } of options.sizes) {
    const subject = `${options.managers} managers, ${nodes} nodes, ${tasks} tasks`
    const say = (text: string): void => context.say(`scale: ${subject}: ${text}`)
    for (const { figure, unit, value } of await measure(options, nodes, tasks, say))
      figures.push({ bench: 'scale', subject, figure, unit, skep: rounded(value) })
  }
  if (options.sizes.length > 1) process.stdout.write(`${growthTable(figures)}\n`)
  return figures
}

/**
 * The sizes in `--nodes 1000,5000 --tasks 10000,100000`: the first of each together, then the second, and so on. The
 * last number of a shorter list stands for the rest. Throws for anything but whole numbers above 0.
 */
export function sizesOf(nodes: string, tasks: string): ScaleOptions['sizes'] {
  const [nodeCounts, taskCounts] = [nodes, tasks].map((list) =>
    list.split(',').map((text) => {
      const number = Number(text)
      if (!Number.isInteger(number) || number < 1)
        throw new Error(`--nodes and --tasks take whole numbers above 0, not '${text}'`)
      return number
    }),
  ) as [number[], number[]]
  return Array.from({ length: Math.max(nodeCounts.length, taskCounts.length) }, (_, at) => ({
    nodes: nodeCounts[at] ?? (nodeCounts.at(-1) as number),
    tasks: taskCounts[at] ?? (taskCounts.at(-1) as number),
  }))
}

interface Measured {
  figure: string
  unit: Figure['unit']
  value: number
}

async function measure(
  { managers, replicas, networks, ports, silentLeader, without, profiles }: ScaleOptions,
  nodes: number,
  tasks: number,
  say: (text: string) => void,
): Promise<Measured[]> {
  const measured: Measured[] = []
  let saidAtMs = Date.now()
  const progress = (text: string): void => {
    if (Date.now() - saidAtMs < progressMs) return
    saidAtMs = Date.now()
    say(text)
  }
  const add = (figure: string, unit: Figure['unit'], value: number): void => {
    saidAtMs = Date.now()
    say(`${figure}: ${rounded(value)} ${unit}`)
    measured.push({ figure, unit, value })
  }
  await using swarm = await ScaleSwarm.start(managers)

  /** Adds the processor time of each part since `beforeMs`, divided by `count`. */
  const addCpu = async (figure: string, unit: Figure['unit'], beforeMs: CpuTimes, count: number): Promise<void> => {
    const afterMs = await swarm.cpuMs()
    for (const part of parts) add(`${figure}, ${part}`, unit, (afterMs[part] - beforeMs[part]) / Math.max(1, count))
  }

  /** Runs the work, and adds its longest stall. */
  const profile = async <T>(name: string, work: () => Promise<T>): Promise<T> => {
    const profiled = profiles === undefined ? [] : swarm.oneOfEach
    for (const [, child] of profiled) await child.call('startProfile')
    for (const what of ['stallMs', 'collectionMs'] as const) await swarm.longestMs(what)
    const result = await work()
    add(`${name}: stall`, 'ms', await swarm.longestMs('stallMs'))
    add(`${name}: pause of the garbage collector`, 'ms', await swarm.longestMs('collectionMs'))
    // After an election all nodes reconnect, which distorts the figures of this phase.
    if (await swarm.hasNewLeader()) add(`${name}: needless change of the leader`, 'times', 1)
    for (const [part, child] of profiled) {
      const file = join(profiles ?? '', `${name.replaceAll(' ', '-')}-${nodes}-${tasks}-${part}.cpuprofile`)
      await child.call('endProfile', { file })
    }
    return result
  }

  /** Runs one phase. `work` returns how many tasks have to start. Adds the duration and the processor times. */
  const phase = (name: string, work: () => Promise<number>): Promise<void> =>
    profile(name, async () => {
      const { leader } = swarm
      await leader.call('counted', { restart: true })
      const beforeMs = await swarm.cpuMs()
      const before = await swarm.tableTraffic()
      const startMs = Date.now()
      const wanted = await work()
      const counted = await eventually(
        `${name}: ${wanted} tasks run`,
        async () => {
          const now = await leader.call('counted', { restart: false })
          progress(`${name}: ${now.placed} of ${wanted} placed, ${now.running} run`)
          return now.running >= wanted && now
        },
        { timeoutMs, everyMs: 100 },
      )
      if (networks || ports) {
        const after = await waitForTables(swarm, nodes)
        add(`${name}: until all nodes have their tables`, 'ms', after.lastAtMs - startMs)
        add(`${name}: updates of tables per task`, 'times', (after.updates - before.updates) / wanted)
        add(`${name}: rows of tables per task`, 'times', (after.rows - before.rows) / wanted)
      }
      const { assignments } = await swarm.tableTraffic()
      add(`${name}: messages with assignments per task`, 'times', (assignments - before.assignments) / wanted)
      await addCpu(`${name}: CPU per task`, 'ms', beforeMs, wanted)
      add(`${name}: until all run`, 'ms', counted.runningAtMs - startMs)
      if (counted.placed > 0) add(`${name}: placed`, '1/s', counted.placed / ((counted.placedAtMs - startMs) / 1000))
    })

  const connect = { atMs: Date.now(), cpuMs: await swarm.cpuMs() }
  await profile('connect', () => swarm.addWorkers(nodes))
  add('all nodes connected', 'ms', Date.now() - connect.atMs)
  await addCpu('connect: CPU per node', 'ms', connect.cpuMs, nodes)

  const atRest = async (name: string): Promise<void> => {
    if (!without.includes('rest')) {
      // Long enough for a heartbeat of every node.
      const lastsMs = Math.max(restMs, nodes * 5)
      await profile(name, () => wait(lastsMs))
      await swarm.withoutProbe(async () => {
        const beforeMs = await swarm.cpuMs()
        await wait(lastsMs)
        await addCpu(`${name}: CPU`, '%', beforeMs, lastsMs / 100)
      })
    }
    add(`${name}: resident memory of the leader`, 'MB', (await swarm.leader.call('residentBytes')) / 1e6)
  }
  await atRest('rest without tasks')

  const services = Math.ceil(tasks / replicas)
  const perService = Math.min(replicas, tasks)
  await phase('new tasks', async () => {
    const names = Array.from({ length: services }, (_, at) => `service-${at}`)
    await swarm.leader.call('createServices', { names, replicas: perService, networks, ports })
    return services * perService
  })
  await atRest('rest with tasks')
  await profile('list of services', async () => {
    const startMs = Date.now()
    await swarm.leader.call('listServices')
    add('list of services', 'ms', Date.now() - startMs)
  })
  if (!without.includes('update'))
    await phase('update of all', async () => {
      await swarm.leader.call('updateServices')
      return services * perService
    })
  const drained = Math.min(drainedMax, Math.floor(nodes / 2))
  if (!without.includes('drain')) await phase(`drain of ${drained} nodes`, () => swarm.leader.call('drain', drained))

  if (managers > 2 && !without.includes('death')) {
    const diedMs = Date.now()
    await swarm.loseLeader(silentLeader ? 'freeze' : 'kill')
    add("leader's death: until another one serves", 'ms', Date.now() - diedMs)
    await profile("leader's death", async () => {
      const { leader } = swarm
      const beforeMs = await swarm.cpuMs()
      const until = <T>(what: string, found: () => Promise<T | false>): Promise<T> =>
        eventually(what, found, { timeoutMs, everyMs: 100 })
      await leader.call('counted', { restart: true })
      await leader.call('createServices', { names: ['after'], replicas: 1, networks })
      add("leader's death: until a service is created", 'ms', Date.now() - diedMs)
      const { placedAtMs } = await until('a task is placed', async () => {
        const now = await leader.call('counted', { restart: false })
        return now.placed > 0 && now
      })
      add("leader's death: until the next placement", 'ms', placedAtMs - diedMs)
      const areAllBack = async (): Promise<boolean> => {
        const missing = await leader.call('nodesNotReady')
        progress(`leader's death: ${missing} nodes are not back yet`)
        return missing === 0
      }
      // To count the nodes more often would slow the leader down.
      await eventually('all nodes are back', areAllBack, { timeoutMs, everyMs: Math.max(100, nodes / 10) })
      await addCpu("leader's death: CPU per node", 'ms', beforeMs, nodes)
      add("leader's death: until all nodes are back", 'ms', Date.now() - diedMs)
      const { placed } = await leader.call('counted', { restart: false })
      if (placed > 1) throw new Error(`${placed - 1} tasks were replaced although all nodes kept running`)
    })
  }
  return measured
}

/** Resolves when no node has received network tables for longer than the leader holds changes back. */
function waitForTables(swarm: ScaleSwarm, nodes: number): Promise<TableTraffic> {
  const sinceMs = Date.now()
  const isQuiet = ({ lastAtMs }: TableTraffic): boolean => Date.now() - Math.max(sinceMs, lastAtMs) > 500 + 2 * nodes
  return eventually(
    'all nodes have their tables',
    async () => {
      const traffic = await swarm.tableTraffic()
      return isQuiet(traffic) && traffic
    },
    { timeoutMs, everyMs: 100 },
  )
}

/** A row for each figure, and a column for each size. */
function growthTable(figures: readonly Figure[]): string {
  const subjects = [...new Set(figures.map(({ subject }) => subject))]
  const rows = new Map<string, Map<string, number>>()
  for (const { figure, unit, subject, skep } of figures) {
    const name = `${figure} (${unit})`
    rows.set(name, (rows.get(name) ?? new Map<string, number>()).set(subject, skep))
  }
  const table = new Table({ head: ['', ...subjects], style: { head: [], border: [], compact: true } })
  for (const [name, values] of rows) table.push([name, ...subjects.map((subject) => values.get(subject) ?? '')])
  return table.toString()
}
