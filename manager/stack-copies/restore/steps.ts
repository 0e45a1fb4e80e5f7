import { anySignal } from '#base/abort.js'
import { conflict, errorCodeOf, kindOf, messageOf, StatusError, unavailable } from '#base/errors.js'
import type { OpenCatalog } from '#model/backups/backup-catalog.js'
import type { BackupJobKind, JobCall, OrderOf, ResultOf } from '#model/backups/backup-jobs.js'
import type { BackupPlace } from '#model/backups/backup-place.js'
import { parseHeld } from '#model/backups/kept-set.js'
import { isFromSnapshot, policyOf } from '#model/backups/restore-kind.js'
import type { SavedImage, StackDescription } from '#model/backups/stack-backup.js'
import { isOfLayers, withFailure, type RestorePart, type StackRestore } from '#model/backups/stack-restore.js'
import { snapshotKeptForMs } from '#model/backups/stack-snapshot.js'
import type { RepositoryAccess } from '#model/data/volume-backup.js'
import { nodeName } from '#model/node.js'
import { canAnswer } from '#model/questions/question.js'
import { directoryNameOf } from '#model/backups/directory-name.js'
import type { ChangeDeps } from '../../control/deps.js'
import { changeBytesMax } from '../../stacks/record.js'
import type { WriteTx } from '../../store/store.js'
import { rightsOf } from '../../users/rules/rights.js'
import { joinStacks } from '../rules/copy/join-stacks.js'
import { describeFoundData } from '../rules/found-data.js'
import { findFinalLayers } from '../rules/left-layers.js'
import { loadSavedImages } from '../rules/load-images.js'
import { runBackupJob } from '../rules/node-jobs.js'
import { supplyReadPaths } from '../rules/read-paths.js'
import { findRecovery, withNewerData } from '../rules/recovery.js'
import { outdateStandbyCopies } from '../rules/standby-moments.js'
import { listContents, placeNameOf } from './contents.js'
import { findFiles } from './find-files.js'
import { findSnapshotOf, getKeptSnapshot, listKeptOrigins } from './from-snapshot.js'
import { isPath } from './homes.js'
import { listLayerTargets } from './layers.js'
import { leaveLostNode } from './lost-node.js'
import { checkStandaloneUsers, choosePlace, findRestoreWait } from './obstacles.js'
import { planRestore } from './plan.js'
import { findReplacedSnapshot, recordReplaced } from './replaced-data.js'
import { saveStayingData } from './staying-data.js'
import { writeRestore } from './write-restore.js'

export interface RestoreDeps extends ChangeDeps {
  openCatalog?: OpenCatalog | undefined
}

const progressPeriodMs = 2_000

/** The work of a restore that involves nodes or the repository. It can be repeated from any point. */
export class RestoreSteps {
  private description: Promise<StackDescription> | undefined

  constructor(
    private readonly deps: RestoreDeps,
    private restore: StackRestore,
    private readonly signal: AbortSignal,
  ) {}

  /** Plans, brings the data and images to the nodes, and replaces the services unless that has to wait. */
  async prepare(): Promise<void> {
    const description = await this.readDescription()
    if (this.restore.phase === 'planning') {
      const { parts, notes, isSealed } = await planRestore(
        this.deps,
        this.restore,
        await this.withFinalLayers(description),
      )
      if (this.restore.kind === 'recovery') await this.refuseFiles(parts)
      await this.update(() => ({ phase: 'staging', parts, notes, isSealed, backupTimeMs: description.timeMs }))
    }
    if (!isFromSnapshot(this.restore)) await this.loadImages(description.images)
    await this.stageAll()
    await this.supplyPaths(description)
    if (findRestoreWait(this.deps.store.view(), this.restore)) return
    if (!policyOf(this.restore).isThrowaway) await checkStandaloneUsers(this.deps, this.restore.parts, this.signal)
    await saveStayingData(this.deps, this.restore, description, this.signal)
    const planned = await planRestore(this.deps, this.restore, description, this.restore)
    await this.deps.store.update(
      (tx) => this.replaceServices(tx, { ...planned, parts: this.restore.parts }),
      changeBytesMax,
    )
  }

