import { existsSync } from 'node:fs'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { anySignal } from '#base/abort.js'
import { TimeLimit } from '#base/clock.js'
import { conflict, invalid, notFound, unavailable } from '#base/errors.js'
import { removeCopies, removeOtherCopies } from '#engine/volume/capture/subvolumes.js'
import { paceForDisk, type OnBytes } from '#engine/volume/disk-pace.js'
import { hasRoom, makeRoom, NoRoomError, watchRoom, type Claim } from '#engine/volume/room.js'
import { checkRsync } from '#engine/volume/rsync.js'
import { canClone, cloneTree } from '#engine/volume/tree-clone.js'
import { copyTreeAtPace } from '#engine/volume/tree-copy.js'
import { isEmptyFolder, measureTree, quickInodesMax, sumSizes, type TreeSize } from '#engine/volume/tree-size.js'
import { removalKeptForMs } from '#model/backups/stack-snapshot.js'
import { asideName, keptAsideLabel } from '#model/data/kept-volume.js'
import type { StandbyReport, VolumeMark } from '#model/data/volume-standby-steps.js'
import { digestSmallVolumes } from './adoption-digests.js'
import { findFormerVolume } from './former-volume.js'
import { SpareVolume } from './spare-volume.js'
import {
  lastMomentService,
  momentService,
  originalsService,
  type CopyDetails,
  type CopyRecord,
  type Generation,
  type GenerationName,
  type MomentRequest,
  type OriginalsRequest,
  type StandbyDeps,
} from './standby-deps.js'

/** Beside the volumes, so that a rename makes a volume of a copy. No volume's name begins with a dot. */
export const standbyFolder = '.standby'
/** Beside the generations: the btrfs snapshots of each volume that the next round builds on. */
const receivedFolder = 'received'

/** The primary measures its volumes first. */
const confirmTimeoutMs = 20_000

export interface Incoming {
  roundId: string
  primaryId: string
  afterMs: number
  details: CopyDetails[]
  originals: readonly VolumeMark[]
  acceptsEmpty?: boolean
  /** The primary has no manager. */
  isCutOff?: boolean
}

/**
 * The steps on the standby, for one record. The caller runs them one after another. See `StandbyStep`.
 *
 * A pass writes in place, into the spare generation. One write of the record then makes that the good one. Where files
 * can share blocks, the spare generation is a new snapshot or reflink of the good one. Elsewhere it is the good one
 * before that, which first catches up.
 */
export class StandbyCopies {
  /** As of the last round that has begun. See `VolumeStandby`. */
  isDefault: boolean
  private prepared: { roundId: string; timeMs: number; canShare: boolean } | undefined
  /** By volume. */
  private readonly spares = new Map<string, SpareVolume>()

  constructor(
    private readonly deps: StandbyDeps,
    private readonly id: string,
  ) {
    this.isDefault = this.record.good?.isDefault === true
  }

  /** The node that the good generation has come from. */
  get primaryId(): string {
    return this.record.good?.primaryId ?? ''
  }

  /** The room of the generation. Undefined if the node does not have it. */
  measure(which: 'good' | 'spare'): TreeSize | undefined {
    const { good } = this.record
    const isThere = which === 'good' ? good !== undefined : existsSync(this.pathOf(this.spare))
    return isThere ? sumSizes(good?.volumes ?? []) : undefined
  }

  async prepare(roundId: string, signal: AbortSignal): Promise<void> {
    const { environment, clock } = this.deps
    await this.finishBegun()
    await checkRsync(environment)
    await mkdir(this.deps.volumes.root, { recursive: true, mode: 0o755 })
    await mkdir(this.pathOf(), { recursive: true, mode: 0o700 })
    const canShare = await canClone(this.pathOf(), this.pathOf())
    await this.fillSpare(signal, (guarded) => this.seedSpare(canShare, guarded))
    this.prepared = { roundId, timeMs: clock.nowMs(), canShare }
  }

