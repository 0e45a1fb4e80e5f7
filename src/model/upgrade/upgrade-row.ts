/*
 * The one place that knows what earlier releases have stored. Every row passes through it where it is decoded: from the
 * Raft log, a snapshot, a backup or a leader's message. The log is replicated and backups are kept for months, so a
 * migration at start would not do.
 *
 * A converter is pure, and returns a row of today as it is. The release before this one must read its result correctly,
 * because the two share a log during an upgrade.
 */
import { backupRowsWith } from './backup-rows.js'
import type { Converters } from './converter.js'
import { dataRows } from './data-rows.js'
import { failureRows } from './failures.js'
import { pendingPortRows } from './pending-ports.js'
import { stackRows } from './stack-rows.js'
import { swarmRows } from './swarm-rows.js'

const converters: Converters = { ...swarmRows, ...stackRows, ...dataRows, ...backupRowsWith(upgradeRow) }

/**
 * `table` is one of the store, `stackDescription` or `catalogRecord` for the records of a repository, or `networkService`
 * for a row of a network's table.
 */
export function upgradeRow<Row extends object>(table: string, row: Row): Row {
  // Failures and specs are in the tables of several areas.
  const withFailures = failureRows[table]?.(row as never) ?? row
  const upgraded = converters[table]?.(withFailures as never) ?? withFailures
  return (pendingPortRows[table]?.(upgraded as never) ?? upgraded) as Row
}
