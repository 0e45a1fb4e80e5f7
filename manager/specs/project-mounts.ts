/*
 * Docker's client sends each path of a project as a bind of the client's own absolute path. A file, or
 * an earlier revision, may also still bind a directory that has become a volume. Neither must lead a task away from its data.
 */
import type { MountSpec } from '#model/containers/container-spec.js'
import { boundPathOfMount } from '#model/data/bound-paths.js'
import { partOfMount } from '#model/data/directory-move.js'
import { cleanPath } from '#model/data/task-data.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import { findShippedFilesOf } from '#model/images/shipped-volume.js'
import type { ServiceSpec } from '#model/service.js'
import {
  mayBeInClone,
  projectPathsLabel,
  projectPathsOf,
  projectPathsText,
  replacedPathLabel,
} from '#model/stacks/project-paths.js'
import { stackLabel } from '#model/stacks/stack.js'
import { listPastMounts, type PastMount } from '../data/rules/past-mounts.js'
import { matchesPlacement } from '../orchestrator/rules/placement.js'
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
  const past = listPastMounts(view, stack).filter(({ mount }) => mount.type === 'volume' && findHolder(view, mount))
  const present = deployed.find(({ name }) => name === spec.name)
  const known = [
    ...deployed.flatMap((one) => mountsOf(one).map((mount) => ({ serviceName: one.name, mount }))),
    ...past,
  ]
    .filter(({ serviceName, mount }) => mount.volume && (serviceName === spec.name || canReach(view, spec, mount)))
    .map(({ mount }) => mount)
  const isUndecided = source === 'file' && !(projectPathsLabel in spec.labels)
  const decided = source === 'file' ? projectPathsOf(spec.labels) : undefined
  const kept = container.mounts.flatMap((mount): Kept[] => {
    if (decided?.has(cleanPath(mount.target))) return [{ mount }]
    const ofProject = isUndecided && mount.type === 'bind' ? findProjectMounts(deployed, spec, mount) : undefined
    if (ofProject) return ofProject
    // It has a directory of this path on another node, or a user has gone back to the directory by hand.
    const old = present && mountAt(present, cleanPath(mount.target))
    if (old && boundPathOfMount(old) === boundPathOfMount(mount)) return [{ mount }]
    const ofPast = isUndecided && mount.type === 'bind' ? findPastVolume(past, spec, mount) : undefined
    return [ofPast ?? findReplacement(known, spec, mount) ?? { mount }]
  })
  const paths = new Map(kept.flatMap(({ mount, written }) => (written ? [[cleanPath(mount.target), written]] : [])))
  const labels = { ...spec.labels, ...(paths.size > 0 && { [projectPathsLabel]: projectPathsText(paths) }) }
  const mounts = kept.map(({ mount }) => mount)
  return {
    spec: { ...spec, labels, task: { ...spec.task, container: { ...container, mounts } } },
    warnings: kept.flatMap(({ warning }) => warning ?? []),
  }
}

/** Finds the stack's mounts for the project's path that the bind stands for, and for the project's paths below it. */
function findProjectMounts(deployed: readonly ServiceSpec[], spec: ServiceSpec, bind: MountSpec): Kept[] | undefined {
  const target = cleanPath(bind.target)
  const own = deployed.filter((one) => one.name === spec.name && mountAt(one, target))
  for (const other of own.length > 0 ? own : deployed) {
    const paths = projectPathsOf(other.labels)
    const [written, old] = [paths.get(target), mountAt(other, target)]
    if (written === undefined || !old || !mayBeInClone(bind.source, written)) continue
    if (old.type === 'bind' && old.source === bind.source) return [{ mount: bind, written }]
    const filesOf = (volume: MountSpec): Kept[] => {
      const mount = findShippedFilesOf(mountsOf(other), volume)
      return mount ? [{ mount }] : []
    }
    const inner = [...paths].flatMap(([below, path]): Kept[] => {
      const mount = below.startsWith(`${target}/`) && !mountAt(spec, below) && mountAt(other, below)
      return mount && path.startsWith(`${written}/`) ? [{ mount, written: path }, ...filesOf(mount)] : []
    })
    const what =
      old.type === 'image' || filesOf(old).length > 0
        ? `the files of ${written} that were shipped last, because this client cannot ship any`
        : `${old.type === 'volume' ? 'the volume ' : ''}${old.source} for ${written}`
    const warning = describeKept(spec, bind, what)
    const mount = old.type === 'image' ? old : { ...old, readOnly: bind.readOnly }
    return [{ mount, written, warning }, ...filesOf(old), ...inner]
  }
  return undefined
}

/** The volume that a removed service had for the project's path. The directory may have been copied into it long ago. */
function findPastVolume(past: readonly PastMount[], spec: ServiceSpec, bind: MountSpec): Kept | undefined {
  const alike = past.filter(
    ({ mount, written }) =>
      written !== undefined && cleanPath(mount.target) === cleanPath(bind.target) && mayBeInClone(bind.source, written),
  )
  const { mount, written } = alike.find(({ serviceName }) => serviceName === spec.name) ?? alike[0] ?? {}
  if (!mount || written === undefined) return undefined
  const warning = describeKept(spec, bind, `the volume ${mount.source} for ${written}`)
  return { mount: { ...mount, readOnly: bind.readOnly }, written, warning }
}

function describeKept({ name }: ServiceSpec, bind: MountSpec, what: string): string {
  return `service ${name} does not bind ${bind.source}, and keeps ${what}. To change that, run "skep deploy" in the project`
}

/** The mount of the volume into which the bound directory, or one above it, was turned. */
function findReplacement(known: readonly MountSpec[], spec: ServiceSpec, mount: MountSpec): Kept | undefined {
  for (const { volume, ...old } of known) {
    const directory = volume?.labels[replacedPathLabel]
    const part = directory?.startsWith('/') ? partOfMount(cleanPath(directory), mount) : undefined
    if (!volume || part === undefined) continue
    const labels = { ...volume.labels, ...(part !== '' && { [replacedPathLabel]: boundPathOfMount(mount) ?? '' }) }
    const subpath = [volume.subpath, part].filter(Boolean).join('/')
    return {
      mount: { ...old, target: mount.target, readOnly: mount.readOnly, volume: { ...volume, labels, subpath } },
      warning: `service ${spec.name} keeps the volume ${old.source} at ${mount.target}, which has replaced the directory ${directory}. Changes in that directory do not reach the service`,
    }
  }
  return undefined
}

/** The node that has the volume, which may have been removed. Undefined once a user has removed the volume. */
function findHolder(view: ReadTx, { source }: MountSpec): string | undefined {
  return view.byIdPrefix('volumeLocation', volumeLocationId(source), 1)[0]?.nodeId
}

/** A service that is constrained to other nodes means their directories. */
function canReach(view: ReadTx, { task }: ServiceSpec, mount: MountSpec): boolean {
  const node = view.get('node', findHolder(view, mount) ?? '')
  return !node || matchesPlacement(task.placement, node)
}

const mountsOf = ({ task }: ServiceSpec): readonly MountSpec[] => task.container?.mounts ?? []

function mountAt(spec: ServiceSpec, target: string): MountSpec | undefined {
  return mountsOf(spec).find((mount) => cleanPath(mount.target) === target)
}
