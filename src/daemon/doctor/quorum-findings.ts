import { listSome } from '#base/list-some.js'
import { messageOf } from '#base/errors.js'
import { asSentence } from '#base/sentence.js'
import type { Manager } from '#manager/manager.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { swarmSubject } from '#model/monitoring/problem.js'
import { findingOf } from '#model/monitoring/problem-json.js'
import { describeTime } from '#model/monitoring/problem-text.js'
import { nodeName } from '#model/node.js'
import type { DateFault } from '#wire/grpc/date-faults.js'
import { problem, withCode } from './finding.js'

/** Why a manager cannot check the swarm, with the managers that it does not reach. */
export function noLeaderFinding(
  { raft, store }: Pick<Manager, 'raft' | 'store'>,
  thrown: unknown,
  remedyOfHost?: string,
  dateFault?: DateFault,
): Finding {
  const voters = raft.members().filter(({ learner }) => !learner)
  const missing = voters
    .filter(({ reachable }) => !reachable)
    .map(({ nodeId, address }) => {
      const node = store.view().get('node', nodeId)
      return node ? `${nodeName(node)} (${address})` : address
    })
  const cause =
    missing.length === 0
      ? asSentence(messageOf(thrown))
      : `This manager cannot reach ${listSome(missing.sort())}, and needs ${Math.floor(voters.length / 2) + 1} of ${voters.length} managers for a quorum.`
  const message = `The swarm cannot be checked. ${dateFault?.cause ?? cause}`
  const remedy = dateFault?.remedy ?? remedyOfHost
  return findingOf({
    code: 'no-leader',
    subject: swarmSubject,
    level: 'problem',
    message,
    ...(remedy !== undefined && { remedy }),
  })
}

export function quorumFindings(flappingSinceMs: number | undefined): Finding[] {
  if (flappingSinceMs === undefined) return []
  const message = `This manager keeps losing the quorum. It had no leader at least three times since ${describeTime(flappingSinceMs)}.`
  return [withCode('quorum-flapping', problem('quorum', message))]
}
