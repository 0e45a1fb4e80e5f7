import { authorityLevel, describeExpiry } from '#model/monitoring/expiry.js'
import type { Fault } from '#model/monitoring/problem.js'
import { type DatedCertificate } from '#pki/certificate-dates.js'

/** The words for a root of the nodes that ends soon. The leader and each node use the same. */
export function judgeSwarmRoot(
  { name, notAfterMs }: DatedCertificate,
  nowMs: number,
): (Pick<Fault, 'level' | 'message'> & { remedy: string }) | undefined {
  const level = authorityLevel(notAfterMs, nowMs)
  if (!level) return undefined
  const effect = `${nowMs < notAfterMs ? 'After that, no' : 'No'} node can join. The swarm's nodes trust its key until it is replaced.`
  return {
    level,
    message: `The swarm's root CA (${name}) ${describeExpiry(notAfterMs, nowMs)}. ${effect}`,
    remedy:
      'On a manager, run "skep swarm ca --rotate --ca-cert FILE --ca-key KEY" with a newer root, or "skep swarm ca --rotate" for one that skep renews itself.',
  }
}
