import { anySignal } from '#base/abort.js'
import { delay } from '#base/clock.js'
import { conflict, invalid, notFound, StatusError, unavailable } from '#base/errors.js'
import type { LenientBucket } from '#base/lenient-bucket.js'
import { wantedCopy } from '#engine/volume/capture/send-copy.js'
import { checkRsync } from '#engine/volume/rsync.js'
import { measureTree } from '#engine/volume/tree-size.js'
import type { MovePasses } from '#engine/volume/volume-moments.js'
import { asideName, type KeptVolume } from '#model/data/kept-volume.js'
import type { Departure, MoveStep } from '#model/data/volume-move-steps.js'
import { flag, shape, text } from '#model/schema/json-check.js'
import type { PeerCall } from '#wire/peer/peers.js'
import {
  isOver,
  keptUntilMs,
  outOfOrder,
  type CopyRequest,
  type MoveDeps,
  type MoveRecord,
  type MoveState,
  type VolumeDetails,
} from './move-records.js'
import { markSuperseded, scheduleExpiry } from './superseded.js'

/** The leader has seen the tasks stop before it asks for the hold, so only their clean-up is left to wait for. */
const stopTimeoutMs = 20_000
const stopPollMs = 20

const copyRequest = shape<Partial<CopyRequest>>({ moveId: text, volume: text, isLast: flag })

/** The leader's permission for one node to read volumes. */
interface Offer {
  targetId: string
  volumes: readonly string[]
  /** Cuts the streams of the offer. */
  revoked: AbortController
  passes: MovePasses
}

/**
 * The steps of a move on the node that has the volumes. See `MoveStep`. Only setting them aside needs a disk that takes
 * writes, so that they can leave one which is full or read-only.
 */
export class MoveSource {
  private readonly offers = new Map<string, Offer>()

  constructor(private readonly deps: MoveDeps & { records: LenientBucket<MoveRecord> }) {}

  async measure(names: readonly string[], signal: AbortSignal): Promise<VolumeDetails[]> {
    const { volumes, environment } = this.deps
    for (const name of names) this.checkMovable(name)
    await checkRsync(environment)
    const details: VolumeDetails[] = []
    for (const name of names) {
      await volumes.contents.checkPresent(name)
      const [labels, createdMs] = [volumes.labelsOf(name), volumes.createdMsOf(name)]
      const history = volumes.contents.historyOf(name)
      const size = await measureTree(volumes.folder(name), environment, signal)
      details.push({ name, labels, createdMs, ...size, ...(history && { history }) })
    }
    // The release before this one asks for changes only if this is set. Otherwise each pass compares all files.
    return details.map((volume) => ({ ...volume, hasVersions: true }))
  }

  offer(moveId: string, volumes: readonly string[], targetId: string): void {
    const record = this.deps.records.get(moveId)
    if (isOver(record)) throw outOfOrder(moveId, 'offer', record)
    if (!this.offers.has(moveId))
      this.offers.set(moveId, {
        targetId,
        volumes,
        revoked: new AbortController(),
        passes: this.deps.moments.beginMove(),
      })
  }

  /** Sends a volume to the node that it was offered to. */
  async serve(call: PeerCall): Promise<void> {
    const { moveId = '', volume = '', isLast = false } = copyRequest(call.request, 'request')
    const offer = this.offers.get(moveId)
    // The leader repeats the offer after a restart of this node.
    if (!offer) throw unavailable('the source has no offer for this move')
    if (offer.targetId !== call.nodeId || !offer.volumes.includes(volume))
      throw new StatusError('forbidden', 'the volume was not offered to this node')
    this.checkMovable(volume)
    if (isLast && !this.isQuiet(moveId, volume)) throw unavailable(`the source has not locked volume ${volume} yet`)
    const wanted = wantedCopy(call.request, 'request')
    using signal = anySignal(call.signal, offer.revoked.signal)
    // The empty directory under a disk that was unmounted must not arrive as the volume.
    await this.deps.volumes.contents.checkPresent(volume)
    await offer.passes.send(volume, isLast, { wanted, accept: () => call.accept(), signal })
  }

  async hold(moveId: string, names: string[], signal: AbortSignal): Promise<void> {
    const { volumes, records, clock } = this.deps
    const record = records.get(moveId)
    if (record && record.state !== 'held') throw outOfOrder(moveId, 'hold', record)
    if (!record) await this.save(moveId, 'held', names)
    const reason = 'is being moved to another node: wait until the move has ended'
    for (const name of names) await volumes.lock(name, { owner: moveId, reason }, 'reading')
    const deadlineMs = clock.monotonicMs() + stopTimeoutMs
    for (const name of names) {
      this.checkMovable(name)
      for (let users = this.usersOf(name); users.length > 0; users = this.usersOf(name)) {
        if (clock.monotonicMs() > deadlineMs) throw inUse(name, users)
        await delay(clock, stopPollMs, signal)
      }
    }
  }

