import { hostname, userInfo } from 'node:os'
import { toClientName } from '#model/access/actor.js'

/** The user and computer that run this command, such as `ann@laptop`. Undefined if the account has no name. */
export function findOwnName(environment: NodeJS.ProcessEnv): string | undefined {
  try {
    return toClientName(environment['SUDO_USER'] || userInfo().username, hostname())
  } catch {
    return undefined
  }
}
