import { isDownOrRemoved, nodeName, type Node } from '#model/node.js'
import type { Fault, Restart } from '#model/monitoring/problem.js'
import { isJobMode, type Service } from '#model/service.js'
import { mayEndWell } from '#model/services/restart-policy.js'
import { isWanted, type Task } from '#model/task.js'
import { TaskState, taskStateName, isFailure } from '#model/task-state.js'
import { describeFailure, describeRemedy } from '#model/monitoring/failure-text.js'
import { hasCrashed, restartOf } from '../../orchestrator/rules/restart-count.js'
import { isCrashLoop } from '#model/monitoring/crash-loop.js'
import { failureOfChecks, getsTraffic, isBack, lacksPrimary, whyNoTraffic } from '#model/services/traffic.js'
import { isStartingSlowly } from '#model/services/slow-start.js'
import { hasKind, isUnschedulable, type Failure } from '#model/monitoring/failure.js'
import { failureOfRestart, failureOfStatus, failureOfTask } from '#model/monitoring/failure-of.js'
import { rivalPrimaryFaults } from './traffic-faults.js'

/** How long a task may take to start. An alert follows a minute later, and so within two minutes of an outage. */
const startMaxMs = 45_000
/** The limit while other tasks serve and nothing has failed, as in the rolling update of a program that starts slowly. */
const slowWorkMaxMs = 10 * 60_000
/** Replicas fall behind in a burst of writes. The limit is above the minute for which a check that flaps is held. */
const lagMaxMs = 90_000

/** The problem of one slot. */
interface Trouble {
  /** In the order of how much they tell. */
  kind: (typeof kinds)[number]
  /** The cause, in whole sentences. */
  reason: string
  failure?: Failure
  /** The node of the task that `reason` is about. */
  taskNodeId?: string
  remedy: string
  /** Whether it is likely to pass by itself. */
  isPassing: boolean
}
const kinds = ['ended', 'crashing', 'waiting', 'withheld', 'starting'] as const

/** The tasks of a slot, or of a node for a global service, the newest first. */
type Slot = [Task, ...Task[]]

export interface ServiceFacts {
  service: Service
  nodes: { get(id: string): Node | undefined }
  nowMs: number
  /** The last ones that were counted. They outlast the history of tasks. */
  restarts: readonly Restart[]
  /** Whether the set has the service as down. A further attempt to start does not end that. */
  wasDown: boolean
  /** Whether its `pre_start` or the update of a dependency is under way. */
  awaitsWork: boolean
  /** The tasks of other services that may be its primary. */
  primaryPeers?: readonly Task[]
  findMissingNode(slot: readonly Task[]): string | undefined
}

export type ServiceFault = Omit<Fault, 'subject'>

export const turnWaitMaxMs = ({ awaitsWork }: ServiceFacts): number => (awaitsWork ? slowWorkMaxMs : startMaxMs)

