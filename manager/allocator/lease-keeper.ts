import { messageOf } from '#base/errors.js'
import type { Network } from '#model/network.js'
import { parseSubnet } from '#model/networks/subnet.js'
import { TaskState } from '#model/task-state.js'
import type { Jobs } from '../store/loop-jobs.js'
import type { Loop } from '../store/loop-scope.js'
import type { LoopDeps } from '../store/store-loop.js'
import type { ReadTx } from '../store/store.js'
import { addressesIn, hasAddress } from './address-list.js'
import { addressRestMs } from './ipam.js'
import { GivenTwiceError, isRefusal, LeaseBook, type IpamPlugin } from './lease-book.js'
import { borrowNextPart, plainAddress } from './leased-subnets.js'
import { findNetwork, isUnused } from './network-lookup.js'
import { isReady, virtualIpNetworks } from './vip.js'

/** The task or service that needs an address. */
export interface Holder {
  table: 'task' | 'service'
  id: string
}

export interface LeaseKeeperDeps extends LoopDeps {
  loop: Loop
  /** They call `work`, `noteFailure` and, after each end, `resume`. */
  jobs: Jobs<LeaseKeeper>
  /** Whether another network or a node's host has addresses of the subnet. */
  isTaken: (subnet: string) => boolean
  /** Called when there is an address for the holder, or without one when reasons for waiting have changed. */
  onNews: (holder?: Holder) => void
}

/** One address that a holder waits for. */
interface Request {
  holder: Holder
  family: 4 | 6
  /** Empty if the plugin chooses. */
  wanted: string
  sinceMs: number
  /** Set once it is in the leases. */
  given?: string
  /** Why the plugin does not give the wanted address, and when it is asked again. */
  refusal?: { why: string; untilMs: number }
}

/** A shorter wait for the plugin is not worth a message in a task's status. */
const silentWaitMs = 4_000
/** Ends of tasks are collected for this long, because looking for unused addresses reads all tasks of the network. */
const sweepDelayMs = 1_000
const retryMs = 5_000
/** A plugin that refuses a release this often does not have the address, or will never take it. */
const releaseTriesMax = 3

/**
 * Works with the IPAM plugin of one network while this manager leads: borrows its pools and the addresses that tasks and
 * services wait for, and returns what nobody uses. Each network has its own, so a plugin holds up only its own networks.
 * An address goes to a holder only after this leader has asked for it, never because it is in the leases: the last
 * leader may have returned it without striking it out.
 */
export class LeaseKeeper implements Disposable {
  /** Why nothing can be borrowed at the moment. */
  problem: string | undefined
  private readonly requests = new Map<string, Request>()
  /** Leased addresses and pools that nobody uses, and when they go back. */
  private readonly unused = new Map<string, { dueMs: number; refusals: number }>()
  private needsReplay = true
  private hasWork = false
  private isDisposed = false
  private hasLastRoundFailed = false

  constructor(
    private readonly deps: LeaseKeeperDeps,
    private readonly network: Pick<Network, 'id' | 'spec'>,
    private readonly plugin: IpamPlugin,
  ) {
    this.wake()
  }

  /**
   * The holder's address of a family. Without one yet, the plugin is asked, and the result is the reason for waiting,
   * which is empty at first.
   */
  addressFor(holder: Holder, family: 4 | 6, wanted: string): { address: string } | { why: string } {
    const key = `${holder.table} ${holder.id} ${family} ${wanted}`
    const nowMs = this.deps.clock.monotonicMs()
    const request = this.requests.get(key) ?? { holder, family, wanted, sinceMs: nowMs }
    if (request.given !== undefined) return { address: request.given }
    if (!this.requests.has(key)) this.wake()
    this.requests.set(key, request)
    const late = nowMs - request.sinceMs < silentWaitMs ? '' : `waiting for an address from plugin ${this.plugin.name}`
    return { why: request.refusal?.why ?? this.problem ?? late }
  }

  wake(): void {
    this.hasWork = true
    this.resume()
  }

  /** An address may have become unused. */
  sweepSoon(delayMs = sweepDelayMs): void {
    this.deps.loop.wakeWithin(this.network.id, delayMs, () => this.wake())
  }

  [Symbol.dispose](): void {
    this.isDisposed = true
    this.deps.jobs.cancel(this.network.id)
    this.deps.loop.cancelTimer(this.network.id)
  }

