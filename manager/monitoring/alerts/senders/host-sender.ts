import { STATUS_CODES } from 'node:http'
import type { AlertChannelKind, AlertChannelSpec } from '#model/monitoring/alert.js'
import { connectionFailure } from '#registry/errors.js'
import type { ProxySettings } from '#registry/proxies.js'
import { secureContextOf } from '#registry/secure-context.js'
import { Transport, type Answer, type Trust } from '#registry/transport.js'
import { TrustStore } from '#registry/trust-store.js'
import { version } from '#sys/version.js'
import { kindOfChannel, mailSettingsOf } from '../channel-url.js'
import { RefusalError, type AlertSender, type Notification } from '../notification.js'
import { jsonBodies } from './bodies.js'

interface Delivery {
  url: URL
  notification: Notification
  trust: Trust
  signal: AbortSignal
}

/** Sends from this host, with its certificate authorities and the daemon's HTTP proxies. */
export class HostAlertSender implements AlertSender, Disposable {
  private readonly transport: Transport
  private readonly senders: Record<AlertChannelKind, (delivery: Delivery) => Promise<void>> = {
    webhook: (delivery) => this.postJson(delivery, jsonBodies.webhook),
    heartbeat: (delivery) => this.postJson(delivery, jsonBodies.heartbeat),
    alertmanager: (delivery) => this.postJson(delivery, jsonBodies.alertmanager),
    smtp: deliverMail,
  }

  constructor(
    proxies: ProxySettings,
    private readonly trustStore: Pick<TrustStore, 'of'> = new TrustStore([]),
  ) {
    this.transport = new Transport({ userAgent: `skep/${version}`, proxies })
  }

  async send(channel: AlertChannelSpec, notification: Notification, signal: AbortSignal): Promise<void> {
    const trust = await this.trustStore.of([], false)
    await this.senders[kindOfChannel(channel)]({ url: new URL(channel.url), notification, trust, signal })
  }

  [Symbol.dispose](): void {
    this.transport[Symbol.dispose]()
  }

  private async postJson(
    { url, notification, trust, signal }: Delivery,
    bodyOf: (notification: Notification) => object,
  ): Promise<void> {
    const { status, headers, body: answer } = await this.post(url, bodyOf(notification), trust, signal)
    // The answer's text is not read, because it may be endless or quote the URL.
    answer.destroy()
    if (status >= 200 && status < 300) return
    const advice = status >= 300 && status < 400 ? ': redirects are not followed, so give the final URL' : ''
    throw new RefusalError(
      `${url.host} answers ${status} ${STATUS_CODES[status] ?? ''}`.trim() + advice,
      parseRetryAfter(headers['retry-after'] ?? '', notification.timeMs),
    )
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

async function deliverMail({ url, notification, trust, signal }: Delivery): Promise<void> {
  // nodemailer is loaded with the first mail, so that it takes no memory until then.
  const { sendMail } = await import('./mail.js')
  const settings = mailSettingsOf(url)
  await sendMail(settings, notification, settings.tls === 'off' ? undefined : await secureContextOf(trust), signal)
}

/** The header is a number of seconds or a date (RFC 9110, 10.2.3). Anything else gives 0 ms. */
function parseRetryAfter(header: string, nowMs: number): number {
  return (/^\d+(\.\d+)?$/.test(header) ? Number(header) * 1000 : Date.parse(header) - nowMs) || 0
}
