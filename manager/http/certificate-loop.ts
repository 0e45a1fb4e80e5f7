import { rfc3339 } from '#base/clock.js'
import { isInFuture } from '#base/clock-watch.js'
import { invalid, messageOf } from '#base/errors.js'
import { deepEqual } from '#model/schema/equality.js'
import { httpAuthorityId, type HttpCertificate, type IssuedCertificate } from '#model/http/http-certificate.js'
import { httpLabel, httpRoutesOf, type HttpRoute } from '#model/http/http-route.js'
import type { Service } from '#model/service.js'
import { httpSigner, type HttpSigner } from '#pki/http-authority.js'
import { checkCoversName } from '#pki/own-certificate.js'
import type { SigningCa } from '#pki/root-ca.js'
import { certificateIn } from './rules/route-secrets.js'
import { extraDomainsOf, namesToSign, wantedCertificates, type WantedCertificate } from './wanted-certificates.js'
import { batch } from '../store/batch.js'
import type { Loop } from '../store/loop-scope.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'

const dayMs = 24 * 3600_000
/** How long a certificate from ACME outlives its last route. A stack that comes back then needs no new order. */
const unusedMaxMs = 30 * dayMs
const warningMaxMs = 30 * dayMs
/** Timers do not follow a wall clock that is slowly corrected. */
const checkPeriodMaxMs = 3600_000
/** The most signatures between two writes, so that the first of many names need not wait for the last. */
const signaturesMax = 50

type Content = Omit<HttpCertificate, 'meta'>

/**
 * Keeps a record for each name of the routes. It provides the certificates of the swarm's authority and those from
 * secrets, and leaves the records whose source is ACME to the loop that orders them.
 */
class CertificateKeeper implements LoopHandler {
  readonly name = 'HTTP certificates'
  readonly ignoresTasks = true
  private readonly routed = new Map<string, Service>()
  private wanted: ReadonlyMap<string, WantedCertificate> = new Map()
  private extraDomains: string[] = []
  private isWantedStale = false
  /** The names whose records may be outdated. */
  private readonly dueNames = new Set<string>()
  private isDue = false

  constructor(
    private readonly deps: LoopDeps & { signer: HttpSigner },
    private readonly loop: Loop,
  ) {}

  reset(tx: ReadTx): void {
    this.routed.clear()
    for (const service of tx.list('service')) if (httpLabel in service.spec.labels) this.routed.set(service.id, service)
    this.isDue = this.isWantedStale = true
  }

  observe(change: StoreChange): void {
    if (change.table === 'service') {
      const { id, spec } = change.object
      const label = change.action === 'remove' ? undefined : spec.labels[httpLabel]
      if (label === this.routed.get(id)?.spec.labels[httpLabel]) return
      if (label === undefined) this.routed.delete(id)
      else this.routed.set(id, change.object)
      this.isDue = this.isWantedStale = true
    } else if (change.table === 'httpCertificate') {
      this.dueNames.add(change.object.id)
      this.isDue = true
    } else if (change.table === 'secret') {
      for (const [name, { source }] of this.wanted) if (source === 'secret') this.dueNames.add(name)
      this.isDue ||= this.dueNames.size > 0
    } else if (change.table === 'cluster' && this.routed.size > 0) this.isDue = this.isWantedStale = true
  }

  clockWasSet(): void {
    this.loop.cancelTimer('check all')
    this.isDue = true
  }

  async run(): Promise<void> {
    if (!this.isDue) return
    this.isDue = false
    const { store, clock } = this.deps
    const view = store.view()
    if (this.isWantedStale) this.updateWanted(view)
    if (this.routed.size === 0 && view.count('httpCertificate') === 0) {
      this.dueNames.clear()
      return this.loop.cancelTimer('check all')
    }
    const nowMs = clock.nowMs()
    const { wanted } = this
    const names = this.takeDueNames(view)
    const records = names.flatMap((name) => view.get('httpCertificate', name) ?? [])
    this.scheduleCheck(records, nowMs)
    const signed = wanted.size === 0 ? undefined : await this.signDue(view, names, nowMs)
    const decide = (tx: ReadTx, name: string): Content | undefined =>
      nextRecord(tx, name, wanted.get(name), signed?.get(name), nowMs)
    const outdated = names.filter((name) => !isSameRecord(view.get('httpCertificate', name), decide(view, name)))
    await batch(store, outdated, (tx, name) => this.write(tx, name, decide(tx, name)))
  }

