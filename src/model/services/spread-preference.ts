import type { Node } from '../node.js'

const nodeLabels = 'node.labels.'
const engineLabels = 'engine.labels.'

/** The value of a spread preference for a node: a node or engine label, or empty. */
export function labelOf(node: Node, preference: string): string {
  const lower = preference.toLowerCase()
  if (lower.startsWith(nodeLabels)) return node.spec.labels[preference.slice(nodeLabels.length)] ?? ''
  if (lower.startsWith(engineLabels)) return node.description?.engineLabels[preference.slice(engineLabels.length)] ?? ''
  return ''
}
