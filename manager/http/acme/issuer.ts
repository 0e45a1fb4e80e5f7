import { messageOf } from '#base/errors.js'
import { deepEqual } from '#model/schema/equality.js'
import type { AcmeOrder, HttpCertificate, IssuedCertificate } from '#model/http/http-certificate.js'
import { isWildcardName } from '#model/http/http-route.js'
import type { HttpSettings } from '#model/http/http-settings.js'
import { nodeName } from '#model/node.js'
import { AccountRefused, StoredAccount } from './account.js'
import type { AcmeNetwork } from './acme-network.js'
import { renewalIdOf } from './chain.js'
import type { AcmeClient, RenewalInfo } from './client.js'
import { DnsChallenges, type DnsChallengesDeps } from './dns-challenges.js'
import { createKeyPem } from './jws.js'
import { checkName } from './name-check.js'
import { completeOrder, OrderPending } from './order.js'
import { AcmeProblem, AuthorityAway, NameUnreachable } from './problem.js'
import {
  addFailure,
  afterIssue,
  chargeOrder,
  hasOpenOrder,
  isLetsEncrypt,
  issuedBy,
  isUrgent,
  orderAtMs,
  outagePauseMs,
  planRenewal,
  refusalPauseMs,
  wantsAcme,
  type Authority,
} from './schedule.js'
import { httpSettingsIn } from '../rules/http-settings.js'
import type { WriteTx } from '../../store/store.js'
import type { LoopDeps } from '../../store/store-loop.js'

export interface IssuerDeps extends LoopDeps, Pick<DnsChallengesDeps, 'waitForNodes'> {
  client: AcmeClient
  network: AcmeNetwork
  settings: HttpSettings
  authority: Authority
  /** Resolves when the nodes' proxies have the routes and the thumbprint that the store has now. */
  waitForProxies(): Promise<void>
  /** Aborted when the settings change or the manager no longer leads. */
  signal: AbortSignal
}

/** A limit may be one name's or the whole account's, so the other names pause too, but not for long. */
const limitPauseMaxMs = 60_000

/** Gets certificates from one authority, and records in the store each step that the next leader has to know. */
export class Issuer {
  private readonly account: StoredAccount
  private readonly dns: DnsChallenges

  constructor(private readonly deps: IssuerDeps) {
    this.account = new StoredAccount(deps)
    this.dns = new DnsChallenges(deps)
  }

  /** Places or continues the name's order. Resolves with false after a failure, which it has recorded. */
  async obtainCertificate(name: string): Promise<boolean> {
    try {
      await this.runOrder(name)
      return true
    } catch (thrown) {
      this.deps.signal.throwIfAborted()
      await this.recordFailure(name, thrown)
      return false
    }
  }

  /**
   * Checks a wildcard's delegation between orders, so that its owner hears of a fault weeks before the renewal fails.
   * Resolves with false after a failure, which it has recorded.
   */
  async recheckDelegation(name: string): Promise<boolean> {
    if (!isWildcardName(name)) return true
    try {
      await this.dns.checkDelegation(name)
    } catch (thrown) {
      if (!(thrown instanceof NameUnreachable)) throw thrown
      await this.recordFailure(name, new NameUnreachable(`it cannot be renewed: ${thrown.message}`))
      return false
    }
    // The error of an order stays until the next attempt.
    await this.change(name, (record) => (record.order || record.failures > 0 ? record : { ...record, error: '' }))
    return true
  }

  /** Asks when the name's certificate should be renewed. */
  async updateRenewal(name: string): Promise<void> {
    const { store, client, rng, clock, log, signal } = this.deps
    const issued = store.view().get('httpCertificate', name)?.issued
    if (!issued) return
    let info: RenewalInfo | undefined
    try {
      const id = await renewalIdOf(issued.chainPem)
      info = id === undefined ? undefined : await client.readRenewalInfo(id)
    } catch (thrown) {
      signal.throwIfAborted()
      log.info('cannot get renewal information', { name, reason: messageOf(thrown) })
    }
    await this.change(name, (record) =>
      record.issued?.chainPem === issued.chainPem
        ? { ...record, renewal: planRenewal(issued, record.renewal, info, rng, clock.nowMs()) }
        : record,
    )
  }

