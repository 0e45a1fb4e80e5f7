import { TimeLimit } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { Semaphore } from '#base/semaphore.js'
import { nodeName, NodeState, type Node } from '../node.js'
import { ask, type AskDeps } from '../questions/question.js'
import { questions } from '../questions/questions.js'
import type { MaintenanceState, MissingNodeJson } from './stack-maintenance.js'

const askedAtOnce = 64
/** For all nodes together. */
const waitMaxMs = 30_000

/** Waits until the nodes' proxies serve the state, and returns the nodes that do not, by name. */
export async function waitForMaintenance(
  deps: AskDeps,
  nodes: readonly Node[],
  state: MaintenanceState,
  signal: AbortSignal,
): Promise<MissingNodeJson[]> {
  using limit = new TimeLimit(deps.clock, waitMaxMs, () => unavailable('the nodes are slow'), signal)
  const turns = new Semaphore(askedAtOnce)
  const findCause = async (node: Node): Promise<MissingNodeJson['Cause'] | 'served'> => {
    const { id, status } = node
    if (status.state === NodeState.down || status.state === NodeState.disconnected) return 'down'
    if (status.state !== NodeState.ready) return 'unconfirmed'
    const send = (): Promise<'served' | 'no-proxy' | 'unconfirmed'> =>
      ask(deps, id, questions.maintenance, state, limit.signal)
    return turns.run(send, limit.signal).catch(() => 'unconfirmed' as const)
  }
  const causes = await Promise.all(nodes.map(async (node) => [nodeName(node), await findCause(node)] as const))
  signal.throwIfAborted()
  return causes
    .flatMap(([NodeName, Cause]) => (Cause === 'served' ? [] : { NodeName, Cause }))
    .sort((a, b) => a.NodeName.localeCompare(b.NodeName))
}
