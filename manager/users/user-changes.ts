import { invalid, notFound } from '#base/errors.js'
import { isStackName } from '#model/stacks/stack.js'
import { checkKeyName, type Rights, type User, type UserChange, type UserKey } from '#model/access/user.js'

const stacksMax = 100
const patternLengthMax = 128

const reservedNames = ['socket', 'unknown']

/** A name goes into a certificate, where X.509 allows 64 characters. */
export function isUserName(name: string): boolean {
  return /^[a-z0-9][a-z0-9_.@-]{0,63}$/.test(name) && !reservedNames.includes(name)
}

export function checkUserName(name: string): void {
  if (reservedNames.includes(name))
    throw invalid(`invalid user name "${name}": the audit log uses it for clients without a name`)
  if (!isUserName(name))
    throw invalid(
      `invalid user name ${JSON.stringify(name.slice(0, 100))}: use up to 64 lower-case letters, digits, "_", ".", "@" and "-", and begin with a letter or digit`,
    )
}

/** Throws `invalid`. */
export function nameKey(name = ''): Pick<UserKey, 'name'> {
  checkKeyName(name)
  return name === '' ? {} : { name }
}

export function checkRights({ role, stacks }: Rights): void {
  if (role === 'admin' && stacks.length > 0)
    throw invalid('an admin cannot be limited to stacks: leave them out, or use --role deployer')
  if (role === 'deployer' && stacks.length === 0)
    throw invalid('a deployer needs at least one stack: name it, or use a pattern such as "pr-*"')
  checkStackPatterns(stacks, 'a user')
}

/** Throws `invalid` unless these are names of stacks, or patterns for `matchesStack`. `owner` is for the message. */
export function checkStackPatterns(stacks: readonly string[], owner: string): void {
  if (stacks.length > stacksMax) throw invalid(`${owner} may have ${stacksMax} stacks: use a pattern such as "pr-*"`)
  const wrong = stacks.find((one) => one.length > patternLengthMax || !isStackName(one.replaceAll('*', 'x')))
  if (wrong !== undefined)
    throw invalid(
      `invalid stack ${JSON.stringify(wrong.slice(0, patternLengthMax))}: use up to ${patternLengthMax} letters, digits, "_", ".", "-" and "*", and repeat the flag for several stacks`,
    )
}

/** Throws for a stack or key that the user does not have, so that a typing error does not pass for a removal. */
export function applyUserChange(user: User, change: UserChange): User {
  const { role = user.role, addStacks, removeStacks } = change
  const unknown = removeStacks.find((stack) => !user.stacks.includes(stack))
  if (unknown !== undefined)
    throw notFound(`user ${user.id} has no stack ${JSON.stringify(unknown)}: "skep user ls" shows their stacks`)
  const kept = role === 'admin' ? [] : user.stacks.filter((stack) => !removeStacks.includes(stack))
  const stacks = [...new Set([...kept, ...addStacks])]
  checkRights({ role, stacks })
  if (change.role === undefined && stacks.length === 0 && user.stacks.length > 0)
    throw invalid(
      `without a stack, ${user.id} would see the whole swarm: confirm that with --role viewer, or remove the user`,
    )
  const removed = new Set(change.removeKeys.map((prefix) => findKeyId(user, prefix)))
  const isKept = ({ id }: { id: string }): boolean => !removed.has(id)
  return { ...user, role, stacks, keys: user.keys.filter(isKept), invitations: user.invitations.filter(isKept) }
}

function findKeyId({ id: name, keys, invitations }: User, prefix: string): string {
  const unused = invitations.filter(({ usedAtMs }) => usedAtMs === undefined)
  const [found, another] = [...keys, ...unused].filter(({ id }) => prefix !== '' && id.startsWith(prefix))
  if (!found) throw notFound(`user ${name} has no key ${JSON.stringify(prefix)}: "skep user keys ${name}" shows them`)
  if (another) throw invalid(`several keys of user ${name} begin with ${prefix}: give more of the id`)
  return found.id
}
