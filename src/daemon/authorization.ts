import type { ReviewedAnswer, ReviewedRequest, Reviewer } from '#api/review.js'
import { delay, type Clock } from '#base/clock.js'
import { kindOf, messageOf, notFound, StatusError } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { Plugins } from '#engine/plugin-protocol/plugins.js'

const interfaceName = 'authz'
/** The time for a decision. No request can go on without it. */
const decisionTimeoutMs = 30_000
/** At boot, plugins start beside the daemon. Docker waits as long. */
const startMs = 30_000
const startRetryMs = 500

/** Asks authorization plugins about requests (docs.docker.com, "Access authorization plugin"), in their order. */
export class AuthorizationPlugins implements Reviewer {
  private chosen: readonly string[] = []

  constructor(private readonly deps: { plugins: Pick<Plugins, 'find'>; clock: Clock; log: Logger }) {}

  /** With their tags. */
  get names(): readonly string[] {
    return this.chosen
  }

  get isActive(): boolean {
    return this.chosen.length > 0
  }

  /** Replaces the plugins. Throws if one of them cannot be used, and then nothing changes. */
  async use(names: readonly string[]): Promise<void> {
    const found = await Promise.all([...new Set(names)].map((name) => this.find(name)))
    this.chosen = [...new Set(found)]
  }

  /** A disabled plugin is no longer asked. */
  remove(name: string): void {
    this.chosen = this.chosen.filter((one) => one !== name)
  }

  request(request: ReviewedRequest): Promise<void> {
    return this.askPlugins('AuthZPlugin.AuthZReq', { ...fieldsOf(request) })
  }

  answer(request: ReviewedRequest, { status, headers, body }: ReviewedAnswer): Promise<void> {
    return this.askPlugins('AuthZPlugin.AuthZRes', {
      ...fieldsOf(request),
      ResponseStatusCode: status,
      ResponseHeaders: headers,
      ...(body && { ResponseBody: body.toString('base64') }),
    })
  }

  private async askPlugins(method: string, question: Record<string, unknown>): Promise<void> {
    for (const name of this.chosen) {
      let decision: Record<string, unknown>
      try {
        const { client } = await this.deps.plugins.find(name, interfaceName)
        decision = await client.call(method, question, decisionTimeoutMs)
      } catch (thrown) {
        // It may have been disabled by this request or another.
        if (!this.chosen.includes(name)) continue
        throw new StatusError('internal', `plugin ${name} failed with error: ${messageOf(thrown)}`, {
          cause: thrown,
        })
      }
      if (decision['Allow'] !== true)
        throw new StatusError(
          'forbidden',
          `authorization denied by plugin ${name}: ${typeof decision['Msg'] === 'string' ? decision['Msg'] : ''}`,
        )
    }
  }

  private async find(name: string): Promise<string> {
    const { plugins, clock, log } = this.deps
    const deadline = clock.monotonicMs() + startMs
    for (let waits = false; ; waits = true) {
      try {
        return (await plugins.find(name, interfaceName)).client.name
      } catch (thrown) {
        const mayCome = kindOf(thrown) === 'notFound' || kindOf(thrown) === 'unavailable'
        if (!mayCome || clock.monotonicMs() >= deadline)
          throw notFound(`cannot use authorization plugin ${name}: ${messageOf(thrown)}`, thrown)
        if (!waits) log.info('waits for an authorization plugin', { plugin: name, reason: messageOf(thrown) })
        await delay(clock, startRetryMs)
      }
    }
  }
}

/** The fields of Docker's protocol. Bytes are in base 64. */
function fieldsOf({ method, uri, headers, body, certificates, user }: ReviewedRequest): Record<string, unknown> {
  return {
    ...(user !== undefined && { User: user }),
    ...(certificates && { UserAuthNMethod: 'TLS' }),
    RequestMethod: method,
    RequestUri: uri,
    ...(body && body.length > 0 && { RequestBody: body.toString('base64') }),
    RequestHeaders: headers,
    ...(certificates && {
      RequestPeerCertificates: certificates.map((text) => Buffer.from(text).toString('base64')),
    }),
  }
}
