import { formatTable } from '../../../scripts/markdown-table.js'
import type { Figure } from '../report.js'
import { formatValue, joinBlocks } from './markdown.js'

export const failoverBenches = ['power-cut', 'copy-cost']

/** The section of the page about `x-failover`. */
export function renderFailover(figures: readonly Figure[]): string {
  if (figures.length === 0) return ''
  return joinBlocks(
    '## Failover',
    "The shop runs with `x-failover: true` on three managers, and gets an order every 200 ms. Its database's host loses power shortly before the next copy. " +
      "PostgreSQL serves four clients of pgbench that never rest. The cost is the transactions that are missing around the third to fifth copy, as a share of the periods that follow them. A longer period leaves more to copy, so it may grow further. The hosts share one ext4 disk and the CPUs, so the standby's work counts too.",
    formatTable(
      ['', 'skep'],
      figures.map(({ subject, figure, unit, skep }) => [`${subject}, ${figure}`, formatValue(skep, unit)]),
    ),
  )
}
