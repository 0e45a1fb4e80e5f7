import type { ClusterEvent } from '../control.js'
import type { Meta } from '../object.js'
import { isStackName } from '../stacks/stack.js'

export const historyAgeMaxMs = 30 * 24 * 3_600_000

/** An event in the store. It is written in the transaction whose change it describes. */
export interface StoredEvent {
  /** Ids sort in the order of the commits. */
  id: string
  meta: Meta
  event: ClusterEvent
}

/** `routine` is for the swarm's own small steps, such as the update that gives a service its address. */
export type EventCategory = 'deployment' | 'decision' | 'problem' | 'node' | 'volume' | 'certificate' | 'routine'

/** Whether the id of an event of the type `daemon` is the name of a stack. */
export const isEventOfStack = (action = '', id = ''): boolean =>
  ['deploy', 'restore', 'maintenance'].includes(action) || (action === 'backup' && isStackName(id))

export function categoryOf({ table, action, attributes }: ClusterEvent): EventCategory {
  if (action === 'problem' || action === 'certificate') return action
  if (table === 'volume' || action === 'backup') return 'volume'
  if (attributes['decision'] !== undefined) return 'decision'
  const details = Object.keys(attributes).filter((key) => key !== 'name' && key !== 'stack')
  if (action === 'update' && details.length === 0) return 'routine'
  if (table !== 'node') return 'deployment'
  // To a new leader, each node is unknown until it has connected.
  const states = `${attributes['state.old']} ${attributes['state.new']}`
  return details.length === 2 && ['ready unknown', 'unknown ready'].includes(states) ? 'routine' : 'node'
}
