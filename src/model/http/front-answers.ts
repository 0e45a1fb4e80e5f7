/*
 * What the answer of a CDN, tunnel or other proxy in front of the swarm means. Cloudflare's statuses and headers are from
 * developers.cloudflare.com: "Cloudflare 5xx errors", "Error 1033", "Detect a Challenge Page response" and "HTTP headers".
 */

export interface FrontAnswer {
  status: number
  headers: Readonly<Record<string, string | string[] | undefined>>
}

/** Why a proxy in front has got no answer from the swarm. The cause continues "the proxy". */
export interface OriginFault {
  kind: 'connection' | 'certificate'
  cause: string
  remedy: string
}

export const originRemedy = "check the swarm's address and port in that proxy, and that the firewalls admit it"

const connectionFault = (cause: string, remedy = originRemedy): OriginFault => ({ kind: 'connection', cause, remedy })
const noAnswer = connectionFault('gets no valid answer from its origin')

const originFaults = new Map<number, OriginFault>([
  [502, connectionFault('cannot reach or verify its origin', `${originRemedy} and it accepts the route's certificate`)],
  ...[503, 504, 520, 524].map((status) => [status, noAnswer] as const),
  [521, connectionFault('is refused by its origin')],
  [522, connectionFault('times out connecting to its origin')],
  [523, connectionFault('has no route to its origin')],
  [525, connectionFault('fails in the TLS handshake with its origin', "let it connect to the swarm's HTTPS port")],
  [
    526,
    {
      kind: 'certificate',
      cause: "does not accept its origin's certificate",
      remedy:
        'give the route an origin certificate of the CDN with cert=SECRET, or see "skep http ls" for why it has no other',
    },
  ],
  [530, connectionFault('cannot find its origin', "start the tunnel, or check the origin's name at the CDN")],
])

/** Only for paths that the swarm's proxy answers itself: elsewhere a task may have sent the status. */
export const originFaultOf = ({ status }: FrontAnswer): OriginFault | undefined => originFaults.get(status)

/** Whether Cloudflare asks for proof that the client is a browser. */
export const isBotChallenge = ({ headers }: FrontAnswer): boolean => headers['cf-mitigated'] === 'challenge'

/** Whether the server wants a login or refuses this client, which says nothing about other visitors. */
export const isRefusal = (answer: FrontAnswer): boolean =>
  [401, 403, 407, 429].includes(answer.status) || isBotChallenge(answer)

/** `Via` is from RFC 9110, section 7.6.3, and `Cache-Status` from RFC 9211. */
export const hasProxyHeader = ({ headers }: FrontAnswer): boolean =>
  ['cf-ray', 'via', 'cache-status', 'x-cache'].some((name) => headers[name] !== undefined)

/** `status 526 from cloudflare`, safe for a terminal. */
export function describeAnswer({ status, headers: { server } }: FrontAnswer): string {
  const name = String(server ?? '')
    .slice(0, 40)
    .replace(/[\p{C}\s]+/gu, ' ')
  return `status ${status}${name === '' ? '' : ` from ${name}`}`
}
