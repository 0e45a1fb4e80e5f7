import { unavailable } from '#base/errors.js'
import { describeMove, moveHasEnded } from '#model/data/volume-move-json.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { passingObstacles, TaskMoveDecision } from '#model/services/rebalance.js'
import type { Context } from '../../../context.js'
import type { NodeHost } from '../../../hosts/node-hosts.js'
import { readNodeMembers } from '../../../hosts/node-members.js'
import { report, waitForHost } from '../../../hosts/one-at-a-time.js'
import { followMoves } from '../../swarm/rebalance.js'
import { followDrain, listEndedMoves, warnOfMembers } from '../drain.js'
import { beginTurn, changeNode } from './marks.js'

/** While it is a node's turn, a rebalance only empties that node. Each new task runs before the old one stops. */
export async function moveReplicas(context: Context, { name }: NodeHost, timeoutMs: number): Promise<void> {
  const { api } = context
  const passing: string[] = Object.values(passingObstacles)
  for (;;) {
    let hasMoves = false
    await waitForHost(context, name, timeoutMs, async () => {
      const { Moves: moves, Skipped: skipped } = await api.rebalance.plan()
      hasMoves = moves.length > 0 || (await api.rebalance.progress()).Running
      const waiting = hasMoves ? [] : skipped.filter(({ Reason }) => passing.includes(Reason))
      return waiting.map(({ Service, Reason }) => `${Service} cannot move: ${Reason}`)
    })
    if (!hasMoves) return
    await api.rebalance.start()
    if ((await followMoves(context)).includes(TaskMoveDecision.failed))
      throw unavailable(
        'a replica did not start elsewhere. Fix its service, or let it stop with its host: "skep service update --rebalance off SERVICE", and "x-rebalance: off" in its Compose file',
      )
  }
}

export async function moveVolumes(context: Context, { id }: NodeHost): Promise<void> {
  const ended = (await listEndedMoves(context)) ?? new Set()
  await warnOfMembers(context, id)
  await changeNode(context.api, id, (spec) => beginTurn(spec, 'drain'))
  if ((await followDrain(context, id, ended)) === 0) return
  const { Held: held } = await readNodeMembers(context.api, id)
  throw unavailable(held?.join('. ') ?? 'a volume or a member of a cluster did not leave')
}

/** Lists the volume moves and the stopping tasks that a reboot would interrupt. */
export async function listUnfinishedWork({ api }: Context, { id }: NodeHost): Promise<string[]> {
  const moves = (await api.volumes.moves.list()).filter(
    (move) => !moveHasEnded(move) && [move.SourceID, move.TargetID].includes(id),
  )
  const isReady = (await api.nodes.inspect(id)).Status?.State === 'ready'
  const stopped = isReady ? await api.tasks.list({ node: [id], 'desired-state': ['shutdown'] }) : []
  const isStopping = stopped.some(({ Status }) => Status?.State === 'running')
  return [...moves.map(describeMove), ...(isStopping ? ['its tasks are still stopping'] : [])]
}

export const restartsTasks = ({ Spec: spec }: SwarmService): boolean =>
  spec?.TaskTemplate?.RestartPolicy?.Condition !== 'none'

/** Names the services that still run on the node, and why. */
export async function reportRemainingTasks(context: Context, { id, name }: NodeHost): Promise<void> {
  const { api } = context
  const tasks = await api.tasks.list({ node: [id] })
  const { Skipped: skipped } = await api.rebalance.plan()
  for (const service of await api.services.list()) {
    const { ID, Spec: spec } = service
    if (!tasks.some(({ ServiceID, Status }) => ServiceID === ID && Status?.State === 'running')) continue
    const otherwise = spec?.Mode?.Global || spec?.Mode?.GlobalJob ? 'it is global' : 'no other node can take it'
    const reason = skipped.find(({ Service }) => Service === spec?.Name)?.Reason ?? otherwise
    const afterwards = restartsTasks(service) ? '' : '. With the restart condition "none", that task stays stopped'
    report(context, name, `${spec?.Name} stops with the host: ${reason}${afterwards}`)
  }
}