  resume(): void {
    if (this.hasWork && !this.isDisposed) this.deps.jobs.start(this.network.id, this)
  }

  /** Does what is due, and sets the timer for the next release or retry. */
  async work(signal: AbortSignal): Promise<void> {
    // It may have been restarted.
    if (this.hasLastRoundFailed) this.needsReplay ||= await this.plugin.has('RequiresRequestReplay').catch(() => true)
    this.hasWork = this.hasLastRoundFailed = false
    await this.reconcile(new LeaseBook(this.deps, this.network, this.plugin, signal))
    signal.throwIfAborted()
    this.report(undefined)
    let nextMs = Infinity
    for (const { dueMs } of this.unused.values()) nextMs = Math.min(nextMs, dueMs)
    for (const { refusal } of this.requests.values()) nextMs = Math.min(nextMs, refusal?.untilMs ?? Infinity)
    this.sweepSoon(Math.max(sweepDelayMs, nextMs - this.deps.clock.monotonicMs()))
  }

  noteFailure(thrown: unknown): void {
    this.hasWork = this.hasLastRoundFailed = true
    this.needsReplay ||= thrown instanceof GivenTwiceError
    this.report(this.explain(thrown))
  }

  private async reconcile(book: LeaseBook): Promise<void> {
    // A transaction also sees the addresses that are being committed.
    const found = await this.deps.store.update((tx) => this.survey(tx))
    if (!found) return
    const { network, used, isEnding } = found
    if (this.needsReplay) await book.replay(network)
    this.needsReplay = false
    if (!isEnding && !isReady(network)) {
      while (await borrowNextPart(network.spec, book, this.deps.isTaken));
      return
    }
    await this.returnUnused(book, used, isEnding)
    if (!isEnding) return this.serveRequests(book, used)
    await this.deps.store.update((tx) => {
      if (tx.get('network', network.id)?.leases?.pools.length === 0) tx.remove('network', network.id)
    })
  }

  /** The network, the addresses that it needs, and whether all of it goes back. Forgets requests that are settled. */
  private survey(tx: ReadTx): { network: Network; used: Set<string>; isEnding: boolean } | undefined {
    const network = tx.get('network', this.network.id)
    if (!network) return undefined
    const { id } = network
    const used = new Set<string>()
    if (network.pendingDelete && isUnused(tx, id)) {
      this.requests.clear()
      return { network, used, isEnding: true }
    }
    for (const { gateway, auxAddresses } of network.ipam?.configs ?? [])
      for (const address of [gateway, ...Object.values(auxAddresses)]) used.add(plainAddress(address))
    for (const { status, networks } of tx.tasksUsing('network', id)) {
      if (status.state > TaskState.running) continue
      for (const attachment of networks)
        if (attachment.network.id === id) for (const address of attachment.addresses) used.add(withoutLength(address))
    }
    // A service keeps its virtual IP for a moment after its spec has left the network.
    for (const { endpoint } of tx.list('service'))
      for (const { networkId, address } of endpoint?.virtualIps ?? [])
        if (networkId === id) used.add(withoutLength(address))
    for (const [key, { holder, given }] of this.requests) {
      if (!this.waits(tx, holder)) this.requests.delete(key)
      else if (given !== undefined) used.add(given)
    }
    return { network, used, isEnding: false }
  }

  private waits(tx: ReadTx, { table, id }: Holder): boolean {
    if (table === 'task') {
      const task = tx.get('task', id)
      return task?.status.state === TaskState.new && task.desiredState <= TaskState.complete
    }
    const service = tx.get('service', id)
    const networkId = this.network.id
    if (!service || service.endpoint?.virtualIps.some((vip) => vip.networkId === networkId)) return false
    const networks = virtualIpNetworks(service, (target) => findNetwork(tx, target), tx.ingressNetwork())
    return networks.some((network) => network.id === networkId)
  }