  private async runOrder(name: string): Promise<void> {
    const { store, client, authority, clock, log, signal } = this.deps
    const usesDns = isWildcardName(name)
    // This comes first, so that a wildcard without a delegation creates no account.
    if (usesDns) await this.dns.checkDelegation(name)
    const before = await this.account.ensureKey()
    await this.deps.waitForProxies()
    const record = store.view().get('httpCertificate', name)
    if (!record || !wantsAcme(record)) return
    const order = hasOpenOrder(record, before) ? record.order : await this.placeOrder(record, before.thumbprint)
    if (!order) return
    const account = { keyPem: before.keyPem, url: order.accountUrl }
    const saveOrder = (change: Partial<AcmeOrder>): Promise<void> =>
      this.change(name, (current) => ({ ...current, order: { ...order, ...current.order, ...change } }))
    const publishText = async (challengeText: string): Promise<void> => {
      await saveOrder({ challengeText })
      await this.dns.waitForText(name, challengeText)
    }
    const chain = await completeOrder(
      { client, account, saveOrder, ...(usesDns && { publishText }), clock, signal },
      name,
      order,
    )
    const issued: IssuedCertificate = { source: 'acme', origin: authority.directoryUrl, keyPem: order.keyPem, ...chain }
    await this.change(name, ({ order: _order, renewal: _renewal, ...rest }) => ({
      ...rest,
      issued,
      ...afterIssue(issued, authority, clock.nowMs()),
    }))
    log.info('got a certificate', { name, until: new Date(issued.notAfterMs).toISOString() })
    await this.account.recordSuccess()
  }

  /** Undefined if the order is no longer due. */
  private async placeOrder(record: HttpCertificate, thumbprint: string): Promise<AcmeOrder | undefined> {
    const { store, client, settings, authority, clock, log, signal } = this.deps
    const name = record.id
    if (!settings.acmeSkipCheck && !isWildcardName(name)) await this.checkName(record, thumbprint)
    const account = await this.account.ensureRegistered()
    // The nodes have yet to get the thumbprint of a key that has just been replaced.
    if (account.thumbprint !== thumbprint) return undefined
    const planned = { accountUrl: account.url, url: '', keyPem: createKeyPem(), startedAtMs: clock.nowMs() }
    signal.throwIfAborted()
    if (!(await store.update((tx) => this.beginOrder(tx, name, planned)))) return undefined
    const replaced = issuedBy(record, authority)
    const url = await client.placeOrder(account, name, replaced && (await renewalIdOf(replaced.chainPem)))
    // With the URL and key in the store, any leader can continue. A crash before this write leaves one unused order.
    const order = { ...planned, url }
    await this.change(name, (current) => ({ ...current, order }))
    log.info('placed an order for a certificate', { name, url })
    await this.account.recordSuccess()
    return order
  }

  /**
   * Stores the key and counts the order against the account's limit.
   * A leader that cannot write places no order that it could not record.
   */
  private beginOrder(tx: WriteTx, name: string, order: AcmeOrder): boolean {
    const { authority, clock } = this.deps
    const record = tx.get('httpCertificate', name)
    const account = tx.get('acmeAccount', authority.directoryUrl)
    if (!record || !account || !wantsAcme(record) || orderAtMs(record, account, authority) > clock.nowMs()) return false
    tx.update('httpCertificate', { ...record, order })
    const ordersPaidUntilMs = Math.ceil(chargeOrder(account, authority, clock.nowMs()))
    if (ordersPaidUntilMs > 0 && !issuedBy(record, authority))
      tx.update('acmeAccount', { ...account, ordersPaidUntilMs })
    return true
  }

