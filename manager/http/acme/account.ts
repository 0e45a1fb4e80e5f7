import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { deepEqual } from '#model/schema/equality.js'
import type { AcmeAccount } from '#model/http/http-certificate.js'
import type { HttpSettings } from '#model/http/http-settings.js'
import type { AcmeClient } from './client.js'
import { createKeyPem, thumbprintOf } from './jws.js'
import { AcmeProblem } from './problem.js'
import { addFailure, noAttempts, type Authority } from './schedule.js'
import type { Store } from '../../store/store.js'
import { httpSettingsIn } from '../rules/http-settings.js'

export interface StoredAccountDeps {
  store: Store
  client: AcmeClient
  settings: HttpSettings
  authority: Authority
  clock: Clock
  log: Logger
  signal: AbortSignal
}

/** The authority refuses the account itself, whatever the name. */
export class AccountRefused extends Error {
  override readonly name = 'AccountRefused'
  constructor(
    message: string,
    readonly retryAfterMs: number,
  ) {
    super(message)
  }
}

/** The swarm's account at one authority: its row in the store, and its registration. */
export class StoredAccount {
  private registering: Promise<void> | undefined

  constructor(private readonly deps: StoredAccountDeps) {}

  /**
   * Creates the row before the authority hears of its key. It takes over the key of an earlier authority's row, so a
   * swarm that returns to that authority finds its account again.
   */
  async ensureKey(): Promise<AcmeAccount> {
    const { store, authority, signal } = this.deps
    signal.throwIfAborted()
    const id = authority.directoryUrl
    await store.update((tx) => {
      if (tx.get('acmeAccount', id)) return
      const [earlier] = tx.list('acmeAccount')
      if (earlier) tx.remove('acmeAccount', earlier.id)
      const key = { ...unregistered(earlier?.keyPem), eabKeyId: earlier?.eabKeyId ?? '' }
      tx.create('acmeAccount', { id, ...key, ordersPaidUntilMs: 0, ...noAttempts })
    })
    return this.read()
  }

  /** Registers the key, e-mail address and binding if the authority lacks them. Concurrent calls share the requests. */
  async ensureRegistered(): Promise<AcmeAccount> {
    const { url, email } = this.read()
    if (url === '' || email !== this.deps.settings.acmeEmail || this.hasNewBinding()) await this.register()
    return this.read()
  }

  /**
   * Asks the authority for the key's account. It registers the key again if the authority has forgotten it, and replaces
   * the key if its account is deactivated (RFC 8555, 7.3.6): then the account has no URL yet.
   */
  register(): Promise<void> {
    this.registering ??= this.findOrCreate().finally(() => (this.registering = undefined))
    return this.registering
  }

  /** Makes all names wait. */
  async recordFailure(failure: Parameters<typeof addFailure>[1]): Promise<void> {
    await this.change((account) => addFailure(account, failure, this.deps.authority, this.deps.clock.nowMs()))
  }

  /** Keeps a pause that another request has caused meanwhile. */
  async recordSuccess(): Promise<void> {
    await this.change(({ nextAttemptAtMs, failedSettings }) =>
      failedSettings === this.deps.authority.settingsDigest && nextAttemptAtMs > this.deps.clock.nowMs()
        ? {}
        : noAttempts,
    )
  }

  read(): AcmeAccount {
    const account = this.deps.store.view().get('acmeAccount', this.deps.authority.directoryUrl)
    if (!account) throw new Error('the ACME account is not in the store')
    return account
  }

  private hasNewBinding(): boolean {
    const { acmeEabKeyId } = this.deps.settings
    return acmeEabKeyId !== '' && acmeEabKeyId !== this.read().eabKeyId
  }

  private async findOrCreate(): Promise<void> {
    const { client, settings, authority, log } = this.deps
    const { acmeEmail: email, acmeEabKeyId: keyId, acmeEabKey: hmacKey } = settings
    const account = this.read()
    try {
      const found = await client.findAccount(account.keyPem)
      if (found === 'deactivated') return await this.replaceKey(account)
      if (found === 'unknown' || this.hasNewBinding()) {
        // Only a new account can be bound (RFC 8555, 7.3.4). The old key stays until the authority has accepted the
        // new one, so that a mistyped ID does not cost an account that works.
        const keyPem = found === 'unknown' ? account.keyPem : createKeyPem()
        // A leader that follows a crash finds the account of the stored key, and must not use its binding again.
        if (found === 'unknown' && keyId !== '') await this.change(() => ({ url: '', eabKeyId: keyId }))
        const url = await client.createAccount(keyPem, email, keyId === '' ? undefined : { keyId, hmacKey })
        await this.change(() => ({ ...unregistered(keyPem), url, email, ...(keyId !== '' && { eabKeyId: keyId }) }))
      } else {
        if (email !== account.email) await client.updateContact({ ...account, ...found }, email)
        await this.change(() => ({ ...found, email }))
      }
      const { url } = this.read()
      if (url !== account.url) log.info('registered an ACME account', { directory: authority.directoryUrl, url })
    } catch (thrown) {
      if (!(thrown instanceof AcmeProblem)) throw thrown
      const remedy = remedyFor(thrown, keyId !== '')
      throw new AccountRefused(`cannot register an account: ${thrown.message}${remedy}`, thrown.retryAfterMs)
    }
  }

  private async replaceKey({ url }: AcmeAccount): Promise<void> {
    await this.change(() => unregistered())
    // An authority that refuses a key without an account may refuse every key, so the next one has to wait.
    if (url === '') throw new AcmeProblem('the authority does not authorize the key')
    this.deps.log.warn('the authority has deactivated the ACME account, so a new one replaces it', { url })
  }

  private async change(decide: (account: AcmeAccount) => Partial<AcmeAccount>): Promise<void> {
    const { store, authority, signal } = this.deps
    signal.throwIfAborted()
    await store.update((tx) => {
      const account = tx.get('acmeAccount', authority.directoryUrl)
      const changed = account && { ...account, ...decide(account) }
      if (changed && !deepEqual(changed, account)) tx.update('acmeAccount', changed)
    })
  }
}

/** Assumes that a binding which is not known is the one of the settings: many authorities accept a binding only once. */
export async function adoptBinding(store: Store): Promise<void> {
  const [account] = store.view().list('acmeAccount')
  if (!account || account.eabKeyId !== undefined) return
  await store.update((tx) => {
    for (const row of tx.list('acmeAccount'))
      tx.update('acmeAccount', { eabKeyId: httpSettingsIn(tx).acmeEabKeyId, ...row })
  })
}

function remedyFor({ type }: AcmeProblem, hasExternalAccount: boolean): string {
  const flags = '--acme-eab-kid and --acme-eab-key-file of the swarm'
  if (type === 'externalAccountRequired') return `: set ${flags}`
  if (type === 'unauthorized' && hasExternalAccount) return `: check ${flags}`
  return type === 'invalidContact' ? ': correct --acme-email of the swarm' : ''
}

function unregistered(keyPem = createKeyPem()): Pick<AcmeAccount, 'keyPem' | 'thumbprint' | 'url' | 'email'> {
  return { keyPem, thumbprint: thumbprintOf(keyPem), url: '', email: '' }
}
