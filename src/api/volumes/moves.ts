import { rfc3339 } from '#base/clock.js'
import { invalid, notFound } from '#base/errors.js'
import type { Control } from '#model/control.js'
import { localVolumesOf } from '#model/data/local-volumes.js'
import { byCreation, type VolumeMove } from '#model/data/volume-move.js'
import {
  describeMove,
  encodePromotionPlan,
  encodeVolumeMove,
  isUnfinishedMove,
  latestMoves,
  type VolumeMoveDetails,
  type VolumeMoveJson,
} from '#model/data/volume-move-json.js'
import type { Task } from '#model/task.js'
import { TaskState, taskStateName } from '#model/task-state.js'
import { filterMoves } from '../access/filters/resources.js'
import { planDrain } from './drain-plan.js'
import type { ApiDeps } from '../backends.js'
import type { Handler, Route } from '../route.js'

/** Not in Docker's API: moves of local volumes between nodes. */
export function volumeMoveRoutes({ swarm, standbys }: Pick<ApiDeps, 'swarm' | 'standbys'>): Route[] {
  const start: Handler = async (exchange) => {
    const [target, source] = [exchange.query.text('node'), exchange.query.text('from')]
    if (target === undefined) throw invalid('name the node that is to get the volume in the query parameter "node"')
    const directory = exchange.query.text('directory')
    const from = directory === undefined ? source !== undefined && { source } : { source: target, directory }
    const move = await swarm.control().moveVolume({ volume: exchange.param('name'), target, ...from })
    const warnings = swarm
      .describeDataBeside(move.sourceId, move.volumes)
      .map(
        (data) =>
          `${data} does not move, so the task starts on ${move.targetName} without that data. If it needs it, cancel the move, or copy it there`,
      )
      .concat(swarm.warnOfMove(move))
    exchange.json(201, { ...encodeVolumeMove(move), ...(warnings.length > 0 && { Warnings: warnings }) })
  }

  const promote: Handler = async (exchange) => {
    const source = exchange.query.text('from')
    const request = { volume: exchange.param('name'), ...(source !== undefined && { source }) }
    if (exchange.query.flag('dryRun')) {
      const planned = await swarm.control().planPromotion(request)
      const standby = standbys
        .list()
        .find(({ primary, volumes }) => primary.id === planned.sourceId && volumes.includes(planned.volumes[0] ?? ''))
      exchange.json(200, {
        ...encodePromotionPlan(planned),
        ...(standby?.isBeforeRestore && { IsBeforeRestore: true }),
      })
    } else exchange.json(201, encodeVolumeMove(await swarm.control().promoteVolume(request)))
  }

  const list: Handler = async (exchange) => {
    exchange.json(200, exchange.filter(await listMoves(swarm.control()), filterMoves))
  }

  const inspect: Handler = async (exchange) => {
    const [control, id] = [swarm.control(), exchange.param('id')]
    const move = (await control.listVolumeMoves()).find((one) => one.id === id)
    if (!move) throw notFound(`volume move ${id} not found`)
    const tasks = move.phase === 'done' ? await tasksAfter(control, move) : []
    exchange.json(200, { ...encodeVolumeMove(move), Tasks: tasks.map(encodeTask) } satisfies VolumeMoveDetails)
  }

  const cancel: Handler = async (exchange) => {
    exchange.json(200, encodeVolumeMove(await swarm.control().cancelVolumeMove(exchange.param('id'))))
  }

  const plan: Handler = async (exchange) => {
    exchange.json(200, await planDrain(swarm, exchange.param('id'), exchange.signal))
  }

  const routes: Route[] = [
    { method: 'POST', path: '/skep/v1/volumes/:name/move', handle: start },
    { method: 'POST', path: '/skep/v1/volumes/:name/promote', handle: promote },
    { method: 'GET', path: '/skep/v1/volume-moves', handle: list },
    { method: 'GET', path: '/skep/v1/volume-moves/:id', handle: inspect },
    { method: 'POST', path: '/skep/v1/volume-moves/:id/cancel', handle: cancel },
    { method: 'GET', path: '/skep/v1/nodes/:id/drain-plan', handle: plan },
  ]
  return routes.map((route) => ({ ...route, handle: route.handle }))
}

/**
 * The moves that are under way or have failed, and takeovers that wait for their source, unless a later one has replaced
 * them.
 */
async function unfinishedMoves(control: Control): Promise<VolumeMoveJson[]> {
  return latestMoves(await listMoves(control)).filter(isUnfinishedMove)
}

/** For the list of volumes, which works without a leader too. */
export async function moveWarnings(control: () => Control): Promise<string[]> {
  try {
    return (await unfinishedMoves(control())).map(describeMove)
  } catch {
    return []
  }
}

/** The oldest first. */
async function listMoves(control: Control): Promise<VolumeMoveJson[]> {
  return (await control.listVolumeMoves()).toSorted(byCreation).map(encodeVolumeMove)
}

/** The tasks of services that use the moved volumes on the target, or are still to be placed. Jobs are left out. */
async function tasksAfter(control: Control, move: VolumeMove): Promise<Task[]> {
  const services = (await control.listServices()).filter(({ spec }) => move.services.includes(spec.name))
  const tasks = await Promise.all(services.map(({ id }) => control.listTasks({ serviceId: id })))
  // A task that has waited for a promotion is older than that.
  const goesOn = ({ nodeId, desiredState, meta }: Task): boolean =>
    nodeId === ''
      ? desiredState <= TaskState.running
      : nodeId === move.targetId && (desiredState <= TaskState.running || meta.createdAtMs >= move.meta.createdAtMs)
  return tasks
    .flat()
    .filter((task) => task.jobIteration === undefined && goesOn(task))
    .filter((task) => localVolumesOf(task).some(({ name }) => move.volumes.includes(name)))
    .sort((a, b) => a.meta.createdAtMs - b.meta.createdAtMs)
}

function encodeTask({ id, serviceAnnotations, slot, status }: Task): VolumeMoveDetails['Tasks'][number] {
  return {
    ID: id,
    Name: `${serviceAnnotations.name}.${slot}`,
    State: taskStateName(status.state),
    Error: status.err,
    Timestamp: rfc3339(status.timestampMs),
  }
}
