import { hostname, userInfo } from 'node:os'
import { toClientName } from '#model/access/actor.js'

/** Who runs this command, for the history: `ann@laptop`. Undefined for an account without a name, as in some containers. */
export function findOwnName(environment: NodeJS.ProcessEnv): string | undefined {
  try {
    return toClientName(environment['SUDO_USER'] || userInfo().username, hostname())
  } catch {
    return undefined
  }
}
