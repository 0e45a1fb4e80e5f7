import { flag } from '#base/flags.js'
import { verb } from '../../command.js'
import { warnAndFollow } from '../../progress/converge.js'

export const promote = verb({
  name: 'promote',
  summary: 'Promote a canary and update the remaining tasks',
  usage: 'SERVICE',
  minArgs: 1,
  flags: {
    detach: flag.bool('Exit immediately instead of waiting for the service to converge', { short: 'd' }),
    quiet: flag.bool('Suppress progress output', { short: 'q' }),
  },
  async run({ context, args: [ref = ''], flags }) {
    await context.api.services.promote(ref)
    context.stdout.write(`${ref}\n`)
    await warnAndFollow(context, ref, [], flags)
  },
})
