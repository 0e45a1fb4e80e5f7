import { askPort, connectIn, type AskDeps } from '#agent/network/ask-port.js'
import { listListeningAddresses } from '#engine/kernel/tcp-sockets.js'
import type { NetworkController } from '#engine/network/controller.js'
import type { PortQuery, PortReply } from '#model/monitoring/site.js'
import { sessionPorts } from '#model/networks/known-ports.js'

/**
 * Asks a port from inside the container's network namespace. That passes by relays, which accept every connection, and by
 * lists of allowed clients. Loopback is left out, because no published port leads there.
 */
export async function askContainerPort(
  deps: AskDeps & { networks: Pick<NetworkController, 'sandbox' | 'endpointsOf'> },
  { containerId, port, request }: PortQuery,
): Promise<PortReply> {
  const netns = deps.networks.sandbox(containerId)?.path
  if (netns === undefined) return { result: 'refused' }
  const addresses = deps.networks.endpointsOf(containerId).map((one) => one.ipv4Address || one.ipv6Address)
  const isReachable = (address: string): boolean => ['0.0.0.0', '::', ...addresses].includes(address)
  // Such a server bans a client that keeps connecting without a word, and behind the routing mesh all have one address.
  if (!request && sessionPorts.has(port) && listListeningAddresses(netns, port).some(isReachable))
    return { result: 'accepted' }
  for (const address of addresses.filter((one) => one !== '')) {
    const reply = await askPort(deps, () => connectIn(netns, address, port), request)
    if (reply.result !== 'refused') return reply
  }
  return { result: 'refused' }
}
