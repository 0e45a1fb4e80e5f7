import { rfc3339 } from '#base/clock.js'
import { invalid } from '#base/errors.js'
import type {
  ClusterVolumeSpec,
  Topology as TopologyJson,
  Volume as VolumeJson,
  VolumeAccessMode,
  VolumeCreateOptions,
  VolumeUpdateOptions,
} from '#model/engine-api/volume.js'
import { anyObject, count, listOf, mapOf, oneOf, orNull, shape, text } from '#model/schema/json-check.js'
import type { Topology, Volume, VolumeSpec } from '#model/volume.js'
import { encodeMeta, omitEmpty } from '../encode.js'

const topologies = listOf(shape<TopologyJson>({ Segments: mapOf(text) }))

/** `ClusterVolumeSpec` of a request. */
export const clusterVolumeSpec = shape<ClusterVolumeSpec>({
  Group: text,
  AccessMode: shape<VolumeAccessMode>({
    Scope: oneOf('single', 'multi'),
    Sharing: oneOf('none', 'readonly', 'onewriter', 'all'),
    MountVolume: shape<NonNullable<VolumeAccessMode['MountVolume']>>({ FsType: text, MountFlags: listOf(text) }),
    BlockVolume: anyObject,
  }),
  AccessibilityRequirements: shape<NonNullable<ClusterVolumeSpec['AccessibilityRequirements']>>({
    Requisite: orNull(topologies, []),
    Preferred: orNull(topologies, []),
  }),
  CapacityRange: shape<NonNullable<ClusterVolumeSpec['CapacityRange']>>({ RequiredBytes: count, LimitBytes: count }),
  Secrets: listOf(shape<{ Key?: string; Secret?: string }>({ Key: text, Secret: text })),
  Availability: oneOf('active', 'pause', 'drain'),
})

/** The body of an update. */
export const volumeUpdate = shape<VolumeUpdateOptions>({ Spec: clusterVolumeSpec })

/** The model of a request to create a cluster volume. Throws `invalid` with Docker's text without an access type. */
export function decodeVolume({
  Name = '',
  Driver = '',
  DriverOpts = {},
  Labels = {},
  ClusterVolumeSpec: spec = {},
}: VolumeCreateOptions): VolumeSpec {
  const { AccessMode: access, CapacityRange: range, AccessibilityRequirements: topology } = spec
  if (!access) throw invalid('AccessMode must not be nil')
  if ((access.MountVolume === undefined) === (access.BlockVolume === undefined))
    throw invalid('Volume AccessMode must specify either Mount or Block access type')
  return {
    name: Name,
    labels: Labels,
    group: spec.Group ?? '',
    driver: { name: Driver, options: DriverOpts },
    accessMode: {
      scope: access.Scope ?? 'single',
      sharing: access.Sharing ?? 'none',
      mount: access.MountVolume !== undefined,
      fsType: access.MountVolume?.FsType ?? '',
      mountFlags: access.MountVolume?.MountFlags ?? [],
    },
    secrets: (spec.Secrets ?? []).map(({ Key: key = '', Secret: secret = '' }) => ({ key, secret })),
    requiredBytes: range?.RequiredBytes ?? 0,
    limitBytes: range?.LimitBytes ?? 0,
    availability: spec.Availability ?? 'active',
    requisite: (topology?.Requisite ?? []).map(decodeTopology),
    preferred: (topology?.Preferred ?? []).map(decodeTopology),
  }
}

/** A cluster volume as the Engine API has it. */
export function encodeVolume(volume: Volume): VolumeJson {
  const { id, meta, spec, info, published } = volume
  const problems = [volume.problem, ...published.map(({ message }) => message)].filter((one) => one !== '')
  return {
    ClusterVolume: {
      ...encodeMeta(id, meta),
      Spec: encodeSpec(spec),
      ...(published.length > 0 && {
        PublishStatus: published.map(({ nodeId, state, publishContext }) => ({
          NodeID: nodeId,
          State: state,
          ...omitEmpty({ PublishContext: publishContext }),
        })),
      }),
      ...(info && {
        Info: omitEmpty({
          CapacityBytes: info.capacityBytes,
          VolumeContext: info.volumeContext,
          VolumeID: info.volumeId,
          AccessibleTopology: info.accessibleTopology.map(encodeTopology),
        }),
      }),
    },
    CreatedAt: rfc3339(meta.createdAtMs),
    Driver: spec.driver.name,
    Labels: spec.labels,
    Mountpoint: '',
    Name: spec.name,
    Options: spec.driver.options,
    Scope: 'global',
    // Docker has no field for the reason why a volume is still pending.
    ...(problems.length > 0 && { Status: { Problem: problems.join('; ') } }),
  }
}

function encodeSpec(spec: VolumeSpec): ClusterVolumeSpec {
  const { scope, sharing, mount, fsType, mountFlags } = spec.accessMode
  return {
    ...omitEmpty({ Group: spec.group }),
    AccessMode: {
      Scope: scope,
      Sharing: sharing,
      ...(mount ? { MountVolume: omitEmpty({ FsType: fsType, MountFlags: mountFlags }) } : { BlockVolume: {} }),
    },
    AccessibilityRequirements: omitEmpty({
      Requisite: spec.requisite.map(encodeTopology),
      Preferred: spec.preferred.map(encodeTopology),
    }),
    CapacityRange: { RequiredBytes: spec.requiredBytes, LimitBytes: spec.limitBytes },
    ...omitEmpty({ Secrets: spec.secrets.map(({ key, secret }) => ({ Key: key, Secret: secret })) }),
    Availability: spec.availability,
  }
}

const encodeTopology = ({ segments }: Topology): TopologyJson => ({ Segments: segments })
const decodeTopology = ({ Segments: segments = {} }: TopologyJson): Topology => ({ segments })
