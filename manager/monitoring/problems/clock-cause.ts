import { humanDuration } from '#base/human-duration.js'
import type { Fault } from '#model/monitoring/problem.js'
import { problemCodes } from '#model/monitoring/problem-codes.js'
import type { ReadTx } from '../../store/store.js'
import type { NodeAnswers } from './node-answers.js'

/** Certificates are valid from an hour before they are signed, so a smaller difference breaks no connection. */
const harmlessSkewMs = 3_600_000

/** Returns better texts for the fault of an unreachable node, if a wrong clock explains it. */
export function explainByClock(tx: ReadTx, fault: Fault, answers: NodeAnswers): Partial<Fault> {
  const isUnreachable = fault.code === 'node-down' || fault.code === 'manager-unreachable'
  const node = isUnreachable ? tx.get('node', fault.nodeId ?? '') : undefined
  if (!node) return {}
  const answer = answers.get(node.id)
  const aheadMs = typeof answer === 'object' ? answer.aheadMs : 0
  if (Math.abs(aheadMs) <= harmlessSkewMs) return {}
  const difference = `${humanDuration(Math.abs(aheadMs)).toLowerCase()} ${aheadMs > 0 ? 'ahead of' : 'behind'}`
  return {
    message: `${fault.message} Its clock is ${difference} the leader's, so certificates may be rejected.`,
    remedy: problemCodes['clocks-differ'].remedy,
  }
}