  /** Puts the data in place on all nodes, and then lets the tasks start. */
  async swap(): Promise<void> {
    await this.swapStaged()
    // A node may have lost its staged data. If that cannot be mended, it is at least known what the others have done.
    await this.stageAll()
    await this.swapStaged()
    await this.deps.store.update((tx) =>
      outdateStandbyCopies(
        tx,
        this.write(tx, () => ({ phase: 'starting', isMixed: false })),
      ),
    )
  }

  /** Rejects if the restore has to wait for its lost node. */
  leaveLostNode(): Promise<void> {
    return leaveLostNode(this.deps, this.restore, () => this.readDescription(), this.signal)
  }

  /** The recovery has looked for files before, but a host may have joined since. */
  private async refuseFiles(parts: readonly RestorePart[]): Promise<void> {
    for (const { nodeId, names } of parts.filter((part) => !isOfLayers(part))) {
      const sources = names.map((name) => ({ name, ...(isPath(name) && { path: name }) }))
      const nodes = [this.deps.store.view().get('node', nodeId) ?? []].flat()
      const [found] = await findFiles(this.deps, this.restore.stack, sources, nodes, this.signal)
      if (found) throw conflict(describeFoundData(found))
    }
  }

  private async swapStaged(): Promise<void> {
    const nodeIds = this.listNodeIds('staged').filter((nodeId) => !this.listNodeIds('planned').includes(nodeId))
    const results = await Promise.allSettled(nodeIds.map((nodeId) => this.swapOn(nodeId)))
    for (const result of results) if (result.status === 'rejected') throw result.reason
  }

  private *replaceServices(tx: WriteTx, restoration: Parameters<typeof writeRestore>[2]) {
    if (findRestoreWait(tx, this.restore)) return
    const { revision } = yield* writeRestore(tx, this.deps, restoration)
    this.write(tx, () => ({ phase: 'stopping', isMixed: true, revision }))
  }

  /** Nodes work side by side, and each on one snapshot at a time. The first failure stops the others. */
  private async stageAll(): Promise<void> {
    const failed = new AbortController()
    using signal = anySignal(this.signal, failed.signal)
    const stageOn = async (nodeId: string): Promise<void> => {
      for (const part of this.restore.parts)
        if (part.nodeId === nodeId && part.state === 'planned') await this.stage(part, signal)
    }
    await Promise.all(
      this.listNodeIds('planned').map((id) => stageOn(id).catch((thrown: unknown) => failed.abort(thrown))),
    )
    failed.signal.throwIfAborted()
  }

  private async stage(part: RestorePart, signal: AbortSignal): Promise<void> {
    const { nodeId, snapshotId, bytes } = part
    const heldAs = part.layers?.[0]?.heldAs
    const { restoreId, isSealed, stack, actor } = this.restore
    const owner = rightsOf(this.deps.store.view(), actor).role === 'admin' ? undefined : stack
    const { groups } = listContents(this.restore, await this.readDescription(), isSealed)
    const targets = groups
      .flatMap((group) => (group.saved.snapshotId === snapshotId ? group.targets : []))
      .filter((target) => !this.restore.only || part.names.includes(placeNameOf(target)))
    const record = (fields: Partial<RestorePart>): Promise<void> =>
      this.update(({ parts }) => ({
        parts: parts.map((one) => (one.snapshotId === snapshotId ? { ...one, ...fields } : one)),
      }))
    const onProgress = this.recordProgress((doneBytes) => record({ stagedBytes: Math.min(bytes, doneBytes) }))
    const order = { restoreId, targets, owner }
    const call = { signal, onProgress }
    if (heldAs !== undefined) {
      const ofLayers = { ...order, targets: listLayerTargets(part, stack) }
      const held = parseHeld(heldAs).kind === 'set' ? undefined : { labels: {}, optedOut: [] }
      const ofNode = { keptId: heldAs, held, consumes: this.restore.consumesSnapshot }
      if (isFromSnapshot(this.restore)) await this.runJob(nodeId, 'stageKept', { ...ofLayers, ...ofNode }, call)
      else await this.runJob(nodeId, 'stage', { ...ofLayers, ...this.access, snapshotId: heldAs }, call)
    } else if (isFromSnapshot(this.restore)) {
      const view = this.deps.store.view()
      for (const origin of listKeptOrigins(view, this.restore, snapshotId, targets))
        await this.runJob(nodeId, 'stageKept', { ...order, consumes: this.restore.consumesSnapshot, ...origin }, call)
    } else await this.runJob(nodeId, 'stage', { ...order, ...this.access, snapshotId }, call)
    await record({ state: 'staged', stagedBytes: bytes })
  }

