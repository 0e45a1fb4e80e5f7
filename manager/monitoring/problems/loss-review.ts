import { slotCountOf } from '#model/data/local-volumes.js'
import { volumeLocationId, type VolumeLocation } from '#model/data/volume-location.js'
import { usedByContainerKey } from '#model/data/volume-loss.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { isOpenProblem, problemId } from '#model/monitoring/problem.js'
import { TaskState } from '#model/task-state.js'
import { judgeMemberLoss, type HasLoss } from '../../data/rules/member-losses.js'
import { findMemberTasks } from '../../data/rules/member-restores.js'
import { tasksUsingVolumes } from '../../data/rules/moving-tasks.js'
import { listMountLabels } from '../../data/rules/protection-gaps.js'
import { findStopCommand } from '../../data/rules/stop-command.js'
import type { ReadTx } from '../../store/store.js'
import type { NodeAnswers } from './node-answers.js'

export interface ReviewedAnswers {
  answers: NodeAnswers
  /** The volumes of members that have got their data again from the others. */
  rebuilt: VolumeLocation[]
}

/**
 * A node knows that a volume has shrunk or gone back in time, but not what uses it. This leaves out the losses that harm
 * nobody: of a volume that no service needs any more, and of a member that its cluster rebuilds. The nodes still keep the
 * copies from before, so the problem returns with a stack that is deployed again.
 */
export function reviewLosses(tx: ReadTx, given: NodeAnswers, nowMs: number): ReviewedAnswers {
  const rebuilt: VolumeLocation[] = []
  const hasLoss: HasLoss = (nodeId, volume) => {
    const answer = given.get(nodeId)
    // A node that is silent cannot vouch for its volume.
    if (typeof answer !== 'object') return answer === undefined ? undefined : true
    return answer.report.Findings.some((one) => isAboutLostData(one) && one.Subject?.Name === volume)
  }
  const review = (nodeId: string, { Key: key, ...finding }: Finding): Finding[] => {
    const volume = finding.Subject?.Name ?? ''
    const locations = tx
      .byIdPrefix('volumeLocation', volumeLocationId(volume), Infinity)
      .filter((location) => location.nodeId === nodeId)
    if (key === usedByContainerKey || locations.length === 0) return [finding]
    const [needed, second] = locations.filter((location) => isNeeded(tx, location))
    if (!needed && tasksUsingVolumes(tx, nodeId, [volume]).length === 0) return []
    if (needed && !second && finding.Code === 'volume-shrunk') {
      const verdict = judgeMemberLoss(tx, needed, hasLoss, nowMs)
      if (verdict === 'rebuilt') rebuilt.push(needed)
      if (verdict === 'unknown' ? !wasTold(tx, nodeId, volume) : verdict !== 'lost') return []
    }
    return [withStopCommand(tx, nodeId, volume, finding)]
  }
  const answers = new Map(given)
  for (const [nodeId, answer] of given) {
    if (typeof answer === 'string' || !answer.report.Findings.some(isReviewed)) continue
    const Findings = answer.report.Findings.flatMap((one) => (isReviewed(one) ? review(nodeId, one) : one))
    answers.set(nodeId, { ...answer, report: { ...answer.report, Findings } })
  }
  return { answers, rebuilt }
}

const isReviewed = ({ Code }: Finding): boolean => Code === 'volume-shrunk' || Code === 'volume-went-back'
const isAboutLostData = (finding: Finding): boolean => isReviewed(finding) || finding.Code === 'volume-vanished'

/** A service without replicas is only stopped, as for a restore. One with fewer replicas has given the slot up. */
function isNeeded(tx: ReadTx, location: VolumeLocation): boolean {
  const service = tx.get('service', location.serviceId)
  if (!service || listMountLabels(tx, location).length === 0) return false
  const isWanted = tx.tasksBySlot(service.id, location.slot).some(({ desiredState }) => desiredState < TaskState.remove)
  return isWanted || (slotCountOf(service.spec) ?? 0) <= 1
}

function wasTold(tx: ReadTx, nodeId: string, volume: string): boolean {
  const subject = { kind: 'volume', id: volume, name: volume } as const
  const problem = tx.get('problem', problemId({ code: 'volume-shrunk', subject, key: nodeId }))
  return problem !== undefined && isOpenProblem(problem)
}

/** A restore stops a member by itself, and refuses a volume that any other task uses. */
function withStopCommand(tx: ReadTx, nodeId: string, volume: string, finding: Finding): Finding {
  const isInUse = tasksUsingVolumes(tx, nodeId, [volume]).length > findMemberTasks(tx, nodeId, [volume]).length
  const command = isInUse ? findStopCommand(tx, volume) : undefined
  if (command === undefined) return finding
  const stop = `Before a restore, stop its tasks with "${command}", and start them again afterwards.`
  return { ...finding, Remedy: `${finding.Remedy ?? ''} ${stop}`.trim() }
}
