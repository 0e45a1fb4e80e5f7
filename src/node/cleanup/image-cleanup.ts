import type { StatsFs } from 'node:fs'
import type { Clock, Timer } from '#base/clock.js'
import type { Bucket, KeyValueStore } from '#base/key-value.js'
import type { Logger } from '#base/log.js'
import type { Builder } from '#engine/build/builder.js'
import type { ImageUsers } from '#engine/image/image-record.js'
import type { ImageStore } from '#engine/image/image-store.js'
import { removeUnusedImages } from '#engine/image/service-images.js'
import type { ServiceNeeds } from '#model/services/service-needs.js'

interface ImageCleanupDeps {
  store: ImageStore
  containers: ImageUsers
  builder: Pick<Builder, 'pruneServiceCache'>
  db: KeyValueStore
  /** The swarm's switch as this node knows it. It only saves questions: the leader's answer decides. */
  isOn(): boolean
  askNeeds(): Promise<ServiceNeeds>
  /** Measures the file system of the images. */
  statfs(): Promise<Pick<StatsFs, 'blocks' | 'bfree' | 'bavail' | 'files' | 'ffree'>>
  intervalMs: number
  clock: Clock
  log: Logger
}

const checkPeriodMs = 30_000
/** With less than this share of its bytes or inodes free, a disk is cleaned at the short interval. */
const freeShareMin = 0.2
const shortIntervalMs = 5 * 60_000
/** The least time for which a build may wait for its deployment. */
const deployWithinMs = 3_600_000

/** Removes the images and the build cache that came for services and that none needs any more. */
export class ImageCleanup implements Disposable {
  /** The time of the last run is on disk, so that restarts of the daemon do not put off the next one. */
  private readonly saved: Bucket<number>
  private lastRunMs: number
  private timer: Timer | undefined
  private isDisposed = false

  constructor(private readonly deps: ImageCleanupDeps) {
    this.saved = deps.db.bucket('image-cleanup')
    this.lastRunMs = this.saved.get('last-run') ?? -Infinity
    this.scheduleCheck()
  }

  [Symbol.dispose](): void {
    this.isDisposed = true
    this.timer?.cancel()
  }

  /** A run that fails, or that no leader allows, remains due. */
  async runIfDue(): Promise<void> {
    const { store, containers, builder, clock, log } = this.deps
    if (!this.deps.isOn()) return
    const intervalMs = await this.chooseIntervalMs()
    const nowMs = clock.nowMs()
    // The last run lies in the future if the clock was set back.
    if (Math.abs(nowMs - this.lastRunMs) < intervalMs) return
    const needs = await this.deps.askNeeds()
    if (needs.allowsCleanup !== true || this.isDisposed) return
    const untilMs = nowMs - intervalMs
    const images = await removeUnusedImages(store, {
      needed: needs.images,
      hasContainer: (id) => containers.usersOf(id).length > 0,
      untilMs,
      taggedBuildsUntilMs: Math.min(untilMs, nowMs - deployWithinMs),
    })
    const cache = await builder.pruneServiceCache(untilMs)
    if (images.ids.length + cache.ids.length > 0)
      log.info('removed images and build cache that no service needs', {
        images: images.ids.length,
        cacheEntries: cache.ids.length,
        freedBytes: images.freedBytes + cache.freedBytes,
      })
    this.lastRunMs = nowMs
    await this.saved.put('last-run', nowMs)
  }

  private async chooseIntervalMs(): Promise<number> {
    const { blocks, bfree, bavail, files, ffree } = await this.deps.statfs()
    // As in `df`, the blocks that are reserved for root count as neither used nor free.
    const isShort = bavail < freeShareMin * (blocks - bfree + bavail) || ffree < freeShareMin * files
    return Math.min(this.deps.intervalMs, isShort ? shortIntervalMs : Infinity)
  }

  private scheduleCheck(): void {
    const { clock, intervalMs, log } = this.deps
    if (this.isDisposed) return
    this.timer = clock.setTimer(Math.min(checkPeriodMs, intervalMs), () => {
      void this.runIfDue()
        .catch((err: unknown) => log.warn('cannot remove the images that no service needs', { err }))
        .then(() => this.scheduleCheck())
    })
  }
}
