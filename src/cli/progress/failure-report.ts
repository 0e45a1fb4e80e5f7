import { anySignal } from '#base/abort.js'
import { messageOf } from '#base/errors.js'
import type { SwarmTask } from '#model/engine-api/extensions.js'
import type { Context } from '../context.js'
import { Names } from '../task-table.js'
import { failureText, latestFailure } from './failed-attempts.js'

/** How many lines of a failed task's log are shown, and how much of them is kept. */
const logLinesMax = 10
const logBytesMax = 16 * 1024
/** A node that is away must not hold up the answer. */
const logTimeoutMs = 10_000

/** The lines that tell why a task failed: its name and node, its error, and the end of its log. */
export async function failureReport(context: Context, task: SwarmTask): Promise<string> {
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

/** The report for the task that the message of an update names. Undefined if it names none. */
export async function reportOfMessage(context: Context, message: string): Promise<string | undefined> {
  const id = /\btask ([a-z0-9]{25})\b/.exec(message)?.[1]
  return id === undefined ? undefined : failureReport(context, await context.api.tasks.inspect(id))
}

/** The report for the task that made the managers roll back an update, also if the rollback is complete already. */
export async function reportOfRollback(
  context: Context,
  serviceId: string,
  message: string,
): Promise<string | undefined> {
  const named = await reportOfMessage(context, message)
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
