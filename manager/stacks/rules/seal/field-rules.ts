import type { StackSeal } from '#model/stacks/stack-seal.js'

export interface SealContext extends StackSeal {
  /** The name of the sealed stack. */
  stack: string
  /** Set if a user changes the service by hand, and so may not expect that the fork's own routes and variables win. */
  isEdit?: boolean
  /** Notes something that the service loses, as the object of "runs without". */
  lose(what: string): void
}

/** Returns the value that a field has in a sealed stack. A second application changes nothing. */
export type Rule<T> = (value: T, context: SealContext) => T

export const keep = <T>(value: T): T => value

/** The compiler asks for a rule for each field, so a new field cannot open the seal unnoticed. */
export function fields<T extends object>(rules: { [K in keyof Required<T>]: Rule<T[K]> }): Rule<T> {
  return (object, context) => {
    const entries = (Object.keys(rules) as (keyof T)[]).map((key) => [key, rules[key](object[key], context)])
    return Object.fromEntries(entries.filter(([, value]) => value !== undefined)) as T
  }
}

export function ifSet<T>(rule: Rule<T>): Rule<T | undefined> {
  return (value, context) => (value === undefined ? undefined : rule(value, context))
}

export function each<T>(rule: Rule<T>): Rule<T[]> {
  return (items, context) => items.map((item) => rule(item, context))
}

/** Removes an optional field, unless it has one of the harmless values. */
export function drop(what: string, harmless: readonly unknown[] = []) {
  return <T>(value: T | undefined, context: SealContext): T | undefined => {
    if (!value || harmless.includes(value)) return value
    context.lose(what)
    return undefined
  }
}

/** Removes the items of a list that are not harmless. */
export function dropItems<T>(describe: (item: T) => string, isHarmless: (item: T) => boolean = () => false): Rule<T[]> {
  return (items, context) => {
    for (const item of items) if (!isHarmless(item)) context.lose(describe(item))
    return items.filter(isHarmless)
  }
}

/** Gives the field this value in the copy of a drill, and keeps it in other copies. */
export function inDrill<T>(value: NoInfer<T>): Rule<T> {
  return (given, { isDrill }) => (isDrill ? value : given)
}

/** Gives the field this value in forks and drills, which run beside their original and must not crowd it out. */
export function inTrial<T>(value: NoInfer<T>): Rule<T> {
  return (given, { isDrill, openings }) => (isDrill || openings ? value : given)
}
