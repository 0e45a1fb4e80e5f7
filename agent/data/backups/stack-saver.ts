import { must } from '#base/assert.js'
import { readClockOffsetMs } from '#engine/volume/capture/change-tracker.js'
import type { LiveReading } from '#engine/volume/patch/live-reading.js'
import type { Moment, VolumeMoments } from '#engine/volume/volume-moments.js'
import type { JobCall, OrderOf, ResultOf, SavePart } from '#model/backups/backup-jobs.js'
import { lossesOf } from '#model/data/volume-loss.js'
import { attemptBackup, type SaveSources } from './backup-attempts.js'
import { BackupChains, type ChainKey } from './backup-chains.js'
import type { SaveDeps } from './backup-run.js'
import type { BoundPathsDeps } from './bound-paths.js'
import { sortPresentSources } from './keep-plan.js'
import { ResticRepository, type RepositoryDeps } from './repository.js'
import { checkRoomForIncrement } from './save-increment.js'
import { SharedMoments } from './shared-moments.js'
import { describeSaved, skipLargeUnasked, sortSources, type SortedSources } from './stack-sources.js'
import type { WriteTurn } from './write-turn.js'

export interface StackSaverDeps extends SaveDeps, RepositoryDeps, BoundPathsDeps {
  moments: Pick<VolumeMoments, 'captureExactly' | 'keepers' | 'saveWriters'>
}

/** What this host knows of a repository, and shares with its other backups. */
export interface KnownRepositories {
  openTurn(repository: ResticRepository, sources: Pick<SortedSources, 'names' | 'bound'>, call: JobCall): WriteTurn
  /** Throws if the repository is missing. Notices if one of the volumes has gone back in time. */
  compare(repository: ResticRepository, names: readonly string[]): Promise<void>
  listHeldIds(repository: ResticRepository, names: readonly string[]): Promise<string[]>
}

type Order = OrderOf<'saveTogether'>
/** The outcome for each part of the order. */
type Outcomes = PromiseSettledResult<ResultOf<'save'>>[]

type Part = SortedSources & { isFollowed: boolean }

/** The outcome for each part of an order, the parts that can be saved, and all their sources. */
interface Examined extends Pick<SortedSources, 'names' | 'bound'> {
  examined: PromiseSettledResult<Part>[]
  parts: Part[]
}

class LateLayerError extends Error {}

const listNames = ({ names, bound }: SortedSources): string[] => [...names, ...bound.keys()]
const savedNothing = ({ skipped }: SortedSources): ResultOf<'save'> => ({
  sources: [],
  skipped,
  pauseMs: 0,
  heldIds: [],
})

/** Backs up this node's data of a stack. All parts of an order are from one moment, and each is a backup of its own. */
export class StackSaver {
  readonly shared: SharedMoments
  private readonly chains: BackupChains

  constructor(
    private readonly deps: StackSaverDeps,
    private readonly repositories: KnownRepositories,
  ) {
    this.shared = new SharedMoments(deps.clock)
    this.chains = new BackupChains(deps)
    deps.moments.keepers.add(this.chains)
  }

  async compare(order: OrderOf<'compareSaved'>, call: JobCall): Promise<ResultOf<'compareSaved'>> {
    const { repository, stack, savedIds } = order
    for (const given of order.parts) {
      const part = await this.examine(order, given, call)
      if (listNames(part).length === 0) continue
      await this.deps.moments.saveWriters(part.names, part.bound, call.signal)
      if (!(await this.chains.isSaved({ repository, stack, part }, savedIds, call.signal))) return { hasChanged: true }
    }
    return { hasChanged: false }
  }

  async save(order: OrderOf<'save'>, call: JobCall): Promise<ResultOf<'save'>> {
    const { outcomes } = await this.saveParts({ ...order, parts: [order] }, call)
    const outcome = must(outcomes[0], 'each part has an outcome')
    if (outcome.status === 'rejected') throw outcome.reason
    return outcome.value
  }

  async saveTogether(order: Order, call: JobCall): Promise<ResultOf<'saveTogether'>> {
    const { outcomes, freezeId } = await this.saveParts(order, call)
    call.signal.throwIfAborted()
    for (const outcome of outcomes)
      if (outcome.status === 'rejected')
        this.deps.log.warn('cannot save a part of a stack with the others', { stack: order.stack, err: outcome.reason })
    return { parts: outcomes.map((one) => (one.status === 'fulfilled' ? { saved: one.value } : {})), freezeId }
  }

  /** A layer that gets its first files during the reading is in the next attempt, which the repository makes short. */
  private async saveParts(order: Order, call: JobCall): Promise<{ outcomes: Outcomes; freezeId: string }> {
    try {
      return await this.attempt(order, call, true)
    } catch (thrown) {
      if (!(thrown instanceof LateLayerError)) throw thrown
      return this.attempt(order, call, false)
    }
  }

