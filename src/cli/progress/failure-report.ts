import { plainLine } from '#base/plain-line.js'
import type { SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import { hasKind, isAboutTasks, keptLogOf, outputOf, taskIdOf, type Failure } from '#model/monitoring/failure.js'
import { failureOfTaskJson, failureOfUpdateJson, failureOfVerdictJson } from '#model/engine-api/failures.js'
import {
  describeFailure,
  describeOutlook,
  describeRemedy,
  describeUpdateFailure,
  isUpdateFailure,
} from '#model/monitoring/failure-text.js'
import { searchedLinesMax } from '#model/monitoring/log-excerpt.js'
import type { RevisionJson } from '#model/stacks/stack-history.js'
import type { Context } from '../context.js'
import { scopedName } from '../stack/names.js'
import { Names } from '../task-table.js'
import { readLastLines } from './task-log.js'
import { isJob, latestFailure } from './task-states.js'

const logTitle = 'The last lines of its log:'

/** A failure. `taskId` names the task that has failed, if the failure itself names none. */
export interface Evidence {
  failure: Failure
  taskId?: string | undefined
}

/** Why a change of a service has not completed. */
export type Setback =
  | { kind: 'superseded' }
  /** `isOver`: the earlier version runs again. */
  | (Evidence & { kind: 'rolled-back'; isOver: boolean })
  /** `rolledBack`: why the update was rolled back, if it is the rollback that has failed. */
  | (Evidence & { kind: 'failed'; rolledBack?: Failure | undefined })

/** What has happened and why, what the task has printed, and what to do. The first line names the service. */
export async function describeSetback(context: Context, service: SwarmService, setback: Setback): Promise<string> {
  const name = service.Spec?.Name ?? service.ID ?? ''
  if (setback.kind === 'superseded')
    return `The change of ${name} was superseded by a later one before it completed.\nUse \`skep service ps ${name}\` to see what runs.`
  // Without the task, the failure still tells what happened.
  const task = await findTask(context, service, setback).catch(() => undefined)
  const taskName = task && (await nameOf(context, task).catch(() => undefined))
  // Only the service's status says what the rollback has taken away, such as the restriction of a port.
  const warning = setback.kind === 'rolled-back' ? failureOfUpdateJson(service)?.warning : undefined
  const failure = { ...(warning && { warning }), ...(task ? withCauseOf(task, setback.failure) : setback.failure) }
  const headline = isUpdateFailure(failure)
    ? describeUpdateFailure(failure, name, taskName)
    : describeStartFailure(service, failure, taskName)
  const earlier =
    setback.kind === 'failed' && setback.rolledBack ? [describeUpdateFailure(setback.rolledBack, name)] : []
  return [
    ...earlier,
    headline,
    ...(await describeOutput(context, failure, task)),
    describeNextStep(service, setback, failure),
  ].join('\n')
}

/** The verdict on a revision, or on the stack as it is now. */
type StackJudged = Pick<RevisionJson, 'Outcome' | 'Message' | 'Failure' | 'Sites' | 'EndedAt'>

/** Reads the last output of a failed revision's task, in the form of `describeOutput`. The task may be gone by now. */
export async function readOutput(context: Context, stack: string, judged: StackJudged | undefined): Promise<string[]> {
  const failure = judged && failureOfVerdictJson(judged)
  if (!failure) return []
  const isKept = keptLogOf(failure) !== undefined
  return describeOutput(context, failure, isKept ? undefined : await findLoggingTask(context, stack, failure, judged))
}

async function findLoggingTask(
  { api }: Context,
  stack: string,
  failure: Failure,
  { Sites: sites = [], EndedAt: endedAt }: StackJudged,
): Promise<SwarmTask | undefined> {
  const taskId = taskIdOf(failure)
  const task = taskId === undefined ? undefined : await api.tasks.inspect(taskId).catch(() => undefined)
  // A site with a cause fails because of a host, a proxy or a certificate, on which the program's log says nothing.
  const isOfSite = failure.kind === 'site-fails' && sites.some(({ State, Cause }) => State === 'fails' && !Cause)
  if (task || failure.service === undefined || (taskId === undefined && !isOfSite)) return task
  const tasks = await api.tasks.list({ service: [scopedName(stack, failure.service)] }).catch(() => [])
  // A program that keeps crashing has pushed that task out of the history.
  if (!isOfSite) return latestFailure(tasks)
  // The tasks that came after the verdict are those of a rollback.
  const createdMs = ({ CreatedAt = '' }: SwarmTask): number => Date.parse(CreatedAt)
  const judgedMs = endedAt === undefined ? Infinity : Date.parse(endedAt)
  return tasks
    .filter((one) => hasContainer(one) && createdMs(one) < judgedMs)
    .toSorted((a, b) => createdMs(a) - createdMs(b))
    .at(-1)
}

const hasContainer = ({ Status: status }: SwarmTask): boolean => Boolean(status?.ContainerStatus?.ContainerID)

/** The output of a failed task and of its health check, as lines with headings. */
async function describeOutput(context: Context, failure: Failure, task: SwarmTask | undefined): Promise<string[]> {
  const kept = keptLogOf(failure)
  // A task that never had a container has no log.
  const log = task && hasContainer(task) ? await readLastLines(context, task, searchedLinesMax) : kept?.split('\n')
  const output = outputOf(failure)
  const outputTitle = hasKind(failure, 'unhealthy') ? 'The output of its health check:' : 'The whole error:'
  return [
    ...section(outputTitle, output === undefined || output === kept ? [] : output.split('\n')),
    ...(log?.length === 0 && output === undefined ? ['Its log is empty.'] : section(logTitle, log ?? [])),
  ]
}

function describeStartFailure(service: SwarmService, failure: Failure, taskName: string | undefined): string {
  const name = service.Spec?.Name ?? service.ID ?? ''
  const state = isJob(service) ? `Job ${name} does not complete.` : `Service ${name} does not start.`
  return `${state} ${describeFailure(failure, name, taskName)} ${describeOutlook(failure)}`.trimEnd()
}

function describeNextStep(service: SwarmService, setback: Setback, failure: Failure): string {
  const name = service.Spec?.Name ?? service.ID ?? ''
  if (setback.kind === 'rolled-back')
    return `${setback.isOver ? 'The earlier version runs again. ' : ''}Use \`skep service ps ${name}\` to see the tasks that failed.`
  if (!isUpdateFailure(failure)) return describeRemedy(failure) ?? `Use \`skep service ps ${name}\` to see its tasks.`
  const mayGoBack =
    failure.kind === 'update-paused' && failure.refusal === undefined && service.PreviousSpec !== undefined
  const back = mayGoBack ? `, or \`skep service rollback ${name}\` to return to the previous version` : ''
  return `Use \`skep service update ${name}\` to continue${back}.`
}

const section = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [title, ...lines.map((line) => `  ${plainLine(line)}`)]

/** Finds the failed task. A completed rollback names none, so the service's last failed task is taken. */
async function findTask(
  { api }: Context,
  service: SwarmService,
  { failure, taskId }: Evidence,
): Promise<SwarmTask | undefined> {
  const id = taskIdOf(failure) ?? taskId
  if (id !== undefined) return api.tasks.inspect(id)
  if (failure.kind !== 'rolled-back' || failure.cause) return undefined
  return latestFailure(await api.tasks.list({ service: [service.ID ?? ''], 'desired-state': ['shutdown'] }))
}

/** `web.1 on host2` */
async function nameOf(context: Context, task: SwarmTask): Promise<string> {
  const names = new Names(context.api)
  const service = await names.service(task.ServiceID ?? '')
  const node = await names.node(task.NodeID ?? '')
  return `${service}${task.Slot ? `.${task.Slot}` : ''}${node === '' ? '' : ` on ${node}`}`
}

/** Docker's engine may name a task without its error, and only the task has the whole output. */
function withCauseOf(task: SwarmTask, failure: Failure): Failure {
  if (failure.cause) return { ...failure, cause: withCauseOf(task, failure.cause) }
  const own = task.Status?.State === 'complete' ? ({ kind: 'exited', exitCode: 0 } as const) : failureOfTaskJson(task)
  if (!own) return failure
  if (failure.kind === 'stopped' || (failure.kind === own.kind && outputOf(own))) return own
  return isUpdateFailure(failure) || isAboutTasks(failure) ? { ...failure, cause: own } : failure
}
