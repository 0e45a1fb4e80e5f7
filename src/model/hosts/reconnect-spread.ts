/** So many nodes can start their sessions at once, with so many tasks. */
export const reconnectingAtOnce = 100
const tasksAtOnce = 20_000
/** About what the managers need for the handshake and the streams of one node. */
const reconnectMsPerNode = 10
/** And for sending a task to its node again. */
const reconnectTasksPerMs = 20

/**
 * The time over which nodes spread their new sessions after they lost their manager. If thousands came at once, the
 * managers would miss each other's heartbeats, elect another leader, and so end all sessions again.
 */
export function reconnectSpreadMsOf(swarm: { count(table: 'node' | 'task'): number }): number {
  const nodesMs = Math.max(0, swarm.count('node') - reconnectingAtOnce) * reconnectMsPerNode
  return nodesMs + Math.floor(Math.max(0, swarm.count('task') - tasksAtOnce) / reconnectTasksPerMs)
}
