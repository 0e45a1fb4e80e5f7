import { verb } from '../../command.js'

export const proceed = verb({
  name: 'proceed',
  summary: 'Let an update, drain or move go on without the cluster members that it waits for',
  usage: 'SERVICE',
  minArgs: 1,
  flags: {},
  async run({ context, args: [ref = ''] }) {
    await context.api.services.proceed(ref)
    context.stdout.write(`${ref}\n`)
  },
})