  async setAside(moveId: string, names: string[], departure?: Departure): Promise<void> {
    const { volumes, records } = this.deps
    const record = records.get(moveId)
    if (record?.state === 'setAside') return
    if (record?.state !== 'held') throw outOfOrder(moveId, 'setAside', record)
    await this.revoke(moveId)
    if (departure?.slots.length) await records.put(moveId, { ...record, departure })
    // Without the lock, a volume of that name is a new one that was created after a crash further down.
    for (const name of names.filter((one) => volumes.lockOf(one)?.owner === moveId))
      await volumes.setAside(name, asideName(name, moveId), keptUntilMs(this.deps))
    await this.end(moveId, 'setAside', names)
  }

  /** Tasks may take as long to stop as they like. The lock keeps them from starting again. */
  async supersede(
    {
      moveId,
      volumes: names,
      ageMs,
      departure,
      isLossless,
      startsEmpty,
      isUndoable,
      digests,
      moment,
    }: MoveStep & { step: 'supersede' },
    signal: AbortSignal,
  ): Promise<KeptVolume[]> {
    const { volumes, records, clock } = this.deps
    const momentMs = clock.nowMs() - ageMs
    if (records.get(moveId)?.state !== 'setAside') {
      await records.put(moveId, {
        state: 'held',
        volumes: names,
        changedMs: clock.nowMs(),
        ...(departure?.slots.length && { departure }),
      })
      // If it was set aside before a crash, a volume of that name is a new one.
      const outdated = names.filter((name) => volumes.isPlainFolder(name) && !volumes.has(asideName(name, moveId)))
      const reason = 'is outdated, because another node has taken it over: wait until it has been set aside'
      for (const name of outdated) await volumes.lock(name, { owner: moveId, reason })
      for (const name of outdated) await this.waitForTasks(name, signal)
      const untilMs = isUndoable ? keptUntilMs(this.deps) : undefined
      for (const name of outdated) await volumes.setAside(name, asideName(name, moveId), untilMs)
      await this.end(moveId, 'setAside', names)
    }
    const kept: KeptVolume[] = []
    if (isUndoable) return kept
    for (const name of names.filter((one) => volumes.has(asideName(one, moveId)))) {
      const successor = {
        digest: digests && Object.hasOwn(digests, name) ? digests[name] : undefined,
        isLossless,
        startsEmpty,
        moment,
      }
      kept.push(await markSuperseded(this.deps, asideName(name, moveId), momentMs, signal, successor))
    }
    if (moment) await scheduleExpiry(this.deps, moment, startsEmpty)
    this.deps.onSuperseded?.()
    return kept
  }

  async release(moveId: string, names: string[]): Promise<void> {
    const record = this.deps.records.get(moveId)
    // A swarm that was restored from a backup may not know that the move has succeeded, and nothing is held any more.
    if (record?.state === 'released' || record?.state === 'setAside') return
    if (record && record.state !== 'held') throw outOfOrder(moveId, 'release', record)
    await this.revoke(moveId)
    await this.end(moveId, 'released', names)
  }

  async revokeAll(): Promise<void> {
    await Promise.all([...this.offers.keys()].map((moveId) => this.revoke(moveId)))
  }

  private async waitForTasks(name: string, signal: AbortSignal): Promise<void> {
    while (this.usersOf(name).length > 0) {
      const others = this.deps.runningUsers(name).flatMap((user) => (user.isTask ? [] : user.name))
      if (others.length > 0)
        throw conflict(`container ${others.join(', ')} still uses the outdated volume ${name}: stop it`)
      await delay(this.deps.clock, 5 * stopPollMs, signal)
    }
  }

  private async revoke(moveId: string): Promise<void> {
    const offer = this.offers.get(moveId)
    this.offers.delete(moveId)
    offer?.revoked.abort()
    await offer?.passes[Symbol.asyncDispose]()
  }

  private async end(moveId: string, state: MoveState, names: string[]): Promise<void> {
    for (const name of names) await this.deps.volumes.unlock(name, moveId)
    await this.save(moveId, state, names)
    // An offer may have arrived meanwhile.
    await this.revoke(moveId)
  }

  private save(moveId: string, state: MoveState, volumes: string[]): Promise<void> {
    const { records, clock } = this.deps
    const record = { ...records.get(moveId), state, volumes, changedMs: clock.nowMs() }
    return state === 'setAside' ? records.put(moveId, record) : records.putOrRemember(moveId, record)
  }

  private checkMovable(name: string): void {
    const { volumes } = this.deps
    if (!volumes.has(name)) throw notFound(`the source has no volume ${name}`)
    if (!volumes.isPlainFolder(name))
      throw invalid(`volume ${name} is a mount or belongs to a plugin: only plain local volumes can be moved`)
    const others = this.deps.runningUsers(name).flatMap((user) => (user.isTask ? [] : user.name))
    if (others.length > 0) throw inUse(name, others)
  }

  /** Whether nothing can write to the volume until the move ends. */
  private isQuiet(moveId: string, name: string): boolean {
    return this.deps.volumes.lockOf(name)?.owner === moveId && this.usersOf(name).length === 0
  }

  private usersOf(name: string): string[] {
    const running = this.deps.runningUsers(name).map((user) => user.name)
    return running.length > 0 ? running : this.deps.volumes.holdersOf(name)
  }
}

function inUse(name: string, containers: readonly string[]): Error {
  return conflict(`volume ${name} is in use by container ${containers.join(', ')}: stop it, and move the volume again`)
}
