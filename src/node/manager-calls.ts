import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { isIP } from 'node:net'
import { delay, type Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { NodeState, type Node } from '#model/node.js'
import { managerCall } from '#agent/network/probe/data-path-probe.js'
import { peerOf } from '#manager/dispatcher/network-rows.js'
import type { Manager } from '#manager/manager.js'

const callPeriodMs = 2_000
/** In a larger swarm the nodes take turns, which also spreads their handshakes. */
const callsPerPeriod = 200

/**
 * Tells the nodes without a session where a manager that has moved listens now, while it leads and until the signal is
 * aborted: the workers of an only manager have nobody else to ask. A call proves nothing, so the node checks the
 * manager's certificate as always.
 */
export async function callAbsentNodes(
  manager: Pick<Manager, 'isLeader' | 'store'>,
  own: { host: string; port: number },
  { clock, log }: { clock: Clock; log: Logger },
  signal: AbortSignal,
): Promise<void> {
  for (let turn = 0; !signal.aborted; turn++) {
    const nodes = manager.isLeader ? manager.store.view().list('node') : []
    const absent = nodes.filter(({ status }) => status.state !== NodeState.ready)
    if (absent.length > 0) {
      const first = (turn % Math.ceil(absent.length / callsPerPeriod)) * callsPerPeriod
      await call(absent.slice(first, first + callsPerPeriod), own).catch((err: unknown) =>
        log.debug('cannot call the nodes that have no session', { err }),
      )
    }
    await delay(clock, callPeriodMs, signal).catch(() => undefined)
  }
}

/** Rejects if this host does not have the address: a node takes the sender's for the manager's. */
async function call(nodes: readonly Node[], own: { host: string; port: number }): Promise<void> {
  const socket = createSocket(isIP(own.host) === 6 ? 'udp6' : 'udp4')
  try {
    await once(socket.bind(0, own.host), 'listening')
    const peers = nodes.map(peerOf).filter(({ address }) => isIP(address) === isIP(own.host))
    const sent = peers.map(
      ({ nodeId, address, probePort = 0 }) =>
        new Promise((resolve) => socket.send(managerCall(nodeId, own.port), probePort, address, resolve)),
    )
    // Sending fails for a node that answers no probes.
    await Promise.allSettled(sent)
  } finally {
    socket.close()
  }
}
