/*
 * A volume's own labels for copies and backups are on the disk that they protect, and go back in time with it. So each node
 * reports their changes, the store keeps the newest, and a node whose own are older takes them from there.
 */
import { backupLabelsOf, maxPauseLabel, type Labels } from './backup-labels.js'
import { withoutServiceSchedule } from '../upgrade/volume-labels.js'
import { copyLabelsOf } from './copy-labels.js'

export interface CopySettings {
  /** The volume's name. */
  name: string
  /** Empty once the user has ended the copies, or the volume has left the node. */
  labels: Record<string, string>
  /** By the node's clock. */
  changedMs: number
}

/** The most volumes of one node whose settings the store keeps. */
export const copySettingsMax = 300
const labelsLengthMax = 1_000

/** The labels that ask for a standby copy or for backups, and with them the limit of their pauses. */
export function selectCopySettings(labels: Labels = {}): Record<string, string> {
  const asking = { ...copyLabelsOf(labels), ...backupLabelsOf(withoutServiceSchedule(labels)) }
  const maxPause = Object.keys(asking).length > 0 ? labels[maxPauseLabel] : undefined
  return { ...asking, ...(maxPause !== undefined && { [maxPauseLabel]: maxPause }) }
}

/** Returns the newest settings of each volume. Beyond the limit, the ended ones go first, and then the oldest. */
export function mergeCopySettings(known: readonly CopySettings[], changed: readonly CopySettings[]): CopySettings[] {
  const all = [...known, ...changed].sort((a, b) => a.changedMs - b.changedMs)
  const rankOf = ({ labels }: CopySettings): number => Math.min(1, Object.keys(labels).length)
  return [...new Map(all.map((one) => [one.name, one])).values()]
    .filter(({ name, labels }) => JSON.stringify([name, labels]).length <= labelsLengthMax)
    .sort((a, b) => rankOf(a) - rankOf(b) || a.changedMs - b.changedMs || (a.name < b.name ? -1 : 1))
    .slice(-copySettingsMax)
}
