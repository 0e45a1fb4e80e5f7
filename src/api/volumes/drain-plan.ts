import { messageOf } from '#base/errors.js'
import { Semaphore } from '#base/semaphore.js'
import { withoutVolumes } from '#model/data/node-data-json.js'
import { hasEnded, type PlannedMove } from '#model/data/volume-move.js'
import type { DrainPlanJson, PlannedMoveJson } from '#model/data/volume-move-json.js'
import type { MoveStep } from '#model/data/volume-move-steps.js'
import { ask, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { ApiDeps } from '../backends.js'

/** The last pass reads the whole volume on both nodes. rsync takes about 5 s of CPU time for a gigabyte of a database. */
const lastPassBytesPerSecond = 200e6
/** What a pause takes whatever the size: the steps of the leader and the start of a container. */
const pauseSecondsMin = 2
const measuredAtOnce = 4

/** Says what a drain of the node would move, with sizes from that node. Changes nothing. */
export async function planDrain(
  { swarm, clock }: Pick<ApiDeps, 'swarm' | 'clock'>,
  nodeRef: string,
  signal: AbortSignal,
): Promise<DrainPlanJson> {
  const control = swarm.control()
  const { id: nodeId } = await control.getNode(nodeRef)
  const asking = { askNode: control.askNode, clock }
  const turns = new Semaphore(measuredAtOnce)
  const describe = async (move: PlannedMove): Promise<PlannedMoveJson> => {
    const { volumes: Volumes, services: Services, targetId: TargetID, targetName: TargetName, problem } = move
    const planned = { Volumes, Services, TargetID, TargetName, Problem: problem }
    if (problem !== '') return { ...planned, ...(move.keepsMembersApart && { KeepsMembersApart: true }) }
    try {
      const bytes = await turns.run(() => measureVolumes(asking, nodeId, Volumes, signal), signal)
      return {
        ...planned,
        TotalBytes: bytes,
        LikelyPauseSeconds: Math.round(pauseSecondsMin + bytes / lastPassBytesPerSecond),
      }
    } catch (thrown) {
      return { ...planned, Problem: messageOf(thrown) }
    }
  }
  const moves = await Promise.all((await control.planDrain(nodeId)).map(describe))
  const underWay = (await control.listVolumeMoves()).filter((move) => move.sourceId === nodeId && !hasEnded(move))
  const leaving = [
    ...moves.flatMap(({ Problem, Volumes }) => (Problem === '' ? Volumes : [])),
    ...underWay.flatMap(({ volumes }) => volumes),
  ]
  const warnings = swarm.describeNodeMembers(nodeId).DrainWarnings
  return {
    Moves: moves,
    Tasks: swarm.planDrainedTasks(nodeId),
    Left: withoutVolumes(await swarm.findLeftData(nodeId), leaving),
    ...(warnings.length > 0 && { Warnings: warnings }),
  }
}

/** The node answers each question within a second, so a large volume takes several. */
async function measureVolumes(
  asking: AskDeps,
  nodeId: string,
  volumes: string[],
  signal: AbortSignal,
): Promise<number> {
  const step: MoveStep = { step: 'measure', moveId: `plan-${volumes[0] ?? ''}`, volumes }
  for (;;) {
    signal.throwIfAborted()
    const report = await ask(asking, nodeId, questions.volumeMove, step, signal)
    if (report.isDone) return report.totalBytes ?? 0
  }
}
