import { invalid } from '#base/errors.js'
import type { Labels } from './backup-labels.js'
import { CopyLabel } from './copy-labels.js'
import type { TaskSpec } from '../service.js'
import { refusesFence } from '../services/stop-on-disconnect.js'

const label = `${CopyLabel.promote}=auto`

const isAutomatic = (labels: Labels | undefined): boolean => labels?.[CopyLabel.promote] === 'auto'

/** Whether a mount asks that the standby copy is promoted by itself. That holds for all volumes of the task. */
export function asksForAutoPromotion({ container }: TaskSpec): boolean {
  return (container?.mounts ?? []).some(({ volume }) => isAutomatic(volume?.labels))
}

/** Whether a mount asks that its standby copy waits for a command, and none asks otherwise. */
export function asksForManualPromotion(task: TaskSpec): boolean {
  const mounts = task.container?.mounts ?? []
  return mounts.some(({ volume }) => volume?.labels[CopyLabel.promote] === 'manual') && !asksForAutoPromotion(task)
}

/** Throws `invalid` if the task could go on writing on a node that is cut off, after its copy was promoted. */
export function checkAutoPromotion(task: TaskSpec): void {
  if (asksForAutoPromotion(task) && refusesFence(task))
    throw invalid(
      `the volume label ${label} does not go with --stop-on-disconnect 0, because a node that is cut off would go on writing: remove one of the two`,
    )
}

/** Throws `invalid` for the label on a volume itself, where it would have no effect. */
export function refuseAutoPromotion(volume: string, labels: Labels | undefined): void {
  if (isAutomatic(labels)) throw invalid(`volume ${volume}: the label ${label} belongs into the --mount of a service`)
}
