/** The live objects. Each signal gets a new value when one of its objects changes, and other objects keep their identity. */
import { batch, computed, signal, type ReadonlySignal, type Signal } from '@preact/signals'
import { groupBy } from '#base/group.js'
import type { ContainerSummary } from '#model/engine-api/container.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { ObjectFinding, SwarmChanges, TaskSummary } from '#model/engine-api/swarm-changes.js'
import type { Node } from '#model/engine-api/swarm.js'
import { judgeServices, listLostTasks, type ServiceHealth } from '#model/monitoring/health.js'
import type { HostFacts, StateItem } from '../../server/operations/state.js'
import { readNowMs, setDaemonTime } from '../components/time.js'
import { daemonError } from './connection.js'
import { followStream } from './follow-stream.js'
import { nodeName, serviceName } from './objects.js'

/** The daemon sends something every 4 s. */
const silenceMaxMs = 10_000

/** Undefined until the first whole state has arrived. */
export const host = signal<HostFacts | undefined>(undefined)
export const nodes = signal<ReadonlyMap<string, Node>>(new Map())
export const services = signal<ReadonlyMap<string, SwarmService>>(new Map())
/** With the tasks that have ended. */
export const tasks = signal<ReadonlyMap<string, TaskSummary>>(new Map())
export const findings = signal<readonly ObjectFinding[]>([])
/** Whether `findings` are the leader's whole set of problems, and restarts are counted. Only a manager has them. */
export const hasProblemSet = signal(false)
/** Empty on a manager. */
export const containers = signal<readonly ContainerSummary[]>([])

export const hasLeader = signal(true)
/**
 * Whether the page keeps its last state, because the manager that it has reached anew may know less. One that has just
 * started passes through the stacks of the past, and only a leader can tell it that it has caught up.
 */
export const keepsLastState = signal(false)
/** When the state was last known to be current. */
export const currentAtMs = signal<number | undefined>(undefined)

const containerStates = computed(() => containers.value.map(({ Id, State }) => `${Id} ${State}`).join())
/** Gets a new value whenever something changes that a check may depend on. */
export const changeMark = computed(() => [nodes, services, tasks, findings, containerStates].map(({ value }) => value))

/** The key of tasks without a node is empty. */
export const tasksByNode = groupTasks((task) => task.NodeID ?? '')
export const tasksByService = groupTasks((task) => task.ServiceID ?? '')

export const healthByService: ReadonlySignal<ReadonlyMap<string, ServiceHealth>> = computed(() =>
  judgeServices({
    nodes: nodes.value,
    services: services.value,
    tasksByService: tasksByService.value,
    findings: findings.value,
  }),
)

/** The tasks of nodes that are down, until a replacement has a node. */
export const lostTasks: ReadonlySignal<readonly TaskSummary[]> = computed(() =>
  [...nodes.value.values()].some(({ Status }) => Status?.State === 'down')
    ? [...tasksByService.value.values()].flatMap((own) => listLostTasks(own, nodes.value))
    : [],
)

/** By name or id. */
export function findService(reference: string): SwarmService | undefined {
  return services.value.get(reference) ?? [...services.value.values()].find((one) => serviceName(one) === reference)
}

/** The daemon's errors say `node ID`, or `node ID (NAME)`, as Docker's do. */
export function withNodeNames(message: string): string {
  return message.replaceAll(/\bnode (\w{25})\b(?: \([\w.-]+\))?/g, (whole, id: string) => {
    const node = nodes.peek().get(id)
    return node ? nodeName(node) : whole
  })
}

/** Keeps the signals current for as long as the page lives. */
export function followState(): void {
  /** Set from the start of a run until its first whole state, which replaces the old one. */
  let nextHost: HostFacts | undefined
  let round: SwarmChanges[] = []
  const finishRound = (isCurrent: boolean): void => {
    const isFirst = nextHost !== undefined
    hasLeader.value = isCurrent
    daemonError.value = undefined
    keepsLastState.value = isFirst && !isCurrent && host.value?.isManager === true && currentAtMs.value !== undefined
    // The lines stay in `round`, and are applied with the first ones that are current.
    if (keepsLastState.value) return
    applyRound(nodes, round, 'Nodes', isFirst)
    applyRound(services, round, 'Services', isFirst)
    applyRound(tasks, round, 'Tasks', isFirst)
    const found = round.findLast(({ Findings }) => Findings)?.Findings
    if (found || isFirst) findings.value = found ?? []
    hasProblemSet.value = round.at(-1)?.HasProblemSet ?? false
    if (nextHost?.isManager) containers.value = []
    if (nextHost) host.value = nextHost
    if (isCurrent) currentAtMs.value = readNowMs()
    nextHost = undefined
    round = []
  }
  const onItem = (item: StateItem): void => {
    if ('host' in item) {
      nextHost = item.host
      setDaemonTime(Date.parse(item.host.time))
      round = []
    } else if ('containers' in item) {
      containers.value = item.containers
      finishRound(true)
    } else {
      round.push(item.changes)
      if (item.changes.HasLeader !== undefined) finishRound(item.changes.HasLeader)
    }
  }
  followStream('state.watch', {
    getInput: () => undefined,
    silenceMaxMs,
    onItem: (item) => batch(() => onItem(item)),
    onEnd(error) {
      if (error) daemonError.value = error.message
    },
  })
}

function applyRound<Key extends 'Nodes' | 'Services' | 'Tasks'>(
  target: Signal<ReadonlyMap<string, NonNullable<SwarmChanges[Key]>[number]>>,
  round: readonly SwarmChanges[],
  key: Key,
  replacesAll: boolean,
): void {
  const changed = round.flatMap((line) => (line[key] as NonNullable<SwarmChanges[Key]>[number][]) ?? [])
  const removed = round.flatMap(({ Removed = [] }) => Removed)
  if (!replacesAll && changed.length === 0 && !removed.some((id) => target.value.has(id))) return
  const next = new Map(replacesAll ? [] : target.value)
  for (const object of changed) next.set(object.ID ?? '', object)
  for (const id of removed) next.delete(id)
  target.value = next
}

/** A group whose tasks are unchanged stays the same array, so that a page can skip drawing it. */
function groupTasks(keyOf: (task: TaskSummary) => string): ReadonlySignal<ReadonlyMap<string, readonly TaskSummary[]>> {
  let previous = new Map<string, TaskSummary[]>()
  return computed(() => {
    const groups = groupBy(tasks.value.values(), keyOf)
    for (const [key, group] of groups) {
      const old = previous.get(key)
      if (old?.length === group.length && old.every((task, index) => task === group[index])) groups.set(key, old)
    }
    previous = groups
    return groups
  })
}
