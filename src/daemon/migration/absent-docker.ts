import { statSync } from 'node:fs'
import { TaskLabel } from '#agent/executor/container-spec.js'
import { isDockerSocket } from '#model/hosts/engine-socket.js'

/**
 * A program that starts containers hands them the socket by Docker's path. On a host without Docker, they would get an
 * empty directory. Tasks are left out, because their deployment has decided which socket they mean.
 */
export function replaceAbsentSocket(source: string, labels: Record<string, string> = {}, ownSocket: string): string {
  if (!isDockerSocket(source) || TaskLabel.taskId in labels) return source
  return statSync(source, { throwIfNoEntry: false })?.isSocket() ? source : ownSocket
}
