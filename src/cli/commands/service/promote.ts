import { flag } from '#base/flags.js'
import { verb } from '../../command.js'
import { warnAndFollow } from '../../progress/converge.js'
import { waitFlags } from '../../progress/wait-flags.js'

export const promote = verb({
  name: 'promote',
  summary: 'Promote a canary and update the remaining tasks',
  usage: 'SERVICE',
  minArgs: 1,
  flags: {
    detach: flag.bool('Return at once, while the tasks change in the background', { short: 'd' }),
    quiet: flag.bool('Show no progress', { short: 'q' }),
    ...waitFlags,
  },
  async run({ context, args: [ref = ''], flags }) {
    const canary = flags.detach ? undefined : (await context.api.services.inspect(ref)).Skep?.Rollouts?.at(-1)
    await context.api.services.promote(ref)
    context.stdout.write(`${ref}\n`)
    await warnAndFollow(context, { ref, rollout: canary?.Outcome === 'running' ? canary.ID : undefined }, [], flags)
  },
})