  private recordProgress(
    record: (doneBytes: number, totalBytes: number) => Promise<void>,
  ): NonNullable<JobCall['onProgress']> {
    const { clock } = this.deps
    let recordedAtMs = clock.monotonicMs()
    return ({ doneBytes, totalBytes = 0 }) => {
      if (!doneBytes || clock.monotonicMs() - recordedAtMs < progressPeriodMs) return
      recordedAtMs = clock.monotonicMs()
      // Progress is only for display, and the write at the end notices a failure of the store.
      record(Math.round(doneBytes), Math.round(totalBytes)).catch(() => undefined)
    }
  }

  /** Nodes fetch the images from the manager, as they do after a deployment. */
  private async loadImages(images: SavedImage[]): Promise<void> {
    if (images.length === 0) return
    const ready = this.deps.store
      .view()
      .list('node')
      .filter((node) => canAnswer(node))
    const node =
      ready.find(({ managerStatus }) => managerStatus?.leader) ??
      ready.find(({ managerStatus }) => managerStatus) ??
      ready[0]
    if (!node) throw unavailable('no node is ready to load the images')
    const isTest = policyOf(this.restore).isThrowaway
    let hasProgress = this.restore.imageProgress !== undefined
    const load = (some: SavedImage[]): Promise<unknown> => {
      const names = [...new Set(some.map(({ name }) => name))]
      const onProgress = this.recordProgress((doneBytes, totalBytes) => {
        hasProgress = true
        return this.update(() => ({ imageProgress: { names, doneBytes, totalBytes } }))
      })
      const order = { ...this.access, stack: this.restore.stack, images: some, isTest }
      return this.runJob(node.id, 'loadImages', order, { signal: this.signal, onProgress })
    }
    if (isTest) await load(images)
    else await this.addNotes(await loadSavedImages(images, load, this.signal))
    if (hasProgress) await this.update(() => ({ imageProgress: undefined }))
  }

  /** A deployer's grant to read a path is none to create it. */
  private async supplyPaths({ objects, readOnlyData = [] }: StackDescription): Promise<void> {
    const { deps, restore, signal } = this
    if (readOnlyData.length === 0 || policyOf(restore).isCopy) return
    if (rightsOf(deps.store.view(), restore.actor).role !== 'admin') return
    const supply = { groups: readOnlyData, specs: objects.services, parts: restore.parts }
    await this.addNotes(await supplyReadPaths(deps, this.access, supply, signal))
  }

  private async addNotes(added: readonly string[]): Promise<void> {
    if (added.length > 0) await this.update(({ notes }) => ({ notes: [...new Set([...notes, ...added])] }))
  }

