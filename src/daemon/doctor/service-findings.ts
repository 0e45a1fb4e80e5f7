import { hasActivity } from '#model/activity.js'
import type { Finding } from '#model/doctor-report.js'
import type { Node } from '#model/node.js'
import { isJobMode, RestartCondition, UpdateState, type Service } from '#model/service.js'
import { settingFaults } from '#model/settings/faults.js'
import { limited, settingWarnings } from '#model/settings/warnings.js'
import { waitsForStartOrder, type Task } from '#model/task.js'
import { TaskState, taskStateName, isFailure } from '#model/task-state.js'

/** A task that has run this long has left its crash loop. A service may take as long to start before it is a problem. */
const stableAfterMs = 60_000
/** Older failures do not count against a task that runs. */
const failureWindowMs = 600_000

/** The problem of one slot. */
interface Trouble {
  /** In the order of how much they tell. */
  kind: (typeof kinds)[number]
  reason: string
  remedy: string
  /** Whether it is likely to pass by itself. */
  isPassing: boolean
}
const kinds = ['ended', 'crashing', 'waiting', 'starting'] as const

/** The tasks of a slot, or of a node for a global service, the newest first. */
type Slot = [Task, ...Task[]]

interface FindingDeps {
  service: Service
  nodes: ReadonlyMap<string, Node>
  nowMs: number
}

/** The problems of a service, whose tasks are given with their history. Empty if it runs as it should. */
export function serviceFindings(deps: FindingDeps, tasks: readonly Task[]): Finding[] {
  const { service } = deps
  const isBetweenRuns = service.runs && service.runs.recent.at(-1)?.state !== 'running'
  const ofTasks = isBetweenRuns ? runFindings(service) : taskFindings(deps, slotsOf(deps, tasks))
  const hasWaitingTask = tasks.some((task) => isWanted(task) && task.status.message === waitsForStartOrder)
  const ofHold = hasWaitingTask && ofTasks.length > 0 ? [] : holdFindings(deps)
  return [...updateFindings(service), ...ofHold, ...ofTasks, ...settingFindings(service)]
}

/** The old version may serve, sleep or run on its schedule meanwhile, and then no task shows that the new one waits. */
function holdFindings({ service, nowMs }: FindingDeps): Finding[] {
  const { spec, previousSpec, startOrder, updateStatus, meta } = service
  if (!previousSpec || !hasActivity(service, 'held') || hasActivity(service, 'failed')) return []
  const sinceMs = updateStatus?.startedAtMs ?? meta.updatedAtMs
  const level = nowMs - sinceMs < stableAfterMs ? 'warning' : 'problem'
  const message = `${spec.name}: its new version ${startOrder?.waitsFor || 'waits for its turn'}`
  const remedy = `mend what it waits for, or end the update with "skep service rollback ${spec.name}"`
  return [{ Check: 'update', Level: level, Message: message, Remedy: remedy }]
}

/** The answer to a change has named these once, or an older release has stored them without a word. */
function settingFindings({ spec }: Service): Finding[] {
  const remedy = `change the label in its stack file, or with "skep service update ${spec.name}"`
  const finding = (level: Finding['Level'], message: string): Finding => ({
    Check: 'settings',
    Level: level,
    Message: message,
    Remedy: remedy,
  })
  const faults = limited(
    settingFaults(spec).map(({ message }) => message),
    'faults of labels',
  )
  return [
    ...faults.map((fault) => finding('problem', `service ${spec.name}: ${fault}`)),
    ...settingWarnings(spec).map((warning) => finding('warning', warning)),
  ]
}

/** Between its runs, a service with a schedule is as good as its last run. */
function runFindings({ spec: { name }, runs }: Service): Finding[] {
  const run = runs?.recent.at(-1)
  if (!run || run.state === 'complete') return []
  const message = `${name}: run ${run.number} ${run.state}: ${run.error}`
  const remedy = `"skep service runs --logs ${name} ${run.number}" shows its output, "skep service run ${name}" tries again`
  return [{ Check: 'job', Level: 'problem', Message: message, Remedy: remedy }]
}

function updateFindings({ spec: { name }, updateStatus: status, canary }: Service): Finding[] {
  if (canary?.isWaiting) {
    const message = `${name}: the update waits at its canary${canary.obstacle ? `: ${canary.obstacle}` : ''}`
    const remedy = `"skep service promote ${name}" continues it, "skep service rollback ${name}" ends it`
    return [{ Check: 'update', Level: 'warning', Message: message, Remedy: remedy }]
  }
  if (status?.state !== UpdateState.paused && status?.state !== UpdateState.rollbackPaused) return []
  const back =
    status.state === UpdateState.paused ? `, "skep service rollback ${name}" returns to the version before` : ''
  const remedy = `"skep service update ${name}" tries again${back}`
  return [{ Check: 'update', Level: 'problem', Message: `${name}: ${status.message}`, Remedy: remedy }]
}

