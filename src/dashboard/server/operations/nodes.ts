import { createHash } from 'node:crypto'
import { conflict } from '#base/errors.js'
import type { EngineApi } from '#client/engine.js'
import { moveHasEnded, type DrainPlanJson, type VolumeMoveJson } from '#model/data/volume-move-json.js'
import { defineCall, type OperationContext } from '../operation.js'

export interface DrainPlan extends DrainPlanJson {
  ID: string
  /** The moves to the node that are under way. A drained node takes no volume, so they fail. */
  Arriving: VolumeMoveJson[]
}

export interface ActivationPlan {
  ID: string
  IsDown: boolean
  /** The moves of the node's drain that are under way. */
  Cancelled: VolumeMoveJson[]
  /** Whether tasks wait for the node because it holds their volumes. */
  IsAwaited: boolean
}

interface NodeRequest {
  id: string
}

const planners = { drain: planDrain, active: planActivation }

export const nodeOperations = {
  'node.planDrain': defineCall('read', ({ api }, { id }: NodeRequest) => planDrain(api, id)),
  'node.planActivation': defineCall('read', ({ api }, { id }: NodeRequest) => planActivation(api, id)),
  /** The tasks that wait for the node because it holds their volumes. */
  'node.warnings': defineCall('read', ({ api }, { id }: NodeRequest) => api.nodes.warnings(id)),
  /** Goes on only if `planId` is still the plan of that change. */
  'node.setAvailability': defineCall('write', setAvailability),
}

async function setAvailability(
  { api, signal }: OperationContext,
  { id, availability, planId }: NodeRequest & { availability: keyof typeof planners; planId: string },
): Promise<void> {
  if (!Object.hasOwn(planners, availability) || (await planners[availability](api, id)).ID !== planId)
    throw conflict(
      'The node, its tasks or its data have changed since the plan was made. Nothing was changed: read the new plan.',
    )
  signal.throwIfAborted()
  await api.nodes.change(id, (spec) => (spec.Availability = availability))
}

/** The id is for what happens to each volume and service. Sizes, times and reasons change by themselves. */
async function planDrain(api: EngineApi, id: string): Promise<DrainPlan> {
  // A move that ends between these two requests is in both answers. In the other order, it would be in neither.
  const Arriving = (await listOpenMoves(api)).filter(({ TargetID }) => TargetID === id)
  const plan = await api.volumes.moves.planDrain(id)
  const ID = identify([
    ...Arriving.map(({ Volumes }) => `arrive ${Volumes.join()}`),
    ...plan.Moves.map(({ Volumes, TargetID, Problem }) => `move ${Volumes.join()} ${TargetID} ${Problem === ''}`),
    ...plan.Tasks.map(({ Service, Outcome }) => `${Outcome} ${Service}`),
    ...plan.Left.Data.map(({ Kind, Name }) => `leave ${Kind} ${Name}`),
    ...(plan.Warnings ?? []),
  ])
  return { ...plan, Arriving, ID }
}

async function planActivation(api: EngineApi, id: string): Promise<ActivationPlan> {
  const [node, moves, warnings] = await Promise.all([api.nodes.inspect(id), listOpenMoves(api), api.nodes.warnings(id)])
  const IsDown = node.Status?.State === 'down'
  const Cancelled = moves.filter(
    ({ SourceID, Cause, Phase }) => SourceID === id && Cause === 'drain' && Phase !== 'switched',
  )
  const IsAwaited = warnings.length > 0
  const ID = identify([`activate ${IsDown} ${IsAwaited}`, ...Cancelled.map(({ Volumes }) => Volumes.join())])
  return { ID, IsDown, Cancelled, IsAwaited }
}

async function listOpenMoves(api: EngineApi): Promise<VolumeMoveJson[]> {
  return (await api.volumes.moves.list()).filter((move) => !moveHasEnded(move))
}

function identify(outcomes: readonly string[]): string {
  return createHash('sha256').update(outcomes.toSorted().join('\n')).digest('hex').slice(0, 12)
}
