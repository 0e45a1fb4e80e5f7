import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { anyAddress, familyOf } from '#base/ip-family.js'
import { admitsClient } from '#model/networks/port-access.js'
import { openSocket } from '../../kernel/socket.js'
import type { HostKernel } from '../host-kernel.js'
import type { PortRestriction, Protocol } from '../types.js'
import { TcpProxy } from './tcp-proxy.js'
import type { ProxyTarget } from './tcp-proxy.js'
import { UdpRelay } from './udp-relay.js'
import type { ServedSocket } from './udp-relay.js'

/** A published port whose clients use an IP family that the container has no address of. */
export interface FamilyRelay {
  /** Sets where new flows go. */
  target: ProxyTarget
  /** Accepts no new flows. */
  stop(): void
  /** Ends its flows. */
  [Symbol.dispose](): void
}

/** The protocols that can be relayed between IP families. */
export const relayedProtocols: readonly Protocol[] = ['tcp', 'udp']

/** Creates relays on this host. They end with the daemon, and start again with it. */
export class FamilyRelays {
  constructor(private readonly deps: { kernel: HostKernel; clock: Clock; rng: Rng; log: Logger }) {}

  /** Relays flows from a listening or bound socket, which the relay then owns. */
  start(
    protocol: 'tcp' | 'udp',
    served: ServedSocket,
    target: ProxyTarget,
    restriction?: PortRestriction,
  ): FamilyRelay {
    const { kernel, ...rest } = this.deps
    const state = { target }
    const accepts = (client: string): boolean => admitsClient(restriction, client)
    if (protocol === 'udp') {
      const relay = new UdpRelay({
        open: ({ address }) =>
          kernel.run(() =>
            openSocket({
              protocol,
              family: familyOf(address),
              bind: { address: anyAddress[familyOf(address)], port: 0 },
            }),
          ),
        target: () => state.target,
        accepts,
        ...rest,
      })
      relay.listen(served)
      return Object.assign(state, { stop: () => relay.stop(), [Symbol.dispose]: () => relay[Symbol.dispose]() })
    }
    const proxy = new TcpProxy({
      open: ({ address }) => kernel.run(() => openSocket({ protocol, family: familyOf(address) })),
      targets: () => [state.target],
      accepts,
      header: false,
      ...rest,
    })
    proxy.listen(served.fd)
    return Object.assign(state, { stop: () => proxy.stop(), [Symbol.dispose]: () => proxy[Symbol.dispose]() })
  }
}