  async receive(incoming: Incoming, signal: AbortSignal): Promise<void> {
    const { prepared } = this
    const { roundId, primaryId, details, originals, acceptsEmpty } = incoming
    this.prepared = undefined
    if (prepared?.roundId !== roundId) throw unavailable('the round was broken off')
    const { good } = this.record
    const emptied = details.find(
      ({ name, isEmpty }) => isEmpty && good?.volumes.some((old) => old.name === name && !old.isEmpty),
    )
    if (emptied && !acceptsEmpty)
      throw invalid(
        `volume ${emptied.name} has become empty, so the last good copy stays. Setting the copies to 1 makes a volume of that copy. If the volume is meant to be empty, put a file into it`,
      )
    await this.fillSpare(signal, (guarded) => this.receiveAll(incoming, prepared.canShare, guarded))
    const next = {
      name: this.spare,
      volumes: details,
      momentMs: prepared.timeMs + incoming.afterMs,
      roundId,
      primaryId,
      ...(this.isDefault && { isDefault: true }),
    }
    const others = originals.filter(({ name }) => !details.some((volume) => volume.name === name))
    // Otherwise each rollback would leave another copy of the volume on this disk, for good.
    const replaced = details.flatMap(({ name, replacedMs = [] }) =>
      replacedMs.map((createdMs) => ({ name, createdMs, isEmpty: false })),
    )
    // A loss gives a volume a new identity, which keeps its former copy aside. One that drains all day keeps its identity.
    const present = acceptsEmpty ? details.map((volume) => ({ ...volume, isEmpty: false })) : details
    await this.replaceGood(next, [...present, ...replaced, ...others])
    if (prepared.canShare) await this.remove(this.spare)
  }

  /** Returns the volumes that were kept aside. */
  async discard(originals: readonly VolumeMark[]): Promise<string[]> {
    this.prepared = undefined
    await this.finishBegun()
    // First, because nothing can be stored on a full disk.
    await this.remove(this.spare)
    if (this.record.good) await this.replaceGood(undefined, originals)
    await this.remove()
    const kept = this.listKept()
    if (kept.length === 0) await this.deps.records.delete(this.id)
    return kept
  }

  async dropSpare(): Promise<void> {
    this.prepared = undefined
    for (const folder of [this.spare, receivedFolder]) await this.remove(folder)
  }

  /** Throws unless the primary confirms its volumes, because after its loss this is the only copy. */
  async dropGood(): Promise<void> {
    const { good, adoption } = this.record
    if (!good || adoption?.isDone === false) return
    const filled = good.volumes.filter(({ isEmpty }) => !isEmpty)
    const volumes = filled.map(({ name, createdMs }) => ({ name, createdMs }))
    const request: OriginalsRequest = { standbyId: this.id, volumes }
    using limit = new TimeLimit(this.deps.clock, confirmTimeoutMs, () => unavailable('the primary does not answer'))
    const call = { nodeId: this.primaryId, service: originalsService, request }
    const stream = await this.deps.peers.open(call, limit.signal)
    stream
      .on('error', () => undefined)
      .end()
      .resume()
    await this.discard(filled)
  }

  describe(): NonNullable<StandbyReport['copy']> {
    const { volumes, momentMs } = this.needGood()
    for (const { name } of volumes) this.checkUnused(name)
    return { volumes: volumes.map(({ name }) => name), ageMs: Math.max(0, this.deps.clock.nowMs() - momentMs) }
  }

  /** Returns the hashes of the small volumes. */
  async adopt(moveId: string): Promise<Record<string, string>> {
    this.prepared = undefined
    await this.finishBegun()
    if (this.record.adoption?.moveId === moveId) return this.record.adoption.digests ?? {}
    const good = this.needGood()
    for (const { name } of good.volumes) this.checkUnused(name)
    // The tasks will need the room.
    await this.remove(this.spare)
    const digests = await digestSmallVolumes(
      good.volumes,
      (name) => this.pathOf(good.name, name, '_data'),
      this.deps.clock,
    )
    await this.save({ ...this.record, adoption: { moveId, isDone: false, digests } })
    await this.finishBegun()
    return digests
  }

  /** Names a copy that was recently found to be wrong. */
  describeMismatch(): string | undefined {
    return this.record.good?.volumes.map(({ name }) => this.spares.get(name)?.mismatch.text).find(Boolean)
  }

  listKept(): string[] {
    return this.record.kept.filter((name) => this.deps.volumes.has(name))
  }

