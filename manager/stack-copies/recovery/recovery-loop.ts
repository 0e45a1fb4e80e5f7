import { must } from '#base/assert.js'
import { backoffMs } from '#base/backoff.js'
import { boundText, boundedMessageOf } from '#base/bounded-text.js'
import { delay } from '#base/clock.js'
import { asSentence } from '#base/sentence.js'
import type { OpenCatalog } from '#model/backups/backup-catalog.js'
import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import type { DataSource } from '#model/backups/stack-backup.js'
import type { FoundData, RecoveredStack } from '#model/backups/swarm-recovery.js'
import { NodeState, type Node } from '#model/node.js'
import type { AskDeps } from '#model/questions/question.js'
import { describeShortfalls, noBackupNote } from './backup-notes.js'
import { endLooseRecovery, restoreLooseData } from './loose-data.js'
import { describeAbsentHosts, findKeptSources, findLiveHome, listReturnedIds } from './newer-copies.js'
import { restoreLayersOutsideStacks } from './outside-layers.js'
import { listSourcesOutsideStacks, restoreDataOutsideStacks } from './outside-stacks.js'
import { advanceRecovery, compareAgain, endWaiting } from './transitions.js'
import { compareUnrecorded } from './unrecorded-data.js'
import { provideForServices, type SavedForServices } from './unrestored-services.js'
import type { Jobs } from '../../store/loop-jobs.js'
import type { Loop } from '../../store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'
import { findFiles } from '../restore/find-files.js'
import { listFoundData } from '../rules/found-data.js'
import { findBackupPlace } from '../rules/place.js'
import { findRecovery, isRecoveryPaused, withNewerData } from '../rules/recovery.js'

export interface RecoveryLoopDeps extends LoopDeps, AskDeps {
  openCatalog: OpenCatalog
}

const attemptsMax = 4
const lookAgainMs = 3_000

interface Job {
  stack: RecoveredStack
  managerId: string
}

/**
 * Brings back the stacks of a swarm that was restored with its recovery file. Each is restored from its newest backup,
 * whatever the swarm's state says about it, so that its code matches its data.
 */
class RecoveryLoop implements LoopHandler {
  readonly name = 'swarm recovery'
  /** By the name of the stack. */
  private readonly jobs: Jobs<Job>
  /** The job is the node that gets the data. */
  private readonly looseJobs: Jobs<Node>
  private isDue = false

  constructor(
    private readonly deps: RecoveryLoopDeps,
    loop: Loop,
  ) {
    this.jobs = loop.jobs({
      atOnce: 2,
      run: async (job, signal) =>
        job.stack.phase === 'waiting'
          ? this.record(job, await this.examineStack(job, signal))
          : this.checkFoundData(job.stack, signal),
      onFailure: (job, thrown) => this.record(job, this.judgeFailure(job, thrown)),
      pauseMs: (failures) => 1_000 + backoffMs(deps.rng, 2_000, 30_000, failures),
      onEnd: () => (this.isDue = true),
    })
    this.looseJobs = loop.jobs({
      run: (target, signal) => {
        const place = must(findBackupPlace(deps.store.view()), 'a recovered swarm has a place for backups')
        const access = { repository: place.repository, credentials: place.credentials }
        return restoreLooseData(deps, { target, access, catalog: deps.openCatalog(place, signal) }, signal)
      },
      onFailure: async (_, thrown) => {
        if (this.looseJobs.failuresOf(wholeSwarm) < attemptsMax) return
        const cause = asSentence(boundedMessageOf(thrown))
        const failure = `Not all of it could be restored. ${cause} Fix that, and use "skep volume restore".`
        await deps.store.update((tx) => endLooseRecovery(tx, [failure]))
      },
      pauseMs: (failures) => 1_000 + backoffMs(deps.rng, 2_000, 30_000, failures),
      onEnd: () => (this.isDue = true),
    })
  }

  reset(): void {
    this.isDue = true
  }

  observe({ table }: StoreChange): void {
    this.isDue ||= table !== 'task'
  }

  async run(): Promise<void> {
    const { store } = this.deps
    if (!this.isDue) return
    this.isDue = false
    const before = findRecovery(store.view())
    const areStacksBack = before?.lostData.length === 0 && before.stacks.every(({ phase }) => phase === 'back')
    if (!before || (areStacksBack && before.loose?.phase !== 'waiting')) return
    await store.update((tx) => advanceRecovery(tx, this.deps))
    const view = store.view()
    const recovery = findRecovery(view)
    const ready = view.managers().filter(({ status }) => status.state === NodeState.ready)
    const manager = ready.find(({ id }) => id === recovery?.nodeId) ?? ready[0]
    if (!recovery || !manager || isRecoveryPaused(view, recovery)) return
    if (recovery.loose?.phase === 'waiting') this.looseJobs.start(wholeSwarm, manager)
    for (const stack of recovery.stacks)
      if (stack.phase === 'waiting' || listFoundData(stack).length > 0)
        this.jobs.start(stack.name, { stack, managerId: manager.id })
  }

