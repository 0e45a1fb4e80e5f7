import { formatTable } from '../../../scripts/markdown-table.js'
import { getOrCreate } from '#base/get-or-create.js'
import type { Figure } from '../report.js'
import { formatValue, joinBlocks } from './markdown.js'

const sizes = ['alone', 'at a tenth', 'at size']

/** The section of the page about the bench `size`, whose figures end in the name of a size. */
export function renderSizes(figures: readonly Figure[]): string {
  const rows = new Map<string, string[]>()
  for (const { subject, figure, unit, skep } of figures) {
    const column = sizes.findIndex((size) => figure.endsWith(`, ${size}`))
    if (column < 0) continue
    const title = `${subject}: ${figure.slice(0, figure.lastIndexOf(','))}`
    getOrCreate(rows, title, () => sizes.map(() => ''))[column] = formatValue(skep, unit)
  }
  if (rows.size === 0) return ''
  return joinBlocks(
    '## Larger swarms',
    'What one service costs beside many others. The update replaces one task at a time, without a monitoring period. CPU is that of the daemons. ' +
      'Rest is measured from 3 to 13 s after the other services were deployed or removed, so it includes the last of that work. ' +
      '[Simulated nodes](../advanced/large-swarms.md) run no containers, and only their manager is measured.',
    formatTable(
      ['', 'one service alone', 'a tenth of the size', 'full size'],
      [...rows].map(([title, cells]) => [title, ...cells]),
    ),
  )
}
