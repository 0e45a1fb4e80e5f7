import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { verb } from '../../command.js'
import { Sessions } from '../../migrate/hosts.js'
import { moveAll } from '../../migrate/move-all.js'
import { from, skipAnonymousVolumes, timeout, timeoutMsOf } from './flags.js'

export const stack = verb({
  name: 'stack',
  summary: 'Migrate stacks with their secrets, images and volumes',
  details:
    'NAME is a stack, a service outside any stack, or a container or Compose project that shares a network or volume with one. A stack that does not become healthy is moved back to Docker. Run the command again to finish an interrupted migration.',
  usage: '[NAME...]',
  maxArgs: Infinity,
  flags: {
    all: flag.bool('Migrate all stacks and services, and unused networks, configs and secrets'),
    from,
    'skip-anonymous-volumes': skipAnonymousVolumes,
    timeout,
    'with-registry-auth': flag.bool('Give the nodes your registry login, so that they can pull private images'),
  },
  async run({ context, args, flags }) {
    if (flags.all === args.length > 0)
      throw invalid('give either the names of stacks or --all: "skep migrate plan" lists them')
    const options = {
      skipsAnonymousVolumes: flags['skip-anonymous-volumes'],
      timeoutMs: timeoutMsOf(flags.timeout),
      withRegistryAuth: flags['with-registry-auth'],
    }
    using sessions = new Sessions(context, true)
    return await moveAll(await sessions.connect(flags.from), args, options)
  },
})
