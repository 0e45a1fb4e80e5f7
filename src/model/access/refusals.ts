import { StatusError } from '#base/errors.js'
import { roles, type Role } from './user.js'

/** Throws `forbidden` unless the user's role allows the command, such as `node update`. */
export function requireRole(user: string, role: Role, needed: Role, command: string): void {
  if (roles.indexOf(role) >= roles.indexOf(needed)) return
  throw new StatusError(
    'forbidden',
    `user ${user} is a ${role}, and "${command}" needs the role ${needed}. Ask an admin to do it, or to change the role`,
  )
}

export function outsideStacksError(user: string, stacks: readonly string[], stack: string): StatusError {
  return new StatusError(
    'forbidden',
    `user ${user} may not access stack ${stack}: it is outside the user's stacks (${stacks.join(', ')}). An admin adds a stack with "skep user update ${user} --stack-add STACK"`,
  )
}
