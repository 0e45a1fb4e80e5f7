import { anySignal } from '#base/abort.js'
import { messageOf } from '#base/errors.js'
import { taskIdIn } from '#model/services/rollout-record.js'
import type { SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import type { Context } from '../context.js'
import { Names } from '../task-table.js'
import { failureText, isJob, latestFailure } from './task-states.js'

/** How many lines of a failed task's log are shown, and how much of them is kept. */
const logLinesMax = 10
const logBytesMax = 16 * 1024
/** A node that is away must not hold up the answer. */
const logTimeoutMs = 10_000

/** Why a change of a service has not completed. */
export type Setback =
  | { kind: 'superseded' }
  /** `isOver`: the earlier version runs again. */
  | { kind: 'rolled-back'; message: string; isOver: boolean }
  | {
      kind: 'failed'
      message: string
      /** The task that shows it, or its id. */
      task?: SwarmTask | string | undefined
      /** What is paused, if the message does not begin with that. */
      paused?: string
      /** Why the update was rolled back, if it is the rollback that has failed. */
      rolledBack?: string | undefined
    }

/** A headline, why a task failed, and what to do. */
export async function describeSetback(context: Context, service: SwarmService, setback: Setback): Promise<string> {
  const name = service.Spec?.Name ?? service.ID ?? ''
  if (setback.kind === 'superseded')
    return `The change of ${name} was superseded by a later one before it completed.\nUse \`skep service ps ${name}\` to see what runs.`
  const join = async (headline: string, report: Promise<string | undefined>, remedy: string): Promise<string> => {
    // Without the reason, the headline still tells what happened.
    const reason = await report.catch(() => undefined)
    return reason ? [headline, reason, remedy].join('\n') : headline
  }
  const { message } = setback
  if (setback.kind === 'rolled-back')
    return join(
      `service update rolled back: ${message}`,
      reportOfRollback(context, service.ID ?? name, message),
      `${setback.isOver ? 'The service runs as before. ' : ''}Use \`skep service ps ${name}\` to see the tasks that failed.`,
    )
  const { task, rolledBack, paused = /^(update|rollback) paused/.exec(message)?.[1] } = setback
  const report = reportOfTask(context, task)
  if (paused !== undefined) {
    const back = paused === 'update' ? `, or \`skep service rollback ${name}\` to return to the previous version` : ''
    return join(
      `service ${paused} paused: ${message}`,
      report,
      `Use \`skep service update ${name}\` to continue${back}.`,
    )
  }
  const before = rolledBack === undefined ? '' : `service update rolled back: ${rolledBack}\n`
  const headline = isJob(service) ? `job ${name} does not complete` : `service ${name} does not start`
  return join(`${before}${headline}: ${message}`, report, `Use \`skep service ps ${name}\` to see its tasks.`)
}

/** The lines that tell why a task failed: its name and node, its error, and the end of its log. */
async function failureReport(context: Context, task: SwarmTask): Promise<string> {
  const names = new Names(context.api)
  const service = await names.service(task.ServiceID ?? '')
  const node = await names.node(task.NodeID ?? '')
  const name = `${service}.${task.Slot ? String(task.Slot) : (task.NodeID ?? '')}`
  const lines = [`${name}${node === '' ? '' : ` on ${node}`}: ${failureText(task)}`]
  // A task that never had a container has no log.
  if (task.Status?.ContainerStatus?.ContainerID) {
    const log = await lastLines(context, task)
    if (log.length > 0) lines.push('The last lines of its log:', ...log.map((line) => `  ${line}`))
  }
  return lines.join('\n')
}

async function reportOfTask(context: Context, task: SwarmTask | string | undefined): Promise<string | undefined> {
  if (task === undefined) return undefined
  return failureReport(context, typeof task === 'string' ? await context.api.tasks.inspect(task) : task)
}

/** The report for the task that made the managers roll back an update, also if the rollback is complete already. */
async function reportOfRollback(context: Context, serviceId: string, message: string): Promise<string | undefined> {
  const named = await reportOfTask(context, taskIdIn(message))
  if (named !== undefined) return named
  const failed = latestFailure(await context.api.tasks.list({ service: [serviceId], 'desired-state': ['shutdown'] }))
  return failed && failureReport(context, failed)
}

async function lastLines(context: Context, task: SwarmTask): Promise<string[]> {
  using signal = anySignal(context.signal, AbortSignal.timeout(logTimeoutMs))
  const tty = task.Spec?.ContainerSpec?.TTY ?? false
  let text = Buffer.alloc(0)
  try {
    const query = { stdout: true, stderr: true, tail: String(logLinesMax) }
    for await (const { data } of await context.api.tasks.logs(task.ID ?? '', tty, query, signal))
      text = Buffer.concat([text, data]).subarray(-logBytesMax)
  } catch (thrown) {
    if (text.length === 0) return [`(cannot read the log: ${messageOf(thrown)})`]
  }
  const end = text.toString('utf8').trimEnd()
  return end === '' ? [] : end.split(/\r?\n/).slice(-logLinesMax)
}
