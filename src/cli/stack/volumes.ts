import { invalid } from '#base/errors.js'
import { own } from '#base/own.js'
import { parseBytes } from '#base/values.js'
import type { VolumeMount } from '#compose/mounts.js'
import type { Service, Volume } from '#compose/specification.js'
import type { Mount } from '#model/engine-api/container.js'
import { volumeGroup } from '#model/volume.js'
import { defined } from '../compose/defined.js'
import { externalName, scopedName, stackLabels } from './names.js'

/** The inputs for the mounts of a service. */
export interface VolumeScope {
  stack: string
  /** `volumes` of the file. */
  volumes: ReadonlyMap<string, Volume | null>
  services: Readonly<Record<string, Service>>
}

/** The mounts for a service's `volumes`, `volumes_from` and `tmpfs`. Throws `invalid`. */
export function mountsOf(key: string, service: Service, scope: VolumeScope): Mount[] {
  const { tmpfs = [] } = service
  return [
    ...volumesOf(key, service, scope.services).map((mount) => mountOf(key, mount, scope)),
    ...tmpfs.map(tmpfsMount),
  ]
}

/**
 * The volumes of a service with the volumes of the services in `volumes_from`, as if the file named them in both.
 * Throws `invalid` for a volume without a name, which belongs to one task.
 */
export function volumesOf(
  key: string,
  { volumes = [], volumes_from: others = [] }: Service,
  services: Readonly<Record<string, Service>>,
): VolumeMount[] {
  const found = new Map(volumes.map((mount) => [mount.target, mount]))
  for (const [name = '', access] of others.map((from) => from.split(':'))) {
    const other = name === 'container' ? {} : own(services, name)
    if (!other) throw invalid(`services.${key}.volumes_from: there is no service ${name}`)
    for (const mount of volumesOf(name, other, services)) {
      if (mount.type === 'volume' && mount.source === undefined)
        throw invalid(
          `services.${key}.volumes_from: the volume of ${name} at ${mount.target ?? ''} has no name, so each task has its own: name it in the top-level volumes`,
        )
      if (!found.has(mount.target)) found.set(mount.target, { ...mount, ...(access === 'ro' && { read_only: true }) })
    }
  }
  return [...found.values()]
}

function tmpfsMount(text: string): Mount {
  const [target = '', options = ''] = text.split(':')
  const size = /(?:^|,)size=([^,]+)/.exec(options)?.[1]
  if (size === undefined || size.endsWith('%')) return { Type: 'tmpfs', Target: target }
  const bytes = parseBytes(size)
  if (bytes === undefined) throw invalid(`invalid size of tmpfs ${text}: write it as 64m`)
  return { Type: 'tmpfs', Target: target, TmpfsOptions: { SizeBytes: bytes } }
}

function mountOf(key: string, mount: VolumeMount, scope: VolumeScope): Mount {
  const { type = 'volume', source, target = '', read_only: readOnly, consistency } = mount
  if (type === 'npipe') throw invalid(`service ${key}: a mount of the type ${type} is not supported: ${target}`)
  const common: Mount = { Type: type, Target: target, ...defined({ ReadOnly: readOnly, Consistency: consistency }) }
  const options = <T extends object>(values: T): { [K in keyof T]?: Exclude<T[K], undefined> } | undefined =>
    Object.values(values).some((value) => value !== undefined) ? defined(values) : undefined
  switch (type) {
    case 'bind': {
      const { propagation, recursive, create_host_path: create } = mount.bind ?? {}
      const given = options({
        Propagation: propagation as NonNullable<Mount['BindOptions']>['Propagation'],
        NonRecursive: recursive === 'disabled' || undefined,
        ReadOnlyNonRecursive: recursive === 'writable' || undefined,
        ReadOnlyForceRecursive: recursive === 'readonly' || undefined,
        // Only if the file says so: on a cluster, a missing directory mostly means that the files are on another node.
        CreateMountpoint: create === true || undefined,
      })
      return { ...common, Source: source ?? '', ...defined({ BindOptions: given }) }
    }
    case 'tmpfs': {
      if (source !== undefined) throw invalid(`service ${key}: invalid tmpfs source, source must be empty: ${target}`)
      return {
        ...common,
        ...defined({ TmpfsOptions: options({ SizeBytes: mount.tmpfs?.size, Mode: mount.tmpfs?.mode }) }),
      }
    }
    case 'cluster':
      return { ...common, Source: clusterSource(key, mount, scope) }
    case 'image':
      return {
        ...common,
        Source: source ?? '',
        ...defined({ ImageOptions: options({ Subpath: mount.image?.subpath }) }),
      }
    case 'volume': {
      const { nocopy, subpath } = mount.volume ?? {}
      const given = options({ NoCopy: nocopy, Subpath: subpath })
      if (source === undefined) return { ...common, ...defined({ VolumeOptions: given }) }
      return { ...common, ...namedVolume(source, scope, given, mount.volume?.labels) }
    }
  }
}

/** The name of a cluster volume, which has to exist, or a group of them. Groups are not the stack's own. */
function clusterSource(service: string, { source = '', target = '' }: VolumeMount, scope: VolumeScope): string {
  if (source === '') throw invalid(`service ${service}: invalid cluster source, source cannot be empty: ${target}`)
  if (volumeGroup(source) !== undefined) return source
  const volume = scope.volumes.get(source)
  if (volume === undefined) throw invalid(`undefined volume "${source}"`)
  return externalName(volume, source) ?? volume?.name ?? scopedName(scope.stack, source)
}

/** The volume for a name in the file: one of the stack, or an existing one. */
function namedVolume(
  key: string,
  { stack, volumes }: VolumeScope,
  options: Mount['VolumeOptions'],
  mountLabels: Readonly<Record<string, string>> | undefined,
): Partial<Mount> {
  const volume = volumes.get(key)
  if (volume === undefined) throw invalid(`undefined volume "${key}"`)
  const external = externalName(volume, key)
  if (external !== undefined) {
    // The volume is not the stack's to label. Settings such as its backups belong to the service, and so they apply.
    const settings = Object.entries({ ...volume?.labels, ...mountLabels }).filter(([label]) =>
      /^skep[._-]/i.test(label),
    )
    const given = settings.length > 0 ? { ...options, Labels: Object.fromEntries(settings) } : options
    return { Source: external, ...defined({ VolumeOptions: given }) }
  }
  const { name, driver, driver_opts: driverOptions = {}, labels } = volume ?? {}
  return {
    Source: name ?? scopedName(stack, key),
    VolumeOptions: {
      ...options,
      Labels: stackLabels(stack, { ...labels, ...mountLabels }),
      ...((driver !== undefined || Object.keys(driverOptions).length > 0) && {
        DriverConfig: { ...defined({ Name: driver }), Options: driverOptions },
      }),
    },
  }
}
