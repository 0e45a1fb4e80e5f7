import { humanDuration } from '#base/human-duration.js'
import { describeDay } from '#model/monitoring/expiry.js'
import type { Fault } from '#model/monitoring/problem.js'
import { problemCodes } from '#model/monitoring/problem-codes.js'
import { runsAtLeast } from '#model/release.js'
import { swarmRootEndMs } from '../../trust/rules/root-expiry.js'
import type { ReadTx } from '../../store/store.js'
import type { NodeAnswers } from './node-answers.js'

/** The first release whose nodes go on trusting a root that has expired. */
const anchorsSince = '0.5.0'
/** Certificates are valid from an hour before they are signed, so a smaller difference breaks no connection. */
const harmlessSkewMs = 3_600_000

/** Returns better texts for the fault of an unreachable node, if an expired root or a wrong clock explains it. */
export function explainByDates(tx: ReadTx, fault: Fault, answers: NodeAnswers, nowMs: number): Partial<Fault> {
  const isUnreachable = fault.code === 'node-down' || fault.code === 'manager-unreachable'
  const node = isUnreachable ? tx.get('node', fault.nodeId ?? '') : undefined
  if (!node) return {}
  const rootEndMs = swarmRootEndMs(tx)
  if (nowMs >= rootEndMs && !runsAtLeast(node, anchorsSince)) {
    return {
      message: `${fault.message} Its release refuses the swarm's root CA, which expired on ${describeDay(rootEndMs)}.`,
      remedy: 'Upgrade skep there, and start skepd. The node then returns by itself.',
    }
  }
  const answer = answers.get(node.id)
  const aheadMs = typeof answer === 'object' ? answer.aheadMs : 0
  if (Math.abs(aheadMs) <= harmlessSkewMs) return {}
  const difference = `${humanDuration(Math.abs(aheadMs)).toLowerCase()} ${aheadMs > 0 ? 'ahead of' : 'behind'}`
  return {
    message: `${fault.message} Its clock is ${difference} the leader's, so certificates may be rejected.`,
    remedy: problemCodes['clocks-differ'].remedy,
  }
}
