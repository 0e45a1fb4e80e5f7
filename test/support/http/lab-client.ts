import { X509Certificate } from 'node:crypto'
import http from 'node:http'
import { connect as connectTls, createSecureContext } from 'node:tls'
import type { LabHost } from '../../lab/lab-host.js'
import { connectFrom } from '../../lab/underlay.js'
import type { WallClock } from '../../lab/wall-clock.js'
import { stretchByLoad } from '../eventually.js'

export interface LabRequest {
  method?: string
  headers?: Record<string, string>
  body?: string | Buffer
}

export interface LabResponse {
  status: number
  headers: http.IncomingHttpHeaders
  body: string
}

/**
 * An HTTP client on a host of the lab. Like a browser, it keeps its connections and cookies. It sends every request to
 * `address`, whichever name `origin` has, and follows no redirect.
 */
export class LabClient implements Disposable {
  readonly cookies = new Map<string, string>()
  /** The server's certificate on the last connection. */
  certificate: X509Certificate | undefined
  // A request on a connection that the server is just closing would fail, so idle ones are closed from this side.
  private readonly agent = new http.Agent({ keepAlive: true, timeout: 3_000 })

  /** `ca` is the only root that is trusted for HTTPS. With `clock`, certificates must be valid by that clock's date. */
  constructor(
    from: LabHost,
    readonly origin: string,
    { address, ca, clock }: { address: string; ca?: string; clock?: WallClock },
  ) {
    const { protocol, hostname, port } = new URL(origin)
    const isTls = protocol === 'https:'
    // A context for each connection would take CPU time from the hosts that a benchmark measures.
    const secureContext = isTls ? createSecureContext({ ca }) : undefined
    this.agent.createConnection = () => {
      const socket = connectFrom(from.netns, address, Number(port || (isTls ? 443 : 80)))
      if (!isTls) return socket
      const secure = connectTls({ socket, servername: hostname, secureContext, rejectUnauthorized: !clock })
      return secure.once('secureConnect', () => {
        const certificate = (this.certificate = secure.getPeerX509Certificate())
        if (clock && !(certificate && ca && isValidAt(clock.nowMs(), certificate, hostname, new X509Certificate(ca))))
          secure.destroy(new Error(`the certificate until ${certificate?.validTo} is not valid for ${hostname} today`))
      })
    }
  }

  send(path: string, { method = 'GET', headers, body }: LabRequest = {}): Promise<LabResponse> {
    const { host, pathname, search } = new URL(path, this.origin)
    const cookie = [...this.cookies].map((pair) => pair.join('=')).join('; ')
    // The proxy lets a request wait up to 60 s for a task.
    const signal = AbortSignal.timeout(stretchByLoad(75_000))
    const options = { agent: this.agent, signal, method, path: pathname + search }
    return new Promise((resolve, reject) => {
      const request = http.request({ ...options, headers: { host, cookie, ...headers } }, (response) => {
        for (const line of response.headers['set-cookie'] ?? []) {
          const [, name = '', value = ''] = /^([^=]*)=([^;]*)/.exec(line) ?? []
          this.cookies.set(name, value)
        }
        let text = ''
        response.setEncoding('utf8').on('data', (chunk: string) => (text += chunk))
        response.on('error', reject)
        response.on('end', () => resolve({ status: response.statusCode ?? 0, headers: response.headers, body: text }))
      })
      request.on('error', reject).end(body)
    })
  }

  /** Throws unless the response has this status. */
  async expect(status: number, path: string, request: LabRequest = {}): Promise<LabResponse> {
    const response = await this.send(path, request)
    if (response.status === status) return response
    throw new Error(`${request.method ?? 'GET'} ${path}: ${response.status} ${response.body.slice(0, 200).trim()}`)
  }

  /** Fails the open requests. Later ones connect again. */
  disconnect(): void {
    this.agent.destroy()
  }

  [Symbol.dispose](): void {
    this.disconnect()
  }
}

/** Node.js verifies certificates only by the machine's own clock. */
function isValidAt(nowMs: number, leaf: X509Certificate, hostname: string, root: X509Certificate): boolean {
  const isCurrent = ({ validFrom, validTo }: X509Certificate): boolean =>
    Date.parse(validFrom) <= nowMs && nowMs < Date.parse(validTo)
  return leaf.verify(root.publicKey) && leaf.checkHost(hostname) !== undefined && [leaf, root].every(isCurrent)
}
