/*
 * A chain is a whole backup of some sources, its base, and the increments that follow it. The watches of the base go on, so
 * an increment is a patch with what the kernel has named since the link before it. Chains are only in memory. Without one,
 * as after a restart or a failed upload, the sources get a new base.
 */
import { statSync } from 'node:fs'
import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { hasClockStepped, settleMs } from '#engine/volume/capture/change-tracker.js'
import { findChangeSince } from '#engine/volume/changed-since.js'
import type { FollowedSource, LiveSource } from '#engine/volume/patch/live-source.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'
import { toResticId } from '#model/backups/increment-id.js'
import type { VolumeBackup } from '#model/data/volume-backup.js'
import { LostPacks } from './lost-packs.js'
import type { ResticRepository } from './repository.js'
import { idsPerCommandMax, type Manifest } from './snapshots.js'
import type { SortedSources } from './stack-sources.js'

/** A restore applies each increment, at about the cost of downloading this much besides. */
const linkCostBytes = 32 * 2 ** 20
/** A chain ends when it costs twice its base, or this much, or has more links than a day has. */
const chainBytesMin = 512 * 2 ** 20
const linksMax = 300
/** The leader asks about each chain at least hourly. */
const idleMaxMs = 26 * 3_600_000

/** A base or an increment, as it was saved in the repository. */
export interface SavedLink {
  backup: VolumeBackup
  manifest: Manifest
  /** restic's id of the snapshot with the base's manifest, or its start. */
  baseManifestId: string
}

export class BackupChain implements Disposable {
  /** By the names of the sources. Empty unless the kernel watches all of them. */
  readonly followed = new Map<string, FollowedSource>()

  constructor(
    readonly newest: SavedLink,
    readonly moment: { timeMs: number; clockOffsetMs: number; roots: string },
    public usedAtMs: number,
  ) {}

  /** The snapshots without which the newest link cannot be restored, as restic finds them. */
  get snapshotIds(): string[] {
    const { backup, manifest, baseManifestId } = this.newest
    const { baseId = backup.ID, links = [] } = manifest.chain ?? {}
    return [baseId, baseManifestId, ...links.map(({ id }) => toResticId(id))]
  }

  get isFull(): boolean {
    const { volumes, chain: { links = [] } = {} } = this.newest.manifest
    const dataBytes = volumes.reduce((sum, { bytes }) => sum + bytes, 0)
    const patchBytes = links.flatMap(({ patches }) => patches).reduce((sum, { bytes }) => sum + bytes, 0)
    const costBytes = patchBytes + links.length * linkCostBytes
    return links.length >= linksMax || costBytes >= Math.max(chainBytesMin, 2 * dataBytes)
  }

  [Symbol.dispose](): void {
    for (const { watch } of this.followed.values()) watch[Symbol.dispose]()
    this.followed.clear()
  }
}

/** The sources that one order saves together, and where. */
export interface ChainKey {
  repository: string
  stack: string
  part: SortedSources
}

/** Keeps the chain of each part of the stacks' data on this node. */
export class BackupChains {
  private readonly chains = new Map<string, BackupChain>()
  private readonly lostPacks: LostPacks

  constructor(
    private readonly deps: { volumes: VolumeStore; clock: Clock; log: Logger; environment: NodeJS.ProcessEnv },
  ) {
    this.lostPacks = new LostPacks(deps.clock)
  }

  /** Call it while the moment is open. The chain takes over the watches of the `live` sources. */
  put(key: ChainKey, link: SavedLink, live: readonly LiveSource[], timeMs: number, clockOffsetMs: number): BackupChain {
    const moment = { timeMs, clockOffsetMs, roots: this.describeRoots(key.part) }
    const chain = new BackupChain(link, moment, this.deps.clock.monotonicMs())
    if (live.length === key.part.names.length + key.part.bound.size)
      for (const source of live) chain.followed.set(source.name, source.follow(timeMs - settleMs))
    this.take(key)?.[Symbol.dispose]()
    this.chains.set(encodeKey(key), chain)
    return chain
  }

  /** The caller owns the chain afterwards. */
  take(key: ChainKey): BackupChain | undefined {
    const chain = this.chains.get(encodeKey(key))
    this.chains.delete(encodeKey(key))
    return chain
  }