  /** Finishes the renames that the record has decided on. */
  private async finishBegun(): Promise<void> {
    const { volumes, clock } = this.deps
    const { leaving, ...rest } = this.record
    if (leaving) {
      const kept = leaving.volumes.map(({ name }) => asideName(name, leaving.roundId))
      // Nobody has asked for a default copy, so it stays only as long as a removed volume.
      const untilMs = leaving.isDefault ? clock.nowMs() + removalKeptForMs : undefined
      for (const { name } of leaving.volumes.filter((volume) => this.has(leaving, volume.name))) {
        const [aside, from] = [asideName(name, leaving.roundId), this.sourceOf(leaving, name)]
        const expiry = untilMs === undefined ? {} : { keptAside: { name, untilMs } }
        await volumes.adopt(aside, from, { [keptAsideLabel]: name }, undefined, expiry)
      }
      await this.save({ ...rest, kept: [...this.listKept(), ...kept] })
    }
    const { good, adoption, kept } = this.record
    if (!good || adoption?.isDone !== false) return
    for (const { name, labels, createdMs } of good.volumes) {
      if (this.has(good, name) && volumes.has(name)) {
        const untilMs = (await isEmptyFolder(volumes.folder(name))) ? clock.nowMs() : undefined
        this.checkUnused(name)
        await volumes.setAside(name, asideName(name, adoption.moveId), untilMs)
      }
      await volumes.adopt(name, this.sourceOf(good, name), labels, createdMs)
    }
    await this.deps.onAdopted(good.volumes.map(({ name }) => name))
    await this.save({ kept, adoption: { ...adoption, isDone: true } })
    await this.remove()
  }

  /** Of the former good generation, the volumes are kept aside that may be the only copy of their data. */
  private async replaceGood(next: Generation | undefined, originals: readonly VolumeMark[]): Promise<void> {
    const { good, ...rest } = this.record
    const hasOriginal = ({ name, createdMs }: VolumeMark): boolean =>
      originals.some((one) => one.name === name && one.createdMs === createdMs && !one.isEmpty)
    const filled = good?.volumes.filter(({ isEmpty }) => !isEmpty) ?? []
    const unique = filled.filter((volume) => !hasOriginal(volume))
    // To go back to a volume that was emptied or replaced, a task needs its other volumes from the same moment.
    const volumes = unique.some(({ name }) => originals.some((one) => one.name === name)) ? filled : unique
    await this.save({
      ...rest,
      ...(next && { good: next }),
      ...(good && volumes.length > 0 && { leaving: { ...good, volumes } }),
    })
    await this.finishBegun()
  }

  /** Gives the room of the spare generation back if the disk is nearly full. */
  private async fillSpare(signal: AbortSignal, fill: (guarded: AbortSignal) => Promise<void>): Promise<void> {
    using room = await watchRoom(this.pathOf(), this.deps.clock)
    try {
      using guarded = anySignal(signal, room.signal)
      await fill(guarded)
    } catch (thrown) {
      const cause: unknown = room.signal.aborted ? room.signal.reason : thrown
      if (cause instanceof NoRoomError) await this.dropSpare()
      throw cause
    }
  }

  /** Makes the spare generation equal to the good one, so that the primary has to send only its changes. */
  private async seedSpare(canShare: boolean, signal: AbortSignal): Promise<void> {
    const { good } = this.record
    await mkdir(this.pathOf(this.spare), { recursive: true })
    if (!good) return
    const missing = good.volumes.filter(
      ({ name }) => this.has(good, name) && !existsSync(this.pathOf(this.spare, name)),
    )
    if (!canShare) await makeRoom(this.pathOf(), sumSizes(missing), this.claim)
    const pace = canShare ? undefined : this.newPace(signal)
    for (const { name, version } of good.volumes.filter((volume) => this.has(good, volume.name))) {
      const [from, to] = [this.pathOf(good.name, name, '_data'), this.pathOf(this.spare, name, '_data')]
      await this.spareOf(name).catchUp(from, to, version, signal, pace)
    }
  }

  private async receiveAll(
    { roundId, primaryId, details, isCutOff }: Incoming,
    canShare: boolean,
    signal: AbortSignal,
  ): Promise<void> {
    const { peers, environment } = this.deps
    const { spare } = this
    const names = details.map(({ name }) => name)
    for (const folder of [spare, receivedFolder]) await removeOtherCopies(this.pathOf(folder), names, environment)
    const [wanted, present] = [sumSizes(details), await this.measureSpare(details, signal)]
    // A first copy is of little use if no second one fits beside it.
    const count = canShare || this.record.good ? 1 : 2
    const added = { bytes: count * wanted.bytes - present.bytes, inodes: count * wanted.inodes - present.inodes }
    await makeRoom(this.pathOf(), added, this.claim)
    const primary = {
      nodeId: primaryId,
      ...(isCutOff ? { service: lastMomentService, isCutOff } : { service: momentService }),
    }
    const onBytes = this.newPace(signal) ?? (() => undefined)
    for (const volume of details) {
      const isSeeded = await this.seedFromFormer(volume, canShare, signal)
      const request: MomentRequest = { standbyId: this.id, roundId, volume: volume.name }
      await this.spareOf(volume.name).receive(volume, {
        folder: this.pathOf(spare, volume.name, '_data'),
        snapshots: this.pathOf(receivedFolder, volume.name),
        wantsWholeSnapshot: !isSeeded && (await hasRoom(this.pathOf(), volume)),
        isExact: true,
        open: (copy) => peers.open({ ...primary, request: { ...request, ...copy } }, signal),
        onBytes,
        signal,
      })
    }
  }

