import { claimsOfPort, type PortHolders } from '#model/hosts/port-holder.js'
import type { Task } from '#model/task.js'
import { TaskError, TemporaryError } from './controller.js'

/**
 * Throws if a port that the task publishes in host mode is kept for a holder that does not have it now. Otherwise the
 * service's next task would take the port in any pause of its holder. The engine itself refuses a port that is in use.
 * Deployers read these errors, so they do not name the holder.
 */
export function requireUnkeptPorts(task: Task, holders: PortHolders | undefined): void {
  // Each claim is made, so that the holders of all are remembered.
  const held = (task.endpoint?.ports ?? []).flatMap(({ publishMode, protocol, publishedPort: port, access }) => {
    if (publishMode !== 'host' || port === 0) return []
    const claims = access?.address ? [{ protocol, address: access.address, port }] : claimsOfPort(protocol, port)
    return claims.map((claim) => ({
      name: `${port}/${protocol}`,
      state: holders?.waitFor(claim, { succeedsDocker: true })?.state,
    }))
  })
  const away = held.find(({ state }) => state === 'away')
  if (away)
    throw new TaskError(
      `port ${away.name} is kept for a stopped container or systemd service of this host: remove or disable that, or publish another port`,
    )
  const gone = held.find(({ state }) => state === 'gone')
  if (gone) throw new TemporaryError(`port ${gone.name} is kept for a moment, in case its last owner takes it again`)
}
