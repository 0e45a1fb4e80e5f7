import { closeSync } from 'node:fs'
import { errnoOf } from '#base/errors.js'
import { openSocket } from '#engine/kernel/socket.js'
import { ProxyError } from './proxy-error.js'

/** The TCP ports on which the proxy listens, at all addresses of the host. */
export interface ProxyPorts {
  httpPort: number
  httpsPort: number
}

/**
 * Throws `conflict` with the remedy if a program or a container has one of the ports, except for those that the proxy
 * has already. HAProxy must not find that out in a reload: it then pauses its other ports for seconds.
 */
export function requireFreePorts(wanted: ProxyPorts, own: ProxyPorts | undefined): void {
  for (const [port, flag] of [
    [wanted.httpPort, '--http-port'],
    [wanted.httpsPort, '--https-port'],
  ] as const) {
    if (port === own?.httpPort || port === own?.httpsPort || !(isTaken(port, 4) || isTaken(port, 6))) continue
    throw new ProxyError('conflict', {
      cause: `port ${port} is in use`,
      remedy: `stop the program or container that has it (\`ss -tlnp sport = :${port}\`, \`skep ps\`), or choose another port with \`skep swarm update ${flag}\``,
      takenPort: port,
    })
  }
}

/** A port of the proxy on which nothing listens. */
export function findClosedPort({ httpPort, httpsPort }: ProxyPorts): number | undefined {
  return [httpPort, httpsPort].find((port) => isTaken(port, 4) === false)
}

/** Undefined if the port cannot be tried, as on a host without IPv6. */
function isTaken(port: number, family: 4 | 6): boolean | undefined {
  const bind = { address: family === 4 ? '0.0.0.0' : '::', port, reuseAddress: true }
  try {
    closeSync(openSocket({ protocol: 'tcp', family, bind }))
    return false
  } catch (thrown) {
    return errnoOf(thrown) === 'EADDRINUSE' ? true : undefined
  }
}
