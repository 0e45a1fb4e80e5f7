import { boundedMessageOf } from '#base/bounded-text.js'
import { kindOf } from '#base/errors.js'
import { Semaphore } from '#base/semaphore.js'
import type { Inventory, InventoryRequest } from '#model/data/inventory.js'
import { nodeName, type Node } from '#model/node.js'
import { ask, canAnswer, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'

/** What one node has. With a `gap`, that is unknown, which is not the same as nothing. */
export interface SurveyedNode extends Inventory {
  nodeId: string
  nodeName: string
  /** `older` is a node whose release has no inventory. `reason` is a clause with the node as its subject: "is down". */
  gap?: { kind: 'down' | 'older' | 'silent'; reason: string }
}

const askedAtOnceMax = 32

/** Asks these nodes for all their volumes and bound paths. It rejects only if the signal is aborted. */
export function surveyNodes(
  deps: AskDeps,
  nodes: readonly Node[],
  request: InventoryRequest,
  signal: AbortSignal,
): Promise<SurveyedNode[]> {
  const turns = new Semaphore(askedAtOnceMax)
  return Promise.all(nodes.map((node) => turns.run(() => surveyNode(deps, node, request, signal), signal)))
}

async function surveyNode(
  deps: AskDeps,
  node: Node,
  request: InventoryRequest,
  signal: AbortSignal,
): Promise<SurveyedNode> {
  const unknown = { nodeId: node.id, nodeName: nodeName(node), items: [], omitted: 0 }
  if (!canAnswer(node)) return { ...unknown, gap: { kind: 'down', reason: 'is down' } }
  try {
    return { ...unknown, ...(await ask(deps, node.id, questions.inventory, request, signal)) }
  } catch (thrown) {
    signal.throwIfAborted()
    return kindOf(thrown) === 'unsupported'
      ? { ...unknown, gap: { kind: 'older', reason: 'has yet to be upgraded' } }
      : { ...unknown, gap: { kind: 'silent', reason: `has not listed its data (${boundedMessageOf(thrown)})` } }
  }
}
