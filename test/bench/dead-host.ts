import { setTimeout as sleep } from 'node:timers/promises'
import { nodes } from '../lab/swarm.js'
import type { LabHost } from '../lab/lab-host.js'
import type { Lab } from '../lab/lab.js'
import { eventually } from '../support/eventually.js'
import { spreadWeb, startWebSwarm } from '../support/hosts/host-loss.js'
import { repetitions, type BenchContext } from './bench.js'
import type { Figure } from './report.js'
import { rounded, summarise } from './statistics.js'

const heartbeatGapMs = 4_250

/** The time from a pulled cable until the lost replica's container runs on another host. */
export async function benchDeadHost(context: BenchContext, daemon: string): Promise<Figure[]> {
  const runs = repetitions(context, 5)
  const figures: Figure[] = []
  for (const [role, managers, managerStatus] of [
    ['a worker', 1, undefined],
    ['a manager that does not lead', 3, 'Reachable'],
    ['the leader', 3, 'Leader'],
  ] as const) {
    const lab = await startWebSwarm(managers, { daemon: [daemon] })
    try {
      const tookMs: number[] = []
      for (let run = 0; run < runs; run++) {
        // The cuts are spread over the time between two heartbeats.
        await sleep(heartbeatGapMs * (1 + run / runs))
        const chosen = (await nodes(lab.host(1))).find(({ manager }) => manager === managerStatus)
        const lost = lab.hosts.find(({ name }) => managers > 1 && name === chosen?.hostname) ?? lab.host(3)
        tookMs.push(await measureReplacement(lab, lost))
        context.say(`dead-host: ${role}: ${Math.round(tookMs.at(-1) ?? 0)} ms`)
      }
      const common = {
        bench: 'dead-host',
        subject: `${role} is cut off, until its replica runs again`,
        unit: 'ms',
      } as const
      figures.push({ ...common, figure: 'median', skep: rounded(summarise(tookMs).median) })
      figures.push({ ...common, figure: 'slowest', skep: rounded(Math.max(...tookMs)) })
    } finally {
      // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
      await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
    }
  }
  return figures
}

async function measureReplacement(lab: Lab, lost: LabHost): Promise<number> {
  const others = lab.hosts.filter((host) => host !== lost)
  const listRunning = async (): Promise<string[]> => {
    const answers = await Promise.all(others.map((host) => host.api('GET', '/v1.45/containers/json')))
    return answers.flatMap(({ body }) => (JSON.parse(body) as { Id: string }[]).map(({ Id }) => Id))
  }
  const before = await listRunning()
  const startMs = performance.now()
  lost.cutOff()
  await eventually('the replica runs again', async () => (await listRunning()).some((id) => !before.includes(id)), {
    timeoutMs: 60_000,
    everyMs: 25,
  })
  const tookMs = performance.now() - startMs
  lost.heal()
  await spreadWeb(others[0] ?? lost)
  return tookMs
}
