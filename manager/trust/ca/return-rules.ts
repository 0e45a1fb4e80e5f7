import type { Cluster } from '#model/cluster.js'
import { NodeRole, type Node } from '#model/node.js'
import { graceMsOf, isReadmitted, isValidAt, lastValidityOf } from '#pki/certificate-grace.js'
import type { NodeIdentity } from '#pki/node-certificate.js'
import { keyDigestOf } from '#pki/return-proof.js'
import type { ReturnRefusal } from '#wire/services/return-service.js'
import { isBlacklisted } from './trust.js'

/** A caller that has proved the key of a certificate, which this swarm has signed. */
export interface Applicant extends NodeIdentity {
  keyDigest: string
}

/** What a manager knows about an applicant. */
export interface ReturnFacts {
  cluster: Cluster
  node: Node | undefined
  isRaftMember: boolean
  /** False for a manager without a leader. */
  isLeader: boolean
  /** Whether an admin is readmitting the applicant now, which no store can record without a leader. */
  hasConsent: boolean
  nowMs: number
}

/** The role with which a node returns, or why it does not. */
export function judgeReturn(applicant: Applicant, facts: ReturnFacts): { role: NodeRole } | { refusal: ReturnRefusal } {
  const { cluster, node, isRaftMember, isLeader, hasConsent, nowMs } = facts
  if (isBlacklisted(cluster, applicant.nodeId)) return { refusal: 'removed' }
  // A manager that was off may never have heard of the node.
  if (!node) return { refusal: isLeader ? 'removed' : 'no-leader' }
  if (isValidAt(applicant, nowMs)) return { refusal: 'valid' }
  if (!hasPresentKey(applicant, node, nowMs)) return { refusal: 'replaced' }
  // A promotion follows with the next renewal. A demoted manager that still votes may be needed for the quorum.
  const isManager =
    applicant.role === NodeRole.manager &&
    node.certificate.role === NodeRole.manager &&
    (node.spec.role === NodeRole.manager || isRaftMember)
  // An old copy of the store decides only as much as an election needs.
  if (!isLeader && !(isManager && isRaftMember)) return { refusal: 'no-leader' }
  const endMs = Math.max(applicant.notAfterMs, lastValidityOf(node)?.notAfterMs ?? -Infinity)
  const isLate = nowMs >= endMs + graceMsOf(cluster.spec)
  if (isLate && !isReadmitted(node, nowMs) && !(hasConsent && !isLeader)) return { refusal: 'late' }
  return { role: isManager ? NodeRole.manager : NodeRole.worker }
}

/**
 * Each renewal replaces the key, and only the present one counts. That is the key of the node's last session or of its
 * last certificate, because a crash may have come between the two. A later certificate counts too, because this store
 * may be from a backup, or from before its manager was switched off.
 */
function hasPresentKey({ keyDigest, notBeforeMs, notAfterMs }: Applicant, node: Node, nowMs: number): boolean {
  if (keyDigest === node.description?.keyDigest) return true
  const last = lastValidityOf(node)
  if (!last) return false
  if (keyDigest === keyDigestOf(node.certificate.certificatePem ?? '')) return true
  // A wrong clock, or a lifetime that was changed, can make one date of an older certificate the later one.
  return notBeforeMs > last.notBeforeMs && notAfterMs > last.notAfterMs && notBeforeMs <= nowMs
}
