import type { Actor } from '../access/actor.js'

/** While a stack is held, only admins can deploy it. Rollbacks, restarts and scaling go on. */
export interface StackHold {
  reason: string
  actor: Actor
  sinceMs: number
  /** Then only an admin can end it. */
  isByAdmin: boolean
}
