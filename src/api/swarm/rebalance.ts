import { rfc3339 } from '#base/clock.js'
import type { Control } from '#model/control.js'
import { TaskMoveDecision, type RebalancePlanJson, type RebalanceProgressJson } from '#model/services/rebalance.js'
import type { ApiDeps } from '../backends.js'
import type { Route } from '../route.js'

export function rebalanceRoutes({ swarm }: Pick<ApiDeps, 'swarm'>): Route[] {
  return [
    {
      method: 'POST',
      path: '/skep/v1/swarm/rebalance',
      async handle(exchange) {
        await swarm.control().rebalance()
        exchange.empty(200)
      },
    },
    {
      method: 'GET',
      path: '/skep/v1/swarm/rebalance',
      handle: async (exchange) => exchange.json(200, await readProgress(swarm.control())),
    },
    {
      method: 'GET',
      path: '/skep/v1/swarm/rebalance-plan',
      handle: async (exchange) => exchange.json(200, await readPlan(swarm.control())),
    },
  ]
}

async function readPlan(control: Control): Promise<RebalancePlanJson> {
  const { moves, skipped, isPartial } = await control.planRebalance()
  return {
    Moves: moves.map(({ task, from, to, reason }) => ({ Task: task, From: from, To: to, Reason: reason })),
    Skipped: skipped.map(({ service, reason }) => ({ Service: service, Reason: reason })),
    Partial: isPartial,
  }
}

async function readProgress(control: Control): Promise<RebalanceProgressJson> {
  // The request is read first: once it has ended, the services have all of its decisions.
  const { rebalanceRequest: request } = await control.getCluster()
  if (!request) return { Running: false, Steps: [] }
  const kinds: string[] = Object.values(TaskMoveDecision)
  const steps = (await control.listServices())
    .flatMap(({ spec, decisions }) => (decisions?.recent ?? []).map((decision) => ({ ...decision, name: spec.name })))
    .filter(({ kind, timeMs }) => kinds.includes(kind) && timeMs >= request.startedAtMs)
    .sort((a, b) => a.timeMs - b.timeMs)
  return {
    Running: request.isRunning,
    Steps: steps.map(({ timeMs, name, kind, reason }) => ({
      Time: rfc3339(timeMs),
      Service: name,
      Kind: kind,
      Reason: reason,
    })),
  }
}