  /**
   * Addresses rest first, as the addresses of the built-in allocator do, because the plugin may give them out again at
   * once.
   */
  private async returnUnused(book: LeaseBook, used: ReadonlySet<string>, isEnding: boolean): Promise<void> {
    for (const address of this.unused.keys()) if (used.has(address)) this.unused.delete(address)
    const spare = addressesIn(book.leases.addresses).filter((address) => !used.has(address))
    for (const address of spare) {
      const restMs = isEnding || book.poolOf(address)?.refused ? 0 : addressRestMs
      await this.returnWhenDue(address, restMs, (isLastTry) => book.returnAddress(address, isLastTry))
    }
    for (const pool of book.leases.pools) {
      if (!isEnding && !pool.refused) continue
      if (spare.some((address) => this.unused.has(address) && book.poolOf(address)?.subnet === pool.subnet)) continue
      await this.returnWhenDue(pool.subnet, 0, (isLastTry) => book.returnPool(pool, isLastTry))
    }
  }

  private async returnWhenDue(lease: string, restMs: number, giveBack: (isLastTry: boolean) => Promise<void>) {
    const nowMs = this.deps.clock.monotonicMs()
    const entry = this.unused.get(lease) ?? { dueMs: nowMs + restMs, refusals: 0 }
    this.unused.set(lease, entry)
    if (entry.dueMs > nowMs && (restMs > 0 || entry.refusals > 0)) return
    try {
      await giveBack(entry.refusals + 1 >= releaseTriesMax)
      this.unused.delete(lease)
    } catch (thrown) {
      if (!isRefusal(thrown)) throw thrown
      entry.refusals++
      entry.dueMs = nowMs + retryMs
    }
  }

  private async serveRequests(book: LeaseBook, used: Set<string>): Promise<void> {
    const { clock, store, onNews } = this.deps
    /** The refusal of an address of the plugin's choice, by family. Others would hear the same. */
    const exhausted = new Map<4 | 6, unknown>()
    // Later requests wait for the next round, so that releases have their turn.
    for (const request of [...this.requests.values()]) {
      const { holder, family, wanted, given, refusal } = request
      if (given !== undefined || (wanted === '' && exhausted.has(family))) continue
      if ((refusal?.untilMs ?? 0) > clock.monotonicMs() || !this.waits(store.view(), holder)) continue
      try {
        request.given = wanted === '' ? await this.borrowAny(book, family) : await this.borrowFixed(book, wanted, used)
        used.add(request.given)
        delete request.refusal
        if (wanted === '') this.report(undefined)
        onNews(holder)
        this.sweepSoon()
      } catch (thrown) {
        if (!isRefusal(thrown) || thrown instanceof GivenTwiceError) throw thrown
        if (wanted === '') exhausted.set(family, thrown)
        else {
          const why = this.explain(thrown)
          // The task that has the address may be about to end, and looking again costs the plugin nothing.
          request.refusal = { why, untilMs: clock.monotonicMs() + (used.has(wanted) ? 0 : retryMs) }
          if (why !== refusal?.why) onNews(holder)
        }
      }
    }
    for (const thrown of exhausted.values()) throw thrown
  }

  private async borrowAny(book: LeaseBook, family: 4 | 6): Promise<string> {
    let refusal: unknown = new Error(`the network has no pool for IPv${family}`)
    for (const pool of book.leases.pools) {
      if (pool.refused || parseSubnet(pool.subnet).family !== family) continue
      try {
        return await book.borrowAddress(pool, '')
      } catch (thrown) {
        if (!isRefusal(thrown) || thrown instanceof GivenTwiceError) throw thrown
        refusal = thrown
      }
    }
    throw refusal
  }

  private async borrowFixed(book: LeaseBook, address: string, used: ReadonlySet<string>): Promise<string> {
    const pool = book.poolOf(address)
    if (!pool) throw new Error(`address ${address} is in none of the network's subnets`)
    if (used.has(address)) throw new Error(`address ${address} is in use already`)
    // It needs no rest: a fixed address is free for the next task at once.
    if (hasAddress(book.leases.addresses, address)) await book.returnAddress(address, true)
    this.unused.delete(address)
    return book.borrowAddress(pool, address)
  }

  private explain(thrown: unknown): string {
    return `IPAM plugin ${this.plugin.name} on the leading manager: ${messageOf(thrown)}`
  }

  private report(problem: string | undefined): void {
    if (problem === this.problem) return
    this.problem = problem
    if (problem !== undefined) this.deps.log.warn(`allocator: network ${this.network.spec.name}: ${problem}`)
    this.deps.onNews()
  }
}

/** The allocator writes addresses in their usual spelling, so they need no parsing. */
const withoutLength = (address: string): string => address.slice(0, address.indexOf('/'))
