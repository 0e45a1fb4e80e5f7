import { existsSync } from 'node:fs'
import { applyChanges } from '#engine/volume/capture/apply-changes.js'
import type { CaptureDeps } from '#engine/volume/capture/capturer.js'
import { ChangeLog } from '#engine/volume/capture/change-log.js'
import type { Change } from '#engine/volume/capture/changes.js'
import { RecentMismatch, showsMismatch } from '#engine/volume/capture/mismatch.js'
import { receiveCopy, receiveDigest, type IncomingCopy } from '#engine/volume/capture/receive-copy.js'
import { digestTree } from '#engine/volume/capture/tree-digest.js'
import type { OnBytes } from '#engine/volume/disk-pace.js'
import { NoRoomError } from '#engine/volume/room.js'
import { cloneTree } from '#engine/volume/tree-clone.js'
import { copyTreeAtPace, copyTreeLocally } from '#engine/volume/tree-copy.js'
import type { CopyDetails } from './standby-deps.js'

/** Describes the spare generation for as long as the good one has this version. */
interface Known {
  version: string
  /** The changes that the spare generation lacks. Undefined if they are not known. */
  log: ChangeLog | undefined
  /** Set if the good generation has just been checked against this digest. The spare one is checked too. */
  digest?: string | undefined
}

/**
 * Writes the spare generation of one volume: first it catches up with the good one, and then it gets the primary's
 * changes. Its state is kept only in memory, so everything is compared after a restart or a broken round.
 */
export class SpareVolume {
  readonly mismatch: RecentMismatch
  private known: Known | undefined
  /** Whether the good generation has come from a round that ended well, and no later round has failed. */
  private isInStep = false
  /** The version that the spare generation has after `catchUp`. */
  private base: string | undefined

  constructor(
    private readonly deps: CaptureDeps,
    private readonly name: string,
  ) {
    this.mismatch = new RecentMismatch(deps.clock)
  }

  /** `version` is that of the good generation. Without `pace`, it is as fast as the disk. Throws `NoRoomError`. */
  async catchUp(good: string, spare: string, version: string, signal: AbortSignal, pace?: OnBytes): Promise<void> {
    const { environment, log } = this.deps
    const known = this.known?.version === version ? this.known : undefined
    const pass = { folder: spare, isExact: true, environment, signal }
    this.known = this.base = undefined
    try {
      if (!existsSync(spare) && !pace) await cloneTree(good, spare, environment, signal)
      else if (!existsSync(spare) || !known?.log?.isComplete)
        await (pace ? copyTreeAtPace(good, pass, pace) : copyTreeLocally(good, pass))
      else {
        await applyChanges(spare, atPace(known.log.replay(good, signal), pace))
        if (known.digest !== undefined && known.digest !== (await digestTree(spare, signal))) {
          this.noteMismatch(spare)
          return
        }
      }
    } catch (err) {
      signal.throwIfAborted()
      if (err instanceof NoRoomError) throw err
      if (showsMismatch(err)) this.noteMismatch(spare)
      log.warn('cannot update the spare standby copy from the good one: comparing all of it', { spare, err })
      return
    }
    this.known = { version, log: new ChangeLog() }
    this.base = version
  }

  /** Makes the next `receive` compare everything. */
  distrust(): void {
    this.isInStep = false
  }

  /** Resolves once the spare generation has the moment, on disk. */
  async receive(details: CopyDetails, incoming: Omit<IncomingCopy, 'version' | 'base'>): Promise<void> {
    const { version } = details
    const onMismatch = (): void => this.noteMismatch(incoming.folder)
    const copy = { ...incoming, version, onMismatch, base: existsSync(incoming.folder) ? this.base : undefined }
    const isCheckDue = details.isFullyCompared || !this.isInStep
    this.known = this.base = undefined
    this.isInStep = false
    let received = await receiveCopy(this.deps, copy)
    let digest: string | undefined
    // rsync has compared everything itself.
    if (isCheckDue && received.form !== 'rsync') {
      digest = await receiveDigest(copy)
      if (digest === undefined || digest !== (await digestTree(copy.folder, copy.signal))) {
        if (digest !== undefined) onMismatch()
        received = await receiveCopy(this.deps, { ...copy, base: undefined, wantsWholeSnapshot: false })
      }
    }
    this.known = { version, log: received.log, digest }
    this.isInStep = true
  }

  private noteMismatch(folder: string): void {
    this.mismatch.note(`the standby copy of volume ${this.name} differed from the moment that it was made of`)
    this.deps.log.error('a standby copy differs from its volume: comparing all of it', { folder })
  }
}

async function* atPace(changes: AsyncIterable<Change>, pace: OnBytes | undefined): AsyncGenerator<Change> {
  for await (const change of changes) {
    yield change
    if (change.kind === 'write') await pace?.(change.length)
  }
}
