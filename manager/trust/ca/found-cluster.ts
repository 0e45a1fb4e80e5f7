import type { Cluster, ClusterSpec } from '#model/cluster.js'
import type { ClusterId, NodeId } from '#model/ids.js'
import { CertificateState, NodeRole, NodeState, type Availability, type Node } from '#model/node.js'
import type { IdSource } from '#base/id.js'
import { checkApiConfig } from '#model/access/api-port.js'
import { currentRelease, withoutPatch } from '#model/release.js'
import { checkHttpConfig } from '#model/http/http-settings.js'
import { checkZone } from '#model/jobs/job-schedule.js'
import { createCsr } from '#pki/csr.js'
import { createJoinToken } from '#pki/join-token.js'
import { issueNodeCertificate, roleUnits } from '#pki/node-certificate.js'
import { createRootCa, parseCertificate, rootDigest, splitPem, type SigningCa } from '#pki/root-ca.js'
import { createApiCa } from '#pki/user-certificate.js'
import type { TlsIdentity } from '#wire/grpc/tls-identity.js'

export interface FoundOptions {
  spec: ClusterSpec
  /** Overlay subnets are cut from these CIDRs. */
  defaultAddressPool: string[]
  subnetSize: number
  dataPathPort: number
  isBesideDocker?: boolean
  /** The first node's. */
  availability: Availability
  address: string
  nowMs: number
  ids: IdSource
  /** Encrypts the managers' disks from the start. Set if the spec turns autolock on. */
  unlockKey?: Uint8Array
}

/**
 * A new cluster: its object, its first manager, and that manager's identity. The store's first transaction creates both
 * objects.
 */
export interface FoundedCluster {
  cluster: Omit<Cluster, 'meta'>
  node: Omit<Node, 'meta'>
  identity: TlsIdentity
}

/**
 * Creates what `swarm init` needs. The root is the spec's signing CA, or a new one. Throws `invalid` for a signing CA
 * that cannot sign, and for wrong settings for HTTP routes or schedules.
 */
export async function foundCluster(options: FoundOptions): Promise<FoundedCluster> {
  const { nowMs, ids } = options
  const { dataPathMtu, ...spec } = options.spec
  if (spec.swarmCronjob?.zone) checkZone(spec.swarmCronjob.zone)
  checkApiConfig(spec)
  if (spec.http) checkHttpConfig(spec.http)
  for (const pem of splitPem(spec.http?.acmeRootPem ?? '')) parseCertificate(pem)
  const given: SigningCa = { certPem: spec.ca.signingCaCertPem, keyPem: spec.ca.signingCaKeyPem }
  const root = given.certPem !== '' ? given : await createRootCa(nowMs)
  const digest = rootDigest(root.certPem)
  const clusterId = ids.objectId() as ClusterId
  const nodeId = ids.objectId() as NodeId
  const { csrPem, keyPem } = await createCsr()
  const validityMs = spec.ca.nodeCertExpiryNs / 1e6
  const certPem = await issueNodeCertificate(root, {
    csrPem,
    nodeId,
    role: NodeRole.manager,
    clusterId,
    validityMs,
    nowMs,
  })
  return {
    cluster: {
      id: clusterId,
      // The key is stored with the root only.
      spec: {
        ...spec,
        cleanup: spec.cleanup ?? 'auto',
        ca: { ...spec.ca, signingCaKeyPem: '' },
        ...(dataPathMtu ? { dataPathMtu } : {}),
      },
      managerReleaseMin: withoutPatch(currentRelease),
      rootCa: {
        ...root,
        digest,
        joinTokens: { worker: createJoinToken(digest), manager: createJoinToken(digest) },
        lastForcedRotation: spec.ca.forceRotate,
      },
      ...(spec.api?.port ? { apiCa: await createApiCa(nowMs) } : {}),
      unlockKeys: options.unlockKey ? [{ subsystem: roleUnits.manager, key: options.unlockKey }] : [],
      blacklistedCertificates: {},
      defaultAddressPool: options.defaultAddressPool,
      subnetSize: options.subnetSize,
      dataPathPort: options.dataPathPort,
      ...(options.isBesideDocker && { isBesideDocker: true }),
      fipsEnabled: false,
    },
    node: createFirstNode(nodeId, { csrPem, certPem }, options),
    identity: { certPem, keyPem, rootsPem: root.certPem, clusterId, nodeId },
  }
}

/** The node of a swarm's first manager, whose certificate is issued already. */
export function createFirstNode(
  nodeId: NodeId,
  { csrPem, certPem }: { csrPem: string; certPem: string },
  { availability, address }: Pick<FoundOptions, 'availability' | 'address'>,
): Omit<Node, 'meta'> {
  return {
    id: nodeId,
    spec: { name: '', labels: {}, role: NodeRole.manager, availability },
    status: { state: NodeState.unknown, message: '', address },
    observedRole: NodeRole.manager,
    certificate: {
      state: CertificateState.issued,
      message: '',
      role: NodeRole.manager,
      csrPem,
      certificatePem: certPem,
      commonName: nodeId,
    },
  }
}