  /** Decides whether the stack is restored. If it stays as the swarm's state has it, this provides what its services need. */
  private async examineStack({ stack, managerId }: Job, signal: AbortSignal): Promise<Partial<RecoveredStack>> {
    const { deps } = this
    const view = deps.store.view()
    const recovery = must(findRecovery(view), 'a recovery is never forgotten')
    const place = must(findBackupPlace(view), 'a recovered swarm has a place for backups')
    const catalog = deps.openCatalog(place, signal)
    const notes: string[] = []
    const swarm = view.get('stackBackup', wholeSwarm)
    let saved: SavedForServices | undefined = stack.name === '' ? (swarm?.pending ?? swarm?.last) : undefined
    const returnedIds = listReturnedIds(view, recovery)
    if (stack.backupId !== '') {
      const stored = await catalog.readStack(stack.backupId)
      const { unrecorded = [] } = await catalog.list()
      const { newerData, doubts, notes: ofNewer } = compareUnrecorded(view, stored, unrecorded, recovery.untilMs)
      const description = withNewerData(stored, newerData)
      const kept = await findKeptSources(deps, description, { ...stack, returnedIds }, signal)
      const { data, timeMs } = description
      // Data that has survived on its nodes matches the newest code that is known.
      const hasSurvived = data.length > 0 && data.every(({ nodeId }) => returnedIds.includes(nodeId))
      if (!hasSurvived && doubts.length > 0) return { phase: 'failed', error: boundText(doubts.join(' ')) }
      if (!hasSurvived || timeMs > recovery.stateTimeMs) {
        const replaced = data.flatMap(({ sources }) => sources).filter(({ name }) => !kept.keptSources.includes(name))
        return {
          phase: 'compared',
          error: '',
          returnedIds,
          newerData,
          foundData: await this.findFiles(stack.name, replaced, signal),
          ...kept,
          notes: [
            ...kept.notes,
            ...ofNewer,
            ...describeAbsentHosts(view, recovery, description, kept.keptSources),
            ...describeShortfalls(description, kept.keptSources),
          ],
        }
      }
      notes.push(...kept.notes)
      saved = description
    } else if (stack.name !== '') notes.push(noBackupNote)
    else if (!stack.hasBegun) {
      const foundData = await this.findFiles('', listSourcesOutsideStacks(view), signal)
      if (foundData.length > 0) return { phase: 'compared', error: '', returnedIds, foundData }
      await this.record({ stack, managerId }, { hasBegun: true, foundData })
    }
    const access = { repository: place.repository, credentials: place.credentials }
    notes.push(...(await provideForServices(deps, { stack: stack.name, saved, managerId, access, catalog }, signal)))
    if (stack.name === '') notes.push(...(await restoreDataOutsideStacks(deps, managerId, access, signal)))
    if (stack.name === '') notes.push(...(await restoreLayersOutsideStacks(deps, managerId, access, signal)))
    return { phase: 'back', error: '', backupId: '', foundData: [], notes }
  }

  /** Any node may be a former one, and so have newer data than the backup. */
  private findFiles(stack: string, sources: readonly DataSource[], signal: AbortSignal): Promise<FoundData[]> {
    return findFiles(this.deps, stack, sources, this.deps.store.view().list('node'), signal)
  }

  /** Notices that the user has removed found files, or has chosen a copy of their volume. */
  private async checkFoundData({ name: stack, foundData }: RecoveredStack, signal: AbortSignal): Promise<void> {
    const { store, clock } = this.deps
    const sources = foundData
      .map(({ name, place }) => ({ name, ...(place !== name && { path: place }) }))
      .filter((source) => stack === '' || !findLiveHome(store.view(), stack, source))
    const left = await this.findFiles(stack, sources, signal)
    if (left.length === foundData.length) await delay(clock, lookAgainMs, signal)
    else await store.update((tx) => compareAgain(tx, stack))
  }

  /** Services without a backup of their stack go on in the end. Those that lack an image or data wait by themselves. */
  private judgeFailure({ stack }: Job, thrown: unknown): Partial<RecoveredStack> {
    const error = boundedMessageOf(thrown)
    if (this.jobs.failuresOf(stack.name) < attemptsMax) return { error }
    if (stack.backupId !== '') return { phase: 'failed', error }
    return { phase: 'back', error: '', notes: [`Images or data could not be restored. ${asSentence(error)}`] }
  }

  private record({ stack }: Job, change: Partial<RecoveredStack>): Promise<void> {
    return this.deps.store.update((tx) => endWaiting(tx, stack.name, change, this.deps.clock.nowMs()))
  }
}

/** Start it while leading. */
export function recoveryLoop(deps: RecoveryLoopDeps): StoreLoop {
  return new StoreLoop(deps, RecoveryLoop)
}