  private updateWanted(view: ReadTx): void {
    const wanted = wantedCertificates(this.routes(), Boolean(view.list('cluster')[0]?.spec.http?.acmeDirectoryUrl))
    for (const [name, want] of wanted) if (!deepEqual(want, this.wanted.get(name))) this.dueNames.add(name)
    for (const name of this.wanted.keys()) if (!wanted.has(name)) this.dueNames.add(name)
    this.wanted = wanted
    this.extraDomains = extraDomainsOf(wanted)
    this.isWantedStale = false
  }

  private takeDueNames(view: ReadTx): string[] {
    const all = this.loop.hasTimer('check all')
      ? []
      : [...this.wanted.keys(), ...view.list('httpCertificate').map(({ id }) => id)]
    const names = new Set([...all, ...this.dueNames])
    this.dueNames.clear()
    return [...names]
  }

  /** Moves the next check forward to the first moment at which one of the records changes by itself. */
  private scheduleCheck(records: readonly HttpCertificate[], nowMs: number): void {
    const moments = records.flatMap(changeMomentsOf).filter((atMs) => atMs > nowMs)
    const delayMs = moments.reduce((least, atMs) => Math.min(least, atMs - nowMs), checkPeriodMaxMs)
    this.loop.wakeWithin('check all', delayMs, () => (this.isDue = true))
  }

  /** The older service comes first, as at the proxies. */
  private routes(): HttpRoute[] {
    const services = [...this.routed.values()].sort((a, b) => a.meta.createdAtMs - b.meta.createdAtMs)
    return services.flatMap(({ spec }) => httpRoutesOf(spec.labels))
  }

  /** Signs for some of the names that need it. The others stay due, and writing the first ones starts the next run. */
  private async signDue(
    view: ReadTx,
    names: readonly string[],
    nowMs: number,
  ): Promise<Map<string, IssuedCertificate>> {
    const root = await this.ensureRoot(view, this.extraDomains, nowMs)
    const signed = new Map<string, IssuedCertificate>()
    for (const name of names) {
      const issued = view.get('httpCertificate', name)?.issued
      const subjects = namesToSign(name, this.wanted.get(name), issued)
      if (!subjects) continue
      const origin = subjects.join(' ')
      const isCurrent = issued?.source === 'swarm' && issued.origin === origin && issued.notBeforeMs <= nowMs
      if (isCurrent && nowMs < renewalMomentOf(issued)) continue
      if (signed.size >= signaturesMax) this.dueNames.add(name)
      else
        signed.set(name, {
          source: 'swarm',
          origin,
          ...(await this.deps.signer.issueHttpCertificate(root, subjects, nowMs)),
        })
    }
    return signed
  }

  /** The root keeps its key and name when its domains change, so browsers go on trusting it for the earlier ones. */
  private async ensureRoot(view: ReadTx, extraDomains: string[], nowMs: number): Promise<SigningCa> {
    const old = view.get('httpAuthority', httpAuthorityId)
    if (old && deepEqual(this.deps.signer.extraDomainsIn(old.certPem), extraDomains)) return old
    const root = await this.deps.signer.createHttpRoot({ extraDomains, earlier: old, nowMs })
    await this.deps.store.update((tx) => {
      if (old) tx.update('httpAuthority', { ...old, ...root })
      else tx.create('httpAuthority', { id: httpAuthorityId, ...root })
    })
    return root
  }

