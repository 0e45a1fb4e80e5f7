/* Brings the loose data of the lost hosts to the new manager. It replaces nothing: what finds its place taken comes back beside it. */
import { boundedMessageOf } from '#base/bounded-text.js'
import { groupBy } from '#base/group.js'
import { unavailable } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
import { asSentence } from '#base/sentence.js'
import { joinWords } from '#base/words.js'
import type { BackupCatalog } from '#model/backups/backup-catalog.js'
import type { RestoreTarget } from '#model/backups/backup-jobs.js'
import { isDirectoryName } from '#model/backups/directory-name.js'
import { isLayerSource, showSource } from '#model/backups/layer-source.js'
import { describeLooseGaps, type LooseBackup, type LooseGroup } from '#model/backups/loose-data.js'
import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import { listAllGroups, type SavedGroup, type SavedSource } from '#model/backups/stack-backup.js'
import type { LooseRecovery, StackRecoveryReport } from '#model/backups/swarm-recovery.js'
import { isWithin } from '#model/data/directory-move.js'
import type { InventoryItem } from '#model/data/inventory.js'
import { cleanPath } from '#model/data/task-data.js'
import { backupSeriesLabel, type RepositoryAccess } from '#model/data/volume-backup.js'
import { describeTime } from '#model/monitoring/problem-text.js'
import { nodeName, type Node } from '#model/node.js'
import { ask, canAnswer, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { surveyNodes } from '../../data/rules/inventories.js'
import type { ReadTx, Store, WriteTx } from '../../store/store.js'
import { updatePending } from '../../volume-copies/restore/lost-volumes.js'
import { findLooseBackup } from '../rules/loose-data.js'
import { isPassingFailure, runBackupJob } from '../rules/node-jobs.js'
import { listSavedPaths } from '../rules/read-paths.js'
import { findRecovery, storeRecovery } from '../rules/recovery.js'

type Deps = AskDeps & { store: Store }

export interface LooseRestore {
  target: Node
  access: RepositoryAccess
  catalog: Pick<BackupCatalog, 'readStack'>
}

/** What has become of one group. */
interface Outcome {
  restored: SavedSource[]
  /** Their data is back under other names, or with a stack. */
  elsewhere: SavedSource[]
  notes: string[]
  failures: string[]
}

const sentencesMax = 100
/** The host takes its settings, keys and programs from these. An intruder on a worker could name them to get onto a manager. */
const trustedPaths = /^\/(etc|usr|var\/spool|root\/bin)(\/|$)|^\/(root|home(\/[^/]+)?)$|^\/(root|home\/[^/]+)\/\./

const listPlaces = (sources: readonly SavedSource[]): string => listSome(sources.map(showSource), 8)
const sumBytes = (groups: readonly LooseGroup[]): number =>
  groups.flatMap(({ sources }) => sources).reduce((sum, { bytes }) => sum + bytes, 0)

/** Undefined if there is nothing to restore or to say. */
export function beginLooseRecovery(tx: ReadTx): LooseRecovery | undefined {
  const backup = findLooseBackup(tx)
  const notes = describeGaps(backup)
  if (backup.groups.length + notes.length === 0) return undefined
  return { phase: 'waiting', endedIds: [], notes, failures: [] }
}

/** For the plan of a recovery. */
export function describeLooseBackup(backup: LooseBackup): string[] {
  const saved = [...groupBy(backup.groups, ({ nodeId }) => nodeId).values()].map(
    (groups) => `The backup has ${listPlaces(groups.flatMap(({ sources }) => sources))} of ${groups[0]?.nodeName}.`,
  )
  return [...saved, ...describeGaps(backup)]
}

const describeGaps = (backup: LooseBackup): string[] =>
  describeLooseGaps(backup).map((gap) => `The backup lacks ${gap}.`)

export function reportLooseRecovery(
  tx: ReadTx,
  { phase, endedIds, notes, failures }: LooseRecovery,
): StackRecoveryReport {
  const { groups } = findLooseBackup(tx)
  return {
    Name: wholeSwarm,
    State: phase === 'waiting' ? 'restoring' : failures.length > 0 ? 'blocked' : 'running',
    RestoredBytes: sumBytes(groups.filter(({ snapshotId }) => endedIds.includes(snapshotId))),
    TotalBytes: sumBytes(groups),
    Waits: failures,
    Notes: notes,
  }
}

/** Throws if the new manager does not answer. It then goes on with the group that it had begun. */
export async function restoreLooseData(deps: Deps, restore: LooseRestore, signal: AbortSignal): Promise<void> {
  const ofStacks = await listStackGroups(deps.store.view(), restore.catalog)
  for (;;) {
    const view = deps.store.view()
    const endedIds = findRecovery(view)?.loose?.endedIds ?? []
    // A node that has returned has its data, which is newer.
    const [group] = findLooseBackup(view)
      .groups.filter(({ snapshotId, nodeId }) => !endedIds.includes(snapshotId) && !canAnswer(view.get('node', nodeId)))
      .sort((a, b) => Number(b.isOfManager) - Number(a.isOfManager) || b.timeMs - a.timeMs)
    if (!group) return deps.store.update((tx) => endLooseRecovery(tx, []))
    const outcome = await new GroupRestore(deps, restore, group, ofStacks, signal).run()
    await deps.store.update((tx) => recordOutcome(tx, group, outcome, restore.target))
  }
}

export function endLooseRecovery(tx: WriteTx, failures: readonly string[]): void {
  const recovery = findRecovery(tx)
  if (!recovery?.loose) return
  const { notes, endedIds } = recovery.loose
  const advice = 'Containers are in no backup. Start them and the Compose projects as before, and they find their data.'
  const all = {
    notes: endedIds.length > 0 ? [...notes, advice] : notes,
    failures: [...recovery.loose.failures, ...failures],
  }
  storeRecovery(tx, { ...recovery, loose: { ...recovery.loose, ...all, phase: 'ended' } })
}

/** The data that the recovery restores for stacks and services. A stack's backup may be newer than the state. */
async function listStackGroups(tx: ReadTx, catalog: LooseRestore['catalog']): Promise<SavedGroup[]> {
  const swarm = tx.get('stackBackup', wholeSwarm)
  const groups = listAllGroups(swarm?.pending ?? swarm?.last)
  for (const { name, backupId } of findRecovery(tx)?.stacks ?? []) {
    const last = tx.get('stackBackup', name)?.last
    const isNewer = backupId !== '' && backupId !== last?.id
    // The recovery of the stack reports a backup that cannot be read.
    groups.push(...listAllGroups(isNewer ? await catalog.readStack(backupId).catch(() => last) : last))
  }
  return groups
}

/** What is back counts as the new node's from now on, so that later backups do not keep it for the lost one. */
function recordOutcome(tx: WriteTx, group: LooseGroup, outcome: Outcome, target: Node): void {
  const [record, recovery] = [tx.get('stackBackup', wholeSwarm), findRecovery(tx)]
  if (!record?.loose || !recovery?.loose) return
  const { restored, elsewhere } = outcome
  const parts = [
    { ...group, sources: group.sources.filter((one) => !restored.includes(one) && !elsewhere.includes(one)) },
    { ...group, sources: restored, nodeId: target.id, nodeName: nodeName(target) },
  ].filter(({ sources }) => sources.length > 0)
  const isMeant = ({ snapshotId, nodeId }: LooseGroup): boolean =>
    snapshotId === group.snapshotId && nodeId === group.nodeId
  const groups = record.loose.groups.flatMap((one) => (isMeant(one) ? parts : one))
  tx.update('stackBackup', { ...record, loose: { ...record.loose, groups } })
  // A service that has had one of the volumes goes on with it here.
  updatePending(tx, { volumes: restored.map(({ name }) => name), sourceId: group.nodeId }, { targetId: target.id })
  const { endedIds, notes, failures } = recovery.loose
  const loose = {
    ...recovery.loose,
    endedIds: [...endedIds, group.snapshotId],
    notes: addSentences(notes, outcome.notes),
    failures: addSentences(failures, outcome.failures),
  }
  storeRecovery(tx, { ...recovery, loose })
}

function addSentences(known: readonly string[], added: readonly string[]): string[] {
  const all = [...known, ...added]
  return all.length > sentencesMax
    ? [...all.slice(0, sentencesMax), 'There is more of this kind. See "skep volume ls".']
    : all
}

class GroupRestore {
  private readonly outcome: Outcome = { restored: [], elsewhere: [], notes: [], failures: [] }
  private readonly others: readonly Pick<SavedGroup, 'nodeId' | 'sources'>[]

  constructor(
    private readonly deps: Deps,
    private readonly restore: LooseRestore,
    private readonly group: LooseGroup,
    private readonly ofStacks: readonly SavedGroup[],
    private readonly signal: AbortSignal,
  ) {
    const isBack = ({ nodeId }: LooseGroup): boolean => nodeId === restore.target.id
    this.others = [...ofStacks, ...findLooseBackup(deps.store.view()).groups.filter(isBack)]
  }

  async run(): Promise<Outcome> {
    const { group, outcome, restore } = this
    const [node] = await surveyNodes(this.deps, [restore.target], { measures: true }, this.signal)
    if (!node || node.gap) throw unavailable(`${nodeName(restore.target)} ${node?.gap?.reason}`)
    const present = new Map(node.items.map((item) => [item.name, item]))
    const byWay = groupBy(group.sources, (source) => this.chooseWay(source, present.get(source.name)))
    const [volumes = [], beside = [], paths = []] = (['volume', 'beside', 'path'] as const).map((way) => byWay.get(way))
    const kept = byWay.get('present') ?? []
    outcome.elsewhere.push(...(byWay.get('stack') ?? []))
    const aside = beside.map(({ name }) => ({ from: name, to: { name: this.nameBeside(name) }, labels: {} }))
    const targets = [...volumes.map(toTarget), ...aside.filter(({ to }) => !present.has(to.name))]
    if (await this.attempt([...volumes, ...beside], () => this.replace('volumes', targets))) {
      outcome.restored.push(...volumes)
      outcome.elsewhere.push(...beside)
    }
    await this.attempt(paths, async () => void kept.push(...(await this.supply(paths))))
    for (const source of byWay.get('bound-volume') ?? [])
      await this.attempt([source], async () => {
        if (!(await this.restoreBoundVolume(source))) kept.push(source)
      })
    outcome.notes.push(
      ...this.describe(
        beside.filter((one) => outcome.elsewhere.includes(one)),
        kept,
      ),
    )
    outcome.restored.push(...kept.filter(({ path }) => path === undefined))
    return outcome
  }

  private chooseWay(
    source: SavedSource,
    here: InventoryItem | undefined,
  ): 'stack' | 'beside' | 'present' | 'volume' | 'path' | 'bound-volume' {
    const { name, path, series } = source
    const has = ({ sources }: Pick<SavedGroup, 'sources'>): boolean =>
      sources.some((one) => one.name === name || (path !== undefined && one.path === path))
    if (this.ofStacks.some((one) => one.nodeId === this.group.nodeId && has(one))) return 'stack'
    if (isLayerSource(source) || this.others.some(has)) return 'beside'
    if (path !== undefined && !this.group.isOfManager && trustedPaths.test(cleanPath(path))) return 'beside'
    if (path !== undefined && isDirectoryName(name)) return 'path'
    // A node restores into its own volume of that name, wherever that has its data.
    if (path !== undefined) return here && here.device !== path ? 'beside' : 'bound-volume'
    if (here?.labels[backupSeriesLabel] === series) return 'present'
    return here && (here.size?.files !== 0 || here.users.some(({ isRunning }) => isRunning)) ? 'beside' : 'volume'
  }

  private nameBeside(name: string): string {
    const { nodeName: host, nodeId } = this.group
    return `${name.replace(/^[^a-z0-9]+/i, '').slice(0, 150)}.from-${host.replace(/[^\w.-]/g, '_').slice(0, 64)}-${nodeId.slice(0, 4)}`
  }

  /** False after a failure, which must not keep the other data from its restore. */
  private async attempt(sources: readonly SavedSource[], work: () => Promise<void>): Promise<boolean> {
    try {
      if (sources.length > 0) await work()
      return true
    } catch (thrown) {
      this.signal.throwIfAborted()
      if (isPassingFailure(thrown)) throw thrown
      const cause = asSentence(boundedMessageOf(thrown))
      this.outcome.failures.push(
        `${listPlaces(sources)} of ${this.group.nodeName} could not be restored. ${cause} Fix that, and use "skep volume restore".`,
      )
      return false
    }
  }

  private async replace(part: string, targets: RestoreTarget[]): Promise<void> {
    if (targets.length === 0) return
    const { deps, signal } = this
    const { target, access } = this.restore
    const { snapshotId } = this.group
    const restoreId = `loose-${snapshotId.slice(0, 16)}-${part}`
    await runBackupJob(deps, target.id, 'discard', { restoreId }, { signal })
    await runBackupJob(deps, target.id, 'stage', { ...access, restoreId, snapshotId, targets }, { signal })
    await runBackupJob(deps, target.id, 'swap', { restoreId }, { signal })
    await runBackupJob(deps, target.id, 'discard', { restoreId }, { signal })
  }

  /** Returns the paths that have files already. A path inside another one comes from its own backup. */
  private async supply(sources: readonly SavedSource[]): Promise<SavedSource[]> {
    const { deps, signal, group } = this
    const loose = findLooseBackup(deps.store.view()).groups.filter(({ nodeId }) =>
      [group.nodeId, this.restore.target.id].includes(nodeId),
    )
    const written = listSavedPaths([...this.ofStacks, ...loose]).filter((one) =>
      sources.some(({ path = '' }) => isWithin(path, one)),
    )
    const order = {
      ...this.restore.access,
      snapshotId: group.snapshotId,
      sources: sources.map((one) => toTarget(one).to),
      written,
      read: [],
    }
    const { present } = await runBackupJob(deps, this.restore.target.id, 'supply', order, { signal })
    this.outcome.restored.push(...sources.filter((one) => !present.includes(showSource(one))))
    return sources.filter((one) => present.includes(showSource(one)))
  }

  /** A volume with `o=bind` comes back with its directory. False if that has files already. */
  private async restoreBoundVolume(source: SavedSource): Promise<boolean> {
    const [state] = await ask(
      this.deps,
      this.restore.target.id,
      questions.pathStates,
      [showSource(source)],
      this.signal,
    )
    if (state !== 'missing' && state !== 'empty') return false
    await this.replace('bound', [toTarget(source)])
    this.outcome.restored.push(source)
    return true
  }

  private describe(beside: readonly SavedSource[], kept: readonly SavedSource[]): string[] {
    const { nodeName: host, timeMs, anonymous } = this.group
    const { restored } = this.outcome
    const keptVolumes = kept.filter(({ path }) => path === undefined)
    return [
      ...(restored.length > 0 ? [`Restored ${listPlaces(restored)} of ${host}, as of ${describeTime(timeMs)}.`] : []),
      ...anonymous
        .filter(({ name }) => restored.some((one) => one.name === name))
        .map(
          ({ name, container, target }) =>
            `${container} had the anonymous volume ${name} at ${target}. Mount it by that name.`,
        ),
      ...beside.map((one) =>
        isLayerSource(one)
          ? `The volume ${this.nameBeside(one.name)} has ${showSource(one)} from outside its volumes.`
          : `${showSource(one)} of ${host} could not take its place here, and is back as the volume ${this.nameBeside(one.name)}.`,
      ),
      ...(keptVolumes.length > 0 ? [`This host has ${listPlaces(keptVolumes)} already, and keeps that data.`] : []),
      ...kept.flatMap(({ path }) =>
        path === undefined
          ? []
          : `${path} has files already, and keeps them. To get those of the backup, run "skep volume restore ${joinWords([path])} --id ${this.group.snapshotId.slice(0, 8)} --as NAME".`,
      ),
    ]
  }
}

function toTarget({ name, path }: SavedSource): RestoreTarget {
  return { from: name, to: { name, ...(path !== undefined && { path }) } }
}
