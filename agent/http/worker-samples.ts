import type { Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { askMaster } from './master-socket.js'

export interface WorkerSample {
  pid: string
  /** The lines of the log that it has dropped since its start. */
  droppedLines: number
  /** The open requests. The task is empty while a request waits for one. */
  requests: { slot: number; taskId: string }[]
}

/**
 * Asks the current worker and all old ones (management.txt, sections 9.3 and 9.4). `show sess` has a line for each open
 * request, where `show stat` would have some for each idle service.
 */
export async function sampleWorkers(directory: string, clock: Clock): Promise<WorkerSample[]> {
  const processes = await askMaster(directory, 'show proc', clock)
  const pids = processes.match(/^\d+(?=\s+worker\s)/gm)
  if (!pids) throw unavailable('HAProxy lists no worker')
  return Promise.all(
    pids.map(async (pid) => {
      const answer = await askMaster(directory, `@!${pid} show sess; @!${pid} show info`, clock)
      const dropped = /^DroppedLogs: (\d+)/m.exec(answer)?.[1]
      if (dropped === undefined) throw unavailable(`HAProxy's worker ${pid} has not answered`)
      // A request that an old worker passes on has another backend there, and one that is relayed counts at the relay.
      const requests = Array.from(
        answer.matchAll(/ be=[kf](\d+) srv=(?!relay\.)([\w-]*)/g),
        ([, slot, taskId = '']) => ({
          slot: Number(slot),
          taskId,
        }),
      )
      return { pid, droppedLines: Number(dropped), requests }
    }),
  )
}
