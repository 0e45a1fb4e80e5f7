import { messageOf } from '#base/errors.js'
import { decodeJson, encodeJson } from '#base/json-bytes.js'
import { Semaphore } from '#base/semaphore.js'
import type { Control } from '#model/control.js'
import type { PlannedMove } from '#model/data/volume-move.js'
import type { DrainPlanJson, PlannedMoveJson } from '#model/data/volume-move-json.js'
import { volumeMoveQuestion, type MoveStep, type StepReport } from '#model/data/volume-move-steps.js'
import type { SwarmBackend } from '../swarm/backend.js'

/** The last pass reads the whole volume on both nodes. rsync takes about 5 s of CPU time for a gigabyte of a database. */
const lastPassBytesPerSecond = 200e6
/** What a pause takes whatever the size: the steps of the leader and the start of a container. */
const pauseSecondsMin = 2
const measuredAtOnce = 4

/** Says what a drain of the node would move, with sizes from that node. Changes nothing. */
export async function planDrain(swarm: SwarmBackend, nodeRef: string, signal: AbortSignal): Promise<DrainPlanJson> {
  const control = swarm.control()
  const { id: nodeId } = await control.getNode(nodeRef)
  const turns = new Semaphore(measuredAtOnce)
  const describe = async (move: PlannedMove): Promise<PlannedMoveJson> => {
    const { volumes: Volumes, services: Services, targetId: TargetID, targetName: TargetName, problem } = move
    const planned = { Volumes, Services, TargetID, TargetName, Problem: problem }
    if (problem !== '') return planned
    try {
      const bytes = await turns.run(() => measureVolumes(control, nodeId, Volumes, signal), signal)
      return {
        ...planned,
        TotalBytes: bytes,
        LikelyPauseSeconds: Math.round(pauseSecondsMin + bytes / lastPassBytesPerSecond),
      }
    } catch (thrown) {
      return { ...planned, Problem: messageOf(thrown) }
    }
  }
  return {
    Moves: await Promise.all((await control.planDrain(nodeId)).map(describe)),
    Tasks: swarm.planDrainedTasks(nodeId),
  }
}

/** The node answers each question within a second, so a large volume takes several. */
async function measureVolumes(
  control: Control,
  nodeId: string,
  volumes: string[],
  signal: AbortSignal,
): Promise<number> {
  const step: MoveStep = { step: 'measure', moveId: `plan-${volumes[0] ?? ''}`, volumes }
  for (;;) {
    signal.throwIfAborted()
    const answer = await control.askNode(nodeId, volumeMoveQuestion, encodeJson(step), signal)
    const report = decodeJson(answer) as StepReport
    if (report.isDone) return Number(report.totalBytes ?? 0)
  }
}
