import { createSocket } from 'node:dgram'
import { on, once } from 'node:events'
import { isIP } from 'node:net'
import packet, { type DecodedPacket, type OptAnswer } from 'dns-packet'
import { TimeLimit, type Clock } from '#base/clock.js'
import type { Rng } from '#base/rng.js'
import type { AcmeNetwork } from './acme-network.js'

export interface DnsDeps {
  network: Pick<AcmeNetwork, 'resolve' | 'resolveNameServers' | 'dnsPort'>
  clock: Clock
  rng: Rng
  signal: AbortSignal
}

const timeoutMs = 2_500
const attemptsMax = 2
/** Allows answers of more than 512 bytes (RFC 6891). */
const edns = { type: 'OPT', name: '.', udpPayloadSize: 1232 } as OptAnswer

/**
 * Asks one server for a name's TXT records, without recursion. Undefined if it does not answer. The resolver of Node.js
 * cannot do this: it hides referrals.
 */
export async function askForTexts(deps: DnsDeps, address: string, name: string): Promise<DecodedPacket | undefined> {
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const response = await exchange(deps, address, name).catch(() => undefined)
    deps.signal.throwIfAborted()
    if (response) return response
  }
  return undefined
}

async function exchange(deps: DnsDeps, address: string, name: string): Promise<DecodedPacket | undefined> {
  using limit = new TimeLimit(deps.clock, timeoutMs, () => new Error('no answer'), deps.signal)
  const { signal } = limit
  const id = deps.rng.below(0x10000)
  const socket = createSocket(isIP(address) === 6 ? 'udp6' : 'udp4').on('error', () => undefined)
  try {
    socket.connect(deps.network.dnsPort, address)
    await once(socket, 'connect', { signal })
    socket.send(packet.encode({ type: 'query', id, questions: [{ type: 'TXT', name }], additionals: [edns] }))
    for await (const [bytes] of on(socket, 'message', { signal })) {
      const response = packet.decode(bytes as Buffer)
      if (response.id === id && response.type === 'response') return response
    }
    return undefined
  } finally {
    socket.close()
  }
}
