import { formatValue } from '../page/markdown.js'
import type { BenchContext } from '../bench.js'
import type { Figure } from '../report.js'
import { measureBackups, measureIncremental, measureRestore } from './backups.js'
import { measureFailover } from './failover.js'
import { Results } from './results.js'
import { Shop, ShopData } from './shop.js'
import type { Release } from './small-host.js'
import { measureDeployments, measureRestart, measureSnapshots, measureStandby } from './snapshots.js'
import { Turn } from './turn.js'
import type { Workload } from './workload.js'

const parts = ['snapshots', 'deploy', 'restart', 'backups', 'incremental', 'failover', 'standby', 'restore']

export interface CopiesOptions {
  /** skep comes first. */
  releases: readonly Release[]
  hasRestic: boolean
  /** Parts and peers to leave out, at all sizes or at one: `standby`, `restic:10`. */
  without: readonly string[]
}

/** What snapshots, deployments, backups and standby copies cost on a small host, for each of these workloads. */
export async function benchCopies(
  context: BenchContext,
  bench: string,
  workloads: readonly Workload[],
  options: CopiesOptions,
): Promise<Figure[]> {
  const figures: Figure[] = []
  for (const workload of workloads) {
    const results = new Results(context, bench, workload.name)
    const startMs = performance.now()
    const sayTime = (what: string): void =>
      context.say(`${workload.name}: ${what} after ${formatValue(performance.now() - startMs, 'ms')}`)
    const wants = (name: string): boolean =>
      ![name, `${name}:${workload.size}`].some((one) => options.without.includes(one))
    await results.attempt('skep', 'the data', async () => {
      await using data = await ShopData.generate(workload)
      sayTime('generated')
      for (const release of options.releases.filter(({ name }) => wants(name))) {
        const hasRestic = options.hasRestic && wants('restic') && release.name === 'skep'
        const wanted = parts.filter(wants)
        await results.attempt(release.name, 'the bench', async () => {
          await using shop = await Shop.start(release, data)
          await using client = await workload.connect(shop.small.lab.outside, shop.small.host.ipv4)
          await client.start()
          await runParts(new Turn(release.name, shop, client, context, results), wanted, hasRestic)
        })
        sayTime(`${release.name} is done`)
      }
    })
    figures.push(...results.figures)
  }
  return figures
}

async function runParts(turn: Turn, wanted: readonly string[], hasRestic: boolean): Promise<void> {
  const run = async (part: string, measure: () => Promise<void>): Promise<void> => {
    if (wanted.includes(part)) await turn.attempt(part, measure)
  }
  await run('deploy', () => measureDeployments(turn, 'deployment without snapshots, silence'))
  await turn.shop.deploy({ hasSnapshots: true })
  await run('snapshots', () => measureSnapshots(turn))
  await run('deploy', () => measureDeployments(turn, 'deployment, silence'))
  await run('restart', () => measureRestart(turn))
  await run('backups', () => measureBackups(turn, { hasRestic }))
  if (turn.system === 'skep') await run('incremental', () => measureIncremental(turn, { hasRestic }))
  await run('standby', () => measureStandby(turn))
  // The part before fixes the period.
  if (turn.system === 'skep' && !wanted.includes('standby')) await run('failover', () => measureFailover(turn))
  if (wanted.includes('backups')) await run('restore', () => measureRestore(turn, { hasRestic }))
}
