import type { TcpSocket } from '#engine/kernel/tcp-sockets.js'

const listenersShownMax = 5

/** The container's name server is among the sockets on loopback. */
export const isOnLoopback = ({ address }: Pick<TcpSocket, 'address'>): boolean =>
  address.startsWith('127.') || address === '::1'

/** The ports of these sockets, each once, in ascending order. */
export function portsOfSockets(sockets: readonly TcpSocket[]): number[] {
  return [...new Set(sockets.map(({ port }) => port))].sort((a, b) => a - b)
}

/**
 * Why `client` gets no answer at a port, from the sockets on which the program listens. The remedy is only for a port that is
 * late, and has a condition, because a database listens on loopback or on another port while it prepares its data.
 */
export function explainClosedPort(
  port: number,
  listeners: readonly TcpSocket[],
  { client, remedy }: { client: string; remedy: string },
): { cause: string; remedy?: string } {
  const own = listeners.filter((one) => one.port === port)
  const addresses = [...new Set(own.map(({ address }) => address))]
  if (addresses.includes('0.0.0.0') || own.some((one) => one.queued > 0 && !isOnLoopback(one)))
    return { cause: 'the program listens on it, but accepts no connection' }
  if (addresses.length > 0)
    return {
      cause: `the program listens only on ${addresses.join(' and ')}, where ${client} cannot reach it`,
      remedy: 'Unless it is still starting, make it listen on 0.0.0.0',
    }
  const others = portsOfSockets(listeners.filter((one) => !isOnLoopback(one))).slice(0, listenersShownMax)
  if (others.length === 0) return { cause: 'the program does not listen on it' }
  return { cause: `the program listens on ${others.join(', ')}`, remedy: `Unless it is still starting, ${remedy}` }
}