/** At most one fault for a crash loop, and one for all other slots, with the trouble that tells the most. */
export function taskFaults(facts: ServiceFacts, tasks: readonly Task[]): ServiceFault[] {
  const { name, mode } = facts.service.spec
  const slots = slotsOf(facts, tasks)
  const running = slots.filter((slot) => slot.some((task) => runs(facts, task))).length
  const up = slots.flat().filter((task) => runs(facts, task))
  const candidates = [...up, ...(facts.primaryPeers ?? []).filter((task) => runs(facts, task))]
  const isServing = up.length > 0 && candidates.some(getsTraffic)
  const [trouble] = slots
    .flatMap((slot) => {
      const found = troubleOf(facts, slot, isServing)
      return found ? { ...found, slot } : []
    })
    .concat(isServing ? [] : primaryTroubles(facts, slots, up))
    .sort((a, b) => Number(a.isPassing) - Number(b.isPassing) || kinds.indexOf(a.kind) - kinds.indexOf(b.kind))
  const code = isJob(facts.service) ? 'job-failed' : 'service-down'
  const fault = (
    state: string,
    { reason, remedy, isPassing, slot, failure, taskNodeId }: Trouble & { slot: readonly Task[] },
  ): ServiceFault => {
    const nodeId = isPassing ? '' : (facts.findMissingNode(slot) ?? '')
    return {
      code,
      level: isPassing ? 'warning' : 'problem',
      message: `${name} ${state}. ${reason}`,
      remedy,
      isPassing,
      nodeId,
      ...(failure && { failure }),
      ...(taskNodeId && { taskNodeId }),
    }
  }
  const ofLoop = loopFaults(facts, slots)
  if (isJob(facts.service)) {
    if (trouble?.kind === 'ended') return [fault('has failed', trouble)]
    if (ofLoop.length > 0) return ofLoop.map((one) => ({ ...one, code }))
    return trouble && trouble.kind !== 'starting' ? [fault('has not completed', trouble)] : []
  }
  if (mode.kind === 'global' && slots.length === 0) {
    const reason = 'No available node meets its constraints.'
    const remedy = placementRemedy(name)
    return [fault('is down', { kind: 'waiting', reason, remedy, isPassing: false, slot: tasks.toSorted(byNewest) })]
  }
  const others = [...ofLoop, ...rivalPrimaryFaults(facts, candidates)]
  if (!trouble || (trouble.isPassing && ofLoop.length > 0)) return others
  const wanted = mode.kind === 'replicated' ? mode.replicas : slots.length
  const describeState = (): string => {
    if (running === 0) return 'is down'
    if (!isServing) return lacksPrimary(up) ? 'has no primary' : 'gets no traffic'
    if (running < wanted) return `runs ${running} of ${wanted} tasks`
    if (trouble.failure?.kind === 'away') return 'has a member that is away'
    return trouble.kind === 'withheld' ? 'has tasks that get no traffic' : 'cannot replace a task'
  }
  return [fault(describeState(), trouble), ...others]
}

/** Replicas are no trouble, unless none of them is the primary. The one whose check changed last was probably that. */
function primaryTroubles(
  facts: ServiceFacts,
  slots: readonly Slot[],
  up: readonly Task[],
): (Trouble & { slot: Slot })[] {
  const last = lacksPrimary(up) ? up.toSorted((a, b) => reportedAtMs(a) - reportedAtMs(b)).at(-1) : undefined
  const slot = last && slots.find((tasks) => tasks.includes(last))
  if (!last || !slot) return []
  // A task that does not run tells more, so this has the last of the kinds.
  return [{ ...trafficTrouble(facts, last, false), kind: 'starting', slot }]
}

function trafficTrouble(facts: ServiceFacts, task: Task, isServing: boolean): Trouble {
  const { name } = facts.service.spec
  const { id: taskId, nodeId, slot, status } = task
  const failure = failureOfChecks(task) ?? { kind: 'no-traffic', taskId, nodeId, detail: whyNoTraffic(task) ?? '' }
  const limitMs = isServing && status.traffic?.away === 'behind' ? lagMaxMs : startMaxMs
  const isPassing = (isServing || !facts.wasDown) && facts.nowMs - (status.awaySinceMs ?? reportedAtMs(task)) < limitMs
  const who = failure.kind === 'away' && slot > 0 ? `${name}.${slot}${placeOf(facts, nodeId)}` : describe(facts, task)
  const reason = describeFailure(failure, who)
  return { kind: 'withheld', reason, failure, taskNodeId: nodeId, remedy: logsRemedy(name), isPassing }
}

const reportedAtMs = ({ status }: Task): number => status.appliedAtMs ?? status.timestampMs

/** The message is the same whether a task runs at this moment or not. */
function loopFaults(facts: ServiceFacts, slots: readonly Slot[]): ServiceFault[] {
  const { name } = facts.service.spec
  const crashes = slots.flatMap((slot) => crashesOfLoop(facts, slot)).sort(byTime)
  const last = crashes.at(-1)
  if (!last) return []
  const isOnOneNode = crashes.every(({ nodeId }) => nodeId === last.nodeId)
  const failure = failureOfRestart(last)
  const message = `${name} keeps failing${isOnOneNode ? placeOf(facts, last.nodeId) : ''}. ${describeFailure(failure, 'A task')}`
  const place = isOnOneNode && { taskNodeId: last.nodeId }
  return [
    { code: 'service-restarting', level: 'problem', message, remedy: searchRemedy(name, failure), failure, ...place },
  ]
}

