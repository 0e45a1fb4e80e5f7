/*
 * A helper job is a service that skep manages for itself. It has the label of its stack, but is no member of it. The mark
 * is a label, because tasks and clients keep labels. No user can set one.
 */
import { oneOffServiceLabel } from './one-off.js'
import type { Annotations } from '../object.js'
import { PreStartLabel, removedMigrationLabel } from '../settings/own-labels.js'

/** They mark the command of `service run`, a `pre_start`, and a migration that runs on after its removal from a stack. */
export const helperJobLabels: readonly string[] = [oneOffServiceLabel, PreStartLabel.owner, removedMigrationLabel]

export function isHelperJob({ labels }: Pick<Annotations, 'labels'>): boolean {
  return helperJobLabels.some((label) => labels[label] !== undefined)
}

/** A user's spec without the marks that the service does not have already. */
export function withoutForgedMarks<T extends Annotations>(spec: T, present: Annotations | undefined): T {
  if (!isHelperJob(spec)) return spec
  const isForged = (label: string, value: string): boolean =>
    helperJobLabels.includes(label) && present?.labels[label] !== value
  return { ...spec, labels: Object.fromEntries(Object.entries(spec.labels).filter((entry) => !isForged(...entry))) }
}
