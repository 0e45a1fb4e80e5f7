import { outsideStacksError, requireRole } from '#model/access/refusals.js'
import { coversStack, type Role } from '#model/access/user.js'
import type { Context } from './context.js'

/**
 * Throws `forbidden` unless the user has the role and the stack. The daemon filters what it lists, so without this an
 * empty answer would pass for the truth.
 */
export async function checkRights({ api, command = '' }: Context, needed: Role, stack?: string): Promise<void> {
  // Another engine, or an authorization plugin, may not give the answer.
  const caller = await api
    .direct()
    .users.whoami()
    .catch(() => undefined)
  if (!caller?.Name) return
  const { Name: user, Role: role, Stacks: stacks } = caller
  requireRole(user, role, needed, command)
  if (stack !== undefined && !coversStack({ role, stacks }, stack)) throw outsideStacksError(user, stacks, stack)
}
