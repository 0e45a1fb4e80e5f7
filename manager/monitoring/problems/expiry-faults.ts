import { isDeadHost } from '#model/hosts/outages.js'
import { nodeSubject, type Fault } from '#model/monitoring/problem.js'
import { describeTime } from '#model/monitoring/problem-text.js'
import { nodeName, referenceTo, type Node } from '#model/node.js'
import { graceMsOf, isPastGrace, isReadmitted, isValidAt, lastValidityOf } from '#pki/certificate-grace.js'
import type { ReadTx } from '../../store/store.js'

/** The last third of the grace is time enough to act, but a warning of more than a month would be forgotten. */
const warningMaxMs = 30 * 24 * 3600_000

/** Returns better texts for the fault of a node that is down, if its certificate is not valid now. */
export function explainExpiry(tx: ReadTx, nodes: readonly Node[], fault: Fault, nowMs: number): Partial<Fault> {
  const [cluster] = tx.list('cluster')
  const node = tx.get('node', fault.nodeId ?? '')
  const validity = node && lastValidityOf(node)
  if (!cluster || !node || !validity || isValidAt(validity, nowMs)) return {}
  // A node from a swarm's backup has no address, and has probably renewed its certificate since.
  if (node.status.address === '') return {}
  const state =
    nowMs < validity.notBeforeMs
      ? `Its certificate is not valid before ${describeTime(validity.notBeforeMs)}`
      : `Its certificate expired at ${describeTime(validity.notAfterMs)}`
  const message = `${fault.message} ${state}`
  if (isPastGrace(node, cluster.spec, nowMs) && !isReadmitted(node, nowMs)) {
    return {
      message: `${message}, too long ago for it to return by itself.`,
      remedy: `Run "skep swarm ca --readmit ${referenceTo(node, nodes)}", and start skepd there.`,
    }
  }
  return { message: `${message}, and it gets another when it connects.` }
}

/** These name no node as their place, so that the alert is not folded into the node's, which was sent months ago. */
export function graceFaults(tx: ReadTx, nowMs: number): Fault[] {
  const [cluster] = tx.list('cluster')
  if (!cluster) return []
  const graceMs = graceMsOf(cluster.spec)
  return tx.list('node').flatMap((node): Fault[] => {
    const endMs = isDeadHost(node) ? (lastValidityOf(node)?.notAfterMs ?? Infinity) + graceMs : Infinity
    if (nowMs >= endMs || endMs - nowMs > Math.min(warningMaxMs, graceMs / 3)) return []
    const message = `${nodeName(node)} can return by itself only until ${describeTime(endMs)}.`
    return [{ code: 'node-grace-ending', level: 'warning', message, subject: nodeSubject(node) }]
  })
}
