import { invalid, messageOf } from '#base/errors.js'
import type { LogOptions, LogSelector, MergedLogBatch } from '#model/control.js'
import type { MergedLogJson } from '#model/engine-api/merged-logs.js'
import { readLogsOptions } from '../containers/stream-handlers.js'
import type { Handler } from '../route.js'
import type { SwarmBackend } from '../swarm/backend.js'
import type { LoggedTasks } from '../tasks/logged-tasks.js'
import { resumeAtNextLeader } from './resumed-logs.js'

/**
 * Not in Docker's API: `GET /skep/v1/logs?service=REF&task=REF&grep=PATTERN` answers with the logs of any number of
 * services and tasks, merged by time, as lines of `MergedLogJson`.
 */
export function mergedLogHandler(swarm: SwarmBackend, loggedTasks: LoggedTasks): Handler {
  return async (exchange) => {
    const { query, signal } = exchange
    const control = swarm.control()
    const selector: LogSelector = { serviceIds: query.all('service'), taskIds: query.all('task'), nodeIds: [] }
    if (selector.serviceIds.length + selector.taskIds.length === 0)
      throw invalid('the query parameters service and task are missing: name at least one service or task')
    const { stdout, stderr, follow, details = false, tail = -1, sinceMs } = readLogsOptions(query)
    const grep = query.text('grep')
    const removed = query.text('removed') === undefined ? Boolean(sinceMs) : query.flag('removed')
    const options: LogOptions = {
      stdout,
      stderr,
      follow,
      // The details are variables and labels.
      details: details && (exchange.scope?.seesValues ?? true),
      tail,
      ...(sinceMs !== undefined && { sinceMs }),
      ...(grep !== undefined && { grep }),
      ...(removed && { removed }),
    }
    const batches = resumeAtNextLeader((from) => control.mergedLogs(selector, from, signal), options, signal)
    try {
      for await (const batch of batches) {
        // The first batch says that the leader accepts the request. Until then, an error gets its status code.
        if (exchange.open) exchange.startStream('application/x-ndjson')
        loggedTasks.record(batch.messages)
        await exchange.write(encodeBatch(batch))
      }
    } catch (thrown) {
      if (signal.aborted || exchange.open) throw thrown
      await exchange.write(encodeLine({ Error: messageOf(thrown) }))
    }
    exchange.end()
  }
}

/** Lines of `MergedLogJson`. The ids of a task are encoded once, because a whole object for each line is slow. */
function encodeBatch({ messages, warnings }: MergedLogBatch): string {
  const idsByTask = new Map<string, string>()
  let text = warnings.map((Warning) => encodeLine({ Warning })).join('')
  for (const { timestamp, serviceId, taskId, nodeId, stream, data, details } of messages) {
    let ids = idsByTask.get(taskId)
    if (ids === undefined) {
      ids = JSON.stringify({ ServiceID: serviceId, TaskID: taskId, NodeID: nodeId }).slice(1, -1)
      idsByTask.set(taskId, ids)
    }
    const base64 = Buffer.from(data).toString('base64')
    const more = details ? `,"Details":${JSON.stringify(details)}` : ''
    const streamName = stream === 'stderr' ? 'stderr' : 'stdout'
    text += `{"Time":${JSON.stringify(timestamp)},${ids},"Stream":"${streamName}","Data":"${base64}"${more}}\n`
  }
  return text
}

function encodeLine(line: MergedLogJson): string {
  return `${JSON.stringify(line)}\n`
}