  /** Whether one of these snapshots surely has the data as it is now. It does not touch the repository. */
  async isSaved(key: ChainKey, savedIds: readonly string[], signal: AbortSignal): Promise<boolean> {
    const chain = this.find(key)
    if (!chain || !savedIds.includes(chain.newest.backup.ID)) return false
    for (const { watch } of chain.followed.values()) if (await watch.mayHaveChanged()) return false
    const options = { environment: this.deps.environment, signal }
    for (const path of chain.followed.size > 0 ? [] : this.listRoots(key.part))
      if ((await findChangeSince(path, chain.moment.timeMs - settleMs, options)) !== 'unchanged') return false
    return true
  }

  /** The keys whose chains can take another link, which needs the repository to have all earlier ones. Throws if it is away. */
  async listOpen(repository: ResticRepository, keys: readonly ChainKey[]): Promise<ChainKey[]> {
    const open = keys.flatMap((key) => {
      const chain = this.find(key)
      return chain && chain.followed.size > 0 && !chain.isFull ? { key, ids: chain.snapshotIds } : []
    })
    await this.lostPacks.dropIfDue(repository)
    const wanted = open.flatMap(({ ids }) => ids)
    const present = await listPresent(repository, wanted)
    const whole: ChainKey[] = []
    for (const { key, ids } of open) {
      if (ids.every((id) => present.has(id)) && !(await this.lostPacks.haveBroken(repository, encodeKey(key), ids)))
        whole.push(key)
      else this.deps.log.warn('the repository has lost data of a backup, so the next is whole', { stack: key.stack })
    }
    return whole
  }

  /** Ends the chains that no backup will continue. */
  sweep(): void {
    for (const [key, chain] of this.chains) {
      if (this.isUsable(chain)) continue
      chain[Symbol.dispose]()
      this.chains.delete(key)
    }
  }

  private find(key: ChainKey): BackupChain | undefined {
    const chain = this.chains.get(encodeKey(key))
    if (!chain || !this.isUsable(chain) || chain.moment.roots !== this.describeRoots(key.part)) return undefined
    chain.usedAtMs = this.deps.clock.monotonicMs()
    return chain
  }

  private isUsable({ followed, moment, usedAtMs }: BackupChain): boolean {
    const { clock } = this.deps
    if (clock.monotonicMs() - usedAtMs > idleMaxMs || hasClockStepped(clock, moment.clockOffsetMs)) return false
    return [...followed.values()].every(({ watch }) => watch.isValid())
  }

  private listRoots({ names, bound }: SortedSources): string[] {
    return [
      ...names.map((name) => this.deps.volumes.folder(name)),
      ...[...bound.values()].map(({ folder, only = '' }) => folder + only),
    ]
  }

  /** A restore puts other directories in place, whose files may be old. */
  private describeRoots(part: SortedSources): string {
    const stats = this.listRoots(part).map((path) => statSync(path, { bigint: true, throwIfNoEntry: false }))
    return stats
      .map((stat) => `${stat?.dev}:${stat?.ino}:${stat?.birthtimeNs}`)
      .sort()
      .join()
  }
}

function encodeKey({ repository, stack, part: { names, bound } }: ChainKey): string {
  const paths = [...bound].map(([name, { folder, only, excluded }]) => JSON.stringify([name, folder, only, excluded]))
  return JSON.stringify([repository, stack, [...names, ...paths].sort()])
}

/** Returns the ids whose snapshots restic can read. An id may be shortened. */
async function listPresent(repository: ResticRepository, ids: readonly string[]): Promise<Set<string>> {
  const lengths = [...new Set(ids.map(({ length }) => length))]
  const present = new Set<string>()
  const onJson = (found: unknown): void => {
    for (const { id } of found as { id: string }[]) for (const length of lengths) present.add(id.slice(0, length))
  }
  for (let at = 0; at < ids.length; at += idsPerCommandMax) {
    const some = ids.slice(at, at + idsPerCommandMax)
    const end = await repository.attemptFirst(['snapshots', '--json', '--no-lock', ...some], { onJson })
    if (end.code !== 0) throw repository.explain('list the backups', end)
  }
  return present
}
