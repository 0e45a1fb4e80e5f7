/* A copy remembers what it has in place of its original's objects and data, so that the original's file still fits it. */
import type { StackDescription } from '#model/backups/stack-backup.js'
import type { MountSpec } from '#model/containers/container-spec.js'
import { boundPathOfMount } from '#model/data/bound-paths.js'
import { cleanPath } from '#model/data/task-data.js'
import type { Annotations } from '#model/object.js'
import { projectPathsOf } from '#model/stacks/project-paths.js'
import type { CopiedMount, CopyLineage } from '#model/stacks/stack-seal.js'
import { shortName, stackLabel } from '#model/stacks/stack.js'
import { pinTemplate } from './names.js'
import { renameStack } from './rename-stack.js'

/** A sealed copy with its lineage. */
export interface Copy extends CopyLineage {
  stack: string
}

/** `inherited` is the original's own lineage, if it is a copy too. */
export function traceLineage(description: StackDescription, stack: string, inherited?: CopyLineage): CopyLineage {
  const { objects, names } = renameStack(description, stack)
  const mounts = description.objects.services.flatMap((spec, index) =>
    (spec.task.container?.mounts ?? []).flatMap((mount, at): CopiedMount[] => {
      const copy = objects.services[index]?.task.container?.mounts[at]
      if (copy?.type !== 'volume' || copy.source === '') return []
      const service = shortName(description.stack, spec.name)
      const projectPath = projectPathsOf(spec.labels).get(cleanPath(mount.target)) ?? ''
      return [{ service, source: identifySource(mount, spec), subpath: mount.volume?.subpath ?? '', projectPath, copy }]
    }),
  )
  const earlierNames = inherited?.names.flatMap((earlier) => {
    const next = names.find(({ kind, original }) => kind === earlier.kind && original === earlier.copy)
    return next ? { ...earlier, copy: next.copy } : []
  })
  const earlierMounts = inherited?.mounts.flatMap((earlier) => {
    const next = mounts.find(({ source }) => source === earlier.copy.source)
    return next ? { ...earlier, copy: { ...earlier.copy, source: next.copy.source } } : []
  })
  return {
    ancestors: [...(inherited?.ancestors ?? []), description.stack],
    names: [...(earlierNames ?? []), ...names],
    mounts: [...(earlierMounts ?? []), ...mounts],
  }
}

/** The host's path or the volume's name that a mount leads to. */
export function identifySource(mount: MountSpec, service: Annotations): string {
  const path = boundPathOfMount(mount)
  return path === undefined ? pinTemplate(mount.source, service) : cleanPath(pinTemplate(path, service))
}

/** A file gives `try_db` or `shop_db`, by the name under which it is read. This lists the name under each ancestor too. */
export function listSpellings(copy: Copy, name: string): string[] {
  const stack = findPrefix(copy, name, ['_', '-', '.'])
  return [name, ...(stack === undefined ? [] : copy.ancestors.map((one) => one + name.slice(stack.length)))]
}

/** `db` for `try_db` and for `shop_db`. */
export function withoutPrefix(copy: Copy, name: string): string {
  return shortName(findPrefix(copy, name, ['_']), name)
}

/** The service under the name that it has in the first original, which its templates and its data refer to. */
export function asOriginal<T extends Annotations>(copy: Copy, spec: T): T {
  const [first = ''] = copy.ancestors
  return {
    ...spec,
    name: `${first}_${withoutPrefix(copy, spec.name)}`,
    labels: { ...spec.labels, [stackLabel]: first },
  }
}

function findPrefix({ stack, ancestors }: Copy, name: string, separators: readonly string[]): string | undefined {
  return [stack, ...ancestors]
    .sort((a, b) => b.length - a.length)
    .find((one) => separators.some((separator) => name.startsWith(one + separator)))
}
