/** The volumes and names that a service inherits from the containers that it replaced, although its file lacks them. */
import { posix } from 'node:path'
import type { Mount } from '#model/engine-api/container.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { isAnonymousName, labelsOfInherited, projectLabel } from '#model/stacks/takeover.js'

export const cleanPath = (path: string): string => posix.resolve('/', path)

/** Mounts a volume of the project by its name, unless the file has something lasting or a tmpfs at that path. */
export function inheritVolume(spec: ServiceSpec, stack: string, volume: string, target: string): boolean {
  const container = spec.TaskTemplate?.ContainerSpec
  const written = container?.Mounts?.find(({ Target = '' }) => cleanPath(Target) === target)
  if (!container || (written && (written.Type !== 'volume' || written.Source))) return false
  const Labels = labelsOfInherited(stack)
  const mount: Mount = { ...written, Type: 'volume', Target: target, Source: volume }
  container.Mounts = [
    ...(container.Mounts ?? []).filter((one) => one !== written),
    { ...mount, VolumeOptions: { ...written?.VolumeOptions, Labels } },
  ]
  return true
}

/** Other programs may know a service by the names that Compose gave its containers, such as `blog-db-1`. */
export function inheritNames(spec: ServiceSpec, names: readonly string[]): void {
  const unify = (name: string): string => name.replaceAll('-', '_')
  const own = names.filter(
    (name) => unify(name).replace(/_\d+$/, '') === unify(spec.Name ?? '') && /[-_]\d+$/.test(name),
  )
  for (const network of spec.TaskTemplate?.Networks ?? [])
    if (network.Aliases?.length) network.Aliases = [...new Set([...network.Aliases, ...own])]
}

/** Gives the next spec of a service what the present one has inherited. Returns a warning for each volume that it loses. */
export function keepInherited(spec: ServiceSpec, { TaskTemplate: before }: ServiceSpec): string[] {
  inheritNames(spec, before?.Networks?.flatMap(({ Aliases = [] }) => Aliases) ?? [])
  return (before?.ContainerSpec?.Mounts ?? []).flatMap(
    ({ Source: volume = '', Target: target = '', VolumeOptions }) => {
      const stack = VolumeOptions?.Labels?.[projectLabel]
      if (stack === undefined || !isAnonymousName(volume)) return []
      if (spec.TaskTemplate?.ContainerSpec?.Mounts?.some(({ Source }) => Source === volume)) return []
      if ((spec.Mode?.Replicated?.Replicas ?? 1) > 1)
        return `The tasks of ${spec.Name} start with an empty ${target}, because only a single replica inherits anonymous volumes. Its data so far stays in the volume ${volume}`
      if (inheritVolume(spec, stack, volume, target)) return []
      return `${spec.Name} gets another mount at ${target}. Its data so far stays in the volume ${volume}: to go on with it, give the file's volume that name`
    },
  )
}
