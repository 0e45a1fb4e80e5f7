import { createPrivateKey, sign, X509Certificate } from 'node:crypto'
import type { NodeRole } from '#model/node.js'
import type { SigningCa } from '#pki/root-ca.js'
import type { TlsIdentity } from '#wire/grpc/tls-identity.js'
import { TestCluster } from '../../unit/wire/test-cluster.js'

/** The swarm's certificate authority, for processes that make identities of its nodes. */
export interface SwarmCa {
  root: SigningCa
  clusterId: string
}

export interface NodeInSwarm {
  id: string
  role: NodeRole
}

const validityMs = 24 * 3600_000

/** A node's identity, with a key of its own and a certificate of the swarm. */
export function identityOf({ root, clusterId }: SwarmCa, { id, role }: NodeInSwarm): Promise<TlsIdentity> {
  return new TestCluster(root, clusterId).issue(id, role, validityMs)
}

/** As long as the id of a node. */
const standIn = 'x'.repeat(25)

/**
 * Makes identities of thousands of nodes with one role: each has its own certificate, for the same key. They are copies
 * of one certificate with another id and signature, because issuing each would take most of the time of a benchmark.
 */
export async function identitiesOf(ca: SwarmCa, role: NodeRole): Promise<(nodeId: string) => TlsIdentity> {
  const model = await identityOf(ca, { id: standIn, role })
  const caKey = createPrivateKey(ca.root.keyPem)
  // RFC 5280, 4.1: a sequence of the signed part, the algorithm and the signature. The first two have long lengths.
  const { raw } = new X509Certificate(model.certPem)
  const signedEnd = 8 + raw.readUInt16BE(6)
  const algorithm = raw.subarray(signedEnd, signedEnd + 2 + raw.readUInt8(signedEnd + 1))
  return (nodeId) => {
    const signed = Buffer.from(raw.toString('latin1', 4, signedEnd).replaceAll(standIn, nodeId), 'latin1')
    const signature = sign('sha256', signed, caKey)
    const content = Buffer.concat([signed, algorithm, Buffer.from([0x03, signature.length + 1, 0]), signature])
    const der = Buffer.concat([Buffer.from([0x30, 0x82, content.length >> 8, content.length & 0xff]), content])
    const lines = der.toString('base64').replace(/.{1,64}/g, '$&\n')
    return { ...model, nodeId, certPem: `-----BEGIN CERTIFICATE-----\n${lines}-----END CERTIFICATE-----\n` }
  }
}
