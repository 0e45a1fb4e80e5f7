import type { CsiDriver } from '#model/data/csi.js'
import type { Node as NodeJson, NodeDescription as DescriptionJson, TLSInfo } from '#model/engine-api/swarm.js'
import {
  diskFaultOf,
  diskObstacleOf,
  nodeSpec,
  type Node,
  type NodeDescription,
  type NodeStatusCause,
} from '#model/node.js'
import { resources } from '#model/services/resources.js'
import { encodeBytes, encodeMeta, omitEmpty } from '../encode.js'

/** A node as the Engine API has it. */
export function encodeNode(node: Node): NodeJson {
  const { managerStatus } = node
  const cause = causeOf(node)
  return {
    ...encodeMeta(node.id, node.meta),
    Spec: nodeSpec.toJson(node.spec),
    Description: node.description ? encodeDescription(node.description) : {},
    Status: { State: node.status.state, ...omitEmpty({ Message: statusMessage(node), Addr: node.status.address }) },
    ...(cause && { Skep: { Cause: cause } }),
    ...(managerStatus && {
      ManagerStatus: {
        ...omitEmpty({ Leader: managerStatus.leader }),
        Reachability: managerStatus.reachability,
        Addr: managerStatus.address,
      },
    }),
  }
}

/** A node's last report about its disk counts only while it has a session. */
function statusMessage(node: Node): string {
  const { status } = node
  const space = status.state === 'ready' ? diskObstacleOf(node) : undefined
  return [space, status.message].filter(Boolean).join('; ')
}

function causeOf(node: Node): NodeStatusCause | undefined {
  if (node.status.state !== 'ready' || diskObstacleOf(node) === undefined) return node.status.cause
  return diskFaultOf(node)?.kind ?? 'short-of-space'
}

function encodeDescription(description: NodeDescription): DescriptionJson {
  const { tls } = description
  return {
    Hostname: description.hostname,
    Platform: { Architecture: description.platform.architecture, OS: description.platform.os },
    Resources: resources.toJson(description.resources),
    Engine: {
      EngineVersion: description.engineVersion,
      ...omitEmpty({
        Labels: description.engineLabels,
        Plugins: description.plugins.map(({ type, name }) => ({ Type: type, Name: name })),
      }),
    },
    TLSInfo: tls ? encodeTls(tls.trustRootPem, tls.issuerSubject, tls.issuerPublicKey) : {},
    ...omitEmpty({ CSIInfo: (description.csi?.drivers ?? []).flatMap(encodeDriver) }),
  }
}

/** A storage driver that mounts volumes on the node. */
function encodeDriver({ name, nodeId, volumesMax, segments }: CsiDriver): NonNullable<DescriptionJson['CSIInfo']> {
  if (nodeId === '') return []
  return [
    omitEmpty({
      PluginName: name,
      NodeID: nodeId,
      MaxVolumesPerNode: volumesMax,
      AccessibleTopology: omitEmpty({ Segments: segments }),
    }),
  ]
}

/** Tells clients which root the node or cluster trusts. */
export function encodeTls(trustRootPem: string, issuerSubject: Uint8Array, issuerPublicKey: Uint8Array): TLSInfo {
  return omitEmpty({
    TrustRoot: trustRootPem,
    CertIssuerSubject: encodeBytes(issuerSubject),
    CertIssuerPublicKey: encodeBytes(issuerPublicKey),
  })
}
