import { invalid } from '#base/errors.js'
import { usageScopes } from '#model/monitoring/usage.js'
import { weekScopes } from '#model/monitoring/usage-week.js'
import { filterUsage } from '../access/filters/services.js'
import type { ApiDeps } from '../backends.js'
import type { Handler, Route } from '../route.js'

/** Not in Docker's API: the usage of services, tasks or nodes. Any manager answers by itself. */
export function statsRoutes({ swarm }: Pick<ApiDeps, 'swarm'>): Route[] {
  return [...currentRoutes(swarm), ...weekRoutes(swarm)]
}

function currentRoutes(swarm: ApiDeps['swarm']): Route[] {
  return usageScopes.map((scope) => {
    const handle: Handler = async (exchange) => {
      const { query } = exchange
      const [services, nodes] = [query.all('service'), query.all('node')]
      if ((scope === 'services' && nodes.length > 0) || (scope === 'nodes' && services.length > 0))
        throw invalid(`${scope} are selected by their own names: ask /skep/v1/stats/tasks for a service on a node`)
      const usage = await swarm.usage({ scope, services, nodes, history: query.flag('history') })
      exchange.json(200, scope === 'nodes' ? usage : exchange.filter(usage, filterUsage))
    }
    return { method: 'GET', path: `/skep/v1/stats/${scope}`, handle }
  })
}

function weekRoutes(swarm: ApiDeps['swarm']): Route[] {
  return weekScopes.map((scope) => {
    const handle: Handler = async (exchange) => {
      const { query, scope: visible } = exchange
      const week = await swarm.usageWeek({
        scope,
        names: query.all('name'),
        sinceMs: query.timeMs('since'),
        untilMs: query.timeMs('until'),
        history: query.flag('history'),
        ...(visible && scope === 'services' && { seesStack: (stack) => visible.seesStack(stack || undefined) }),
      })
      exchange.json(200, week)
    }
    return { method: 'GET', path: `/skep/v1/stats/${scope}/week`, handle }
  })
}
