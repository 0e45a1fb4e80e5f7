/*
 * The writable layers of this node's containers as data. The layer of a task outlives its container as a kept set, and a
 * restored one waits in such a set for its replica. Outside stacks, which alone have moments, a layer is in the bin.
 * So is that of a run, which no successor takes. A rename leads in and out.
 */
import { realpath, stat } from 'node:fs/promises'
import { dirname } from 'node:path'
import type { Clock } from '#base/clock.js'
import { StatusError } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { Container } from '#engine/containers/container.js'
import type { EngineContext, LayerKeeper } from '#engine/containers/context.js'
import { findScaffold, hasWrittenFiles } from '#engine/containers/files/written-files.js'
import {
  sumBytes,
  type KeptRecord,
  type KeptSource,
  type LayerOrigin,
  type Scaffold,
} from '#engine/volume/kept/kept-record.js'
import type { KeptStore } from '#engine/volume/kept/kept-store.js'
import { moveTree } from '#engine/volume/move-tree.js'
import { quickInodesMax, surveySmallTree, surveyTree, type TreeTotals } from '#engine/volume/tree-size.js'
import {
  layerNameOf,
  layerSetIdOf,
  leftLayersMax,
  volumeNameOfLayer,
  type LeftLayer,
} from '#model/backups/layer-source.js'
import { removalKeptForMs, snapshotKeptForMs } from '#model/backups/stack-snapshot.js'
import { removedIdOf } from '#model/data/removed-volume.js'
import { defaults } from '#model/defaults.js'
import { isThrowawayName } from '#model/stacks/stack-seal.js'
import { stackLabel } from '#model/stacks/stack.js'
import { syncFolder } from '#sys/atomic-file.js'
import { removeTree } from '#sys/remove-tree.js'
import { TaskLabel } from './container-spec.js'
import { savesBeforeCopy } from './database-saves.js'

interface ContainerLayersDeps extends Pick<EngineContext, 'store' | 'rootfs'> {
  kept: KeptStore
  environment: NodeJS.ProcessEnv
  clock: Clock
  log: Logger
}

interface Survey {
  writtenMs: number
  bytes: number
}

type FoundLayer = ReturnType<typeof describeFound>

const describeFound = (folder: string, scaffold: Scaffold, awaitsSave = false) => ({
  folder,
  mountPaths: scaffold.mountPaths,
  hasFiles: (ignored: readonly string[]): boolean =>
    (awaitsSave && !ignored.includes('/')) || hasWrittenFiles(folder, scaffold, ignored),
})

/** A task that crashes at each start, and hands nothing down, would leave thousands in a day. */
const keptPerReplicaMax = 50
const surveysMax = 2 * leftLayersMax

/** It is also the `Layers` of backups. */
export class ContainerLayers implements LayerKeeper {
  /** No left layer changes. */
  private readonly surveys = new Map<string, Survey>()
  private readonly purged = new WeakSet<Container>()

  constructor(private readonly deps: ContainerLayersDeps) {}

  /** The containers of a purged stack may still be stopping. They then leave nothing. */
  purgeStack(stack: string): void {
    for (const container of this.deps.store.all()) if (stackOf(container) === stack) this.purged.add(container)
  }

  find(containerId: string): FoundLayer | undefined {
    const { store, rootfs } = this.deps
    const holder = store.byExactId(rootfs.findHolder(containerId) ?? '')
    return this.findKept(containerId) ?? (holder && this.findOf(holder))
  }

  findFolder(containerId: string): string | undefined {
    const { kept } = this.deps
    const set = this.findSet(containerId) ?? kept.find(removedIdOf(containerId))
    return set?.sources[0] && kept.contentOf(set.id, set.sources[0])
  }

  requireLeft(containerId: string): string {
    const found = this.findLeft(containerId)
    if (found?.hasFiles([])) return found.folder
    throw new StatusError('notFound', 'this node no longer keeps the files of that replica', { errorCode: 'not-kept' })
  }

  /** See the job `listLeftLayers`. */
  async listLeft(
    stack: string,
    optedOut: Readonly<Record<string, string[]>>,
    signal: AbortSignal,
  ): Promise<LeftLayer[]> {
    const { store, kept, clock } = this.deps
    const named = new Map(Object.entries(optedOut))
    // The name of a service may have been that of another stack's service before.
    const isWanted = (owner: string, { service }: LayerOrigin): boolean =>
      owner === stack || (owner === '' && named.has(service))
    const ofContainers = store.all().flatMap((container) => {
      const origin = container.isOver ? describeOrigin(container) : undefined
      return origin && isWanted(stackOf(container), origin) ? { ...origin, bytes: 0, expiresAtMs: undefined } : []
    })
    const ofSets = kept.list().flatMap(({ layer, sources, expiresAtMs, stack: owner }) => {
      return layer && isWanted(owner, layer) ? { ...layer, bytes: sumBytes(sources), expiresAtMs } : []
    })
    const left = [...new Map([...ofContainers, ...ofSets].map((one) => [one.containerId, one])).values()]
      .filter(({ containerId, service }) => this.findLeft(containerId)?.hasFiles(named.get(service) ?? []))
      .sort((a, b) => b.endedMs - a.endedMs)
      .slice(0, leftLayersMax)
    const surveyed = []
    for (const one of left) surveyed.push({ ...one, survey: await this.survey(one, signal) })
    const nowMs = clock.nowMs()
    return surveyed.map(({ containerId, service, slot, image, endedMs, bytes, expiresAtMs, survey }) => ({
      containerId,
      service,
      slot,
      image,
      ageMs: Math.max(0, nowMs - endedMs),
      writtenAgeMs: Math.max(0, nowMs - survey.writtenMs),
      bytes: bytes || survey.bytes,
      leftMs: expiresAtMs && Math.max(0, expiresAtMs - nowMs),
    }))
  }