/** Empty unless the slot is in a crash loop. The crashes of an earlier version do not count. */
function crashesOfLoop(facts: ServiceFacts, slot: Slot): Restart[] {
  const current = slot.find(isWanted)
  if (!current || isDone(facts.service, current)) return []
  const isOwn = ({ slot: number, nodeId, specVersion }: Restart): boolean =>
    specVersion === current.specVersion && number === current.slot && (number > 0 || nodeId === current.nodeId)
  // The history of tasks may be short, and the count has only the last restarts of all slots together.
  const [counted, kept] = [facts.restarts.filter(isOwn), slot.filter(hasCrashed).map(restartOf).filter(isOwn)]
  const crashes = (counted.length > kept.length ? counted : kept).sort(byTime)
  const lastMs = crashes.at(-1)?.timeMs
  if (lastMs === undefined) return []
  // A task that a drain has brought much later does not revive the loop.
  const followsCrash = current.meta.createdAtMs - lastMs < startMaxMs || (slot[1] !== undefined && hasCrashed(slot[1]))
  const { state, timestampMs, appliedAtMs = timestampMs } = current.status
  const upSinceMs = followsCrash ? (state === TaskState.running ? appliedAtMs : facts.nowMs) : lastMs
  return isCrashLoop(
    crashes.map(({ timeMs }) => timeMs),
    facts.nowMs - upSinceMs,
  )
    ? crashes
    : []
}

/** `isServing` is whether any task of the service gets traffic. */
function troubleOf(facts: ServiceFacts, slot: Slot, isServing: boolean): Trouble | undefined {
  const { service, nowMs, wasDown } = facts
  const { name } = service.spec
  const current = slot.find(isWanted)
  if (isDone(service, current ?? slot[0])) return undefined
  if (!current) {
    const failure = failureOfTask(slot[0])
    const cause = explain(facts, slot[0], failure, isJob(service) ? '' : ' was not restarted after it')
    const remedy = `${searchRemedy(name, failure)} After a fix, "skep service update --force ${name}" starts it again.`
    return { kind: 'ended', ...cause, remedy, isPassing: false }
  }
  if (runs(facts, current)) return isBack(current) ? undefined : trafficTrouble(facts, current, isServing)
  // A migration has the health check of its image, but is judged by its end.
  if (isStartingSlowly(current) && service.spec.defaults?.role === 'job') return undefined
  const { state } = current.status
  const ageMs = nowMs - current.meta.createdAtMs
  // The task that it is to replace may still serve.
  const isSlotServing = slot.some((task) => runs(facts, task))
  const wait = state < TaskState.running ? failureOfStatus(current.status) : undefined
  if (wait && !isStartingSlowly(current)) {
    const forTurn = wait.awaits === 'turn'
    const usual = isUnschedulable(wait)
      ? placementRemedy(name)
      : `Fix ${forTurn ? 'what it waits for' : 'the cause'}. It then starts automatically.`
    const isPassing = forTurn ? ageMs < turnWaitMaxMs(facts) : isSlotServing && ageMs < startMaxMs
    const { alternatives: _, ...failure } = wait
    return { kind: 'waiting', ...explain(facts, current, failure), remedy: describeRemedy(wait) ?? usual, isPassing }
  }
  if (wait) {
    const isPassing = (isServing || !wasDown) && ageMs < startMaxMs
    const { remedy: ofProgram, ...state } = failureOfTask(current)
    const failure: Failure = {
      ...state,
      ...(wait.kind === 'obstacle' && { kind: 'not-ready' }),
      // Until then, the program may only be starting.
      ...(!isPassing && ofProgram !== undefined && { remedy: ofProgram }),
    }
    const remedy = `${logsRemedy(name)} The task keeps running, and may still become ready.`
    return { kind: 'waiting', ...explain(facts, current, failure), remedy, isPassing }
  }
  const last = slot.find((task) => hasEndedByItself(task) && task.specVersion === current.specVersion)
  if (last && slot.indexOf(last) <= slot.indexOf(current) + 1) {
    const failure = failureOfTask(last)
    const remedy = searchRemedy(name, failure)
    return { kind: 'crashing', ...explain(facts, last, failure), remedy, isPassing: !wasDown && ageMs < startMaxMs }
  }
  if (isSlotServing) return undefined
  const reason = isDown(facts, current.nodeId)
    ? `A task is${placeOf(facts, current.nodeId)}, which is down.`
    : `${describe(facts, current)} is still ${taskStateName(state)}.`
  const remedy = `See "skep service ps --no-trunc ${name}".`
  const isPassing = isServing ? ageMs < slowWorkMaxMs : !wasDown && ageMs < startMaxMs
  if (isStartingSlowly(current) && !isDown(facts, current.nodeId)) {
    const failure: Failure = { kind: 'not-ready', taskId: current.id, detail: 'its health check has not passed yet' }
    return { kind: 'starting', ...explain(facts, current, failure), remedy: logsRemedy(name), isPassing }
  }
  return { kind: 'starting', reason, taskNodeId: current.nodeId, remedy, isPassing }
}

