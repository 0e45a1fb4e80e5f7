import { setTimeout as wait } from 'node:timers/promises'
import { allWell } from '../lab/faults.js'
import { Lab } from '../lab/lab.js'
import type { LabHost } from '../lab/lab-host.js'
import { repetitions, type Bench } from './bench.js'
import { cpuMs } from './measured-engine.js'
import type { Figure } from './report.js'
import { rounded } from './statistics.js'

const managers = 5
const answerMaxMs = 300_000
const settleMs = 10_000
const restedMs = 10_000
/** The bytes of a config, the number of configs, and how many are created at once. */
const cases = [
  [100, 1_000, 16],
  [970_000, 40, 40],
] as const

/**
 * Creates configs through the API of the leader of five managers. Prints the CPU time of all five daemons per write,
 * without what they use at rest. Other programs on the machine change it less than the duration.
 */
export async function benchWrites(context: Parameters<Bench>[0], daemon: readonly string[]): Promise<Figure[]> {
  const figures: Figure[] = []
  const lab = await Lab.create({ hosts: managers, daemon })
  try {
    await Promise.all(lab.hosts.map((host) => host.startDaemon(['--log-level', 'info'])))
    const first = lab.host(1)
    await first.docker('swarm', 'init')
    const token = await first.docker('swarm', 'join-token', '-q', 'manager')
    for (const host of lab.hosts.slice(1)) await host.docker('swarm', 'join', '--token', token, `${first.ipv4}:2377`)
    await allWell(first, 120_000)
    // Joining has consequences for a while, for example new certificates and networks.
    await wait(settleMs)
    const restMs = cpuOf(lab)
    await wait(restedMs)
    const restShare = (cpuOf(lab) - restMs) / restedMs
    for (const [bytes, usual, callers] of cases) {
      const count = repetitions(context, usual, callers)
      const subject = `${managers} managers, ${count} configs of ${bytes} B, ${callers} at once`
      context.say(`writes: ${subject}`)
      // The first writes compile the code.
      await create(first, `warm-${bytes}-`, bytes, callers, callers)
      const beforeMs = cpuOf(lab)
      const startMs = performance.now()
      await create(first, `c-${bytes}-`, bytes, count, callers)
      const tookMs = performance.now() - startMs
      const workMs = cpuOf(lab) - beforeMs - restShare * tookMs
      const figure = { bench: 'writes', subject } as const
      figures.push({ ...figure, figure: 'all written', unit: 'ms', skep: rounded(tookMs) })
      figures.push({ ...figure, figure: 'CPU per write', unit: 'ms', skep: rounded(workMs / count) })
    }
  } finally {
    await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
  }
  return figures
}

function cpuOf(lab: Lab): number {
  return cpuMs(lab.hosts.map((host) => host.daemon?.pid ?? -1))
}

async function create(host: LabHost, prefix: string, bytes: number, count: number, callers: number): Promise<void> {
  const data = Buffer.alloc(bytes, 'a random text, more or less').toString('base64')
  let next = 0
  const caller = async (): Promise<void> => {
    while (next < count) {
      const config = { Name: `${prefix}${next++}`, Data: data }
      const { status, body } = await host.api('POST', '/configs/create', config, answerMaxMs)
      if (status !== 201) throw new Error(`a config was not created: ${status} ${body}`)
    }
  }
  await Promise.all(Array.from({ length: callers }, caller))
}
