import { realpath, statfs } from 'node:fs/promises'
import { withTimeout, type Clock, type Timer } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { Sequencer } from '#base/sequencer.js'
import { listMounts } from '../kernel/mount.js'
import { diskOf } from '../kernel/own-disk.js'
import { yieldRoom, type YieldingRoom } from '../snapshot/spare-room.js'
import { waitForFreedRoom } from './kept/freed-room.js'
import { isNearlyFull, reserveOf } from './room.js'
import { sumSizes, type TreeSize } from './tree-size.js'

/** A part of a default standby copy on this node. */
export interface Yielding {
  size: TreeSize
  /** Throws if it has to stay. */
  giveUp(): Promise<void>
}

/** The next look comes before a writer of this speed can have reached the disk's reserve. */
const fastestBytesPerMs = 2e6
const [periodMinMs, periodMaxMs] = [200, 60_000]
/** After a look that has not helped, because a copy may have to stay for days. */
const retryMs = 5_000
const giveUpMaxMs = 60_000

/** Gives the room of default standby copies to all else that is written, and gives them up when their disk fills. */
export class YieldingCopies implements YieldingRoom {
  private readonly turns = new Sequencer()
  private offer: Disposable | undefined
  private timer: Timer | undefined

  /** `list` has first what goes first. */
  constructor(
    private readonly deps: { volumes: { root: string }; clock: Clock; log: Logger },
    private readonly list: () => Yielding[],
  ) {}

  start(): void {
    this.offer ??= yieldRoom(this)
    this.watch()
  }

  /** Call it when a copy may have come. Without one, it has no timer. */
  watch(): void {
    this.lookAfter(periodMinMs)
  }

  stop(): void {
    this.offer?.[Symbol.dispose]()
    this.timer?.cancel()
    this.offer = this.timer = undefined
  }

  async measure(folder: string): Promise<TreeSize> {
    return sumSizes((await this.listOn(folder)).map(({ size }) => size))
  }

  free(folder: string, isEnough: () => Promise<boolean>): Promise<void> {
    const { clock, log } = this.deps
    return this.turns.run(async () => {
      for (const copy of await this.listOn(folder)) {
        if (await isEnough()) return
        try {
          await withTimeout(clock, giveUpMaxMs, copy.giveUp(), () => unavailable('its round does not end'))
          await waitForFreedRoom(folder, clock)
          log.warn('a part of a standby copy was deleted, because its disk needs the room', { ...copy.size })
        } catch (err) {
          log.debug('a standby copy stays, although its disk needs the room', { err })
        }
      }
    })
  }

  private async listOn(folder: string): Promise<Yielding[]> {
    const copies = this.list()
    if (copies.length === 0) return []
    const mounts = listMounts()
    const deviceOf = async (path: string) => diskOf(await realpath(path).catch(() => path), mounts)?.device
    return (await deviceOf(folder)) === (await deviceOf(this.deps.volumes.root)) ? copies : []
  }

  private lookAfter(ms: number): void {
    if (!this.offer || this.list().length === 0) return
    this.timer ??= this.deps.clock.setTimer(ms, () => {
      void this.look()
        .catch(() => retryMs)
        .then((nextMs) => {
          this.timer = undefined
          this.lookAfter(nextMs)
        })
    })
  }

  /** Returns the time until the next look. */
  private async look(): Promise<number> {
    const { root } = this.deps.volumes
    const hasRoom = async (): Promise<boolean> => !(await isNearlyFull(root))
    if (!(await hasRoom())) await this.free(root, hasRoom)
    if (!(await hasRoom())) return retryMs
    const stats = await statfs(root)
    const spareBytes = stats.bavail * stats.bsize - reserveOf(stats, 1).bytes
    return Math.min(periodMaxMs, Math.max(periodMinMs, spareBytes / fastestBytesPerMs))
  }
}
