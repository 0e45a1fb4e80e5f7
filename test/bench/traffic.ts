import { setTimeout as sleep } from 'node:timers/promises'
import { ask, netnsOf, virtualIp } from '../e2e/networks/network-support.js'
import { converged, startSwarm } from '../lab/swarm.js'
import { eventually } from '../support/eventually.js'
import { CheckedService } from '../support/networks/checked-service.js'
import type { BenchContext } from './bench.js'
import type { Figure } from './report.js'
import { rounded, summarise } from './statistics.js'

/** Four for each task. With more, they would count as flapping. */
const switches = 12

/** The time from a changed answer of a traffic check with its defaults until all three nodes route by it. */
export async function benchTraffic(context: BenchContext, daemon: string): Promise<Figure[]> {
  const lab = await startSwarm({ hosts: 3, managers: 3, heartbeat: '1s', daemon: [daemon] })
  try {
    const manager = lab.host(1)
    await manager.skep('network', 'create', '-d', 'overlay', 'back')
    const db = new CheckedService(lab, 'db')
    await db.create('--network', 'back', '-p', '8080:80', '--traffic-check', 'http=80/ready,primary=true')
    await converged(manager, 'db', 3)
    const vip = await virtualIp(manager, 'db', 'back')
    const ways: [netns: string, address: string, port: number][] = []
    for (const host of lab.hosts)
      ways.push([(await netnsOf(host, 'db.')) ?? '', vip, 80], [lab.outside.netns, host.ipv4, 8080])
    let changes = 0
    const measure = async (change: () => void, isFollowed: (answer: string) => boolean): Promise<number> => {
      // The changes are spread over the time between two checks.
      await sleep(500 + ((changes++ * 37) % 300))
      const startMs = performance.now()
      change()
      for (const way of ways)
        await eventually('a node follows', async () => isFollowed(await ask(...way, '/')), { everyMs: 10 })
      return performance.now() - startMs
    }
    const tookMs = { passes: [] as number[], fails: [] as number[] }
    for (let run = 0; run < switches; run++) {
      const host = lab.host(1 + (run % 3))
      const [pass, fail] = [() => db.setPassing(host, true), () => db.setPassing(host, false)]
      tookMs.passes.push(await measure(pass, (answer) => answer === host.name))
      tookMs.fails.push(await measure(fail, (answer) => answer.includes('ECONNREFUSED')))
    }
    return Object.entries(tookMs).flatMap(([change, times]): Figure[] => {
      const common = { bench: 'traffic', subject: `a check ${change}, until all nodes follow`, unit: 'ms' } as const
      return [
        { ...common, figure: 'median', skep: rounded(summarise(times).median) },
        { ...common, figure: 'slowest', skep: rounded(Math.max(...times)) },
      ]
    })
  } finally {
    await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
  }
}
