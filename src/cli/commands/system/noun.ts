import { once } from 'node:events'
import { flag } from '#base/flags.js'
import type { EngineApi } from '#client/engine.js'
import type { SystemInfo } from '#model/engine-api/system.js'
import { noun, verb } from '../../command.js'
import { contextNameOf, environmentHost, hasSocket, localHost } from '#client/config/contexts/endpoint.js'
import type { Context } from '../../context.js'
import { createEngineApi } from '../../engine-api.js'
import { errorText } from '../../errors.js'
import { inspectFormatHelp, printOne } from '../../formatter.js'
import { version } from '../../version.js'
import { df } from './df.js'
import { doctor } from './doctor.js'
import { events } from './events.js'
import { prune } from './prune.js'
import { infoPage } from './info-page.js'

const info = verb({
  name: 'info',
  topLevel: 'info',
  summary: 'Describe the daemon, its host and its place in the swarm',
  flags: { format: flag.string(inspectFormatHelp, { short: 'f' }) },
  async run({ context, flags }) {
    const client = {
      Version: version,
      Context: contextNameOf(context.globals, context.environment),
      Debug: context.globals.debug,
    }
    let server: SystemInfo | undefined
    let failure: unknown
    try {
      server = await context.api.system.info()
    } catch (thrown) {
      failure = thrown
    }
    printOne(context, { ...server, ClientInfo: client }, flags.format, () => infoPage(client, server))
    for (const warning of (flags.format === undefined && server?.Warnings) || []) context.stderr.write(`${warning}\n`)
    if (server) return 0
    context.stderr.write(`${errorText(failure)}\n`)
    return 1
  },
})

/**
 * A client that logs in means this host's daemon. With a shared home directory, the current context here is the client's
 * own, and following it would log in again without end.
 */
function chooseDaemon(context: Context): EngineApi {
  const { globals, environment } = context
  const isNamed = globals.context || globals.host[0] || environment['SKEP_CONTEXT'] || environmentHost(environment)
  if (isNamed || !environment['SSH_CONNECTION'] || !context.host.startsWith('ssh://')) return context.api
  const host = localHost(environment)
  return hasSocket(host) ? createEngineApi({ host, tls: undefined }, globals.node) : context.api
}

/** The other end of `ssh://` hosts: clients start it on the daemon's host. */
const dialStdio = verb({
  name: 'dial-stdio',
  summary: 'Connect standard input and output to the daemon, for clients that come over ssh',
  hidden: true,
  flags: { as: flag.string('Give the client only the rights of this user') },
  async run({ context, flags }) {
    const api = chooseDaemon(context)
    // The variable begins with the address of the client. See ssh(1).
    const from = context.environment['SSH_CONNECTION']?.split(' ')[0]
    const connection = await (flags.as === undefined ? api.system.connection() : api.users.connectAs(flags.as, from))
    const ended = once(connection, 'end')
    context.stdin.pipe(connection)
    connection.pipe(context.stdout, { end: false })
    await ended
  },
})

export const system = noun('system', 'Examine the daemon, and free disk space', [
  df,
  doctor,
  events,
  info,
  prune,
  dialStdio,
])
