import { STATUS_CODES } from 'node:http'
import type { AlertChannelSpec } from '#model/monitoring/alert.js'
import { connectionFailure } from '#registry/errors.js'
import type { ProxySettings } from '#registry/proxies.js'
import { secureContextOf } from '#registry/secure-context.js'
import { Transport, type Answer, type Trust } from '#registry/transport.js'
import { TrustStore } from '#registry/trust-store.js'
import { version } from '#sys/version.js'
import { kindOfChannel, mailSettingsOf } from '../channel-url.js'
import { RefusalError, type AlertSender, type Notification } from '../notification.js'
import { alertmanagerBody, webhookBody } from './bodies.js'

/** Sends from this host, with its certificate authorities and the daemon's HTTP proxies. */
export class HostAlertSender implements AlertSender, Disposable {
  private readonly transport: Transport

  constructor(
    proxies: ProxySettings,
    private readonly trustStore: Pick<TrustStore, 'of'> = new TrustStore([]),
  ) {
    this.transport = new Transport({ userAgent: `skep/${version}`, proxies })
  }

  async send(channel: AlertChannelSpec, notification: Notification, signal: AbortSignal): Promise<void> {
    const url = new URL(channel.url)
    const kind = kindOfChannel(channel)
    const trust = await this.trustStore.of([], false)
    if (kind === 'smtp') {
      // nodemailer is loaded with the first mail, so that it takes no memory until then.
      const { sendMail } = await import('./mail.js')
      const settings = mailSettingsOf(url)
      return sendMail(settings, notification, settings.tls === 'off' ? undefined : await secureContextOf(trust), signal)
    }
    const body = kind === 'alertmanager' ? alertmanagerBody(notification) : webhookBody(notification)
    const { status, headers, body: answer } = await this.post(url, body, trust, signal)
    // The answer's text is not read, because it may be endless or quote the URL.
    answer.destroy()
    if (status >= 200 && status < 300) return
    const advice = status >= 300 && status < 400 ? ': redirects are not followed, so give the final URL' : ''
    throw new RefusalError(
      `${url.host} answers ${status} ${STATUS_CODES[status] ?? ''}`.trim() + advice,
      parseRetryAfter(headers['retry-after'] ?? '', notification.timeMs),
    )
  }

  [Symbol.dispose](): void {
    this.transport[Symbol.dispose]()
  }

  private post(url: URL, json: object, trust: Trust, signal: AbortSignal): Promise<Answer> {
    const headers = { 'Content-Type': 'application/json' }
    const body = Buffer.from(JSON.stringify(json))
    return this.transport.send({ method: 'POST', url, headers, body, trust, signal }).catch((thrown: unknown) => {
      signal.throwIfAborted()
      // The transport's own message has the path of the URL.
      throw new Error(connectionFailure(url, (thrown as Error).cause))
    })
  }
}

/** The header is a number of seconds or a date (RFC 9110, 10.2.3). Anything else gives 0 ms. */
function parseRetryAfter(header: string, nowMs: number): number {
  return (/^\d+(\.\d+)?$/.test(header) ? Number(header) * 1000 : Date.parse(header) - nowMs) || 0
}