/** One finding for all slots, with the trouble that tells the most. */
function taskFindings(deps: FindingDeps, slots: readonly Slot[]): Finding[] {
  const { name, mode } = deps.service.spec
  const [trouble] = slots
    .flatMap((slot) => troubleOf(deps, slot) ?? [])
    .sort((a, b) => Number(a.isPassing) - Number(b.isPassing) || kinds.indexOf(a.kind) - kinds.indexOf(b.kind))
  const finding = (check: string, state: string, { reason, remedy, isPassing }: Trouble): Finding[] => [
    { Check: check, Level: isPassing ? 'warning' : 'problem', Message: `${name} ${state}: ${reason}`, Remedy: remedy },
  ]
  if (isJob(deps.service)) {
    if (!trouble || trouble.kind === 'starting') return []
    return finding('job', trouble.kind === 'ended' ? 'has failed' : 'has not completed', trouble)
  }
  if (mode.kind === 'global' && slots.length === 0) {
    const reason = 'no node that is ready and active meets its constraints'
    const remedy = `compare "skep node ls" with "skep service inspect --pretty ${name}"`
    return finding('tasks', 'is down', { kind: 'waiting', reason, remedy, isPassing: false })
  }
  if (!trouble) return []
  const wanted = mode.kind === 'replicated' ? mode.replicas : slots.length
  const running = slots.filter((slot) => slot.some((task) => runs(deps, task))).length
  return finding('tasks', running === 0 ? 'is down' : `runs ${running} of ${wanted} tasks`, trouble)
}

function troubleOf(deps: FindingDeps, slot: Slot): Trouble | undefined {
  const { service, nowMs } = deps
  const { name } = service.spec
  const logs = `"skep service logs ${name}" and "skep service ps --no-trunc ${name}" show more`
  const current = slot.find(isWanted)
  if (isDone(service, current ?? slot[0])) return undefined
  if (!current) {
    const reason = `${describe(deps, slot[0])} ended and is not restarted: ${endOf(slot[0])}`
    const remedy = `${logs}; "skep service update --force ${name}" starts it again`
    return { kind: 'ended', reason, remedy, isPassing: false }
  }
  const { state, err, message, timestampMs } = current.status
  const isNew = nowMs - current.meta.createdAtMs < stableAfterMs
  if (state < TaskState.running && err !== '') {
    const forTurn = message === waitsForStartOrder
    const remedy = forTurn
      ? 'mend what it waits for: it then starts by itself'
      : `it starts by itself once that has changed: see "skep node ls" and "skep service inspect --pretty ${name}"`
    // The task that it is to replace may still serve.
    const isPassing = isNew && (forTurn || slot.some((task) => runs(deps, task)))
    const reason = `${describe(deps, current)} ${err.startsWith('waits ') ? '' : 'waits: '}${err}`
    return { kind: 'waiting', reason, remedy, isPassing }
  }
  const isRunning = runs(deps, current)
  const failures = slot.filter((task) => hasEndedByItself(task) && task.specVersion === current.specVersion)
  const recent = failures.filter(({ status }) => nowMs - status.timestampMs < failureWindowMs)
  const [last] = failures
  const isLoop = recent.length > 1 && !(isRunning && nowMs - timestampMs >= stableAfterMs)
  if (last && (isLoop || (!isRunning && slot.indexOf(last) <= slot.indexOf(current) + 1))) {
    const reason = `${describe(deps, last)} ${isLoop ? 'keeps failing' : 'failed'}: ${endOf(last)}`
    return { kind: 'crashing', reason, remedy: logs, isPassing: !isLoop && isNew }
  }
  if (slot.some((task) => runs(deps, task))) return undefined
  const activity = isDown(deps, current.nodeId) ? 'on a node that is down' : `still ${taskStateName(state)}`
  const remedy = `"skep service ps --no-trunc ${name}" shows how far it is`
  return { kind: 'starting', reason: `${describe(deps, current)} is ${activity}`, remedy, isPassing: isNew }
}

function slotsOf(deps: FindingDeps, tasks: readonly Task[]): Slot[] {
  const { spec, jobStatus } = deps.service
  const isGlobal = spec.mode.kind === 'global' || spec.mode.kind === 'globalJob'
  const slots = new Map<string | number, Slot>()
  for (const task of [...tasks].sort((a, b) => b.meta.createdAtMs - a.meta.createdAtMs)) {
    if (task.desiredState === TaskState.remove || task.jobIteration !== jobStatus?.jobIteration) continue
    const key = isGlobal ? task.nodeId : task.slot
    const slot = slots.get(key)
    if (slot) slot.push(task)
    else slots.set(key, [task])
  }
  // A node that is down, drained or no longer meets the constraints has no part in a global service.
  const takesPart = (slot: Slot): boolean =>
    !isDown(deps, slot[0].nodeId) && (slot.some(isWanted) || hasEndedByItself(slot[0]))
  return [...slots.values()].filter((slot) => !isGlobal || takesPart(slot))
}

const isJob = ({ spec: { mode }, runs }: Service): boolean => runs !== undefined || isJobMode(mode)
const isWanted = (task: Task): boolean => task.desiredState <= TaskState.complete
const isDown = ({ nodes }: FindingDeps, nodeId: string): boolean =>
  nodeId !== '' && (nodes.get(nodeId)?.status.state ?? 'down') === 'down'

function runs(deps: FindingDeps, task: Task): boolean {
  return isWanted(task) && task.status.state === TaskState.running && !isDown(deps, task.nodeId)
}

/** Whether the task ended by itself. */
function hasEndedByItself({ status: { state } }: Task): boolean {
  return isFailure(state) || state === TaskState.complete
}

/** A command that is not restarted after its end has done its work. */
function isDone(service: Service, task: Task): boolean {
  const { condition = RestartCondition.any } = task.spec.restart ?? {}
  return task.status.state === TaskState.complete && (isJob(service) || condition !== RestartCondition.any)
}

/** `a task on h2`. */
function describe({ nodes }: FindingDeps, { nodeId }: Task): string {
  return nodeId === '' ? 'a task' : `a task on ${nodes.get(nodeId)?.description?.hostname ?? nodeId}`
}

function endOf({ status }: Task): string {
  if (status.err !== '') return status.err
  if (status.state === TaskState.complete) return 'the command ended (exit code 0), but a service has to keep running'
  return 'it was stopped, or lost with its node'
}
