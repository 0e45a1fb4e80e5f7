import type { MountSpec } from '../containers/container-spec.js'
import type { ServiceSpec, TaskSpec } from '../service.js'
import { replacedPathLabel } from '../stacks/project-paths.js'
import { stackLabel } from '../stacks/stack.js'
import { boundPathOfMount } from './bound-paths.js'
import { cleanPath } from './task-data.js'

/* A move that turns a directory of a node into a volume of that node. */

/** The path relative to the directory, which is empty for the directory itself. Undefined if it lies outside. */
export function partWithin(directory: string, path: string): string | undefined {
  return `${path}/`.startsWith(`${directory}/`) ? path.slice(directory.length + 1) : undefined
}

/** Whether the path is the directory, or lies below it. The name of a volume is only within itself. */
export const isWithin = (directory: string, path: string): boolean => partWithin(directory, path) !== undefined

/** The mount's source relative to the directory, as `partWithin` gives it. */
export function partOfMount(directory: string, mount: MountSpec): string | undefined {
  const path = boundPathOfMount(mount)
  const subpath = mount.type === 'volume' ? (mount.volume?.subpath ?? '') : ''
  return path === undefined ? undefined : partWithin(directory, cleanPath(`${path}/${subpath}`))
}

/** The parts of the directory that the spec binds. */
export function listBoundParts({ container }: TaskSpec, directory: string): string[] {
  return (container?.mounts ?? []).flatMap((mount) => partOfMount(directory, mount) ?? [])
}

/** The spec with the volume wherever it binds the directory or a path in it. `labels` are those of its service. */
export function withVolumeForDirectory(
  task: TaskSpec,
  { [stackLabel]: stack }: ServiceSpec['labels'],
  { directory, volume }: { directory: string; volume: string },
): TaskSpec {
  if (!task.container || listBoundParts(task, directory).length === 0) return task
  const mounts = task.container.mounts.map((mount): MountSpec => {
    const subpath = partOfMount(directory, mount)
    if (subpath === undefined) return mount
    const { target, readOnly, consistency } = mount
    const labels = {
      ...mount.volume?.labels,
      ...(stack !== undefined && { [stackLabel]: stack }),
      [replacedPathLabel]: boundPathOfMount(mount) ?? '',
    }
    // A bind mount never gets the files of the image.
    return { type: 'volume', source: volume, target, readOnly, consistency, volume: { noCopy: true, labels, subpath } }
  })
  return { ...task, container: { ...task.container, mounts } }
}

/** The spec with the volumes that have taken the place of its directories in `later`. */
export function withReplacedDirectories(task: TaskSpec, later: TaskSpec): TaskSpec {
  if (!task.container) return task
  const mounts = task.container.mounts.map((mount) => {
    const path = boundPathOfMount(mount)
    const replacesIt = ({ target, readOnly, volume }: MountSpec): boolean =>
      target === mount.target && readOnly === mount.readOnly && volume?.labels[replacedPathLabel] === path
    return (path !== undefined && later.container?.mounts.find(replacesIt)) || mount
  })
  return { ...task, container: { ...task.container, mounts } }
}

/** Whether a volume has taken the place of a directory at this path in the container. */
export function hasReplacedDirectory({ container }: TaskSpec, target: string): boolean {
  return (container?.mounts ?? []).some(
    (mount) => mount.volume?.labels[replacedPathLabel] !== undefined && cleanPath(mount.target) === target,
  )
}
