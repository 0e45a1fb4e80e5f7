import { invalid, kindOf } from '#base/errors.js'
import type { Control } from '#model/control.js'
import { taskName, type Task } from '#model/task.js'
import { TaskState, taskStateName } from '#model/task-state.js'
import { filterObjects, filterTask } from '../access/filters/services.js'
import type { Filters } from '../filters.js'
import type { Handler, Route } from '../route.js'
import type { SwarmBackend } from '../swarm/backend.js'
import type { ApiDeps } from '../backends.js'
import { encodeTask, isUpToDate } from './encode.js'
import type { LoggedTasks } from './logged-tasks.js'
import { TaskTexts } from './task-texts.js'

export function taskRoutes({ swarm, clock }: Pick<ApiDeps, 'swarm' | 'clock'>, loggedTasks: LoggedTasks): Route[] {
  const handlers = taskHandlers(swarm, loggedTasks, new TaskTexts(clock))
  return [
    { method: 'GET', path: '/tasks', handle: handlers.list },
    { method: 'GET', path: '/tasks/:id', handle: handlers.inspect },
  ]
}

const listFilters = ['_up-to-date', 'desired-state', 'id', 'label', 'name', 'node', 'runtime', 'service'] as const
const desiredStates = ['running', 'shutdown', 'accepted', 'ready', 'complete', 'remove']

function taskHandlers(swarm: SwarmBackend, loggedTasks: LoggedTasks, texts: TaskTexts) {
  const list: Handler = async (exchange) => {
    const filters = exchange.query.filters(listFilters)
    for (const state of filters.get('desired-state')) {
      if (!desiredStates.includes(state)) throw invalid(`Invalid filter: 'desired-state=${state}'`)
    }
    const control = swarm.control()
    const serviceIds = await resolveServices(control, filters.get('service'))
    const nodeIds = await resolve(filters.get('node'), async (ref) => nodeId(control, swarm, ref))
    const [serviceId, nodeIdAlone] = [
      serviceIds?.length === 1 ? serviceIds[0] : undefined,
      nodeIds?.length === 1 ? nodeIds[0] : undefined,
    ]
    const tasks = await control.listTasks({
      ...(serviceId !== undefined && { serviceId }),
      ...(nodeIdAlone !== undefined && { nodeId: nodeIdAlone }),
    })
    const matching = select(tasks, filters, serviceIds, nodeIds)
    const found = serviceIds ? matching : await withoutRemains(control, matching)
    const upToDate = filters.flag('_up-to-date')
    const kept = upToDate === undefined ? found : await keepUpToDate(control, found, upToDate)
    if (!exchange.scope) return exchange.jsonText(200, texts.list(kept, tasks))
    const seen = exchange
      .filter(kept, filterObjects)
      .map((task) => exchange.filter(encodeTask(task, tasks), filterTask))
    exchange.json(200, seen)
  }

  const inspect: Handler = async (exchange) => {
    const ref = exchange.param('id')
    try {
      exchange.json(200, exchange.filter(encodeTask(await swarm.control().getTask(ref)), filterTask))
    } catch (thrown) {
      const removed = kindOf(thrown) === 'notFound' && loggedTasks.describeRemoved(ref)
      if (!removed) throw thrown
      exchange.json(200, removed)
    }
  }

  return { list, inspect }
}

/** The ids for a filter's names. Unknown names match nothing. Undefined if the filter is not set. */
async function resolve(refs: readonly string[], idOf: (ref: string) => Promise<string>): Promise<string[] | undefined> {
  if (refs.length === 0) return undefined
  const ids = await Promise.all(
    refs.map((ref) =>
      idOf(ref).catch((thrown: unknown) => {
        if (kindOf(thrown) === 'notFound') return undefined
        throw thrown
      }),
    ),
  )
  return ids.filter((id) => id !== undefined)
}

/** A client that waits for a stack names all of its services. One question to the leader finds them. */
async function resolveServices(control: Control, refs: readonly string[]): Promise<string[] | undefined> {
  const ids = new Set<string>(refs.length > 1 ? (await control.listServices()).map(({ id }) => id) : [])
  return resolve(refs, async (ref) => (ids.has(ref) ? ref : (await control.getService(ref)).id))
}

async function nodeId(control: Control, swarm: SwarmBackend, ref: string): Promise<string> {
  if (ref === 'self') return (await swarm.info()).NodeID ?? ''
  return (await control.getNode(ref)).id
}

/** Clients poll for many tasks, so a filter that is not set costs nothing. */
function select(tasks: Task[], filters: Filters, serviceIds?: string[], nodeIds?: string[]): Task[] {
  const runtimes = filters.has('runtime') ? filters.get('runtime') : ['container']
  const tests: Record<string, (task: Task) => boolean | undefined> = {
    service: (task) => serviceIds?.includes(task.serviceId),
    node: (task) => nodeIds?.includes(task.nodeId),
    id: (task) => filters.prefix('id', task.id),
    name: (task) => filters.prefix('name', taskName(task)),
    label: (task) => filters.labels('label', task.serviceAnnotations.labels),
    'desired-state': (task) => filters.exact('desired-state', taskStateName(task.desiredState)),
  }
  let kept = tasks.filter((task) => runtimes.includes(task.spec.container ? 'container' : 'attachment'))
  for (const [name, test] of Object.entries(tests)) if (filters.has(name)) kept = kept.filter(test)
  return kept
}

/**
 * Leaves out the ended tasks of removed services, which are about to be deleted. `docker stack rm --detach=false` counts
 * the answers that have an ended task, until that count equals the number of tasks (`waitOnTasks` in docker/cli). Once it
 * has seen one, it may stop too early, or never.
 */
async function withoutRemains(control: Control, tasks: Task[]): Promise<Task[]> {
  const hasEnded = (task: Task): boolean => task.serviceId !== '' && task.status.state > TaskState.running
  if (!tasks.some(hasEnded)) return tasks
  const services = new Set<string>((await control.listServices()).map(({ id }) => id))
  return tasks.filter((task) => !hasEnded(task) || services.has(task.serviceId))
}

/** Selects tasks of their service's current spec, or the others. */
async function keepUpToDate(control: Control, tasks: Task[], wanted: boolean): Promise<Task[]> {
  const services = new Map((await control.listServices()).map((service) => [service.id as string, service]))
  return tasks.filter((task) => isUpToDate(task, services.get(task.serviceId)) === wanted)
}
