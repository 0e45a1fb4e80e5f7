import { invalid } from '#base/errors.js'
import { describeActor, type Actor } from '../access/actor.js'

const reasonLengthMax = 200

/** While a stack is held, only admins can deploy it. Rollbacks, restarts and scaling go on. */
export interface StackHold {
  reason: string
  actor: Actor
  sinceMs: number
  /** Then only an admin can end it. */
  isByAdmin: boolean
}

export interface StackHoldJson {
  Reason: string
  /** For people, such as `user ann`. */
  By: string
  Since: string
}

export function encodeHold({ reason, actor, sinceMs }: StackHold): StackHoldJson {
  return { Reason: reason, By: describeActor(actor), Since: new Date(sinceMs).toISOString() }
}

/** Throws `invalid` unless the reason is one short line. */
export function checkHoldReason(reason: string): void {
  if (reason.trim() === '' || reason.length > reasonLengthMax || /\p{Cc}/u.test(reason))
    throw invalid(`a hold needs a reason of one line with up to ${reasonLengthMax} characters: give it with --reason`)
}

/** `stack shop is held by user ann: the sale` */
export function describeHold(stack: string, { actor, reason }: StackHold): string {
  return `stack ${stack} is held by ${describeActor(actor)}: ${reason}`
}

export function resumeRemedy(stack: string, { isByAdmin }: StackHold): string {
  return `${isByAdmin ? 'An admin can end' : 'End'} the hold with "skep stack resume ${stack}".`
}
