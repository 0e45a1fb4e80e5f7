/*
 * Docker's client and older skep commands send each path of a project as a bind of the client's own absolute path. A file, or
 * an earlier revision, may also still bind a directory that has become a volume. Neither must lead a task away from its data.
 */
import type { MountSpec } from '#model/containers/container-spec.js'
import { boundPathOfMount } from '#model/data/bound-paths.js'
import { cleanPath } from '#model/data/task-data.js'
import type { ServiceSpec } from '#model/service.js'
import {
  mayBeInClone,
  projectPathsLabel,
  projectPathsOf,
  projectPathsText,
  replacedPathLabel,
} from '#model/stacks/project-paths.js'
import { stackLabel } from '#model/stacks/stack.js'
import { membersOf } from '../stacks/rules/members.js'
import type { ReadTx } from '../store/store.js'

interface Kept {
  mount: MountSpec
  /** The project's path, unless the file has an absolute one. */
  written?: string
  warning?: string
}

/** The spec with the mounts that its stack has in place of its binds, and a warning for each of them. */
export function withProjectMounts(
  view: ReadTx,
  spec: ServiceSpec,
  source: 'file' | 'revision',
): { spec: ServiceSpec; warnings: string[] } {
  const { container } = spec.task
  const stack = spec.labels[stackLabel]
  if (!container || stack === undefined || !container.mounts.some(boundPathOfMount)) return { spec, warnings: [] }
  // The others stand in for a service that is new, or was renamed.
  const deployed = membersOf(view, stack, 'service')
    .map((service) => service.spec)
    .sort((a, b) => Number(b.name === spec.name) - Number(a.name === spec.name))
  const isUndecided = source === 'file' && !(projectPathsLabel in spec.labels)
  const decided = source === 'file' ? projectPathsOf(spec.labels) : undefined
  const kept = container.mounts.flatMap((mount): Kept[] => {
    if (decided?.has(cleanPath(mount.target))) return [{ mount }]
    const ofProject = isUndecided && mount.type === 'bind' ? findProjectMounts(deployed, spec, mount) : undefined
    return ofProject ?? [findReplacement(deployed, spec, mount) ?? { mount }]
  })
  const paths = new Map(kept.flatMap(({ mount, written }) => (written ? [[cleanPath(mount.target), written]] : [])))
  const labels = { ...spec.labels, ...(paths.size > 0 && { [projectPathsLabel]: projectPathsText(paths) }) }
  const mounts = kept.map(({ mount }) => mount)
  return {
    spec: { ...spec, labels, task: { ...spec.task, container: { ...container, mounts } } },
    warnings: kept.flatMap(({ warning }) => warning ?? []),
  }
}

/** What the stack mounts for the project's path that the bind stands for, and for the project's paths within that. */
function findProjectMounts(deployed: readonly ServiceSpec[], spec: ServiceSpec, bind: MountSpec): Kept[] | undefined {
  const target = cleanPath(bind.target)
  const own = deployed.filter((one) => one.name === spec.name && mountAt(one, target))
  for (const other of own.length > 0 ? own : deployed) {
    const paths = projectPathsOf(other.labels)
    const [written, old] = [paths.get(target), mountAt(other, target)]
    if (written === undefined || !old || !mayBeInClone(bind.source, written)) continue
    if (old.type === 'bind' && old.source === bind.source) return [{ mount: bind, written }]
    const inner = [...paths].flatMap(([below, path]): Kept[] => {
      const mount = below.startsWith(`${target}/`) && !mountAt(spec, below) && mountAt(other, below)
      return mount && path.startsWith(`${written}/`) ? [{ mount, written: path }] : []
    })
    const what =
      old.type === 'image'
        ? `the files of ${written} that were shipped last, because this client cannot ship any`
        : `${old.type === 'volume' ? 'the volume ' : ''}${old.source} for ${written}`
    const warning = `service ${spec.name} does not bind ${bind.source}, and keeps ${what}. To change that, run "skep deploy" in the project`
    return [{ mount: old.type === 'image' ? old : { ...old, readOnly: bind.readOnly }, written, warning }, ...inner]
  }
  return undefined
}

/** The mount of the volume into which the bound directory was turned. */
function findReplacement(deployed: readonly ServiceSpec[], spec: ServiceSpec, mount: MountSpec): Kept | undefined {
  const bound = boundPathOfMount(mount)
  const path = bound && cleanPath(bound)
  const old = path && deployed.flatMap(mountsOf).find(({ volume }) => volume?.labels[replacedPathLabel] === path)
  if (!old) return undefined
  return {
    mount: { ...old, target: mount.target, readOnly: mount.readOnly },
    warning: `service ${spec.name} keeps the volume ${old.source} at ${mount.target}, which has replaced the directory ${path}. Mount that volume in the file`,
  }
}

const mountsOf = ({ task }: ServiceSpec): readonly MountSpec[] => task.container?.mounts ?? []

function mountAt(spec: ServiceSpec, target: string): MountSpec | undefined {
  return mountsOf(spec).find((mount) => cleanPath(mount.target) === target)
}
