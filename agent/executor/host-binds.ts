import { mountSpec, type MountSpec } from '#model/containers/container-spec.js'
import { findNewPath, isTimeZoneFile } from '#model/data/new-paths.js'
import { cleanPath } from '#model/data/task-data.js'
import { isOneOff } from '#model/jobs/one-off.js'
import { PreStartLabel } from '#model/settings/own-labels.js'
import type { Task } from '#model/task.js'

export interface HostBinds {
  exists(path: string): Promise<boolean>
}

const creating = mountSpec.fromJson({ BindOptions: { CreateMountpoint: true } }, '').bind

/** The task with the binds that a stack of `skep deploy` gets on this node. */
export async function withHostBinds(task: Task, host: HostBinds | undefined): Promise<Task> {
  const { container } = task.spec
  if (!host || !container || !hasDefaultBinds(task)) return task
  const mounts = await Promise.all(container.mounts.map((mount) => resolveBind(task, mount, host)))
  return { ...task, spec: { ...task.spec, container: { ...container, mounts: mounts.flat() } } }
}

/** Whether the task's binds mean what they do in a stack of `skep deploy`. */
export const hasDefaultBinds = (task: Task): boolean =>
  Boolean(task.hasDefaults || task.newPaths) || runsForService(task)

/** A `pre_start` and a one-off command have the mounts of their service, but not its defaults. */
const runsForService = ({ serviceAnnotations }: Task): boolean =>
  PreStartLabel.owner in serviceAnnotations.labels || isOneOff(serviceAnnotations)

async function resolveBind(task: Task, mount: MountSpec, host: HostBinds): Promise<MountSpec[]> {
  if (mount.type !== 'bind') return [mount]
  const path = cleanPath(mount.source)
  // This needs no mark, which a restored service would lack.
  if (isTimeZoneFile(path)) return (await host.exists(path)) ? [mount] : []
  const found = findNewPath(task, path)
  if (!found || !creating) return [mount]
  // The new directory would also bring back the one above it, empty.
  if (found.within !== '' && !(await host.exists(found.within))) return [mount]
  return [{ ...mount, bind: { ...creating, ...mount.bind, createMountpoint: true } }]
}
