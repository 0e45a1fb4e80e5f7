import { once } from 'node:events'
import { connect } from 'node:tls'
import { TimeLimit, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { defaults } from '#model/defaults.js'
import { identityOfSubject } from '#pki/node-certificate.js'
import type { TlsIdentity } from '#wire/grpc/tls-identity.js'
import { splitAddress } from './addresses.js'

const answerTimeoutMs = 3_000

/** The node id in the certificate of the manager at host:port. Undefined if no manager of this swarm answers there. */
export async function managerAt(
  address: string,
  own: Pick<TlsIdentity, 'rootsPem' | 'clusterId'>,
  clock: Clock,
): Promise<string | undefined> {
  const socket = connect({
    ...splitAddress(address, defaults.remoteApiPort),
    servername: 'swarm-manager',
    ca: own.rootsPem,
    // The certificate names a node, not a host. It is checked below.
    checkServerIdentity: () => undefined,
  }).on('error', () => undefined)
  using limit = new TimeLimit(clock, answerTimeoutMs, () => unavailable(`no answer from ${address}`))
  try {
    await once(socket, 'secureConnect', { signal: limit.signal })
    const other = identityOfSubject(socket.getPeerCertificate().subject)
    return other?.role === 'manager' && other.clusterId === own.clusterId ? other.nodeId : undefined
  } catch {
    return undefined
  } finally {
    socket.destroy()
  }
}
