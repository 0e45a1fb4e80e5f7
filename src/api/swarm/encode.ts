import { clusterSpec, type Cluster, type RootCa } from '#model/cluster.js'
import type { Swarm, TLSInfo } from '#model/engine-api/swarm.js'
import { encodeMeta, omitEmpty } from '../encode.js'
import { encodeTls } from '../nodes/encode.js'
import { issuerOfRoot } from './issuer.js'

/** The cluster in the output of `GET /swarm`. It includes the join tokens, so only managers serve it. */
export function encodeSwarm(cluster: Cluster): Swarm {
  return {
    ...encodeClusterInfo(cluster),
    JoinTokens: { Worker: cluster.rootCa.joinTokens.worker, Manager: cluster.rootCa.joinTokens.manager },
  }
}

/** The cluster without its secrets, for `GET /info`. */
export function encodeClusterInfo(cluster: Cluster): Swarm {
  return {
    ...encodeMeta(cluster.id, cluster.meta),
    Spec: clusterSpec.toJson(cluster.spec),
    TLSInfo: encodeRoot(cluster.rootCa),
    RootRotationInProgress: cluster.rootCa.rotation !== undefined,
    DefaultAddrPool: cluster.defaultAddressPool,
    SubnetSize: cluster.subnetSize,
    DataPathPort: cluster.dataPathPort,
  }
}

/** The trusted root certificate, and the issuer of new certificates: during a root rotation, the next root. */
function encodeRoot({ certPem, rotation }: RootCa): TLSInfo {
  const issuer = issuerOfRoot(rotation?.certPem ?? certPem)
  return issuer ? encodeTls(certPem, issuer.subject, issuer.publicKey) : omitEmpty({ TrustRoot: certPem })
}
