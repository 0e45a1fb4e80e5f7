import { lstatSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { invalid, StatusError } from '#base/errors.js'
import type {
  BuildGraph,
  FileAction,
  FileOwner,
  GraphClient,
  GraphInput,
  GraphStep,
} from '#model/builds/build-graph.js'
import { solveMessageOf } from '#model/builds/dockerfile-error.js'
import { hostPlatform, parsePlatform } from '../../image/descriptor.js'
import { makeImage } from '../../image/image-make.js'
import type { ImageRecord } from '../../image/image-record.js'
import { resolveInRoot } from '../../snapshot/resolve-in-root.js'
import { BuildArgs } from '../dockerfile/build-args.js'
import type { BuildDeps, Emit, RunOptions } from '../build-options.js'
import { ImageSource, type CopySource } from '../copy/copy-source.js'
import { ownerIn, type Owner } from '../copy/owner.js'
import { HeldImages } from '../stages/held-images.js'
import { hostInputs } from '../run/run-command.js'
import { SharedSteps } from '../stages/shared-steps.js'
import { StageBuilder } from '../stages/stage-builder.js'
import { laneOutput, stepEvent } from '../stages/stage-steps.js'
import { StepCache } from '../cache/step-cache.js'
import { historyEntry, type StepLine } from '../cache/step-line.js'
import { commandStep, resultLine, type ResultMount } from './command-step.js'
import { applyChange } from './file-changes.js'

/** The files of an image, or no files. */
type Files = ImageRecord | undefined

/** The most graphs that lead from one to the next. */
const nestingMax = 10
const graphBytesMax = 16 * 1024 * 1024

/** Carries out the steps of a graph that its result needs, each once and independent ones at the same time. */
export class GraphRun {
  private readonly done = new Map<number, Promise<Files[]>>()
  private readonly args: BuildArgs
  private readonly emptiedMounts = new Set<string>()
  private folders = 0
  readonly held: HeldImages

  constructor(
    private readonly deps: BuildDeps,
    private readonly graph: BuildGraph,
    private readonly options: RunOptions,
    private readonly client: GraphClient,
    private readonly folder: string,
    private readonly emit: Emit,
    private readonly signal: AbortSignal,
    private readonly depth = 0,
  ) {
    this.args = new BuildArgs({})
    this.held = new HeldImages(deps.store)
  }

  /** Returns an image with the files of the result. Throws `invalid` if a step fails. */
  async image(): Promise<ImageRecord> {
    try {
      const { result } = this.graph
      const files = result && (await this.files(result))
      return files ?? (await this.emptyImage())
    } finally {
      await Promise.allSettled(this.done.values())
      this.held[Symbol.dispose]()
    }
  }

  private async files({ step, output }: GraphInput): Promise<Files> {
    let running = this.done.get(step)
    if (!running) {
      running = this.run(step)
      // The step that needs it reports the failure.
      running.catch(() => undefined)
      this.done.set(step, running)
    }
    return (await running)[output]
  }

  private async run(index: number): Promise<Files[]> {
    const step = must(this.graph.steps[index], 'a graph has the steps that it refers to')
    const inputs = await Promise.all(step.inputs.map((input) => this.files(input)))
    this.signal.throwIfAborted()
    const emit = laneOutput(this.emit, `${this.depth} ${index}`)
    await emit(stepEvent({ starts: step.name }))
    try {
      const results = await this.executeStep(step, inputs, emit)
      await emit(stepEvent({ ends: true }))
      return results
    } catch (thrown) {
      const error = this.signal.aborted ? 'context canceled' : solveMessageOf(thrown)
      await emit(stepEvent({ ends: true, error })).catch(() => undefined)
      throw thrown
    }
  }

  private async executeStep(step: GraphStep, inputs: readonly Files[], emit: Emit): Promise<Files[]> {
    const { operation } = step
    const { store } = this.deps
    const line = this.lineOf(step, inputs)
    switch (operation.kind) {
      case 'source': {
        const image = store.find(await this.client.source(step, emit, this.signal))
        // An image that is given by its name has passed the gate in the FROM that fetched it.
        const isById = operation.identifier.endsWith(`@${image.id}`) || operation.identifier.startsWith('oci-layout:')
        if (isById) await this.deps.gate.admit({ ref: image.id, id: image.id }, this.signal)
        return [await this.stripConfig(image)]
      }
      case 'passthrough':
        return operation.outputs.map((input) => inputs[input])
      case 'merge': {
        const [first, ...others] = operation.inputs.map((input) => inputs[input])
        let merged = first
        for (const one of others) merged = await this.stackLayers(merged, one, 0, line)
        return [merged]
      }
      case 'diff': {
        const [lower, upper] = [inputs[operation.lower], inputs[operation.upper]]
        const below = lower?.layers ?? []
        if (!below.every(({ diffId }, n) => diffId === upper?.layers[n]?.diffId))
          throw new StatusError(
            'unsupported',
            'a difference can only be made between a file system and another one that is based on it',
          )
        return [await this.stackLayers(undefined, upper, below.length, line)]
      }
      case 'build': {
        if (this.depth >= nestingMax) throw invalid(`more than ${nestingMax} graphs lead from one to the next`)
        await using held = await this.sourceOf(inputs[operation.input]).hold()
        const path = resolveInRoot(held.root, operation.path)
        const stat = lstatSync(path, { throwIfNoEntry: false })
        // A pipe would block the daemon, and a device would be the host's.
        if (!stat?.isFile() || stat.size > graphBytesMax)
          throw invalid(`${operation.path} is no graph of at most ${graphBytesMax} bytes`)
        const graph = this.client.decode(readFileSync(path))
        const folder = this.newFolder()
        const args = [this.options, this.client, folder, this.emit, this.signal, this.depth + 1] as const
        const nested = new GraphRun(this.deps, graph, ...args)
        const image = await nested.image()
        this.held.hold(image)
        for (const id of nested.held.steps) this.held.steps.add(id)
        return [image]
      }
      case 'file':
        return await this.fileStep(step, operation.actions, inputs, emit, line)
      case 'command': {
        const root = operation.mounts.find(({ target }) => target === '/')
        if (!root) throw invalid('a command needs a file system at /')
        const below = inputs[root.input] ?? (await this.emptyImage())
        const stage = this.stage(step, below, inputs, emit)
        const results: ResultMount[] = []
        for (const mount of operation.mounts)
          if (mount !== root && mount.output >= 0 && mount.type === 'bind' && !mount.readOnly)
            results.push({ mount, stage: this.stage(step, inputs[mount.input], inputs, emit) })
        const isRootKept = root.output >= 0
        const all = [...(isRootKept ? [stage] : []), ...results.map((one) => one.stage)]
        let cached = all.length > 0
        for (const [n, one] of all.entries()) cached &&= await one.useCached(resultLine(line, n))
        if (!cached) {
          // Some of the results may have been in the cache.
          stage.image = below
          for (const one of results) one.stage.image = inputs[one.mount.input]
          await commandStep(stage, operation, line, { results, isRootKept })
        }
        const outputs: Files[] = []
        if (isRootKept) outputs[root.output] = stage.image
        for (const { mount, stage: own } of results) outputs[mount.output] = own.image
        // Read-only mounts may have outputs too, which are their inputs.
        for (const { output, input } of operation.mounts)
          if (output >= 0 && !(output in outputs)) outputs[output] = inputs[input]
        return outputs
      }
    }
  }

  /** Actions that follow one another make one layer. */
  private async fileStep(
    step: GraphStep,
    actions: readonly FileAction[],
    inputs: readonly Files[],
    emit: Emit,
    line: StepLine,
  ): Promise<Files[]> {
    const made = new Map<number, Promise<Files>>()
    /** The files after an action, or the files of an input. */
    const filesAt = (index: number): Promise<Files> => {
      if (index < inputs.length) return Promise.resolve(inputs[index])
      const present = made.get(index)
      if (present) return present
      const result = make(index - inputs.length)
      made.set(index, result)
      return result
    }
    const make = async (last: number): Promise<Files> => {
      const chain: FileAction[] = []
      let at = last + inputs.length
      while (at >= inputs.length) {
        const action = must(actions[at - inputs.length], 'an action refers to earlier ones')
        chain.unshift(action)
        at = action.input
      }
      const stage = this.stage(step, at < 0 ? undefined : inputs[at], inputs, emit)
      const own = { ...line, inputs: { ...line.inputs, action: last } }
      if (await stage.useCached(own)) return stage.image
      const others = await Promise.all(
        chain.map(async ({ secondaryInput: other }) => (other < 0 ? undefined : await filesAt(other))),
      )
      await stage.commitChanged(own, async (root) => {
        for (const [n, { change }] of chain.entries()) {
          await using from = change.kind === 'copy' ? await this.sourceOf(others[n]).hold() : undefined
          const owner = change.owner && (await this.ownerOf(change.owner, root, filesAt))
          await applyChange(change, {
            root,
            from: from?.root ?? '',
            owner,
            files: this.deps.files,
            signal: this.signal,
          })
        }
      })
      return stage.image
    }
    const outputs: Files[] = []
    for (const [n, { output }] of actions.entries()) if (output >= 0) outputs[output] = await filesAt(n + inputs.length)
    return outputs
  }

  private async ownerOf(
    { user, group, input }: FileOwner,
    root: string,
    filesAt: (index: number) => Promise<Files>,
  ): Promise<Owner> {
    const spec = `${user ?? ''}${group === undefined ? '' : `:${group}`}`
    if (input < 0) return ownerIn(root, spec)
    await using held = await this.sourceOf(await filesAt(input)).hold()
    return ownerIn(held.root, spec)
  }

  /** Puts the layers of an image, without the first ones, on top of others. */
  private async stackLayers(below: Files, from: Files, first: number, line: StepLine): Promise<Files> {
    const { store } = this.deps
    let image = below
    for (const { digest } of from?.layers.slice(first) ?? []) {
      const stage = this.stageOn(image, this.emit)
      const own = { ...line, inputs: { ...line.inputs, layer: digest } }
      if (!(await stage.useCached(own))) {
        const made = await makeImage(
          store,
          {
            ...(image && { parent: image }),
            layer: store.content.read(digest),
            config: {},
            names: [],
            platform: from?.config ?? hostPlatform(),
            step: historyEntry(stage.stepOf(own)),
          },
          this.signal,
        )
        this.held.holdStep(made)
        stage.image = made
      }
      image = stage.image
    }
    return image
  }

  /** An image with the files of `image` but without its configuration, which commands of a graph do not get. */
  private async stripConfig(image: ImageRecord): Promise<ImageRecord> {
    this.held.hold(image)
    const createdMs = Date.parse(image.config.created ?? '') || 0
    const config = { config: {}, platform: image.config, names: [], createdMs }
    const made = await makeImage(this.deps.store, { parent: image, ...config }, this.signal)
    this.held.holdStep(made)
    return made
  }

  private async emptyImage(): Promise<ImageRecord> {
    const image = { config: {}, platform: this.platform, names: [], createdMs: 0 }
    const made = await makeImage(this.deps.store, image, this.signal)
    this.held.hold(made)
    return made
  }

  private get platform(): ReturnType<typeof hostPlatform> {
    const { platform } = this.options
    return platform ? parsePlatform(platform) : hostPlatform()
  }

  private lineOf({ digest, name, operation }: GraphStep, inputs: readonly Files[]): StepLine {
    const host = operation.kind === 'command' ? hostInputs(this.options.hostConfig) : undefined
    return { classic: `llb ${digest}`, words: name, inputs: { images: inputs.map((one) => one?.id ?? ''), host } }
  }

  private stage(step: GraphStep, image: Files, inputs: readonly Files[], emit: Emit): StageBuilder {
    return this.stageOn(image, emit, step.ignoreCache, inputs)
  }

  private stageOn(image: Files, emit: Emit, ignoreCache = false, inputs: readonly Files[] = []): StageBuilder {
    const { deps, options, args, signal } = this
    const { session } = options
    const stage = new StageBuilder(
      {
        deps,
        args,
        emit,
        signal,
        parentArgs: undefined,
        escape: '\\',
        platform: this.platform,
        // Each step of a graph runs only once, so there is nothing to share.
        shared: new SharedSteps(this.emptiedMounts),
        saveSteps: () => undefined,
        options: { ...options, noCache: options.noCache || ignoreCache },
        cache: new StepCache(deps.store, undefined, [], args),
        held: this.held,
        needsArchives: true,
        newFolder: () => this.newFolder(),
        sourceOf: (from) => Promise.resolve(this.sourceOf(inputs[Number(from)])),
        session: session === undefined ? undefined : () => deps.sessions.find(session, signal),
      },
      image,
    )
    stage.config = {}
    return stage
  }

  private sourceOf(image: Files): CopySource {
    const { store, ids, digests, files } = this.deps
    return new ImageSource(image, { snapshots: store.snapshots, ids, digests, files }, this.signal)
  }

  private newFolder(): string {
    return join(this.folder, `graph-${this.depth}-${this.folders++}`)
  }
}
