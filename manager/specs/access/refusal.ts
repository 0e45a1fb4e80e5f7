import { messageOf, StatusError } from '#base/errors.js'
import { grpcMessageLengthMax } from '#base/grpc-status.js'
import { describeActor, type Actor } from '#model/access/actor.js'
import { covers, grantCommand, grantFlags, parseGrant } from '#model/access/grant.js'
import type { Annotations } from '#model/object.js'
import { isStackName, stackLabel } from '#model/stacks/stack.js'
import { coversStack, type Rights } from '#model/access/user.js'
import { grantsOf, ownerOf } from './owners.js'
import { quoted, type Need, type RuleContext } from './rules.js'
import { resolve } from '../../store/resolve.js'
import type { ReadTx, Tables } from '../../store/store.js'
import { rightsOf } from '../../users/rules/rights.js'

export type ObjectKind = 'service' | 'network' | 'secret' | 'config'

/** What one object lacks. */
interface Lack {
  /** `service shop_web` */
  object: string
  stack: string
  need: Need
}

/** A refusal travels between managers in a header. */
const lengthMax = grpcMessageLengthMax - 100
const flagsLengthMax = 3_000

/** Lists all that a deployer's request lacks, with the command that grants it. */
export class Refusal extends StatusError {
  constructor(readonly lacks: readonly Lack[]) {
    super('forbidden', describeLacks(lacks))
  }
}

function describeLacks(lacks: readonly Lack[]): string {
  const lines = new Set<string>()
  const byStack = new Map<string, Set<string>>()
  for (const { object, stack, need } of lacks) {
    lines.add(typeof need === 'string' ? `${object}: ${need}` : `${object} needs the grant ${grantFlags([need])}`)
    if (typeof need !== 'string') byStack.set(stack, (byStack.get(stack) ?? new Set<string>()).add(grantFlags([need])))
  }
  const commands = [...byStack].map(
    ([stack, flags]) =>
      `An admin can grant that with: ${grantCommand(stack, [])}${takeFitting([...flags], flagsLengthMax).join(' ')}`,
  )
  const remedies = takeFitting(commands, lengthMax)
  const shown = takeFitting([...lines], lengthMax - remedies.join().length)
  const rest = lines.size > shown.length ? [`and ${lines.size - shown.length} more`] : []
  return [...shown, ...rest, ...remedies].join('\n')
}

/** The first texts that fit into a length. A command that was cut in the middle of a path would grant another one. */
function takeFitting(texts: readonly string[], room: number): string[] {
  let length = 0
  return texts.filter((text) => (length += text.length + 1) <= room)
}

/** Throws a `Refusal` unless the stack's grants cover all needs. */
export function checkNeeds(
  { tx, stack, name }: RuleContext,
  kind: ObjectKind | 'volume',
  needs: readonly Need[],
): void {
  const grants = grantsOf(tx, [stack])
  const exact = grants.filter(({ value }) => !value.includes('*'))
  const missing = needs.flatMap((need): Need[] => {
    if (typeof need === 'string') return [need]
    try {
      const wanted = parseGrant(need)
      const isCovered = (need.isExact ? exact : grants).some((grant) => covers(grant, wanted))
      return isCovered || grants.some((one) => one.kind === wanted.kind && one.value === wanted.value) ? [] : [wanted]
    } catch (thrown) {
      return [`no grant can allow this: ${messageOf(thrown)}`]
    }
  })
  if (missing.length > 0) throw new Refusal(missing.map((need) => ({ object: objectName(kind, name), stack, need })))
}

function objectName(kind: string, name: string): string {
  return `${kind} ${/^[\w.-]{1,100}$/.test(name) ? name : quoted(name)}`
}

/** The rights of a deployer, or undefined for an admin. Throws `forbidden` for all others. */
export function deployerRights(tx: ReadTx, actor: Actor): Rights | undefined {
  const rights = rightsOf(tx, actor)
  if (rights.role === 'admin') return undefined
  if (rights.role === 'deployer') return rights
  throw new StatusError('forbidden', `${describeActor(actor)} is a ${rights.role} and may change nothing`)
}

/** Throws `forbidden` unless the actor may deploy the stack, or without one, anything at all. */
export function checkMayDeploy(tx: ReadTx, actor: Actor, stack: string | undefined): void {
  const rights = deployerRights(tx, actor)
  if (!rights || stack === undefined || (isStackName(stack) && coversStack(rights, stack))) return
  throw refuse('stack', stack, `${describeActor(actor)} may deploy only ${rights.stacks.join(', ')}`)
}

/** Throws a `Refusal` unless the actor may change or remove the object. `ref` is what the actor has called it. */
export function checkOwns(
  tx: ReadTx,
  actor: Actor,
  kind: ObjectKind,
  object: { spec: Annotations },
  ref: string,
): void {
  const rights = deployerRights(tx, actor)
  if (rights && !coversStack(rights, ownerOf(tx, object)))
    throw refuse(kind, ref, `it does not belong to a stack that ${describeActor(actor)} may deploy`)
}

/** The context for the rules of a spec that a deployer writes, or undefined for an admin. Throws unless the stack is theirs. */
export function contextOfWrite(
  tx: ReadTx,
  actor: Actor,
  kind: ObjectKind,
  { name, labels }: Annotations,
  present: { spec: Annotations } | undefined,
): RuleContext | undefined {
  if (!deployerRights(tx, actor)) return undefined
  const stack = labels[stackLabel]
  if (present) {
    checkOwns(tx, actor, kind, present, name)
    if (stack !== ownerOf(tx, present)) throw refuse(kind, name, `only admins may change the label ${stackLabel}`)
  }
  if (stack === undefined)
    throw refuse(kind, name, `a deployer works only in stacks: use "stack deploy", or add --label ${stackLabel}=STACK`)
  checkMayDeploy(tx, actor, stack)
  return { tx, stack, name }
}

export function refuse(kind: ObjectKind | 'stack', name: string, reason: string): Refusal {
  return new Refusal([{ object: objectName(kind, name), stack: '', need: reason }])
}

/** Finds an object that the actor may change or remove. Throws as `resolve` and `checkOwns` do. */
export function resolveOwn<K extends ObjectKind>(tx: ReadTx, actor: Actor, kind: K, ref: string): Tables[K] {
  const object = resolve(tx, kind, ref)
  checkOwns(tx, actor, kind, object, ref)
  return object
}
