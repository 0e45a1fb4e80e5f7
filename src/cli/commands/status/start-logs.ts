import { plainLine } from '#base/plain-line.js'
import type { StatusFinding } from '#model/monitoring/status-report.js'
import type { Context } from '../../context.js'
import { readLastLines } from '../../progress/task-log.js'

const tasksMax = 3
const linesMax = 3

/**
 * The end of the log of the tasks that run without being ready, by their ids. Problems have no output of their own, because
 * viewers and alerts get them too.
 */
export async function readStartLogs(
  context: Context,
  findings: readonly StatusFinding[],
): Promise<Map<string, string[]>> {
  const ids = findings.flatMap(({ Level, Code, Failure }) =>
    Level === 'problem' && Code === 'service-down' && (Failure?.Kind === 'not-ready' || Failure?.Kind === 'unhealthy')
      ? (Failure.TaskID ?? [])
      : [],
  )
  const read = async (id: string): Promise<[string, string[]]> => {
    const task = await context.api.tasks.inspect(id).catch(() => undefined)
    const lines = task?.Status?.State === 'starting' ? await readLastLines(context, task) : []
    return [id, lines.slice(-linesMax).map(plainLine)]
  }
  return new Map(await Promise.all(ids.slice(0, tasksMax).map(read)))
}
