import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import type { OutsideNetwork } from '#engine/network/outside-network.js'
import { inside, routerSocket } from './helpers.js'
import { PastaPorts } from './pasta-ports.js'
import { RouterWatch } from './router-watch.js'
import type { RootlessSession } from './session.js'

/** The program between the namespace of a daemon without root and the host's network. */
export interface Router extends OutsideNetwork, Disposable {
  /** Call it when the running containers have their ports. */
  markRestored(): void
}

export function openRouter(session: RootlessSession, execRoot: string, clock: Clock, log: Logger): Router {
  const { firstPort, router, interfaces } = session
  const addresses = Object.values(interfaces).flat()
  const network = {
    insideAddress: inside.ownAddress,
    mtuAt: (wanted: string) => addresses.find(({ address, internal }) => address === wanted && !internal)?.mtu,
  }
  if (router.program === 'pasta') {
    const hostSockets = `/proc/${router.pid}/net`
    const ports = new PastaPorts({ hostSockets, findsUdp: router.findsUdp, firstPort, clock })
    return {
      ...network,
      passesLoopback: true,
      hold: ports.hold,
      forward: (protocol, hostIp, port) => ports.forward(protocol, hostIp, port),
      markRestored: () => ports.markRestored(),
      [Symbol.dispose]: () => undefined,
    }
  }
  const watch = new RouterWatch({ socket: routerSocket(execRoot), firstPort, clock, log })
  return {
    ...network,
    passesLoopback: false,
    hold: watch.ports.hold,
    forward: watch.ports.hold,
    markRestored: () => watch.ports.removeLeftovers(),
    [Symbol.dispose]: () => watch[Symbol.dispose](),
  }
}