  private async swapOn(nodeId: string): Promise<void> {
    const withState = (parts: RestorePart[], state: RestorePart['state']): RestorePart[] =>
      parts.map((part) => (part.nodeId === nodeId && part.state === 'staged' ? { ...part, state } : part))
    try {
      const { restoreId, stack } = this.restore
      // A replaced layer stays on its node when its container is removed.
      const replaces = this.restore.parts.some((part) => part.nodeId === nodeId && !isOfLayers(part))
      const keptId = replaces ? findReplacedSnapshot(this.deps.store.view(), this.restore)?.keptId : undefined
      const keepAs = keptId ? { keptId, stack, keepForMs: snapshotKeptForMs } : undefined
      const answer = await this.runJob(nodeId, 'swap', { restoreId, keepAs })
      if (keptId !== undefined)
        await this.deps.store.update((tx) => recordReplaced(tx, this.restore, nodeId, answer), changeBytesMax)
      const findPath = (name: string): string | undefined =>
        this.restore.parts.flatMap(({ names }) => names).find((one) => isPath(one) && directoryNameOf(one) === name)
      await this.update(({ parts, kept }) => ({
        parts: withState(parts, 'swapped'),
        kept: [
          ...kept,
          ...answer.kept.map(({ name, keptAs }) => ({
            name: findPath(name) ?? name,
            keptAs,
            nodeName: this.nameOf(nodeId),
          })),
        ],
      }))
    } catch (thrown) {
      if (errorCodeOf(thrown) === 'not-staged')
        await this.update(({ parts }) => ({ parts: withState(parts, 'planned') }))
      throw thrown
    }
  }

  private async runJob<Kind extends BackupJobKind>(
    nodeId: string,
    kind: Kind,
    order: OrderOf<Kind>,
    call: JobCall = { signal: this.signal },
  ): Promise<ResultOf<Kind>> {
    try {
      return await runBackupJob(this.deps, nodeId, kind, order, call)
    } catch (cause) {
      const errorCode = errorCodeOf(cause)
      throw new StatusError(kindOf(cause), `on ${this.nameOf(nodeId)}, ${messageOf(cause)}`, {
        cause,
        ...(errorCode && { errorCode }),
      })
    }
  }

  private nameOf(nodeId: string): string {
    const node = this.deps.store.view().get('node', nodeId)
    return node ? nodeName(node) : nodeId
  }

  private listNodeIds(state: RestorePart['state']): string[] {
    return [...new Set(this.restore.parts.filter((part) => part.state === state).map(({ nodeId }) => nodeId))]
  }

  private get place(): BackupPlace {
    return choosePlace(this.deps.store.view(), this.restore)
  }

  /** Nodes do not get the key of the descriptions. */
  private get access(): RepositoryAccess {
    const { repository, credentials } = this.place
    return { repository, credentials }
  }

  private async withFinalLayers(description: StackDescription): Promise<StackDescription> {
    const snapshot = findSnapshotOf(this.deps.store.view(), this.restore)
    return snapshot ? (await findFinalLayers(this.deps, snapshot)).description : description
  }

  private async readDescription(): Promise<StackDescription> {
    if (isFromSnapshot(this.restore)) return getKeptSnapshot(this.deps.store.view(), this.restore).description
    if (!this.deps.openCatalog) throw new StatusError('unsupported', 'the leader cannot read backups')
    const catalog = this.deps.openCatalog(this.place, this.signal)
    const { backupId, neighbourIds = [] } = this.restore
    const read = (id: string): Promise<StackDescription> => catalog.readStack(id, { mayReuse: true })
    const readAll = async (): Promise<StackDescription> => {
      let joined = await read(backupId)
      for (const id of neighbourIds) joined = joinStacks(joined, await read(id))
      return joined
    }
    const description = await (this.description ??= readAll())
    const recovered = findRecovery(this.deps.store.view())?.stacks.find(({ name }) => name === this.restore.stack)
    return this.restore.kind === 'recovery' ? withNewerData(description, recovered?.newerData ?? []) : description
  }

  private async update(change: (old: StackRestore) => Partial<StackRestore>): Promise<void> {
    this.restore = await this.deps.store.update((tx) => this.write(tx, change))
  }

  private write(tx: WriteTx, change: (old: StackRestore) => Partial<StackRestore>): StackRestore {
    const { id, restoreId, phase } = this.restore
    const old = tx.get('stackRestore', id)
    if (old?.restoreId !== restoreId || old.phase !== phase) throw conflict('the restore has ended meanwhile')
    const fields = change(old)
    const base = fields.phase ? { ...withFailure(old, undefined), changedAtMs: this.deps.clock.nowMs() } : old
    const next = { ...base, ...fields }
    tx.update('stackRestore', next)
    return next
  }
}