  /** Never rejects, because a removal has to work on a full disk too. */
  async keep(container: Container, cachePaths: readonly string[], runOf?: string): Promise<void> {
    const { rootfs, log } = this.deps
    try {
      const [layer, found, stack] = [describeOrigin(container), this.findOf(container), stackOf(container)]
      if (!found || isThrowawayName(stack) || this.purged.has(container) || this.findKept(container.id)) return
      if (!found.hasFiles(cachePaths)) return
      if (runOf !== undefined) return await this.keepRun(container, runOf, [...found.mountPaths, ...cachePaths])
      if (!layer) return await this.moveToBin(container, container.record.name, found.mountPaths)
      const upper = await rootfs.release(container.id)
      for (const path of cachePaths) await removeWithin(upper, path)
      const name = layerNameOf(`${layer.service}.${layer.slot}`)
      if (stack) await this.add({ id: layerSetIdOf(container.id), stack, layer }, name, upper)
      else await this.add({ id: removedIdOf(container.id), stack, layer }, volumeNameOfLayer(name), upper)
      await this.dropSurplus(layer)
    } catch (err) {
      log.warn('cannot keep the files of a removed container', { container: container.name, err })
    }
  }

  provide({ filesFrom, stack }: { filesFrom: string; stack: string }, name: string, folder: string): Promise<void> {
    return this.add({ id: layerSetIdOf(filesFrom), stack }, name, folder)
  }

  async give(filesFrom: string, { id, record }: Container): Promise<boolean> {
    const { kept, rootfs, environment } = this.deps
    const set = this.findSet(filesFrom)
    const source = set?.sources[0]
    if (!set || !source || (set.layer && set.layer.chainId !== record.chainId)) return false
    {
      using _held = kept.hold(set.id)
      await rootfs.adopt(id, filesFrom, async (upper) => {
        await moveTree(kept.contentOf(set.id, source), upper, environment)
        await syncFolder(dirname(upper))
      })
    }
    if (!kept.isHeld(set.id)) await kept.drop(set.id)
    return true
  }

  /** A layer that is too large for a quick walk, or has just been renamed, may have been written until its end. */
  private async survey({ containerId, startedMs, endedMs }: LayerOrigin, signal: AbortSignal): Promise<Survey> {
    const key = `${containerId} ${endedMs}`
    const known = this.surveys.get(key)
    if (known) return known
    let writtenMs = startedMs
    const isEnough = ({ size }: TreeTotals): boolean => size.inodes >= quickInodesMax
    const onFile = (_size: number, _diskBytes: number, changedMs: number): void =>
      void (writtenMs = Math.max(writtenMs, changedMs))
    const folder = this.findLeft(containerId)?.folder
    const totals =
      folder && (await surveyTree(folder, this.deps.environment, signal, { isEnough, onFile }).catch(() => undefined))
    signal.throwIfAborted()
    if (!totals || this.findLeft(containerId)?.folder !== folder) return { writtenMs: endedMs, bytes: 0 }
    const survey = { writtenMs: isEnough(totals) ? endedMs : writtenMs, bytes: totals.apparentBytes }
    for (const old of [...this.surveys.set(key, survey).keys()].slice(0, -surveysMax)) this.surveys.delete(old)
    return survey
  }

  private findLeft(containerId: string): FoundLayer | undefined {
    const container = this.deps.store.byExactId(containerId)
    return this.findKept(containerId) ?? (container?.isOver ? this.findOf(container) : undefined)
  }

  /** Redis may have written nothing for an hour. A copy asks only the writers of its sources to save, so its layer must be one. */
  private findOf({ id, record, isUp }: Container): FoundLayer | undefined {
    const folder = this.deps.rootfs.writable(id)?.upper
    const awaitsSave = isUp && !record.mounts.some(({ readWrite }) => readWrite) && savesBeforeCopy(record)
    return folder === undefined ? undefined : describeFound(folder, findScaffold(record), awaitsSave)
  }

  private findKept(containerId: string): FoundLayer | undefined {
    const { kept } = this.deps
    const { id = '', layer, sources: [source] = [] } = this.findSet(containerId) ?? {}
    return layer && source && describeFound(kept.contentOf(id, source), layer.scaffold)
  }

