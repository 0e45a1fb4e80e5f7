import { taskSpecsEqual } from '#model/schema/equality.js'
import { isReadyByPort } from '#model/services/readiness.js'
import type { ListeningPorts, Task } from '#model/task.js'
import type { ReadTx } from '../../store/store.js'
import { findAnsweredPages } from './answered-pages.js'
import { othersInSlot } from './slot-tasks.js'

const keptPortsMax = 64

/**
 * The ports that a new task is expected to open: those of the newest task of its slot that knows any. One of its own
 * version counts first, so that a rollback does not wait for a port that came with the later version.
 */
export function findListenedBefore(tx: ReadTx, task: Task): ListeningPorts | undefined {
  if (!isReadyByPort(task)) return findEverOpened(tx, task)
  const others = othersInSlot(tx, task).sort((a, b) => b.meta.createdAtMs - a.meta.createdAtMs)
  const same = others.find(({ spec, status }) => status.container?.listening && taskSpecsEqual(spec, task.spec))
  const found = (same ? [same] : others)
    .map(({ status, listenedBefore }) => status.container?.listening ?? listenedBefore)
    .find(Boolean)
  const pages = findAnsweredPages(tx, task, others)
  return found && { ports: found.ports, ipv4Only: found.ipv4Only, ...(pages && { pages }) }
}

/** A task that waits for no port only hands on which ports were ever open, because the tasks that knew it get deleted. */
function findEverOpened(tx: ReadTx, task: Task): ListeningPorts | undefined {
  const opened = othersInSlot(tx, task).flatMap(({ status, listenedBefore }) => [
    ...(status.container?.listening?.ports ?? []),
    ...(listenedBefore?.ports ?? []),
  ])
  const ports = [...new Set(opened)].sort((a, b) => a - b).slice(0, keptPortsMax)
  return ports.length > 0 ? { ports, ipv4Only: [] } : undefined
}
