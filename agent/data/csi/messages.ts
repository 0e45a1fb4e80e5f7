import type { Topology, VolumeAccess } from '#model/volume.js'
import { codec, type Codec, type GeneratedType } from '#wire/encoding/codec.js'
import { csi } from '#wire/gen/csi.js'

/** Drivers answer with ids and short texts. */
export const answerBytesMax = 1024 * 1024

/** One remote procedure of a driver. */
export interface CsiMethod<Request, Answer> {
  /** `/csi.v1.Node/NodeGetInfo` */
  readonly path: string
  readonly request: Codec<Request & object>
  readonly answer: Codec<Answer & object>
}

type Nothing = Record<never, never>

export interface VolumeCapability {
  block?: Nothing
  mount?: { fsType: string; mountFlags: string[] }
  accessMode: { mode: number }
}

/** Data that a call about one volume passes on. */
interface NodeVolume {
  volumeId: string
  publishContext: Record<string, string>
  /** Empty for drivers that do not stage. */
  stagingTargetPath: string
  volumeCapability: VolumeCapability
  secrets: Record<string, string>
  volumeContext: Record<string, string>
}

export interface CsiVolume {
  capacityBytes: number
  volumeId: string
  volumeContext: Record<string, string>
  accessibleTopology: Topology[]
}

function method<Request extends object, Answer extends object>(
  path: string,
  request: GeneratedType,
  answer: GeneratedType,
): CsiMethod<Request, Answer> {
  return { path: `/csi.v1.${path}`, request: codec<Request>(request), answer: codec<Answer>(answer, answerBytesMax) }
}

const { v1 } = csi
type Capabilities = { capabilities: { kind?: { type: number } }[] }

/** The calls of the Container Storage Interface that this daemon makes. */
export const csiMethods = {
  probe: method<Nothing, { ready?: { value: boolean } }>('Identity/Probe', v1.Empty, v1.ProbeResponse),
  pluginCapabilities: method<Nothing, Capabilities>(
    'Identity/GetPluginCapabilities',
    v1.Empty,
    v1.CapabilitiesResponse,
  ),
  controllerCapabilities: method<Nothing, Capabilities>(
    'Controller/ControllerGetCapabilities',
    v1.Empty,
    v1.CapabilitiesResponse,
  ),
  createVolume: method<
    {
      name: string
      capacityRange?: { requiredBytes: number; limitBytes: number }
      volumeCapabilities: VolumeCapability[]
      parameters: Record<string, string>
      secrets: Record<string, string>
      accessibilityRequirements?: { requisite: Topology[]; preferred: Topology[] }
    },
    { volume?: CsiVolume }
  >('Controller/CreateVolume', v1.CreateVolumeRequest, v1.CreateVolumeResponse),
  deleteVolume: method<{ volumeId: string; secrets: Record<string, string> }, Nothing>(
    'Controller/DeleteVolume',
    v1.DeleteVolumeRequest,
    v1.Empty,
  ),
  controllerPublish: method<
    {
      volumeId: string
      nodeId: string
      volumeCapability: VolumeCapability
      readonly: boolean
      secrets: Record<string, string>
      volumeContext: Record<string, string>
    },
    { publishContext: Record<string, string> }
  >('Controller/ControllerPublishVolume', v1.ControllerPublishVolumeRequest, v1.ControllerPublishVolumeResponse),
  controllerUnpublish: method<{ volumeId: string; nodeId: string; secrets: Record<string, string> }, Nothing>(
    'Controller/ControllerUnpublishVolume',
    v1.ControllerUnpublishVolumeRequest,
    v1.Empty,
  ),
  nodeCapabilities: method<Nothing, Capabilities>('Node/NodeGetCapabilities', v1.Empty, v1.CapabilitiesResponse),
  nodeInfo: method<Nothing, { nodeId: string; maxVolumesPerNode: number; accessibleTopology?: Topology }>(
    'Node/NodeGetInfo',
    v1.Empty,
    v1.NodeGetInfoResponse,
  ),
  nodeStage: method<NodeVolume, Nothing>('Node/NodeStageVolume', v1.NodeStageVolumeRequest, v1.Empty),
  nodeUnstage: method<{ volumeId: string; stagingTargetPath: string }, Nothing>(
    'Node/NodeUnstageVolume',
    v1.NodeUnstageVolumeRequest,
    v1.Empty,
  ),
  nodePublish: method<NodeVolume & { targetPath: string; readonly: boolean }, Nothing>(
    'Node/NodePublishVolume',
    v1.NodePublishVolumeRequest,
    v1.Empty,
  ),
  nodeUnpublish: method<{ volumeId: string; targetPath: string }, Nothing>(
    'Node/NodeUnpublishVolume',
    v1.NodeUnpublishVolumeRequest,
    v1.Empty,
  ),
} as const

/** The numbers of a service's capabilities. */
export function capabilityTypes({ capabilities }: Capabilities): Set<number> {
  return new Set(capabilities.flatMap(({ kind }) => kind?.type ?? []))
}

/** Types of capabilities, as numbers of the specification's enums. */
export const PluginCapability = { controllerService: 1, accessibilityConstraints: 2 } as const
export const ControllerCapability = {
  createDeleteVolume: 1,
  publishUnpublishVolume: 2,
  publishReadonly: 8,
  singleNodeMultiWriter: 13,
} as const
export const NodeCapability = { stageUnstageVolume: 1, singleNodeMultiWriter: 5 } as const

/** The numbers of `VolumeCapability.AccessMode.Mode`. */
const Mode = {
  singleNodeWriter: 1,
  singleNodeReader: 2,
  multiNodeReader: 3,
  multiNodeSingleWriter: 4,
  multiNodeMultiWriter: 5,
  singleNodeSingleWriter: 6,
  singleNodeMultiWriter: 7,
} as const

/** `knowsWriters`: the driver distinguishes one writer on a node from several. */
export function capabilityOf(access: VolumeAccess, knowsWriters: boolean): VolumeCapability {
  const { mount, fsType, mountFlags } = access
  return {
    accessMode: { mode: modeOf(access, knowsWriters) },
    ...(mount ? { mount: { fsType, mountFlags } } : { block: {} }),
  }
}

function modeOf({ scope, sharing }: VolumeAccess, knowsWriters: boolean): number {
  if (scope === 'multi') {
    if (sharing === 'readonly') return Mode.multiNodeReader
    // With `none`, one task at a time uses it, on any node.
    return sharing === 'all' ? Mode.multiNodeMultiWriter : Mode.multiNodeSingleWriter
  }
  if (sharing === 'readonly') return Mode.singleNodeReader
  if (!knowsWriters) return Mode.singleNodeWriter
  // One directory on the node serves all of its tasks.
  return sharing === 'all' || sharing === 'onewriter' ? Mode.singleNodeMultiWriter : Mode.singleNodeSingleWriter
}
