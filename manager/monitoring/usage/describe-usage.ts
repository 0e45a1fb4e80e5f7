import { rfc3339, type Clock } from '#base/clock.js'
import { invalid } from '#base/errors.js'
import { TimeSlice } from '#base/time-slice.js'
import { httpRoutesOf } from '#model/http/http-route.js'
import { nodeName } from '#model/node.js'
import type { RequestsJson } from '#model/monitoring/request-figures.js'
import type { Task } from '#model/task.js'
import {
  usageFigureNames,
  usageFigures,
  type AmountsJson,
  type UsageItemJson,
  type UsageJson,
  type UsageQuery,
} from '#model/monitoring/usage.js'
import type { CurrentUsage, UsageSum } from './current-usage.js'
import type { HostFigures } from './host-figures.js'
import type { RequestFigures, Requests, RequestsView } from './request-figures.js'
import { roundFigure, slotKey, type UsageHistory } from './usage-history.js'
import { resolve } from '../../store/resolve.js'
import type { ReadTx, Store, Tables } from '../../store/store.js'

interface DescribeDeps {
  store: Store
  clock: Clock
  current: CurrentUsage
  requests: RequestFigures
  hosts: HostFigures
  history: UsageHistory
}

/** An item with its history takes about 10 kB. */
const historiesMax = 1_000

interface Row {
  item: UsageItemJson
  historyKey: string
  /** The nodes whose figures it lacks. */
  missing: string[]
}

/** Answers a query of the API. Throws `notFound` for an unknown name, and `invalid` for too many histories. */
export async function describeUsage(deps: DescribeDeps, query: UsageQuery): Promise<UsageJson> {
  const { store, clock, current, history } = deps
  const view = store.view()
  const slice = new TimeSlice()
  const items: UsageItemJson[] = []
  const missingIds = new Set<string>()
  let requests: RequestsView | undefined
  const listRows = { services: serviceRows, tasks: taskRows, nodes: nodeRows }[query.scope]
  for (const { item, historyKey, missing } of listRows(view, deps, query)) {
    if (query.history && items.length >= historiesMax)
      throw invalid(`an answer has the history of at most ${historiesMax} ${query.scope}: name services or nodes`)
    if (query.history) item.History = history.read(query.scope, historyKey) ?? null
    const service = query.scope === 'nodes' ? undefined : view.get('service', item.ServiceID ?? item.ID)
    if (service && httpRoutesOf(service.spec.labels).length > 0) {
      requests ??= deps.requests.read()
      const own = query.scope === 'tasks' ? requests.ofTask(item.ID) : requests.ofService(item.ID)
      item.Requests = requests.hasReports ? describeRequests(own) : null
    }
    items.push(item)
    for (const id of missing) missingIds.add(id)
    await slice.pause()
  }
  const silentProxies = new Set<string>(requests?.missingNodes.map(({ id }) => id).filter((id) => !missingIds.has(id)))
  const missingNodes = [...missingIds, ...silentProxies].flatMap((id) => view.get('node', id) ?? [])
  return {
    Read: rfc3339(clock.nowMs()),
    PeriodSeconds: current.periodMs / 1_000,
    Items: items,
    MissingNodes: missingNodes.map((node) => ({
      ID: node.id,
      Name: nodeName(node),
      Reason: silentProxies.has(node.id)
        ? 'has sent no recent metrics of its HTTP proxy'
        : current.explainMissing(node),
    })),
  }
}

function* serviceRows(view: ReadTx, { current }: DescribeDeps, query: UsageQuery): Generator<Row> {
  for (const { id, spec } of select(view, 'service', query.services)) {
    const sum = current.sum(view.tasksByService(id))
    const unmeasured = sum.measured < sum.started ? sum.placed.filter((task) => lacksFigures(current.sum([task]))) : []
    yield { item: createItem(id, spec.name, sum), historyKey: id, missing: unmeasured.map(({ nodeId }) => nodeId) }
  }
}

function* taskRows(view: ReadTx, { current }: DescribeDeps, query: UsageQuery): Generator<Row> {
  const nodeIds = new Set<string>(query.nodes.map((ref) => resolve(view, 'node', ref).id))
  for (const { id, spec } of select(view, 'service', query.services)) {
    for (const task of view.tasksByService(id)) {
      if (nodeIds.size > 0 && !nodeIds.has(task.nodeId)) continue
      const sum = current.sum([task])
      if (sum.started === 0) continue
      const node = view.get('node', task.nodeId)
      const item = createItem(task.id, `${spec.name}.${task.slot > 0 ? task.slot : task.nodeId}`, sum)
      Object.assign(item, { ServiceID: id, NodeID: task.nodeId, NodeName: node ? nodeName(node) : task.nodeId })
      yield { item, historyKey: slotKey(task), missing: lacksFigures(sum) ? [task.nodeId] : [] }
    }
  }
}

function* nodeRows(view: ReadTx, { current, hosts }: DescribeDeps, query: UsageQuery): Generator<Row> {
  for (const node of select(view, 'node', query.nodes)) {
    const sum = current.sumOfNode(node)
    const { nanoCpus = 0, memoryBytes = 0 } = node.description?.resources ?? {}
    const item = createItem(node.id, nodeName(node), sum)
    item.Limit = { CPUs: nanoCpus / 1e9, MemoryBytes: memoryBytes }
    const host = hosts.describe(node)
    if (host) item.Host = host
    yield { item, historyKey: node.id, missing: lacksFigures(sum) ? [node.id] : [] }
  }
}

const lacksFigures = ({ started, measured, usage }: UsageSum): boolean => measured < started || usage.cpus === undefined

function select<K extends 'service' | 'node'>(view: ReadTx, table: K, refs: readonly string[]): Tables[K][] {
  return refs.length === 0 ? view.list(table) : [...new Set(refs.map((ref) => resolve(view, table, ref)))]
}

function createItem(id: string, name: string, { placed, started, measured, usage }: UsageSum): UsageItemJson {
  const figures = usageFigureNames.map((figure) => [usageFigures[figure], roundFigure(usage[figure])])
  return {
    ID: id,
    Name: name,
    Tasks: started,
    MeasuredTasks: measured,
    Usage: Object.fromEntries(figures) as UsageItemJson['Usage'],
    Reserved: addResources(placed, 'reservations'),
    Limit: addResources(placed, 'limits'),
  }
}

function describeRequests(requests: Requests): RequestsJson {
  const { perSecond, failedPerSecond, latencyMsPerSecond } = requests
  return {
    PerSecond: roundFigure(perSecond) ?? 0,
    FailedPerSecond: roundFigure(failedPerSecond) ?? 0,
    LatencySeconds: perSecond > 0 ? roundFigure(latencyMsPerSecond / perSecond / 1_000) : null,
    Open: requests.open,
    Total: requests.total,
    FailedTotal: requests.failedTotal,
  }
}

function addResources(tasks: readonly Task[], kind: 'reservations' | 'limits'): AmountsJson {
  const add = (resource: 'nanoCpus' | 'memoryBytes'): number => {
    const amounts = tasks.map(({ spec }) => spec.resources?.[kind]?.[resource] ?? 0)
    // One task without a limit leaves the sum without one.
    return kind === 'limits' && amounts.includes(0) ? 0 : amounts.reduce((sum, amount) => sum + amount, 0)
  }
  return { CPUs: add('nanoCpus') / 1e9, MemoryBytes: add('memoryBytes') }
}
