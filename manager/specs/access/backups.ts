import { backupLabelsOf, mountsWithBackups, withoutBackupLabels } from '#model/data/backup-labels.js'
import { withoutCopyLabels } from '#model/data/copy-labels.js'
import { patternOfTemplate } from '#model/access/grant.js'
import { deepEqual } from '#model/schema/equality.js'
import type { ServiceSpec, TaskSpec } from '#model/service.js'
import { mountSource } from './references.js'
import type { Need, Rule } from './rules.js'

/**
 * A backup reads a task's volumes without starting it, so its node checks that all of them are the stack's. Where that
 * check would fail, the volume needs a grant.
 */
export const backedUpVolumes: Rule<TaskSpec> = (task, context) => {
  const backedUp = mountsWithBackups(task)
  if (backedUp.length === 0) return []
  const written = (task.container?.mounts ?? []).filter(({ type, readOnly }) => type === 'volume' && !readOnly)
  if (written.every((mount) => mountSource(mount, context).length === 0)) return []
  return backedUp.flatMap(({ source }): Need[] => {
    const value = patternOfTemplate(source, context.name)
    return value ? [{ kind: 'volume', value }] : []
  })
}

/** Whether the spec asks for a backup that the stored one does not have in this form. */
export function changesBackups(spec: ServiceSpec, stored: ServiceSpec | undefined): boolean {
  const backupsOf = ({ task }: ServiceSpec): unknown[] =>
    mountsWithBackups(task).map(({ source, volume }) => [source, backupLabelsOf(volume?.labels)])
  const known = stored ? backupsOf(stored) : []
  return backupsOf(spec).some((backup) => !known.some((one) => deepEqual(one, backup)))
}

/** The task without its backups and standby copies. They are its service's, and give a shell in the task nothing. */
export function withoutSchedules(task: TaskSpec): TaskSpec {
  if (!task.container) return task
  const mounts = task.container.mounts.map((mount) => {
    const { volume } = mount
    return volume
      ? { ...mount, volume: { ...volume, labels: withoutCopyLabels(withoutBackupLabels(volume.labels)) } }
      : mount
  })
  return { ...task, container: { ...task.container, mounts } }
}
