/**
 * Docker gives each new task empty anonymous volumes. To start a task there on moved files, its service mounts them by
 * name. Such a name tells that the mount is the migration's, and whether the owner's spec has an anonymous mount there.
 */
import { createHash } from 'node:crypto'
import { posix } from 'node:path'
import type { Mount } from '#model/engine-api/container.js'
import type { Service } from './services.js'

type Spec = Service['Spec']

const slotTemplate = '{{.Task.Slot}}'
/** `shop_cache.anonymous-3fa9c1d2e4b5.1`: the service, who declares the volume, a digest, and the slot if there is one. */
const carriedName = /^(.+\.(anonymous|image)-[0-9a-f]{12})(\.(?:\d+|\{\{\.Task\.Slot\}\}))?$/

/** The part of a carried volume's name that all slots share. Undefined for any other name. */
export const stemOf = (name: string): string | undefined => carriedName.exec(name)?.[1]

/** `sources` are the present names of the volumes at that path. `spec` is the owner's. */
export function newStem(spec: Spec, path: string, sources: readonly string[]): string {
  const kind = mountsIn(spec).some((mount) => isAt(mount, path)) ? 'anonymous' : 'image'
  const digest = createHash('sha256').update(JSON.stringify([path, sources.toSorted()]))
  return `${spec.Name}.${kind}-${digest.digest('hex').slice(0, 12)}`
}

/** The spec with these carried volumes and no others. Each path needs only one slot's volume. */
export function withCarriedMounts(spec: Spec, volumes: readonly { Path: string; Name: string }[]): Spec {
  if (volumes.length === 0 && !mountsIn(spec).some(({ Source = '' }) => stemOf(Source))) return spec
  const mounts = mountsIn(spec).flatMap((mount): Mount[] => {
    const { Source: source = '', ...anonymous } = mount
    const kind = carriedName.exec(source)?.[2]
    return kind === undefined ? [mount] : kind === 'anonymous' ? [anonymous] : []
  })
  for (const { Path: path, Name: name } of volumes) {
    const Source = name.replace(/\.\d+$/, `.${slotTemplate}`)
    const at = mounts.findIndex((mount) => isAt(mount, path))
    if (at < 0) mounts.push({ Type: 'volume', Source, Target: path })
    else if (!mounts[at]?.Source) mounts[at] = { ...mounts[at], Source }
  }
  const { Mounts: _, ...container } = spec.TaskTemplate?.ContainerSpec ?? {}
  const ContainerSpec = { ...container, ...(mounts.length > 0 && { Mounts: mounts }) }
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } }
}

export function listCarriedMounts(spec: Spec): { Path: string; Name: string }[] {
  return mountsIn(spec).flatMap(({ Source = '', Target = '' }) =>
    stemOf(Source) ? { Path: posix.resolve('/', Target), Name: Source } : [],
  )
}

const mountsIn = (spec: Spec): Mount[] => spec.TaskTemplate?.ContainerSpec?.Mounts ?? []
const isAt = ({ Target = '' }: Mount, path: string): boolean => posix.resolve('/', Target) === path
