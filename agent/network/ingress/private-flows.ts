import { groupBy } from '#base/group.js'
import type { Flow } from '#engine/kernel/conntrack.js'
import type { Protocol } from '#engine/network/types.js'
import { admitsClient, isOpenAt } from '#model/networks/port-access.js'
import { protocolNumbers, type IngressPort } from './ingress-ruleset.js'

/** Whether a connection from `client` to `address` of this node is one that a private port would not accept now. */
export type IsShutOut = (to: { protocol: Protocol; address: string; port: number }, client: string) => boolean

/** Rules judge only new connections, so those from before a port became private have to be found and ended. */
export function findShutOut(ports: Iterable<IngressPort>): IsShutOut {
  const byNumber = groupBy([...ports], ({ protocol, port }) => `${port}/${protocol}`)
  return ({ protocol, address, port }, client) =>
    byNumber
      .get(`${port}/${protocol}`)
      ?.every(({ access }) => !isOpenAt(access, address) || !admitsClient(access, client)) ?? false
}

/** Selects the tracked flows that lead from a client who is shut out to one of these addresses of tasks. */
export function isShutOutFlow(isShutOut: IsShutOut, tasks: ReadonlySet<string>): (flow: Flow) => boolean {
  const protocols = new Map(
    Object.entries(protocolNumbers).map(([name, number]) => [number as number, name as Protocol]),
  )
  return ({ original: { protocol: number, source, destination, destinationPort }, reply }) => {
    const protocol = protocols.get(number)
    if (!protocol || reply.source === destination || !tasks.has(reply.source)) return false
    return isShutOut({ protocol, address: destination, port: destinationPort }, source)
  }
}
