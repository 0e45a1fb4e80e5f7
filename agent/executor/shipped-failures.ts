import { listSome } from '#base/list-some.js'
import { listShippedMounts, shownSourceOf } from '#model/images/shipped-image.js'
import { errorFields } from '#model/monitoring/failure-message.js'
import type { Task, TaskStatus } from '#model/task.js'

/**
 * Adds a likely cause to the failure of a program that Compose would have let write to a shipped path. Entrypoints that
 * change the owner of their configuration fail in that way too.
 */
export function withReadOnlyHint({ spec }: Task, status: TaskStatus): TaskStatus {
  const { failure } = status
  const paths = [
    ...new Set(listShippedMounts(spec).flatMap((one) => (one.image?.wasWritable ? shownSourceOf(one) : []))),
  ]
  if (paths.length === 0 || !failure || failure.detail || !['exited', 'unhealthy'].includes(failure.kind)) return status
  const detail = `the shipped ${listSome(paths)} ${paths.length > 1 ? 'are' : 'is'} read-only. If the program writes there, make the directory a volume with x-paths`
  return { ...status, ...errorFields({ ...failure, detail }) }
}
