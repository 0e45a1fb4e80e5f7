import { must } from '#base/assert.js'
import { invalid } from '#base/errors.js'
import { withoutAddedVolumes } from '#model/data/default-volumes.js'
import { autoscaleWarningsOf } from '#model/services/autoscale-warnings.js'
import { deepEqual } from '#model/schema/equality.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { withUnseenLabels } from '#model/settings/keyed-labels.js'
import { loginFor } from '#model/images/registry-login.js'
import { filterObjects, filterService } from '../access/filters/services.js'
import type { Exchange } from '../exchange.js'
import type { Filters } from '../filters.js'
import { takeLookUp } from '../images/look-ups.js'
import { rawAuthHeader, withAuth } from '../registry-auth.js'
import type { Handler, Route } from '../route.js'
import type { ApiDeps } from '../backends.js'
import { completeSpec, type CompletionDeps } from './completed-spec.js'
import { noteDeployedService, noteServiceList } from './docker-deployments.js'
import { decodeServiceSpec } from './empty-objects.js'
import { encodeOwnRollout, encodeRun, encodeService, withDefaults } from './encode.js'
import type { LoggedTasks } from '../tasks/logged-tasks.js'
import { serviceLogHandlers } from './log-handlers.js'
import { mergedLogHandler } from './merged-log-handler.js'
import { describeNewBuild, getsNotices, noticesFor } from './notices.js'
import { oneOffRoutes } from './one-off-handlers.js'
import { volumeWarningsOf } from './volume-warnings.js'
import { noteStackServices } from '../stacks/docker-commands.js'
import { namesAddedFields, warnOfKeptLabels, withWhatItCannotSay } from './unseen-fields.js'

type Deps = Pick<ApiDeps, 'swarm' | 'events' | 'randomName'> & CompletionDeps

export function serviceRoutes(deps: Deps, loggedTasks: LoggedTasks): Route[] {
  const handlers = serviceHandlers(deps)
  const logs = serviceLogHandlers(deps, loggedTasks)
  return [
    { method: 'GET', path: '/services', handle: handlers.list },
    { method: 'POST', path: '/services/create', handle: handlers.create },
    { method: 'GET', path: '/services/:id', handle: handlers.inspect },
    { method: 'POST', path: '/services/:id/update', handle: handlers.update },
    { method: 'DELETE', path: '/services/:id', handle: handlers.remove },
    { method: 'GET', path: '/services/:id/logs', handle: logs.ofService },
    { method: 'GET', path: '/tasks/:id/logs', handle: logs.ofTask },
    { method: 'POST', path: '/skep/v1/services/:id/run', handle: handlers.run },
    { method: 'POST', path: '/skep/v1/services/:id/proceed', handle: handlers.proceed },
    { method: 'POST', path: '/skep/v1/services/:id/promote', handle: handlers.promote },
    { method: 'GET', path: '/skep/v1/logs', handle: mergedLogHandler(deps, loggedTasks) },
    ...oneOffRoutes(deps),
  ]
}

const listFilters = ['id', 'label', 'mode', 'name', 'runtime'] as const

const modeNames = {
  replicated: 'replicated',
  global: 'global',
  replicatedJob: 'replicated-job',
  globalJob: 'global-job',
} as const

