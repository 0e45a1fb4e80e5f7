import { randomBytes, timingSafeEqual } from 'node:crypto'
import type { IncomingHttpHeaders } from 'node:http'

export const cookiePrefix = 'skep-dashboard-'

/**
 * Decides who may use the dashboard. A browser exchanges a one-time token for two secrets. The cookie opens only the
 * page's files, because browsers send it to every port of the host, where other users may listen. The key opens the
 * WebSocket, and with it the cluster. The page keeps the key in `localStorage`, which belongs to this port alone.
 */
export class Gate {
  readonly key = createSecret()
  private readonly cookieValue = createSecret()
  private unusedToken = createSecret()

  constructor(private readonly port: number) {}

  get token(): string {
    return this.unusedToken
  }

  /** With `Lax`, a link from another program or site still opens its page. */
  get setCookieHeader(): string {
    return `${this.cookieName}=${this.cookieValue}; Path=/; HttpOnly; SameSite=Lax`
  }

  /** Another `Host` is a name that somebody has pointed at this machine, and another `Origin` is somebody's page. */
  isOwnOrigin({ host, origin }: IncomingHttpHeaders): boolean {
    const hosts = ['127.0.0.1', 'localhost'].map((name) => new URL(`http://${name}:${this.port}`).host)
    return hosts.includes(host ?? '') && (origin === undefined || origin === `http://${host}`)
  }

  /** Returns whether the token was the right one, and then replaces it. */
  redeemToken(token: string): boolean {
    if (!secretsEqual(token, this.unusedToken)) return false
    this.unusedToken = createSecret()
    return true
  }

  hasCookie({ cookie = '' }: IncomingHttpHeaders): boolean {
    return cookie.split(';').some((pair) => secretsEqual(pair.trim(), `${this.cookieName}=${this.cookieValue}`))
  }

  hasKey(headers: IncomingHttpHeaders): boolean {
    return (headers['sec-websocket-protocol'] ?? '').split(',').some((name) => secretsEqual(name.trim(), this.key))
  }

  private get cookieName(): string {
    return `${cookiePrefix}${this.port}`
  }
}

export function createSecret(): string {
  return randomBytes(24).toString('base64url')
}

function secretsEqual(given: string, secret: string): boolean {
  const [a, b] = [Buffer.from(given), Buffer.from(secret)]
  return a.length === b.length && timingSafeEqual(a, b)
}
