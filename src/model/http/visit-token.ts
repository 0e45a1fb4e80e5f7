/*
 * A manager asks a name for `ROUTE_PATH/.well-known/skep/health/TOKEN` to learn whether visitors reach this swarm. The token
 * is `NONCE-PROOF`, and the proof is the start of the SHA-256 of `SERVICE_ID:NONCE`. No cache has seen the nonce, and no other
 * swarm has the service. A proxy that finds the proof right says how it sees the request:
 *     visit=TOKEN&peer=192.0.2.7&trusted=1&scheme=https&connection=http
 * Otherwise it says only `visit=TOKEN&host=NAME`, so strangers learn no address of a tunnel.
 */

/** The hexadecimal digits of a token's parts. */
export const visitDigits = { nonce: 16, proof: 32 } as const

/** How the swarm's proxy sees a request. */
export interface SeenRequest {
  /** The address of the connection. */
  peer: string
  isTrusted: boolean
  /** Whether the proxy believes that the visitor uses HTTPS. */
  isHttps: boolean
  /** Whether the connection to the proxy has TLS. */
  isTls: boolean
}

/** Reads a proxy's answer. `host` is the name that a proxy without the route was asked for. Undefined for any other text. */
export function readVisitAnswer(body: string, token: string): { seen: SeenRequest } | { host: string } | undefined {
  const fields = new URLSearchParams(body)
  if (fields.get('visit') !== token) return undefined
  const peer = fields.get('peer')
  if (peer === null) return { host: fields.get('host') ?? '' }
  const [isHttps, isTls] = [fields.get('scheme') === 'https', fields.get('connection') === 'https']
  return { seen: { peer, isTrusted: fields.get('trusted') === '1', isHttps, isTls } }
}
