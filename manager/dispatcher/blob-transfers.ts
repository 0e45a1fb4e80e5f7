import type { TransferReport } from '#wire/services/images-service.js'

/** The source of a transfer that is not a node. */
export const registrySource = ''

/** A transfer without new bytes for this long no longer keeps others waiting. */
const stalledAfterMs = 5_000
/** How many nodes get a blob from one node at once. Each becomes a source, so their number grows exponentially. */
const receiversMax = 4
/** The time over which the speed of a transfer is measured. */
const speedWindowMs = 4_000
/** If a download from the registry needs longer than this, another node tries whether it is faster. */
const slowRemainingMs = 20_000
/** A registry that is slow for everybody would otherwise be tried by one node after another. */
const trialsMax = 2
const recentHoldersMax = 256

interface Transfer {
  source: string
  receivedBytes: number
  /** When `receivedBytes` last grew. */
  progressMs: number
  window: { startMs: number; startBytes: number }
  /** By the speed in the last window. Undefined during the first. */
  remainingMs?: number
}

/** The transfers of one blob in the swarm. Decides whether another one may start, and from where. */
export class BlobTransfers {
  /** Nodes that have received the blob, the latest last. They may still lack the rest of its image. */
  readonly recentHolders = new Set<string>()
  /** By receiver, ordered by `progressMs`. */
  private readonly transfers = new Map<string, Transfer>()
  /** By source, and then by receiver. */
  private readonly bySource = new Map<string, Map<string, Transfer>>()
  private registryFailures = 0
  private trials = 0
  /** Downloads from the registry that were running when another one ended with the blob. */
  private readonly beaten = new WeakSet<Transfer>()

  /** Forgets transfers whose receivers have died or get nothing. */
  dropStalled(nowMs: number): void {
    for (const [receiver, { source, progressMs }] of this.transfers) {
      if (nowMs - progressMs < stalledAfterMs) return
      this.remove(receiver)
      if (source === registrySource) this.registryFailures++
    }
  }

  hasCapacity(nodeId: string): boolean {
    return (this.bySource.get(nodeId)?.size ?? 0) < receiversMax
  }

  /**
   * Starts a download from the registry, unless another one is expected to succeed. Each further failure doubles the
   * number of nodes that may try, so that thousands do not hear one after another that the registry is down.
   */
  tryRegistry(receiver: string, nowMs: number): boolean {
    const running = this.bySource.get(registrySource) ?? new Map<string, Transfer>()
    if (running.size >= 2 ** Math.max(0, this.registryFailures - 1)) {
      const [only] = running.size === 1 ? running.values() : []
      if ((only?.remainingMs ?? 0) <= slowRemainingMs || this.trials >= trialsMax) return false
      this.trials++
    }
    this.start(receiver, registrySource, nowMs)
    return true
  }

  start(receiver: string, source: string, nowMs: number, receivedBytes = 0): void {
    this.remove(receiver)
    const window = { startMs: nowMs, startBytes: receivedBytes }
    const transfer: Transfer = { source, receivedBytes, progressMs: nowMs, window }
    this.transfers.set(receiver, transfer)
    this.bySource.set(source, (this.bySource.get(source) ?? new Map<string, Transfer>()).set(receiver, transfer))
  }

  /** Records progress. Returns false if the receiver should give way to a faster download from the registry. */
  advance(receiver: string, { source, receivedBytes, sizeBytes }: TransferReport, nowMs: number): boolean {
    const known = this.transfers.get(receiver)
    if (known?.source !== source) {
      // It has stalled, or began under another leader.
      if (receivedBytes > 0) this.start(receiver, source, nowMs, receivedBytes)
      return true
    }
    if (receivedBytes > known.receivedBytes) {
      Object.assign(known, { receivedBytes, progressMs: nowMs })
      this.transfers.delete(receiver)
      this.transfers.set(receiver, known)
    }
    const { startMs, startBytes } = known.window
    if (nowMs - startMs >= speedWindowMs) {
      known.remainingMs = ((sizeBytes - receivedBytes) * (nowMs - startMs)) / Math.max(1, receivedBytes - startBytes)
      known.window = { startMs: nowMs, startBytes: receivedBytes }
    }
    return source !== registrySource || !this.isOvertaken(known)
  }

  finish(receiver: string, { source, state }: TransferReport): void {
    this.remove(receiver)
    if (source !== registrySource) {
      if (state === 'wrong' || state === 'failed') this.recentHolders.delete(source)
    } else if (state === 'done') {
      this.registryFailures = this.trials = 0
      for (const transfer of this.bySource.get(registrySource)?.values() ?? []) this.beaten.add(transfer)
    } else if (state !== 'cancelled') this.registryFailures++
  }

  addHolder(nodeId: string): void {
    this.recentHolders.delete(nodeId)
    this.recentHolders.add(nodeId)
    const [oldest = ''] = this.recentHolders
    if (this.recentHolders.size > recentHoldersMax) this.recentHolders.delete(oldest)
  }

  remove(receiver: string): void {
    const transfer = this.transfers.get(receiver)
    if (!transfer) return
    this.transfers.delete(receiver)
    const others = this.bySource.get(transfer.source)
    others?.delete(receiver)
    if (others?.size === 0) this.bySource.delete(transfer.source)
  }

  /** Forgets failures of the registry once nobody waits for it, because it may be back for the next task. */
  resetIfIdle(): void {
    if (this.transfers.size === 0) this.registryFailures = this.trials = 0
  }

  private isOvertaken(own: Transfer): boolean {
    const { remainingMs = 0 } = own
    if (remainingMs <= speedWindowMs) return false
    if (this.beaten.has(own)) return true
    for (const other of this.bySource.get(registrySource)?.values() ?? []) {
      // Speeds vary, so the one that is ahead gives way only to one that needs half the time.
      const limitMs = own.receivedBytes >= other.receivedBytes ? remainingMs / 2 : remainingMs * 2
      if (other !== own && (other.remainingMs ?? Infinity) < limitMs) return true
    }
    return false
  }
}
