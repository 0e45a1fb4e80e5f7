import type { Cluster, RootCa } from '#model/cluster.js'
import type { SigningCa } from '#pki/root-ca.js'

/** The certificate authority that signs now, and the certificates that others need to trust its signature. */
export interface Signer extends SigningCa {
  /** PEM of the certificates that follow the node's own. Empty outside of a rotation. */
  intermediatesPem: string
}

/**
 * During a rotation the new root signs. Its cross-signed certificate lets nodes trust it that know only the old one.
 */
export function signerOf({ certPem, keyPem, rotation }: RootCa): Signer {
  if (!rotation) return { certPem, keyPem, intermediatesPem: '' }
  return { certPem: rotation.certPem, keyPem: rotation.keyPem, intermediatesPem: rotation.crossSignedPem }
}

/** A root whose key the swarm has. During a rotation, nodes still trust the old one. */
export function findOwnSigner({ rootCa }: Cluster): Signer | undefined {
  return [signerOf(rootCa), { ...rootCa, intermediatesPem: '' }].find(({ keyPem }) => keyPem !== '')
}

/** PEM of all roots that nodes trust now. */
export function trustedRoots({ certPem, rotation }: RootCa): string {
  return rotation ? certPem + rotation.certPem : certPem
}

/** Whether a node was removed and its certificate is refused. */
export function isBlacklisted(cluster: Cluster | undefined, nodeId: string): boolean {
  return cluster !== undefined && Object.hasOwn(cluster.blacklistedCertificates, nodeId)
}
