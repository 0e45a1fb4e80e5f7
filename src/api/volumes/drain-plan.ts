import { withoutVolumes } from '#model/data/node-data-json.js'
import { hasEnded, type MeasuredMove } from '#model/data/volume-move.js'
import type { DrainPlanJson, PlannedMoveJson } from '#model/data/volume-move-json.js'
import type { SwarmBackend } from '../swarm/backend.js'

/** The last pass reads the whole volume on both nodes. rsync takes about 5 s of CPU time for a gigabyte of a database. */
const lastPassBytesPerSecond = 200e6
/** What a pause takes whatever the size: the steps of the leader and the start of a container. */
const pauseSecondsMin = 2

/** Says what a drain of the node would move, after the checks that the moves would make. Changes nothing. */
export async function planDrain(swarm: SwarmBackend, nodeRef: string, signal: AbortSignal): Promise<DrainPlanJson> {
  const control = swarm.control()
  const { id: nodeId } = await control.getNode(nodeRef)
  const moves = (await swarm.checkDrainMoves(await control.planDrain(nodeId), signal)).map(encodePlannedMove)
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

function encodePlannedMove(move: MeasuredMove): PlannedMoveJson {
  const totalBytes = move.problem === '' ? move.totalBytes : undefined
  return {
    Volumes: move.volumes,
    Services: move.services,
    TargetID: move.targetId,
    TargetName: move.targetName,
    Problem: move.problem,
    ...(move.keepsMembersApart && { KeepsMembersApart: true }),
    ...(totalBytes !== undefined && {
      TotalBytes: totalBytes,
      LikelyPauseSeconds: Math.round(pauseSecondsMin + totalBytes / lastPassBytesPerSecond),
    }),
  }
}
