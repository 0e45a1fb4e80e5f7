import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { forEachArgument } from '../../each.js'
import { naturalOrder } from '../../table.js'
import { stackNamesOf } from '../../stack/own-stack/argument.js'

export const protect = verb({
  name: 'protect',
  summary: 'Protect stacks against removal, and against the loss of their volumes and backups',
  details:
    'The protection applies to admins too, until "skep stack unprotect". Without STACK, lists the protected stacks.',
  usage: '[STACK...]',
  maxArgs: Infinity,
  flags: {},
  async run({ context, args }) {
    if (args.length === 0) {
      for (const stack of (await context.api.stacks.listProtected()).sort(naturalOrder))
        context.stdout.write(`${stack}\n`)
      return 0
    }
    return setProtected(context, args, true)
  },
})

export const unprotect = verb({
  name: 'unprotect',
  summary: 'End the protection of stacks',
  usage: '[STACK...]',
  maxArgs: Infinity,
  flags: {},
  run: ({ context, args }) => setProtected(context, args, false),
})

async function setProtected(context: Context, stacks: readonly string[], isProtected: boolean): Promise<number> {
  return forEachArgument(context, await stackNamesOf(context, stacks), async (stack) => {
    await context.api.stacks.setProtected(stack, isProtected)
    return stack
  })
}