  private write(tx: WriteTx, name: string, next: Content | undefined): void {
    const old = tx.get('httpCertificate', name)
    if (isSameRecord(old, next)) return
    if (!next) return tx.remove('httpCertificate', name)
    if (old) tx.update('httpCertificate', { ...next, meta: old.meta })
    else tx.create('httpCertificate', next)
    const { issued, error } = next
    if (issued && next.isExpiring && !old?.isExpiring)
      this.deps.log.warn('the certificate of a route ends soon', { name, endsAt: rfc3339(issued.notAfterMs), error })
    if (next.source === 'secret' && error !== '' && error !== old?.error)
      this.deps.log.warn('cannot use the certificate of a route', { name, error })
  }
}

const noAttempts = { error: '', failures: 0, nextAttemptAtMs: 0, failedSettings: '' }

/** The record as it has to be, or undefined if it has to go. */
function nextRecord(
  tx: ReadTx,
  name: string,
  want: WantedCertificate | undefined,
  signed: IssuedCertificate | undefined,
  nowMs: number,
): Content | undefined {
  const old = tx.get('httpCertificate', name)
  if (!want) {
    // Other certificates are at hand at any time, and the copy of a user's key must not outlive its secret.
    if (old?.source !== 'acme' || old.issued?.source === 'secret') return undefined
    const unusedSinceMs = old.unusedSinceMs > 0 && !isInFuture(old.unusedSinceMs, nowMs) ? old.unusedSinceMs : nowMs
    return nowMs < unusedSinceMs + unusedMaxMs ? { ...old, unusedSinceMs, isExpiring: false } : undefined
  }
  // After a change of the source, the old certificate serves until there is a new one.
  const kept =
    old?.source === want.source
      ? old
      : { id: name, source: want.source, ...noAttempts, ...(old?.issued && { issued: old.issued }) }
  const next = {
    ...kept,
    // An order may have ended while the swarm's authority signed.
    ...(signed && namesToSign(name, want, old?.issued) && { issued: signed }),
    ...(want.source === 'secret' && readSecret(tx, want.secret, name)),
  }
  return { ...next, unusedSinceMs: 0, isExpiring: next.issued !== undefined && nowMs >= warningMomentOf(next.issued) }
}

function readSecret(tx: ReadTx, secretName: string, name: string): Pick<Content, 'issued' | 'error'> {
  try {
    const secret = tx.byName('secret', secretName)
    if (!secret) throw invalid('it does not exist')
    const { leaf, lacksIssuer: _lacksIssuer, issuersPem: _issuersPem, ...certificate } = certificateIn(secret.spec)
    const issued = tx.get('httpCertificate', name)?.issued
    if (issued?.origin === secret.id) return { issued, error: '' }
    checkCoversName(leaf, name)
    return { issued: { source: 'secret', origin: secret.id, ...certificate }, error: '' }
  } catch (thrown) {
    return { error: `cannot use the secret ${secretName}: ${messageOf(thrown)}` }
  }
}

function isSameRecord(old: HttpCertificate | undefined, next: Content | undefined): boolean {
  return old && next ? deepEqual(old, { ...next, meta: old.meta }) : old === next
}

/** The times at which the record changes by itself. */
function changeMomentsOf({ issued, unusedSinceMs }: HttpCertificate): number[] {
  if (unusedSinceMs > 0) return [unusedSinceMs + unusedMaxMs]
  return issued ? [renewalMomentOf(issued), warningMomentOf(issued)] : []
}

/** When a third of the lifetime is left. */
function renewalMomentOf({ notBeforeMs, notAfterMs }: IssuedCertificate): number {
  return notAfterMs - (notAfterMs - notBeforeMs) / 3
}

/** When a quarter of the lifetime is left, so a renewal is overdue, but at most 30 days before the end. */
function warningMomentOf({ notBeforeMs, notAfterMs }: IssuedCertificate): number {
  return notAfterMs - Math.min(warningMaxMs, (notAfterMs - notBeforeMs) / 4)
}

/** The loop that keeps the records of the routes' certificates. Start it while leading. */
export function certificateLoop(deps: LoopDeps, signer = httpSigner): StoreLoop {
  return new StoreLoop({ ...deps, signer }, CertificateKeeper)
}