/** Where to look for the cause of a failure of the service. A task that has never run has no log. */
export function searchRemedy(name: string, failure: Failure): string {
  if (isUnschedulable(failure)) return placementRemedy(name)
  if (hasKind(failure, 'no-image')) return 'Check the name of the image, and the login for its registry.'
  if (hasKind(failure, 'no-program')) return `Check the command and the entrypoint of ${name}.`
  return logsRemedy(name)
}

const logsRemedy = (name: string): string => `See "skep service logs ${name}".`
const placementRemedy = (name: string): string =>
  `Compare "skep node ls" with the constraints and reservations in "skep service inspect --pretty ${name}".`
const byNewest = (a: Task, b: Task): number => b.meta.createdAtMs - a.meta.createdAtMs
const byTime = (a: Restart, b: Restart): number => a.timeMs - b.timeMs

function slotsOf(facts: ServiceFacts, tasks: readonly Task[]): Slot[] {
  const { spec, jobStatus } = facts.service
  const isGlobal = spec.mode.kind === 'global' || spec.mode.kind === 'globalJob'
  const slots = new Map<string | number, Slot>()
  for (const task of tasks.toSorted(byNewest)) {
    if (task.desiredState === TaskState.remove || task.stop || task.jobIteration !== jobStatus?.jobIteration) continue
    const key = isGlobal ? task.nodeId : task.slot
    const slot = slots.get(key)
    if (slot) slot.push(task)
    else slots.set(key, [task])
  }
  // A node that is down, drained or no longer meets the constraints has no part in a global service.
  const takesPart = (slot: Slot): boolean =>
    !isDown(facts, slot[0].nodeId) && (slot.some(isWanted) || hasEndedByItself(slot[0]))
  return [...slots.values()].filter((slot) => !isGlobal || takesPart(slot))
}

const isJob = ({ spec: { mode }, runs }: Service): boolean => runs !== undefined || isJobMode(mode)
const isDown = ({ nodes }: ServiceFacts, nodeId: string): boolean => nodeId !== '' && isDownOrRemoved(nodes.get(nodeId))

function runs(facts: ServiceFacts, task: Task): boolean {
  return isWanted(task) && task.status.state === TaskState.running && !isDown(facts, task.nodeId)
}

/** Whether the task ended by itself. */
function hasEndedByItself({ status: { state } }: Task): boolean {
  return isFailure(state) || state === TaskState.complete
}

/** A command that is not restarted after its end has done its work. */
function isDone(service: Service, task: Task): boolean {
  return (
    task.status.state === TaskState.complete && (isJob(service) || mayEndWell({ ...service.spec, task: task.spec }))
  )
}

/** `A task on h2`. */
const describe = (facts: ServiceFacts, { nodeId }: Task): string => `A task${placeOf(facts, nodeId)}`

function placeOf({ nodes }: ServiceFacts, nodeId: string): string {
  const node = nodes.get(nodeId)
  return nodeId === '' ? '' : ` on ${node ? nodeName(node) : 'a removed node'}`
}

/** `lead` continues "A task on h2", before the words about the failure. */
function explain(
  facts: ServiceFacts,
  task: Task,
  failure: Failure,
  lead = '',
): Pick<Trouble, 'reason' | 'failure' | 'taskNodeId'> {
  return { reason: describeFailure(failure, describe(facts, task) + lead), failure, taskNodeId: task.nodeId }
}
