/* A release reads a Compose file and shows a plan in its own way, so a command that changes a stack has the managers' release. */
import { conflict } from '#base/errors.js'
import { isAtLeast, withoutPatch } from './release.js'

/** The `User-Agent` of the command. The client library adds its version to it. */
export const commandAgent = 'skep'
/** The command names its release in this header. */
export const releaseHeader = 'x-skep-release'

/**
 * Backups, snapshots, their tests, failovers, moves and the maintenance page are left out, because an upgrade that stalls
 * must not stop them.
 */
const stackChanges =
  /^\/skep\/v1\/(stacks\/[^/]+\/(?!snapshots$|backup-test$|maintenance\/)|volumes\/[^/]+\/(restore|import|confirm)|takeovers\/|swarm\/recover$)/

/** Whether a request changes a stack or its data, or plans that. `path` has no API version. */
export function changesStack(method: string, path: string, body?: unknown): boolean {
  if (method === 'GET' || method === 'HEAD') return false
  // Without a stack, these serve the commands for single services.
  if (path === '/skep/v1/plan' || path === '/skep/v1/apply')
    return (body as { Stack?: string } | undefined)?.Stack !== undefined
  return stackChanges.test(path)
}

/** Throws `conflict` with the way to get the right release. `command` is undefined if it has named none. */
export function checkCommandRelease(command: string | undefined, daemon: string): void {
  if (command !== undefined && withoutPatch(command) === withoutPatch(daemon)) return
  const remedy =
    command !== undefined && isAtLeast(command, daemon)
      ? 'Upgrade the swarm with "skep swarm upgrade"'
      : `Install skep ${daemon} on this computer (in a clone: git pull && npm run link)`
  throw conflict(
    `this command is ${command === undefined ? 'an older skep' : `skep ${command}`}, and the swarm runs ${daemon}. ` +
      `Changing a stack or its data needs the same release. ${remedy}, or run the command on a manager`,
  )
}
