import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { verb } from '../../command.js'
import { Sessions } from '../../migrate/hosts.js'
import { moveAll } from '../../migrate/move-all.js'
import { from, timeout, timeoutMsOf } from './flags.js'

export const compose = verb({
  name: 'compose',
  summary: 'Migrate Compose projects and plain containers with their images, networks and volumes',
  details:
    'PROJECT is a Compose project, or a container outside any project, on the host of this daemon. Neither engine needs a swarm. It moves as Docker runs it, so its file is not read, and "skep compose up" then replaces only what differs from the file. Projects that share a network, a volume, a directory or a proxy must be named together. A project that does not become healthy is moved back to Docker. Run the command again to finish an interrupted migration.',
  usage: '[PROJECT...]',
  maxArgs: Infinity,
  flags: { all: flag.bool('Migrate all projects and containers of the host'), from, timeout },
  async run({ context, args, flags }) {
    if (flags.all === args.length > 0)
      throw invalid('give either the names of projects or --all: "skep migrate plan" lists them')
    const options = { skipsAnonymousVolumes: false, timeoutMs: timeoutMsOf(flags.timeout), withRegistryAuth: false }
    using sessions = new Sessions(context, true)
    return await moveAll(await sessions.connectHost(flags.from), args, options)
  },
})
