import { setMaxListeners } from 'node:events'
import type { Timer } from '#base/clock.js'
import { kindOf } from '#base/errors.js'
import type { HttpSettings } from '#model/http-settings.js'
import { digestOf } from '#sys/digest.js'
import type { AcmeNetwork } from './acme-network.js'
import { AcmeClient } from './client.js'
import { Issuer } from './issuer.js'
import { orderAtMs, recheckPauseMs, renewalInfoAtMs, wantsAcme, type Authority } from './schedule.js'
import { httpSettingsIn } from '../../store/http-settings.js'
import type { ReadTx } from '../../store/store.js'
import type { Loop } from '../../store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'

export interface AcmeLoopDeps extends LoopDeps {
  network: AcmeNetwork
  /** Resolves when the nodes have applied the tables as of now, except nodes that are down or too slow. */
  waitForNodes(signal: AbortSignal): Promise<void>
}

/** The work with one version of the settings. */
interface Session {
  authority: Authority
  issuer: Issuer
  aborter: AbortController
}

const namesAtOnce = 8
/** While names are queued, all names are read again no more often than this. */
const scanIntervalMs = 1_000
/** The times in the store are of the wall clock, which may be set while a timer waits. */
const sleepMsMax = 10 * 60_000

/** Orders and renews the certificates whose source is ACME. Without such a name it does nothing. */
class AcmeLoop implements LoopHandler {
  readonly name = 'ACME loop'
  readonly ignoresTasks = true
  private readonly names = new Set<string>()
  private readonly running = new Set<string>()
  /** The failures in a row of each name under this leader. Those that cost no order are recorded nowhere else. */
  private readonly retries = new Map<string, { failures: number; atMs: number }>()
  /** The names that are due, the most urgent last. */
  private queue: string[] = []
  private isQueueStale = false
  private scannedAtMs = -Infinity
  private session: Session | undefined
  /** Shared by all names, until the proxies need something new. */
  private proxiesReady: Promise<void> | undefined
  private timer: Timer | undefined
  private isStopped = false

  constructor(
    private readonly deps: AcmeLoopDeps,
    private readonly loop: Loop,
  ) {}

  reset(tx: ReadTx): void {
    this.names.clear()
    for (const record of tx.list('httpCertificate')) if (wantsAcme(record)) this.names.add(record.id)
    this.proxiesReady = undefined
    this.isQueueStale = true
  }

  observe(change: StoreChange): void {
    if (change.table === 'httpCertificate') {
      const { id } = change.object
      if (change.action === 'remove' || !wantsAcme(change.object)) {
        this.names.delete(id)
        this.retries.delete(id)
      } else if (!this.names.has(id)) {
        this.names.add(id)
        this.proxiesReady = undefined
      }
    } else if (change.table !== 'acmeAccount' && change.table !== 'cluster') return
    this.isQueueStale = true
  }

  stop(): void {
    this.isStopped = true
    this.timer?.cancel()
    this.endSession('this manager no longer leads')
  }

  async run(): Promise<void> {
    const { store, clock } = this.deps
    if (!this.isQueueStale && this.queue.length === 0) return
    if (this.names.size === 0) {
      this.timer?.cancel()
      this.isQueueStale = false
      return this.endSession('no name needs a certificate')
    }
    const session = await this.ensureSession(httpSettingsIn(store.view()))
    if (this.isStopped) return
    this.startDueNames(session)
    const mayScan = this.queue.length === 0 || clock.monotonicMs() - this.scannedAtMs >= scanIntervalMs
    if (!this.isQueueStale || !mayScan) return
    this.scanNames(session)
    this.startDueNames(session)
  }

  private async ensureSession(settings: HttpSettings): Promise<Session> {
    const { network, clock } = this.deps
    const { trustedProxies: _proxies, httpsPort: _port, ...relevant } = settings
    const settingsDigest = digestOf(JSON.stringify(relevant, Object.keys(relevant).sort()))
    if (this.session?.authority.settingsDigest === settingsDigest) return this.session
    this.endSession('the ACME settings have changed')
    const authority = { directoryUrl: settings.acmeDirectoryUrl, settingsDigest }
    const trust = {
      id: settingsDigest,
      insecure: false,
      ca: [...(await network.readHostRoots()), settings.acmeRootPem],
    }
    const aborter = new AbortController()
    const { signal } = aborter
    setMaxListeners(2 * namesAtOnce, signal)
    const transport = network.createTransport()
    signal.addEventListener('abort', () => transport[Symbol.dispose]())
    const client = new AcmeClient({ directoryUrl: authority.directoryUrl, trust, transport, clock, signal })
    const waitForProxies = this.proxyWaiter(authority, signal)
    const issuer = new Issuer({ ...this.deps, client, settings, authority, waitForProxies, signal })
    this.session = { authority, issuer, aborter }
    this.isQueueStale = true
    return this.session
  }