  private findSet(filesFrom: string): KeptRecord | undefined {
    const { kept } = this.deps
    const inBin = kept.find(removedIdOf(filesFrom))
    return inBin?.layer?.containerId === filesFrom ? inBin : kept.find(layerSetIdOf(filesFrom))
  }

  private async add(owner: Pick<KeptRecord, 'id' | 'stack' | 'layer'>, name: string, folder: string): Promise<void> {
    const timeMs = this.deps.clock.nowMs()
    // A layer that was handed down is older than its last container.
    const bornMs = (await stat(folder)).birthtimeMs || Infinity
    const use = owner.layer && { sinceMs: Math.min(owner.layer.startedMs, bornMs), untilMs: owner.layer.endedMs }
    const source = { name, labels: {}, bytes: 0, ...(use && { use }) }
    const times = { timeMs, expiresAtMs: timeMs + snapshotKeptForMs }
    const set: KeptRecord = { kind: 'replaced', ...owner, ...times, sources: [source] }
    return this.deps.kept.takeFolder(set, source, (content) => moveTree(folder, content, this.deps.environment))
  }

  /** A job may run each minute, so the bin has only as many of its runs as a task history has by default. */
  private async keepRun(container: Container, service: string, leftOut: readonly string[]): Promise<void> {
    const { kept, clock } = this.deps
    const [owner, stack] = [`${service}.run`, stackOf(container)]
    // The ended tasks of a service are removed in any order.
    const timeMs = container.record.state.finishedMs || clock.nowMs()
    await this.moveToBin(container, owner, leftOut, { stack, timeMs, isRun: true })
    const name = volumeNameOfLayer(layerNameOf(owner))
    const runs = kept.listAll().filter((set) => set.isRun && set.stack === stack && set.sources[0]?.name === name)
    for (const { id } of runs.slice(0, -defaults.taskHistoryRetentionLimit)) if (!kept.isHeld(id)) await kept.drop(id)
  }

  /** No successor asks for these files, so they come back as a volume of their own. */
  private async moveToBin(
    { id, record, isTemporary }: Container,
    owner: string,
    leftOut: readonly string[],
    ofRun?: Pick<KeptRecord, 'stack' | 'timeMs' | 'isRun'>,
  ): Promise<void> {
    const { kept, rootfs, environment, clock } = this.deps
    if (!ofRun && (isTemporary || record.hostConfig.AutoRemove)) return
    const upper = await rootfs.release(id)
    // These include the secrets that Compose has written there.
    for (const path of leftOut) await removeWithin(upper, path)
    const small = await surveySmallTree(upper)
    const source: KeptSource = {
      name: volumeNameOfLayer(layerNameOf(owner)),
      labels: {},
      bytes: small?.apparentBytes ?? 0,
      ...(small && { size: small.size }),
      use: { sinceMs: record.createdMs, untilMs: record.state.finishedMs || record.createdMs },
    }
    const timeMs = clock.nowMs()
    const times = { timeMs, expiresAtMs: timeMs + removalKeptForMs }
    const set: KeptRecord = { id: removedIdOf(id), kind: 'removed', stack: '', ...times, ...ofRun, sources: [source] }
    await kept.takeFolder(set, source, (content) => moveTree(upper, content, environment))
  }

  /** The layer that was in use for the shortest time most likely has least. */
  private async dropSurplus({ service, slot }: LayerOrigin): Promise<void> {
    const { kept } = this.deps
    const longestFirst = kept
      .listAll()
      .flatMap(({ id, layer, sources: [source] }) =>
        layer?.service === service && layer.slot === slot
          ? { id, ranMs: layer.endedMs - (source?.use?.sinceMs ?? layer.startedMs) }
          : [],
      )
      .sort((a, b) => b.ranMs - a.ranMs)
    for (const { id } of longestFirst.slice(keptPerReplicaMax)) if (!kept.isHeld(id)) await kept.drop(id)
  }
}

const stackOf = ({ record }: Container): string => record.config.Labels?.[stackLabel] ?? ''

/** Undefined unless the container is a task's. */
function describeOrigin({ id, record }: Container): LayerOrigin | undefined {
  const { [TaskLabel.serviceName]: service, [TaskLabel.taskName]: task = '' } = record.config.Labels ?? {}
  if (!service) return undefined
  const { startedMs, finishedMs } = record.state
  return {
    containerId: id,
    service,
    slot: Number(/^\.(\d{1,9})\./.exec(task.slice(service.length))?.[1] ?? 0),
    image: record.imageRef,
    chainId: record.chainId,
    scaffold: findScaffold(record),
    startedMs: startedMs || record.createdMs,
    endedMs: finishedMs || record.createdMs,
  }
}

/** A link that the container has left must not lead the removal out of its layer. */
async function removeWithin(upper: string, path: string): Promise<void> {
  const inside = (await realpath(upper)) + path
  if ((await realpath(dirname(inside)).catch(() => undefined)) === dirname(inside)) await removeTree(inside)
}
