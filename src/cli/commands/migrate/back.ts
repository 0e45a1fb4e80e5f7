import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { verb } from '../../command.js'
import { Sessions } from '../../migrate/hosts.js'
import { returnAll } from '../../migrate/return-all.js'
import { connectFor } from '../../migrate/scope.js'
import { from, skipAnonymousVolumes, timeout, timeoutMsOf } from './flags.js'

export const back = verb({
  name: 'back',
  summary: 'Move stacks and Compose projects back to Docker with their current data',
  details: 'Also undoes an interrupted migration. Replaced volumes are kept as old copies.',
  usage: 'NAME [NAME...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: {
    data: flag.string('Which volumes to use if both sides have changed ("skep", "docker")'),
    force: flag.bool('Move back even if services have changed in skep; Docker runs its older versions'),
    from,
    'skip-anonymous-volumes': skipAnonymousVolumes,
    timeout,
  },
  async run({ context, args, flags }) {
    const { data, force: discardsChanges, 'skip-anonymous-volumes': skipsAnonymousVolumes } = flags
    const timeoutMs = timeoutMsOf(flags.timeout)
    if (data !== undefined && data !== 'skep' && data !== 'docker')
      throw invalid(`invalid --data ${JSON.stringify(data)}: use skep or docker`)
    using sessions = new Sessions(context, true)
    const swarms = await connectFor(sessions, context, flags.from, args)
    return await returnAll(swarms, args, { data, discardsChanges, skipsAnonymousVolumes }, timeoutMs)
  },
})