  private async checkName(record: HttpCertificate, thumbprint: string): Promise<void> {
    const { store, network, settings, authority, ids, clock, signal } = this.deps
    // A private authority may be set up for the swarm's port.
    const ports = new Set([...(isLetsEncrypt(authority) ? [] : [settings.httpPort]), network.challengePort])
    const nodeAt = (address: string): string | undefined => {
      const nodes = store.view().list('node')
      const node = nodes.find(({ status }) => status.address === address)
      return node && nodeName(node)
    }
    const front = {
      // `settings` keeps its trusted proxies when they change.
      hasFront: httpSettingsIn(store.view()).trustedProxies.length > 0,
      hasOtherPort: settings.httpPort !== network.challengePort,
    }
    const deps = {
      resolve: (name: string) => network.resolve(name),
      ports: [...ports],
      nodeAt,
      ...front,
      clock,
      signal,
    }
    const problem = await checkName(deps, record.id, { token: ids.hexId().slice(0, 43), thumbprint })
    // One node that is down must not let a certificate expire.
    if (problem && !(problem.isPartial && isUrgent(record, clock.nowMs()))) throw new NameUnreachable(problem.message)
  }

  private async recordFailure(name: string, thrown: unknown): Promise<void> {
    const { store, authority, clock, log } = this.deps
    const error = messageOf(thrown)
    const before = store.view().get('httpCertificate', name)
    const wait = (record: HttpCertificate, retryAfterMs: number, pauseMs: typeof refusalPauseMs): HttpCertificate => ({
      ...record,
      ...addFailure(record, { error, retryAfterMs, pauseMs }, authority, clock.nowMs()),
    })
    if (thrown instanceof AuthorityAway || thrown instanceof AccountRefused) {
      const pauseMs = thrown instanceof AuthorityAway ? outagePauseMs : refusalPauseMs
      await this.account.recordFailure({ error, retryAfterMs: thrown.retryAfterMs, pauseMs })
      await this.change(name, (record) => ({ ...record, error }))
    } else if (thrown instanceof NameUnreachable) {
      await this.change(name, (record) => ({ ...record, error }))
    } else if (thrown instanceof OrderPending) {
      // Waiting is no failure, and must not lengthen the pause after a later refusal.
      await this.change(name, (record) => ({ ...wait(record, thrown.pauseMs, () => 0), failures: record.failures }))
    } else if (!(thrown instanceof AcmeProblem)) {
      throw thrown
    } else if (thrown.type === 'rateLimited' || thrown.status === 429) {
      const retryAfterMs = Math.min(thrown.retryAfterMs || Infinity, limitPauseMaxMs)
      await this.account.recordFailure({ error, retryAfterMs, pauseMs: () => 0 })
      await this.change(name, (record) => wait(record, thrown.retryAfterMs, refusalPauseMs))
    } else {
      if (thrown.type === 'accountDoesNotExist' || thrown.type === 'unauthorized') {
        // The name is not at fault if the account turns out to be gone. Its order no longer counts as open then.
        try {
          await this.account.register()
        } catch (failure) {
          return await this.recordFailure(name, failure)
        }
        if (this.account.read().url !== before?.order?.accountUrl) return
      }
      await this.change(name, ({ order: _order, ...record }) => wait(record, thrown.retryAfterMs, refusalPauseMs))
    }
    if (before?.error !== error) log.warn('cannot get a certificate', { name, reason: error })
  }

  /** Leaves a name alone that has got another source meanwhile. */
  private async change(name: string, decide: (record: HttpCertificate) => HttpCertificate): Promise<void> {
    this.deps.signal.throwIfAborted()
    await this.deps.store.update((tx) => {
      const record = tx.get('httpCertificate', name)
      if (record?.source !== 'acme') return
      const changed = decide(record)
      if (!deepEqual(changed, record)) tx.update('httpCertificate', changed)
    })
  }
}