  private async attempt(
    order: Order,
    call: JobCall,
    mayRepeat: boolean,
  ): Promise<{ outcomes: Outcomes; freezeId: string }> {
    const { stack, isScheduled, momentId, isIncremental = false } = order
    const repository = await ResticRepository.prepare(this.deps, { ...order, ...call })
    const early = await this.examineAll(order, call)
    using turn = this.repositories.openTurn(repository, early, call)
    const hasWaited = !isIncremental && (await turn.take())
    const { examined, parts, names, bound } = hasWaited ? await this.examineAll(order, call) : early
    const finish = (save: (part: Part) => Promise<ResultOf<'save'>>): Promise<Outcomes> =>
      settleInOrder(examined, (one) => (one.status === 'fulfilled' ? save(one.value) : Promise.reject(one.reason)))
    let freezeId = ''
    if (names.length + bound.size === 0) return { outcomes: await finish(async (part) => savedNothing(part)), freezeId }
    const filled = parts.filter((part) => listNames(part).length > 0)
    const keys = filled.map((part) => ({ repository: order.repository, stack, part }))
    const open = new Set(isIncremental ? await this.chains.listOpen(repository, keys) : [])
    // Increments are small, and must not wait for hours behind the backup of another stack.
    let needsTurn = true
    const takeTurn = async (): Promise<boolean> => needsTurn && turn.take()
    if (open.size < keys.length) await turn.take().then(() => this.repositories.compare(repository, names))
    if (isIncremental) await checkRoomForIncrement(repository)
    const clockOffsetMs = readClockOffsetMs(this.deps.clock)

    const capture = async (reading: LiveReading | string): Promise<Moment> => {
      needsTurn = open.size < keys.length
      await takeTurn()
      call.onProgress?.({ phase: 'capturing' })
      const options = { reading, sparesKept: isIncremental }
      if (momentId === undefined) return this.deps.moments.captureExactly(names, bound, call.signal, options)
      const joined = await this.shared.join(
        momentId,
        {
          capture: (barrier, signal) => this.deps.moments.captureExactly(names, bound, signal, { ...options, barrier }),
          onWaiting: (isWaiting) => {
            // Two stacks on the same two nodes would otherwise each keep one node's turn, and wait for the other's.
            if (isWaiting) turn.leave()
            call.onProgress?.({ phase: 'capturing', ...(isWaiting && { awaitsFreeze: true }) })
          },
        },
        call.signal,
      )
      freezeId = joined.freezeId
      return joined.captured
    }
    const request = {
      ...call,
      subject: stack === '' ? 'data outside stacks' : `the data of stack ${stack}`,
      partOf: stack,
      units: order.units,
      parts: parts.map(listNames),
      paths: new Map(parts.flatMap((part) => [...part.paths])),
      isScheduled,
      mayPatch: order.mayPatch === true,
      sparesKept: isIncremental,
      takeChain: ([first = '']: readonly string[]) => {
        const key = keys.find(({ part }) => listNames(part).includes(first))
        return key && open.delete(key) ? this.chains.take(key) : undefined
      },
    }
    const outcomes = await attemptBackup(this.deps, repository, request, {
      capture,
      finish: async (moment, save) => {
        if (mayRepeat && parts.some(({ idleLayers }) => idleLayers.some((hasFiles) => hasFiles())))
          throw new LateLayerError()
        await takeTurn()
        return finish((part) => {
          const key = part.isFollowed ? keys.find((one) => one.part === part) : undefined
          return this.savePart(repository, part, moment, save, key && { key, clockOffsetMs })
        })
      },
    })
    return { outcomes, freezeId }
  }

  private async examineAll(order: Order, call: JobCall): Promise<Examined> {
    call.onProgress?.({ phase: 'opening' })
    const examined = await settleInOrder(order.parts, (part) => this.examine(order, part, call))
    const parts = examined.flatMap((one) => (one.status === 'fulfilled' ? one.value : []))
    const bound = new Map(parts.flatMap((part) => [...part.bound]))
    return { examined, parts, names: parts.flatMap((part) => part.names), bound }
  }

  private async examine({ repository }: Pick<Order, 'repository'>, part: SavePart, { signal }: JobCall): Promise<Part> {
    const sorted = await (part.mayVanish ? sortPresentSources : sortSources)(this.deps, { ...part, repository })
    const kept = await skipLargeUnasked(sorted, part.unasked ?? [], this.deps.environment, signal)
    return { ...kept, isFollowed: part.isFollowed === true }
  }

  private async savePart(
    repository: ResticRepository,
    part: SortedSources,
    moment: Moment,
    save: SaveSources,
    following: { key: ChainKey; clockOffsetMs: number } | undefined,
  ): Promise<ResultOf<'save'>> {
    const { volumes } = this.deps
    const tooLarge = listNames(part).filter((name) => moment.tooLarge.includes(name))
    const skipped = [...part.skipped, ...tooLarge.map((name) => ({ name, reason: 'too-large' as const }))]
    if (tooLarge.length === listNames(part).length) return { ...savedNothing(part), skipped }
    const { live, chain: continued, ...link } = await save(listNames(part))
    const { backup, manifest } = link
    const chain = following && this.chains.put(following.key, link, live, moment.timeMs, following.clockOffsetMs)
    const place = continued ? 'increment' : chain?.followed.size ? 'base' : undefined
    const sources = manifest.volumes.map((volume) => ({
      ...describeSaved(volume),
      ...(volumes.has(volume.name) && lossesOf(volumes.labelsOf(volume.name)).length > 0 && { hasLostContent: true }),
    }))
    const heldIds = await this.repositories.listHeldIds(repository, part.names)
    return { backup, sources, skipped, pauseMs: moment.pauseMs, heldIds, ...(place && { inChain: place }) }
  }
}

/** One failure does not keep the later items from their turn. */
async function settleInOrder<Item, Result>(
  items: readonly Item[],
  work: (item: Item) => Promise<Result>,
): Promise<PromiseSettledResult<Result>[]> {
  const results: PromiseSettledResult<Result>[] = []
  for (const item of items) results.push(...(await Promise.allSettled([work(item)])))
  return results
}
