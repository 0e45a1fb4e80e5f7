import { own } from '#base/own.js'
import type { AllowableField, Grant } from '#model/access/grant.js'
import { isEmpty } from '#model/schema/message.js'
import type { ReadTx } from '../../store/store.js'

/** A grant that a spec needs, or a sentence about something that no grant allows. */
export type Need =
  (Grant & { /** No pattern covers it. */ isExact?: boolean /** A way without the grant. */; hint?: string }) | string

export interface RuleContext {
  tx: ReadTx
  stack: string
  /** The name of the object that is checked. */
  name: string
  /** The stacks whose images and shipped files it may use. By default, only its own. */
  imageOwners?: readonly string[]
}

/** Says what a deployer needs for the value of a field. It is not asked about empty values. */
export interface Rule<Value> {
  (value: Value, context: RuleContext): Need[]
  /** The rules of an object's fields. */
  fields?: Readonly<Record<string, Rule<never>>> | undefined
  /** Every value needs a grant or is refused, so the fields inside it need no rules. */
  isClosed?: true
}

/** Any value is allowed. */
export const open: Rule<unknown> = () => []

/** The rule of the enclosing object checks the field, together with others. */
export const checkedAbove = open

export function allow(field: AllowableField, value?: string): Grant {
  return { kind: 'allow', value: value === undefined ? field : `${field}=${value}` }
}

export function closed(need: Need): Rule<unknown> {
  return Object.assign(() => [need], { isClosed: true as const })
}

/** Values other than the harmless ones need `--allow FIELD=VALUE`. */
export function only(field: AllowableField, harmless: readonly string[] = []): Rule<string> {
  return (value) => (harmless.includes(value) ? [] : [allow(field, value)])
}

/** Options other than the harmless ones need `--allow FIELD=KEY=VALUE`. */
export function onlyKeys(field: AllowableField, harmless: readonly string[] = []): Rule<Record<string, string>> {
  return (options) =>
    Object.entries(options).flatMap(([key, value]) => (harmless.includes(key) ? [] : allow(field, `${key}=${value}`)))
}

export function each<Item>(rule: Rule<Item>): Rule<readonly Item[]> {
  const check: Rule<readonly Item[]> = (items, context) => items.flatMap((item) => rule(item, context))
  return Object.assign(check, { fields: rule.fields })
}

/** The rule of an object. The compiler demands a rule for each field, and a field without one is refused. */
export function fields<T extends object>(
  rules: NoInfer<{ [K in keyof T]-?: Rule<NonNullable<T[K]>> }>,
  whole: NoInfer<Rule<T>> = open,
): Rule<T> {
  const byKey = rules as Record<string, Rule<unknown>>
  const check: Rule<T> = (object, context) => [
    ...whole(object, context),
    ...Object.entries(object).flatMap(([key, value]) =>
      isEmpty(value) ? [] : (own(byKey, key)?.(value, context) ?? `only admins may set ${key}`),
    ),
  ]
  return Object.assign(check, { fields: byKey })
}

/** Users' text for a sentence. */
export function quoted(text: string): string {
  return JSON.stringify(text.slice(0, 100))
}
