import type { Logger } from '#base/log.js'

/** The calls that this file needs of the manager's disk. */
interface Disk {
  makeFolder(path: string): Promise<void>
  list(folder: string): Promise<string[]>
  open(path: string, mode: 'create'): Promise<{ close(): Promise<void> }>
  remove(path: string): Promise<void>
  syncFolder(folder: string): Promise<void>
}

/** Stands in the place of a channel's id, for the time at which there last was a leader. */
const leaderMark = 'leader'
const markEveryMs = 20_000

/**
 * The channels to which this manager has reported that it has no leader, and not yet the end of that. They are kept on
 * disk, because a restart is a usual step of the recovery. Each is an empty file `CHANNEL.SINCE`, which no crash can tear.
 */
export class OpenReports {
  /** When the leader was lost, by channel id. */
  private readonly sinceMs = new Map<string, number>()
  private isRead = false
  private hasOwnMark = false
  private diskWork: Promise<void> = Promise.resolve()

  constructor(
    private readonly disk: Disk,
    private readonly folder: string,
    private readonly log: Logger,
  ) {
    this.enqueue(async () => {
      for (const name of await disk.list(folder)) {
        const [, channelId, sinceMs] = /^(.+)\.(\d+)$/.exec(name) ?? []
        if (channelId !== undefined) this.sinceMs.set(channelId, Number(sinceMs))
      }
      this.isRead = true
    })
  }

  sinceMsOf(channelId: string): number | undefined {
    return this.sinceMs.get(channelId)
  }

  open(channelId: string, sinceMs: number): void {
    if (this.sinceMs.has(channelId)) return
    this.sinceMs.set(channelId, Math.floor(sinceMs))
    const path = this.pathOf(channelId)
    this.enqueue(async () => {
      await this.disk.makeFolder(this.folder)
      await (await this.disk.open(path, 'create')).close()
      await this.disk.syncFolder(this.folder)
    })
  }

  close(channelId: string): void {
    const path = this.pathOf(channelId)
    if (this.sinceMs.delete(channelId)) this.enqueue(() => this.disk.remove(path))
  }

  /** Records that there is a leader. Returns the time of a mark that an earlier daemon has left, once. */
  markLeader(nowMs: number): number | undefined {
    if (!this.isRead) return undefined
    const lastMs = this.sinceMs.get(leaderMark)
    const leftMs = this.hasOwnMark ? undefined : lastMs
    this.hasOwnMark = true
    if (Math.abs(nowMs - (lastMs ?? nowMs)) >= markEveryMs) this.close(leaderMark)
    this.open(leaderMark, nowMs)
    return leftMs
  }

  /** A clean stop leaves no mark. Resolves when all is written. */
  unmarkLeader(): Promise<void> {
    this.close(leaderMark)
    return this.diskWork
  }

  private pathOf(channelId: string): string {
    return `${this.folder}/${channelId}.${this.sinceMs.get(channelId) ?? 0}`
  }

  /** No alert waits for the disk, which may be the reason why there is no leader. */
  private enqueue(work: () => Promise<void>): void {
    this.diskWork = this.diskWork
      .then(work)
      .catch((err: unknown) => this.log.warn('cannot keep the state of the no-leader alert on disk', { err }))
  }
}
