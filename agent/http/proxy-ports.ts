import { closeSync } from 'node:fs'
import { errnoOf } from '#base/errors.js'
import { openSocket } from '#engine/kernel/socket.js'
import { claimsOfPort, describeHolding, type PortHolders } from '#model/hosts/port-holder.js'
import { otherPortRemedy, proxyPortRemedy } from '#model/http/own-proxy.js'
import { ProxyError } from './proxy-error.js'

/** The TCP ports on which the proxy listens, at all addresses of the host. */
export interface ProxyPorts {
  httpPort: number
  httpsPort: number
}

/** The trusted proxies are needed only for advice. */
export type WantedPorts = ProxyPorts & { trustedProxies?: readonly string[] }

/**
 * Throws `conflict` with the remedy if a program or a container has or had one of the ports, except for those that the proxy
 * has already. HAProxy must not find that out in a reload: it then pauses its other ports for seconds.
 */
export function requireFreePorts(wanted: WantedPorts, own: ProxyPorts | undefined, holders?: PortHolders): void {
  const ports = [wanted.httpPort, wanted.httpsPort].filter((port) => port !== own?.httpPort && port !== own?.httpsPort)
  // Each claim is made, so that the holders of all are remembered.
  const held = ports.flatMap((port) =>
    claimsOfPort('tcp', port).flatMap((claim) => {
      const holder = holders?.waitFor(claim)
      return holder ? { port, holder } : []
    }),
  )
  const first = held.find(({ holder }) => holder.state !== 'gone') ?? held[0]
  if (first) {
    const { port, holder } = first
    const remedy = proxyPortRemedy(port, holder, { ...wanted, trustedProxies: [...(wanted.trustedProxies ?? [])] })
    throw new ProxyError('conflict', { cause: `port ${port} ${describeHolding(holder)}`, remedy, takenPort: port })
  }
  const port = ports.find((one) => isTaken(one, 4) || isTaken(one, 6))
  if (port === undefined) return
  throw new ProxyError('conflict', {
    cause: `port ${port} is in use`,
    remedy: `stop the program or container that has it (\`ss -tlnp sport = :${port}\`, \`skep ps\`), or ${otherPortRemedy(port, wanted)}`,
    takenPort: port,
  })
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
