import type { StackBackup, StackDescription } from '../backups/stack-backup.js'
import type { StackRemoval, StackSnapshot } from '../backups/stack-snapshot.js'
import type { Converters } from './converter.js'
import { withValidTaskNameservers } from './nameservers.js'
import { withKind } from './restore-flags.js'

type UpgradeRow = <Row extends object>(table: string, row: Row) => Row

/**
 * The backups, snapshots and restores of stacks, which began with 0.5.0. The tables `stackBackup` and `backupDrill` have
 * only gained lists, which decode as empty, and fields whose absence has a meaning.
 */
export function backupRowsWith(upgradeRow: UpgradeRow): Converters {
  return {
    stackRestore: withKind,
    stackSnapshot: (snapshot: StackSnapshot) => upgradeSnapshot(snapshot, upgradeRow),
    stackDescription: (description: StackDescription) => withTodaysSpecs(withGaps(description)),
    catalogRecord: withGaps<StackBackup>,
  }
}

/** 0.5.0 did not say what a partial backup lacks. It wrote one only if replicas could not be saved. */
function withGaps<Backup extends Pick<StackBackup, 'isPartial' | 'gaps'>>(backup: Backup): Backup {
  return backup.isPartial && !backup.gaps ? { ...backup, gaps: [{ name: 'some replicas' }] } : backup
}

/** The specs may be much older than their backup. */
function withTodaysSpecs(description: StackDescription): StackDescription {
  const { objects } = description
  const services = objects.services.map(withValidTaskNameservers)
  if (services.every((spec, at) => spec === objects.services[at])) return description
  return { ...description, objects: { ...objects, services } }
}

/** A snapshot has a description, and that of a removal has rows of other tables too. They come back with it. */
function upgradeSnapshot(snapshot: StackSnapshot, upgradeRow: UpgradeRow): StackSnapshot {
  const description = upgradeRow('stackDescription', snapshot.description)
  const removal = snapshot.removal && upgradeRemoval(snapshot.removal, upgradeRow)
  if (description === snapshot.description && removal === snapshot.removal) return snapshot
  return { ...snapshot, description, ...(removal && { removal }) }
}

function upgradeRemoval(removal: StackRemoval, upgradeRow: UpgradeRow): StackRemoval {
  const record = removal.record && upgradeRow('stack', removal.record)
  const settings = removal.settings && upgradeRow('stackGrants', removal.settings)
  const source = removal.source && upgradeRow('stackSource', removal.source)
  if (record === removal.record && settings === removal.settings && source === removal.source) return removal
  return { ...removal, ...(record && { record }), ...(settings && { settings }), ...(source && { source }) }
}
