import type { PortConfig } from '../service.js'

/**
 * Leaders of 0.5.0 and 0.6.0 send a node its private ports in `whole`, and in `ports` only what an agent of 0.4.0 may
 * open. Their agents store tasks in that form. They also read `ports` with `access`, so this release sends no `whole`.
 */
export function withWholePorts<Row extends { ports: PortConfig[] }>(
  row: Row & { whole?: { ports: PortConfig[] } },
): Row {
  if (!row.whole) return row
  const { whole, ...others } = row
  return { ...others, ports: whole.ports } as Row
}
