import { checkStackName } from '#model/stacks/stack.js'
import type { Context } from '../../context.js'

/** The argument `STACK`, or else the stack of this directory. Only then does it load the reader of Compose files. */
export async function stackNameOf(context: Context, given: string | undefined): Promise<string> {
  const stack = given ?? (await (await import('./resolve.js')).findStackName(context))
  checkStackName(stack)
  return stack
}

/** The arguments `STACK...`, or else the stack of this directory. */
export function stackNamesOf(context: Context, given: readonly string[]): Promise<string[]> {
  return Promise.all((given.length > 0 ? given : [undefined]).map((one) => stackNameOf(context, one)))
}

/** The arguments `[STACK] [DETAIL]`. A single one is the detail if it has that form, and no stack has it as its name. */
export async function stackAndDetailOf(
  context: Context,
  [first, second]: readonly string[],
  detailForm: RegExp,
): Promise<[stack: string, detail: string | undefined]> {
  const mayBeDetail = second === undefined && first !== undefined && detailForm.test(first)
  if (mayBeDetail && !(await context.api.stacks.list()).some(({ Name }) => Name === first))
    return [await stackNameOf(context, undefined), first]
  return [await stackNameOf(context, first), second]
}