  private proxyWaiter({ directoryUrl }: Authority, signal: AbortSignal): () => Promise<void> {
    let awaitedThumbprint: string | undefined
    return () => {
      const thumbprint = this.deps.store.view().get('acmeAccount', directoryUrl)?.thumbprint
      if (thumbprint !== awaitedThumbprint) this.proxiesReady = undefined
      awaitedThumbprint = thumbprint
      this.proxiesReady ??= this.deps.waitForNodes(signal).catch((thrown: unknown) => {
        this.proxiesReady = undefined
        throw thrown
      })
      return this.proxiesReady
    }
  }

  private endSession(reason: string): void {
    this.session?.aborter.abort(new Error(reason))
    this.session = undefined
    this.queue = []
    this.retries.clear()
  }

  /** Queues the names that are due, and sets the timer for the next one. */
  private scanNames({ authority }: Session): void {
    const { store, clock } = this.deps
    const [view, nowMs] = [store.view(), clock.nowMs()]
    const due: { name: string; rank: number }[] = []
    let sleepMs = sleepMsMax
    for (const name of this.names) {
      if (this.running.has(name)) continue
      const { work, atMs } = this.nextWork(view, name, authority)
      if (atMs > nowMs) sleepMs = Math.min(sleepMs, atMs - nowMs)
      else {
        // Orders come first. Among them, names with fewer failures come first, and then renewals.
        const isNew = view.get('httpCertificate', name)?.issued?.source !== 'acme'
        const rank = work === 'order' ? 2 * (this.retries.get(name)?.failures ?? 0) + Number(isNew) : 2
        due.push({ name, rank })
      }
    }
    this.queue = due.sort((a, b) => b.rank - a.rank).map(({ name }) => name)
    this.isQueueStale = false
    this.scannedAtMs = clock.monotonicMs()
    this.timer?.cancel()
    this.timer = clock.setTimer(sleepMs, () => this.scanSoon())
  }

  private nextWork(view: ReadTx, name: string, authority: Authority): { work: 'order' | 'renewalInfo'; atMs: number } {
    const record = view.get('httpCertificate', name)
    if (!record || !wantsAcme(record)) return { work: 'order', atMs: Infinity }
    const account = view.get('acmeAccount', authority.directoryUrl)
    const nowMs = this.deps.clock.nowMs()
    const retryAtMs = this.retries.get(name)?.atMs ?? 0
    const forOrderMs = orderAtMs(record, account, authority)
    const forInfoMs = renewalInfoAtMs(record, account, authority, nowMs)
    const work = forOrderMs <= Math.max(forInfoMs, nowMs) ? 'order' : 'renewalInfo'
    return { work, atMs: Math.max(Math.min(forOrderMs, forInfoMs), retryAtMs) }
  }

  private startDueNames(session: Session): void {
    const { store, clock } = this.deps
    while (this.running.size < namesAtOnce) {
      const name = this.queue.pop()
      if (name === undefined) return
      const { work, atMs } = this.nextWork(store.view(), name, session.authority)
      if (atMs <= clock.nowMs()) void this.runWork(session, name, work)
      else this.isQueueStale = true
    }
  }

  /** In the background, so that a slow name delays no other. */
  private async runWork({ issuer, aborter }: Session, name: string, work: 'order' | 'renewalInfo'): Promise<void> {
    const { clock, log } = this.deps
    this.running.add(name)
    let hasSucceeded = false
    try {
      if (work === 'renewalInfo') await issuer.updateRenewal(name)
      hasSucceeded = work === 'renewalInfo' || (await issuer.obtainCertificate(name))
    } catch (thrown) {
      const level = aborter.signal.aborted || kindOf(thrown) === 'unavailable' ? 'debug' : 'error'
      log[level]('cannot work on a certificate', { name, err: thrown })
    }
    this.running.delete(name)
    if (hasSucceeded || aborter.signal.aborted || !this.names.has(name)) this.retries.delete(name)
    else {
      const failures = (this.retries.get(name)?.failures ?? 0) + 1
      this.retries.set(name, { failures, atMs: clock.nowMs() + recheckPauseMs(failures) })
    }
    this.scanSoon()
  }

  private scanSoon(): void {
    this.isQueueStale = true
    this.loop.wake()
  }
}

/** The loop that gets certificates by ACME. Start it while leading. */
export function acmeLoop(deps: AcmeLoopDeps): StoreLoop {
  return new StoreLoop(deps, AcmeLoop)
}