function serviceHandlers(deps: Deps) {
  const { swarm, randomName } = deps
  const isLookedUp = ({ connection }: Exchange, { task }: ServiceSpec): boolean =>
    takeLookUp(connection, task.container?.image ?? '', deps.clock.monotonicMs())

  const list: Handler = async (exchange) => {
    const filters = exchange.query.filters(listFilters)
    noteServiceList(exchange, filters)
    noteStackServices(exchange, filters)
    for (const mode of filters.get('mode')) {
      if (!Object.values(modeNames).some((one) => one === mode)) throw invalid(`invalid filter 'mode=${mode}'`)
    }
    const control = swarm.control()
    const services = exchange
      .filter(await control.listServices(), filterObjects)
      .filter((service) => passes(service, filters))
    const counts = exchange.query.flag('status')
      ? await control.serviceStatuses(services.map(({ id }) => id))
      : undefined
    const none = { running: 0, desired: 0, completed: 0 }
    exchange.json(
      200,
      services.map((service) =>
        exchange.filter(
          encodeService(asSeenBy(exchange, service), counts && (counts[service.id] ?? none)),
          filterService,
        ),
      ),
    )
  }

  const inspect: Handler = async (exchange) => {
    const service = asSeenBy(exchange, await swarm.control().getService(exchange.param('id')))
    const filled = exchange.query.flag('insertDefaults') ? { ...service, spec: withDefaults(service.spec) } : service
    exchange.json(200, exchange.filter(encodeService(filled), filterService))
  }

  const create: Handler = async (exchange) => {
    const control = swarm.control()
    const sent = withAuth(await exchange.readJson(decodeServiceSpec), rawAuthHeader(exchange.headers))
    const named = sent.name === '' ? { ...sent, name: randomName() } : sent
    const intent = { wasLookedUp: isLookedUp(exchange, sent), isRollback: false }
    const deployed = noteDeployedService(exchange, named)
    const given = deployed.length > 0 ? withUnseenLabels(undefined, named).spec : named
    const { spec, warnings } = await completeSpec(deps, given, undefined, intent)
    const created = await control.createService(spec, exchange.actor, deployed)
    warnings.push(...(created.warnings ?? []))
    warnings.push(...autoscaleWarningsOf(spec, created.spec))
    warnings.push(...(await volumeWarningsOf(control, exchange.actor, created)))
    exchange.json(201, {
      ID: created.id,
      ...(warnings.length > 0 && { Warnings: warnings }),
      ...encodeOwnRollout(created),
    })
  }

  /** `version` prevents lost updates. `rollback=previous` restores the previous spec. `keepImage` is not in Docker's API. */
  const update: Handler = async (exchange) => {
    const { query } = exchange
    const version = query.wholeNeeded('version', 'service version')
    // Docker's documentation does not name `none`, but its daemon takes it, and its client 29.5 always sends it.
    const rollback = query.text('rollback') ?? 'none'
    if (rollback !== 'none' && rollback !== 'previous')
      throw invalid(`unrecognized rollback option ${rollback}: use "previous" or "none"`)
    const authFrom = query.text('registryAuthFrom')
    if (authFrom !== undefined && authFrom !== 'spec' && authFrom !== 'previous-spec') {
      throw invalid(`unsupported registryAuthFrom ${authFrom}: use "spec" or "previous-spec"`)
    }
    const control = swarm.control()
    const { sent, knowsFields } = await exchange.readJson((json, path) => ({
      sent: decodeServiceSpec(json, path),
      knowsFields: getsNotices(exchange) || namesAddedFields(json),
    }))
    const intent = {
      wasLookedUp: isLookedUp(exchange, sent),
      skipsLookUp: query.text('rollback') === 'none',
      isRollback: rollback === 'previous',
      keepsImage: query.flag('keepImage'),
    }
    const service = await control.getService(exchange.param('id'))
    if (authFrom === 'previous-spec' && !service.previousSpec) throw invalid('service does not have a previous spec')
    const deployed = noteDeployedService(exchange, sent)
    const { spec, kept } = await withWhatItCannotSay(control, service.spec, sent, {
      knowsFields,
      isFile: deployed.length > 0,
    })
    // Without new credentials, the service keeps its own, unless its image moves to another registry.
    const known = authFrom === 'previous-spec' ? service.previousSpec : service.spec
    const auth = rawAuthHeader(exchange.headers) ?? loginFor(known?.task.container, spec.task.container?.image ?? '')
    const { spec: wanted, warnings } = await completeSpec(deps, withAuth(spec, auth), service, intent)
    const updated = await control.updateService(
      service.id,
      version,
      wanted,
      intent.isRollback,
      exchange.actor,
      deployed,
    )
    warnings.push(...(updated.warnings ?? []), ...noticesFor(exchange, updated.notices))
    warnings.push(
      ...warnOfKeptLabels(service.spec.name, kept),
      ...(intent.isRollback ? [] : describeNewBuild(service.spec, updated.spec)),
    )
    if (!intent.isRollback) warnings.push(...autoscaleWarningsOf(wanted, updated.spec, service.spec))
    warnings.push(...(await volumeWarningsOf(control, exchange.actor, updated, deepEqual(service.spec, updated.spec))))
    exchange.json(200, { Warnings: warnings, ...encodeOwnRollout(updated) })
  }

  const remove: Handler = async (exchange) => {
    await swarm.control().removeService(exchange.param('id'), exchange.actor)
    exchange.empty(200)
  }

  const run: Handler = async (exchange) => {
    const { runs } = await swarm.control().runService(exchange.param('id'), exchange.actor)
    exchange.json(201, encodeRun(must(runs?.recent.at(-1), 'the run was started')))
  }

  const promote: Handler = async (exchange) => {
    await swarm.control().promoteService(exchange.param('id'), exchange.actor)
    exchange.empty(200)
  }

  const proceed: Handler = async (exchange) => {
    await swarm.control().proceedService(exchange.param('id'), exchange.actor)
    exchange.empty(200)
  }

  return { list, inspect, create, update, remove, run, promote, proceed }
}

/** Docker's clients read back the mounts that they have sent. Tools such as Terraform would take another one for a change. */
function asSeenBy(exchange: Exchange, service: Service): Service {
  const { spec, previousSpec } = service
  if (!(spec.addedVolumes || previousSpec?.addedVolumes) || (getsNotices(exchange) && !exchange.query.flag('asSent')))
    return service
  return {
    ...service,
    spec: withoutAddedVolumes(spec),
    ...(previousSpec && { previousSpec: withoutAddedVolumes(previousSpec) }),
  }
}

function passes(service: Service, filters: Filters): boolean {
  return (
    filters.prefix('id', service.id) &&
    filters.prefix('name', service.spec.name) &&
    filters.labels('label', service.spec.labels) &&
    filters.exact('mode', modeNames[service.spec.mode.kind]) &&
    filters.exact('runtime', service.spec.task.runtime === '' ? 'container' : service.spec.task.runtime)
  )
}
