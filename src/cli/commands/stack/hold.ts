import { flag } from '#base/flags.js'
import { checkHoldReason } from '#model/stacks/stack-hold.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { forEachArgument } from '../../each.js'
import { stackNamesOf } from '../../stack/own-stack/argument.js'

const stacksArgument = { usage: '[STACK...]', maxArgs: Infinity }

export const hold = verb({
  name: 'hold',
  summary: 'Stop the deployments of stacks until "skep stack resume"',
  details:
    'Deployers, followed commits and followed images can no longer change or remove the stack, and it does not expire. Admins can still deploy. Rollbacks, restarts, scaling, drains, failovers and a rollout that has begun go on. Only an admin can end the hold of an admin.',
  ...stacksArgument,
  flags: { reason: flag.string('Why the stack is held, for everybody who is refused (required)', { short: 'm' }) },
  run({ context, args, flags: { reason = '' } }) {
    checkHoldReason(reason)
    return setHold(context, args, reason)
  },
})

export const resume = verb({
  name: 'resume',
  summary: 'End the hold of stacks',
  details:
    'A stack that follows gets its newest commit or image, unless that has failed or was rolled back. Its lifetime begins again.',
  ...stacksArgument,
  flags: {},
  run: ({ context, args }) => setHold(context, args, undefined),
})

async function setHold(context: Context, stacks: readonly string[], reason: string | undefined): Promise<number> {
  return forEachArgument(context, await stackNamesOf(context, stacks), async (stack) => {
    await context.api.stacks.setHold(stack, reason)
    return stack
  })
}
