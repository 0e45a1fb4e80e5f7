/* Leads the mounts in the original's file to the data of its copy. */
import type { MountSpec } from '#model/containers/container-spec.js'
import { partWithin } from '#model/data/directory-move.js'
import { cleanPath } from '#model/data/task-data.js'
import type { ServiceSpec } from '#model/service.js'
import { projectPathsOf } from '#model/stacks/project-paths.js'
import type { CopiedMount } from '#model/stacks/stack-seal.js'
import { isAnonymousName } from '#model/stacks/takeover.js'
import { asOriginal, identifySource, listSpellings, withoutPrefix, type Copy } from './lineage.js'

/** The copy's mount for the same data. Undefined if the original did not have that data when it was copied. */
export function findCopiedMount(copy: Copy, mount: MountSpec, spec: ServiceSpec): MountSpec | undefined {
  if (mount.type !== 'volume' && mount.type !== 'bind') return undefined
  const source = identifySource(mount, asOriginal(copy, spec))
  const subpath = mount.volume?.subpath ?? ''
  const mountAt = ({ copy: found }: CopiedMount, part: string): MountSpec => ({
    ...found,
    target: mount.target,
    readOnly: mount.readOnly,
    ...(found.volume && { volume: { ...found.volume, subpath: part } }),
  })
  // Another clone of the project binds the same data by another absolute path.
  const projectPath = mount.type === 'bind' ? projectPathsOf(spec.labels).get(cleanPath(mount.target)) : undefined
  const alike = [
    ...listSpellings(copy, source).map((name) => copy.mounts.filter((one) => one.source === name)),
    copy.mounts.filter((one) => one.projectPath === projectPath),
  ].find(({ length }) => length > 0)
  const service = withoutPrefix(copy, spec.name)
  const same = alike?.find((one) => one.service === service && one.copy.target === mount.target) ?? alike?.[0]
  if (same) return mountAt(same, same.subpath === subpath ? (same.copy.volume?.subpath ?? '') : subpath)
  for (const outer of copy.mounts.toSorted((a, b) => b.source.length - a.source.length)) {
    const part = outer.subpath === '' ? partWithin(outer.source, source) : undefined
    if (part) return mountAt(outer, [outer.copy.volume?.subpath, part, subpath].filter(Boolean).join('/'))
  }
  return undefined
}

/**
 * Replaces the mounts of the original's data. It also adds the anonymous volumes that the original has inherited from a
 * Compose project, because no file names those.
 */
export function withCopiedMounts(copy: Copy, spec: ServiceSpec): ServiceSpec {
  const { container } = spec.task
  if (!container) return spec
  const isCopied = ({ source }: MountSpec): boolean => copy.mounts.some((one) => one.copy.source === source)
  let mounts = container.mounts.map((one) => (isCopied(one) ? one : (findCopiedMount(copy, one, spec) ?? one)))
  for (const { service, source, copy: inherited } of copy.mounts) {
    if (!isAnonymousName(source) || service !== withoutPrefix(copy, spec.name)) continue
    const written = mounts.find(({ target }) => cleanPath(target) === cleanPath(inherited.target))
    if (!written || (written.type === 'volume' && written.source === ''))
      mounts = [...mounts.filter((one) => one !== written), inherited]
  }
  return { ...spec, task: { ...spec.task, container: { ...container, mounts } } }
}
