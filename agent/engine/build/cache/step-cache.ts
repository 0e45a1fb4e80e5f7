import { isDeepStrictEqual } from 'node:util'
import type { ImageConfig } from '#model/engine-api/image.js'
import type { Digest } from '../../image/descriptor.js'
import { makeImage } from '../../image/image-make.js'
import type { ImageLayer, ImageRecord } from '../../image/image-record.js'
import { topChain, type ImageStore } from '../../image/image-store.js'
import type { HistoryEntry } from '../../image/manifest.js'
import type { BuildArgs } from '../dockerfile/build-args.js'
import { recordKey } from './cache-config.js'
import type { RemoteCaches } from './remote-caches.js'
import { buildKitComment, historyEntry, keyOf, stepKey, type Step } from './step-line.js'
import { lacksArchives } from './unpacked-steps.js'

/** A step's image is added right after its time was taken. */
const stepMaxMs = 60_000

/** Finds images of earlier builds by their steps. */
export class StepCache {
  constructor(
    private readonly store: ImageStore,
    /**
     * Images whose history counts (`--cache-from`). If any are given, even missing ones, local images do not count, as
     * in Docker. Undefined if none are given.
     */
    private readonly sources: readonly ImageRecord[] | undefined,
    /** Images whose history counts besides local ones. */
    private readonly besides: readonly ImageRecord[] = [],
    /** Knows the time that the build's images say they were made at. By default, the time of the step. */
    private readonly args: Pick<BuildArgs, 'epochMs'> = { epochMs: undefined },
    /** Caches that other builds wrote. */
    private readonly remote?: Pick<RemoteCaches, 'restore'>,
  ) {}

  /** The result of the step. Undefined if it is not cached. */
  async find(step: Step, signal: AbortSignal): Promise<ImageRecord | undefined> {
    if (this.sources) return this.restoreStep(step, this.sources, signal)
    const present = this.findLocalMatches(step)
    const [newest] = present
    if (!newest)
      return (
        (await this.restoreStep(step, [...this.besides, ...this.findMatchesByKey(step)], signal)) ??
        this.downloadStep(step, signal)
      )
    const empty = newest.config.history?.at(-1)?.empty_layer
    return present.find((one) => this.hasTime(one)) ?? this.make(step, empty ? undefined : newest.layers.at(-1), signal)
  }

  /** The image that `find` would return without making one. Undefined if local images do not count. */
  findPresent(step: Step): ImageRecord | undefined {
    return this.sources ? undefined : this.findLocalMatches(step).find((one) => this.hasTime(one))
  }

  /** Whether an image says that it was made when this build would say so. */
  private hasTime({ config, addedAtMs }: ImageRecord): boolean {
    const createdMs = Date.parse(config.created ?? '')
    const { epochMs } = this.args
    if (epochMs !== undefined) return createdMs === epochMs
    // An image of a build with its own time says something else than when it was added.
    return !(Math.abs(createdMs - addedAtMs) > stepMaxMs)
  }

  /** Newest first. */
  private findLocalMatches(step: Step): ImageRecord[] {
    const { parent, config, author } = step
    const { store } = this
    const depth = (parent?.config.history?.length ?? 0) + 1
    // Only images that were made on this host have a parent.
    const candidates = parent
      ? store.childrenOf(parent.id)
      : store.list().filter((record) => record.parent === undefined && record.isBuiltStep)
    const wanted = toPlainJson(config)
    const { created_by: words, comment, 'skep.step': key } = historyEntry(step)
    return candidates
      .filter((one) => {
        const last = one.config.history?.at(-1)
        return (
          one.config.history?.length === depth &&
          last !== undefined &&
          keyOf(last) === key &&
          last.created_by === words &&
          last.comment === comment &&
          one.config.author === author
        )
      })
      .filter(({ packedFrom }) => packedFrom === undefined || !this.isContinued(packedFrom, parent))
      .filter((one) => isDeepStrictEqual(toPlainJson(one.config.config ?? {}), wanted))
      .filter((one) => one.layers.length === 0 || store.snapshots.has(topChain(one) ?? ''))
      .sort((a, b) => b.addedAtMs - a.addedAtMs)
  }

  /** Whether a step that was packed is still there on top of `parent`. Later steps are on top of it, not of its copy. */
  private isContinued(original: Digest, parent: ImageRecord | undefined): boolean {
    const step = this.store.byId(original)
    return step !== undefined && step.parent === parent?.id
  }

  /** Images of the same step whose history has the words of the other builder. */
  private findMatchesByKey(step: Step): ImageRecord[] {
    const { parent, buildKit } = step
    const key = stepKey(step)
    const depth = (parent?.config.history?.length ?? 0) + 1
    return this.store.list().filter((image) => {
      const { history } = image.config
      const last = image.isBuiltStep && history?.length === depth && !lacksArchives(image) ? history.at(-1) : undefined
      return keyOf(last) === key && (last?.comment === buildKitComment) !== buildKit
    })
  }

  /** Uses the layer that a given image has at the same position of its history. */
  private async restoreStep(
    step: Step,
    sources: readonly ImageRecord[],
    signal: AbortSignal,
  ): Promise<ImageRecord | undefined> {
    const { parent } = step
    const key = stepKey(step)
    const history = parent?.config.history ?? []
    const below = parent?.layers ?? []
    for (const source of sources) {
      const lines = source.config.history ?? []
      const line = lines[history.length]
      if (!line || keyOf(line) !== key) continue
      if (!history.every((one, n) => sameStep(one, lines[n]))) continue
      if (!below.every((layer, n) => layer.diffId === source.layers[n]?.diffId)) continue
      // A base image may have layers without a line, so the step's layer is counted from the top.
      const layersFromHere = lines.slice(history.length).filter((one) => !one.empty_layer).length
      if (below.length + layersFromHere !== source.layers.length) continue
      const layer = line.empty_layer ? undefined : source.layers[below.length]
      const layers = below.length + (layer ? 1 : 0)
      const present = this.findLocalMatches(step).find(
        (one) =>
          this.hasTime(one) &&
          one.layers.length === layers &&
          one.layers.at(-1)?.diffId === source.layers[layers - 1]?.diffId,
      )
      if (present) return present
      return this.make(step, layer, signal)
    }
    return undefined
  }

  private async downloadStep(step: Step, signal: AbortSignal): Promise<ImageRecord | undefined> {
    const { parent } = step
    using found = await this.remote?.restore(parent, () => recordKey(parent, stepKey(step)), signal)
    return found && this.make(step, found.layer, signal)
  }

  /** Creates the image of a step from a layer that exists. */
  private make(step: Step, layer: ImageLayer | undefined, signal: AbortSignal): Promise<ImageRecord> {
    const { parent, config, author, platform } = step
    const { epochMs } = this.args
    const image = {
      config: structuredClone(config),
      platform,
      step: historyEntry(step),
      names: [],
      saveLater: true,
      ...(parent && { parent }),
      ...(author !== undefined && { author }),
      ...(layer && { presentLayer: layer }),
      ...(epochMs !== undefined && { createdMs: epochMs }),
    }
    return makeImage(this.store, image, signal)
  }
}

function sameStep(a: HistoryEntry, b: HistoryEntry | undefined): boolean {
  return b !== undefined && keyOf(a) === keyOf(b) && (a.empty_layer ?? false) === (b.empty_layer ?? false)
}

/** As it is after storing it. */
function toPlainJson(config: ImageConfig): unknown {
  return JSON.parse(JSON.stringify(config))
}
