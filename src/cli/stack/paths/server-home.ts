import { hostname } from 'node:os'
import { posix } from 'node:path'
import { joinWords } from '#base/words.js'
import { createSharedSshDialer } from '#client/config/contexts/shared-ssh.js'
import { parseHost, type SshHost } from '#client/host.js'
import { readTextStream } from '#sys/read-text.js'
import type { Context } from '../../context.js'

/** The home of a user who has no login on the server. */
export const rootHome = '/root'

/**
 * The directory that `~` would be for `docker compose` on the server: the home of the user who logs in with ssh, or who
 * runs the command there. Throws the errors of ssh.
 */
export async function findServerHome(context: Context): Promise<string> {
  const host = parseHost(context.host, false)
  let home: string | undefined
  if (host.kind === 'ssh') home = await askForHome(context, host)
  // A socket may be forwarded from another machine.
  else if (host.kind === 'unix' && (await context.api.system.info()).Name === hostname())
    home = context.environment['HOME']
  return home !== undefined && /^\/[^\n]*$/.test(home) ? posix.normalize(home) : rootHome
}

/** A key with a forced command gets no answer. */
async function askForHome({ clock, environment }: Context, host: SshHost): Promise<string> {
  const dial = createSharedSshDialer({ clock, environment })
  const session = await dial(host, joinWords(['sh', '-c', 'printf %s "$HOME"']))
  return readTextStream(session.end(), 'the home directory')
}