  /**
   * A node that returns after a failover has nearly all the data, so only the differences have to come. Its old copy is only
   * read, because it has the dropped writes. The pass that follows compares everything, so any seed is safe.
   */
  private async seedFromFormer(volume: CopyDetails, canShare: boolean, signal: AbortSignal): Promise<boolean> {
    const { volumes, environment, log } = this.deps
    const folder = this.pathOf(this.spare, volume.name, '_data')
    const former = existsSync(folder) ? undefined : findFormerVolume(volumes, volume)
    if (former === undefined) return false
    try {
      // Room has been made for the volume twice.
      if ((await measureTree(former, environment, signal)).bytes > 2 * volume.bytes) return false
      const pace = canShare ? undefined : this.newPace(signal)
      if (pace) await copyTreeAtPace(former, { folder, isExact: false, environment, signal }, pace)
      else await cloneTree(former, folder, environment, signal)
      return true
    } catch (err) {
      signal.throwIfAborted()
      await this.remove(this.spare, volume.name)
      // It was set aside meanwhile.
      if (findFormerVolume(volumes, volume) !== former) return this.seedFromFormer(volume, canShare, signal)
      log.warn('cannot begin a standby copy with the old copy of its volume: receiving all of it', { former, err })
      return false
    }
  }

  /**
   * The spare generation has caught up, so another number of files than the good one's is a sign of damage. A large one is
   * only counted when everything is compared.
   */
  private async measureSpare(details: readonly CopyDetails[], signal: AbortSignal): Promise<TreeSize> {
    const sizes: TreeSize[] = []
    for (const { name, isFullyCompared } of details) {
      const folder = this.pathOf(this.spare, name, '_data')
      if (!existsSync(folder)) continue
      const good = this.record.good?.volumes.find((volume) => volume.name === name)
      const isKnown = good !== undefined && good.inodes > quickInodesMax && !isFullyCompared
      const size = isKnown ? good : await measureTree(folder, this.deps.environment, signal)
      if (size.inodes !== good?.inodes) this.spareOf(name).distrust()
      sizes.push(size)
    }
    return sumSizes(sizes)
  }

  /** Nobody has asked for a default copy, so it leaves the disk to this host's own work. */
  private newPace(signal: AbortSignal): OnBytes | undefined {
    return this.isDefault ? paceForDisk(this.pathOf(), this.deps.clock, signal) : undefined
  }

  private spareOf(name: string): SpareVolume {
    const spare = this.spares.get(name) ?? new SpareVolume(this.deps, name)
    this.spares.set(name, spare)
    return spare
  }

  private remove(...parts: string[]): Promise<void> {
    return removeCopies(this.pathOf(...parts), this.deps.environment)
  }

  private needGood(): Generation {
    const { good } = this.record
    if (!good) throw notFound('it has no standby copy of the volume')
    if (!good.volumes.every(({ name }) => this.has(good, name)))
      throw notFound(`its standby copy in ${this.pathOf(good.name)} was removed`)
    return good
  }

  /** The container would write on to the volume that is set aside, and after its next start to the promoted one. */
  private checkUnused(name: string): void {
    const users = this.deps.runningUsers(name).map((user) => user.name)
    if (users.length > 0)
      throw conflict(`container ${users.join(', ')} uses another volume with the name ${name}: stop it`)
  }

  private has(generation: Generation, volume: string): boolean {
    return existsSync(this.pathOf(generation.name, volume, '_data'))
  }

  private get record(): CopyRecord {
    return this.deps.records.get(this.id) ?? { kept: [] }
  }

  private get claim(): Claim {
    return this.isDefault ? 'yielding' : 'copy'
  }

  private get spare(): GenerationName {
    return this.record.good?.name === 'a' ? 'b' : 'a'
  }

  private save(record: CopyRecord): Promise<void> {
    return this.deps.records.put(this.id, record)
  }

  /** Relative to the volumes' root. */
  private sourceOf(generation: Generation, volume: string): string {
    return join(standbyFolder, this.id, generation.name, volume)
  }

  private pathOf(...parts: string[]): string {
    return join(this.deps.volumes.root, standbyFolder, this.id, ...parts)
  }
}
