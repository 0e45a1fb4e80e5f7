import { messageOf, StatusError } from '#base/errors.js'
import { grpcMessageLengthMax } from '#base/grpc-status.js'
import { describeActor, type Actor } from '#model/access/actor.js'
import { covers, grantCommand, grantFlags, parseGrant, type Grant } from '#model/access/grant.js'
import type { Annotations } from '#model/object.js'
import { isStackName, stackLabel } from '#model/stacks/stack.js'
import { coversStack, type Rights } from '#model/access/user.js'
import { describeRisk } from './grant-risks.js'
import { grantsOf } from './owners.js'
import { ownerOf } from '../../stacks/rules/owner.js'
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
  /** Why the grant is dangerous. */
  risk?: string
}

/** A refusal travels between managers in a header. */
const lengthMax = grpcMessageLengthMax - 100
const flagsLengthMax = 3_000

/** Lists all that a deployer's request lacks, with the command that grants it. */
export class Refusal extends StatusError {
  /** The last lines of the message: the commands with their warnings. */
  readonly remedy: string

  constructor(readonly lacks: readonly Lack[]) {
    const { reasons, remedies } = describeLacks(lacks)
    super('forbidden', [...reasons, ...remedies].join('\n'))
    this.remedy = remedies.join('\n')
  }
}

/** The refusal for all objects of a request. A stack that may build an image needs no second grant to use it. */
export function joinRefusals(refusals: readonly Refusal[]): Refusal {
  const lacks = refusals.flatMap((refusal) => refusal.lacks)
  const valueOf = ({ need }: Lack, kind: Grant['kind']): string | undefined =>
    typeof need !== 'string' && need.kind === kind ? need.value : undefined
  const built = new Set(lacks.flatMap((lack) => valueOf(lack, 'build') ?? []))
  return new Refusal(lacks.filter((lack) => !built.has(valueOf(lack, 'image') ?? '')))
}

/** A lack with the mark that its grant deserves. */
export function lackOf(tx: ReadTx, object: string, stack: string, need: Need, alongside: readonly Grant[] = []): Lack {
  const risk = typeof need === 'string' ? undefined : describeRisk(tx, stack, need, { alongside })
  return { object, stack, need, ...(risk && { risk }) }
}

function describeLacks(lacks: readonly Lack[]): { reasons: string[]; remedies: string[] } {
  const lines = new Set<string>()
  /** For each stack, the flags with their warnings. A flag is never suggested without its warning. */
  const byStack = new Map<string, Map<string, string>>()
  for (const { object, stack, need, risk } of lacks) {
    if (typeof need === 'string') {
      lines.add(`${object}: ${need}`)
      continue
    }
    const flag = grantFlags([need])
    lines.add(`${object} needs the grant ${flag}${need.hint ? `. ${need.hint}` : ''}`)
    const flags = byStack.get(stack) ?? new Map<string, string>()
    byStack.set(stack, flags.set(flag, risk ? `WARNING: ${flag} ${risk}.\n` : (flags.get(flag) ?? '')))
  }
  const commands = [...byStack].map(([stack, all]) => {
    const count = takeFitting(
      [...all].map((texts) => texts.join('')),
      flagsLengthMax,
    ).length
    const [flags, warnings] = [[...all.keys()].slice(0, count), [...all.values()].slice(0, count)]
    return `${warnings.join('')}An admin can grant that with: ${grantCommand(stack, [])}${flags.join(' ')}`
  })
  const remedies = takeFitting(commands, lengthMax)
  const shown = takeFitting([...lines], lengthMax - remedies.join().length)
  const rest = lines.size > shown.length ? [`and ${lines.size - shown.length} more`] : []
  return { reasons: [...shown, ...rest], remedies }
}

/** The first texts that fit into a length. A command that was cut in the middle of a path would grant another one. */
function takeFitting(texts: readonly string[], room: number): string[] {
  let length = 0
  return texts.filter((text) => (length += text.length + 1) <= room)
}

/** Throws a `Refusal` unless the stack's grants cover all needs. */
export function checkNeeds(
  { tx, stack, name }: RuleContext,
  kind: ObjectKind | 'volume' | 'stack',
  needs: readonly Need[],
): void {
  const grants = grantsOf(tx, [stack])
  const exact = grants.filter(({ value }) => !value.includes('*'))
  const missing = needs.flatMap((need): Need[] => {
    if (typeof need === 'string') return [need]
    try {
      const wanted = parseGrant(need)
      const isCovered = (need.isExact ? exact : grants).some((grant) => covers(grant, wanted))
      return isCovered || grants.some((one) => one.kind === wanted.kind && one.value === wanted.value)
        ? []
        : [{ ...need, ...wanted }]
    } catch (thrown) {
      return [`no grant can allow this: ${messageOf(thrown)}`]
    }
  })
  if (missing.length === 0) return
  const suggested = missing.filter((need) => typeof need !== 'string')
  throw new Refusal(missing.map((need) => lackOf(tx, objectName(kind, name), stack, need, suggested)))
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
    throw refuse(
      kind,
      name,
      `a deployer works only in stacks: use "skep stack deploy", or add --label ${stackLabel}=STACK`,
    )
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
