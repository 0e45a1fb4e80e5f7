import { formatTable } from '../../../scripts/markdown-table.js'
import { blockedPackets } from '../peers/steps.js'
import { compare, type Comparison } from '../report.js'
import { formatFactor, formatList, formatValue, isWorse, joinBlocks, titleOf } from './markdown.js'
import type { PageRun } from './page-run.js'

const peerNames = ['Swarm', 'Nomad', 'Kubernetes']
/** The rows of a table are sorted by these figures. */
const figureOrder = ['time', 'memory', 'CPU', 'anonymous memory', 'CPU time']
/** The start is left out, because another benchmark has Swarm ahead there. */
const headlines =
  /^(0 to \d+ replicas|replace all \d+ replicas|restart a killed replica|at rest with [1-9]\d* replicas, memory)$/

const changes = [
  [
    'skep, Swarm',
    'Restart delay 0 instead of 5 s. All replicas are updated at once. The image is named by its id. Default bridge, no published port.',
  ],
  [
    'Nomad',
    'One agent as server and client, with the Docker driver. Restart delay 0 instead of 15 s, `min_healthy_time` 0 instead of 10 s, all replicas at once. ' +
      'A task reserves 20 MHz and 64 MB. No cloud fingerprints, Consul, Vault or update check.',
  ],
  [
    'Kubernetes',
    'All replicas may be unavailable, with `maxSurge` 0. No kube-proxy, DNS or RBAC, and certificates made beforehand. A CNI bridge without masquerading, ' +
      'busybox as the sandbox image, no negative OOM scores.',
  ],
]

const causes = [
  '**This Kubernetes is not k3s.** The benchmark starts six upstream programs, each in its own process, so its memory says little about k3s. ' +
    'The default rate limits apply, and kubelet takes up to a second to notice that a container has died.',
  "If Nomad's server refuses the first registration of its client, the start takes 15 to 30 s longer. Nomad's memory includes two log " +
    'processes for each task. Its licence, the BUSL, is not open source.',
  'The figures include the container runtime, which favours skep: its crun is faster than the runc of the others.',
]

/** The section of the page about the bench `peers`. */
export function renderOrchestrators(run: PageRun): string {
  return joinBlocks(
    '## Beside Swarm, Nomad and Kubernetes',
    'Each system runs the same web server on one host. A step ends when a client outside has got the expected page from every replica. CPU is that of the whole ' +
      'system: at rest as a share of one core, and for a step until 6 s after it. Memory is the PSS of all processes but the replicas. The best figure is bold.',
    renderTable(run, rowsOf(run), peerNames),
    describeBlocked(run),
    formatTable(['system', 'changes from the defaults'], changes),
    formatList(causes),
  )
}

/** The losses in that section's table, without repeating its figures. */
export function listOrchestratorLosses(run: PageRun): string[] {
  return rowsOf(run).flatMap((row) => {
    const winners = [...row.peers].flatMap(([name, value]) =>
      value !== undefined && isWorse(row.skep, value, row.unit) ? [`${formatFactor(row.skep, value)} ${name}'s`] : [],
    )
    return winners.length > 0 ? [`${titleOf(row)}: ${winners.join(', ')}`] : []
  })
}

/** The part of the README between its markers. */
export function renderReadmeTable(run: PageRun): string {
  const { machine, versions } = run
  return joinBlocks(
    renderTable(
      run,
      rowsOf(run).filter((row) => headlines.test(titleOf(row))),
      ['Swarm'],
    ),
    `Measured in one run on one host with ${machine.cores} cores, beside Docker ${versions['Docker']}. ` +
      '[Performance](docs/reference/performance.md) has the method, Nomad and Kubernetes, and every figure in which skep loses.',
  )
}

function comparisonsOf({ results }: PageRun): Comparison[] {
  return compare(results['peers']?.figures ?? [], '')
}

function rowsOf(run: PageRun): Comparison[] {
  return figureOrder.flatMap((name) => comparisonsOf(run).filter(({ figure }) => figure === name))
}

function renderTable(run: PageRun, comparisons: readonly Comparison[], peers: readonly string[]): string {
  const rows = comparisons.map((row) => {
    const values = [row.skep, ...peers.map((name) => row.peers.get(name))]
    const cells = values.map((value) => {
      if (value === undefined) return 'failed'
      const isBest = values.every((other) => other === undefined || !isWorse(value, other, row.unit))
      return isBest ? `**${formatValue(value, row.unit)}**` : formatValue(value, row.unit)
    })
    return [titleOf(row), ...cells]
  })
  const isComplete = run.results['peers']?.failures.length === 0
  return joinBlocks(
    rows.length > 0 ? formatTable(['', 'skep', ...peers], rows) : '',
    isComplete ? '' : '**The benchmark has not measured all systems in all steps.**',
  )
}

function describeBlocked(run: PageRun): string {
  const row = comparisonsOf(run).find(({ figure }) => figure === blockedPackets)
  if (!row) return ''
  const senders = [['skep', row.skep] as const, ...row.peers].filter(([, count = 0]) => count > 0)
  if (senders.length === 0) return 'The benchmark drops all packets for other machines, and has counted none.'
  return `The benchmark has dropped packets for other machines: ${senders.map(([name, count]) => `${count} of ${name}`).join(', ')}.`
}
