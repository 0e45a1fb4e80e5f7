/*
 * Compose hands the volume of an image's `VOLUME` on to the next container, but each task gets a new one. So the defaults of
 * `skep deploy` give it a name where its data is clearly meant to last.
 */
import { mountSpec, type MountSpec } from '../containers/container-spec.js'
import { UpdateOrder, type ServiceSpec } from '../service.js'
import { atLargestScale } from '../services/autoscale.js'
import { stackLabel } from '../stacks/stack.js'
import { isDatabaseRoot, runsDatabaseServer } from './databases.js'
import { isLocalVolumeMount, slotCountOf } from './local-volumes.js'
import { cleanPath, findUncoveredPaths, keepsData } from './task-data.js'

const mountsOf = (spec: ServiceSpec | undefined): readonly MountSpec[] => spec?.task.container?.mounts ?? []
const isWithin = (path: string, parent: string): boolean => `${cleanPath(path)}/`.startsWith(`${cleanPath(parent)}/`)
const nameVolume = ({ name }: ServiceSpec, path: string): string => `${name}${path}`.replaceAll(/[^\w.-]/g, '-')

/** Adds the mounts to a spec from a stack's file. `present` is the spec that the service has, unless it is new. */
export function withDefaultVolumes(spec: ServiceSpec, present: ServiceSpec | undefined): ServiceSpec {
  const { container } = spec.task
  const image = spec.defaults?.image ?? present?.defaults?.image
  // Replicas would share the volume.
  if (!container || !image || !keepsData(spec) || (slotCountOf(atLargestScale(spec)) ?? Infinity) > 1) return spec

  const isServer = runsDatabaseServer(spec, image)
  const needsName = (path: string): boolean => {
    const old = mountsOf(present).find(({ target }) => cleanPath(target) === path)
    if (old?.source === nameVolume(spec, path)) return true
    const isDatabase = isServer && isDatabaseRoot(spec, path) && !storesElsewhere(spec, path) && !isCache(spec, path)
    // A new mount would restart the task, and hide the files that it has at this path.
    if (present && !old) return isDatabase && present.defaults?.image?.volumes.map(cleanPath).includes(path) === false
    return isDatabase || isBelowVolume(spec, path)
  }

  const targets = container.mounts.map(({ target }) => target)
  const VolumeOptions = { Labels: { [stackLabel]: spec.labels[stackLabel] ?? '' } }
  const added = findUncoveredPaths(image.volumes, targets)
    .filter(needsName)
    .map((Target) =>
      mountSpec.fromJson({ Type: 'volume', Source: nameVolume(spec, Target), Target, VolumeOptions }, ''),
    )
  return { ...spec, task: { ...spec.task, container: { ...container, mounts: [...container.mounts, ...added] } } }
}

/** A named volume would tie Redis to its node in vain if it saves nothing, or starts beside its predecessor. */
function isCache({ task, update, rollback }: ServiceSpec, path: string): boolean {
  if (path !== '/data') return false
  const line = (task.container?.args ?? []).map((word) => word || '""').join(' ')
  const savesNothing = /--save (""|'')/.test(line) && !/--appendonly yes/.test(line)
  return savesNothing || [update?.order, rollback?.order].includes(UpdateOrder.startFirst)
}

function isBelowVolume(spec: ServiceSpec, path: string): boolean {
  return mountsOf(spec).some(
    (mount) => mount.source !== '' && isLocalVolumeMount(mount) && !mount.readOnly && isWithin(path, mount.target),
  )
}

/** Whether the database has a mount below the path, or was told to keep its files outside it. */
function storesElsewhere(spec: ServiceSpec, path: string): boolean {
  const { env = [], args = [] } = spec.task.container ?? {}
  const chosen = [...env, ...args].flatMap((word) => /^(?:PGDATA|--datadir|--dbpath)=(.+)/.exec(word)?.[1] ?? [])
  return (
    chosen.some((directory) => !isWithin(directory, path)) ||
    mountsOf(spec).some(({ target, readOnly }) => !readOnly && isWithin(target, path))
  )
}
