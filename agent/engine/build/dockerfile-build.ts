import { basename, join } from 'node:path'
import { invalid } from '#base/errors.js'
import { withSource } from '#model/builds/dockerfile-error.js'
import type { BuildMessage, BuildOptions } from '#model/engine-api/build.js'
import type { ImageRecord } from '../image/image-record.js'
import type { ImageConfigFile } from '../image/manifest.js'
import { BuildContext, missingContext, type EarlierFiles } from './context/build-context.js'
import type { BuildDeps, Emit, Pull, RunOptions } from './build-options.js'
import { BuildRun, type BuildFacts } from './build-run.js'
import { answerCall } from './calls/answer-call.js'
import type { CallAnswer } from './calls/answer.js'
import { parseDockerfile, type Dockerfile } from './dockerfile/dockerfile.js'
import type { KnownContexts } from './context/known-contexts.js'
import { secretIds } from './dockerfile/mount-options.js'
import { runForPlatforms } from './platform-builds.js'
import type { BuildOrigin } from './attestations/provenance.js'
import { remoteContext, type RemoteOptions } from './context/remote-context.js'
import type { RemoteCache } from './cache/remote-caches.js'
import { SharedSteps } from './stages/shared-steps.js'
import { WarnedBuild } from './warned-build.js'

export type KnownBuild = BuildFacts & { origin: BuildOrigin }

/** The result of a build for one platform. Without one, it is this host's. */
export interface PlatformImage {
  image: ImageRecord
  platform?: string | undefined
}

/** The parts of the builder that a build needs. */
interface DockerfileBuildDeps {
  deps: BuildDeps
  contexts: KnownContexts
  /** Called when a run has ended, whether it failed or not. */
  onRunEnd(run: BuildRun): void
  /** Called with each result. */
  keepFacts(imageId: string, facts: KnownBuild): void
}

/** Gets the configuration of a base image. Throws if there is no such image. */
export type BaseImages = (
  name: string,
  platform: string | undefined,
  signal: AbortSignal,
) => Promise<ImageConfigFile | undefined>

interface ReceivedDockerfile {
  context: BuildContext
  path: string
  text: string
  /** The text of the `.dockerignore`. */
  ignored: string
  /** The name of the known context that this one is a change of. */
  earlier?: string
}

interface BuildRequest {
  options: BuildOptions
  platforms: readonly (string | undefined)[]
  /** Removed after the build. */
  folder: string
  pull: Pull
  caches: readonly RemoteCache[]
  startedMs: number
}

/** One build of a Dockerfile for all its platforms. */
export class DockerfileBuild {
  constructor(
    private readonly builder: DockerfileBuildDeps,
    private readonly request: BuildRequest,
    private readonly emit: Emit,
    private readonly signal: AbortSignal,
  ) {}

  /** The result if the context is known and all steps are cached, which takes no files. Else undefined. */
  async fromCache(): Promise<PlatformImage[] | undefined> {
    const { emit, signal } = this
    const { options, folder } = this.request
    const { noCache, noCacheStages = [], pull, squash } = options
    const key = noCache || noCacheStages.length > 0 || pull || squash ? undefined : knownKey(options)
    const known = key === undefined ? undefined : this.builder.contexts.get(key)
    if (!known) return undefined
    const context = BuildContext.withoutFiles(known, join(folder, 'no-context'), signal)
    const dockerfile = { path: options.dockerfile, text: known.dockerfile, ignored: known.ignored }
    const messages: BuildMessage[] = []
    const keep: Emit = (message) => Promise.resolve(void messages.push(message))
    let built: PlatformImage[]
    try {
      built = await this.run(context, dockerfile, { ...options, onlyCached: true }, keep)
    } catch {
      // Any failure falls back to the usual build, which succeeds or reports the error.
      signal.throwIfAborted()
      return undefined
    }
    for (const message of messages) await emit(message)
    return built
  }

  /** Builds the context. Reads the archive, which may be compressed, unless its files are known. */
  async fromFiles(archive: AsyncIterable<Uint8Array>): Promise<PlatformImage[]> {
    const { options } = this.request
    const known = await this.fromKnownFiles()
    if (known) return known
    const { context, path, text, ignored, earlier } = await this.receive(archive)
    await using held = context
    await held.ignore(ignored)
    const key = knownKey(options)
    if (key !== undefined) {
      const contents = { index: held.index, named: held.named, dockerfile: text, ignored, removed: held.removed }
      this.builder.contexts.add(key, contents, held.archives, earlier)
    }
    return await this.run(held, { path, text, ignored }, options, this.emit)
  }

  private async fromKnownFiles(): Promise<PlatformImage[] | undefined> {
    const { options, folder } = this.request
    const { deps, contexts } = this.builder
    const key = knownKey(options)
    const known = key === undefined ? undefined : contexts.get(key)
    const own = join(folder, 'context')
    const archives = key === undefined || !known ? undefined : contexts.linkArchives(key, own)
    if (!known || !archives) return undefined
    await using context = BuildContext.fromKnown(known, archives, own, deps.files, this.signal)
    const dockerfile = { path: options.dockerfile, text: known.dockerfile, ignored: known.ignored }
    return await this.run(context, dockerfile, options, this.emit)
  }

  /** The earlier context whose files the client does not send again. Throws `notFound` if they are not kept. */
  private earlierFiles(): (EarlierFiles & { name: string }) | undefined {
    const { options, folder } = this.request
    const { contexts } = this.builder
    const { contextBase: key } = options
    const name = key === undefined ? undefined : knownKey({ ...options, contextKey: key })
    if (key === undefined || name === undefined) return undefined
    const known = contexts.get(name)
    const archives = contexts.linkArchives(name, join(folder, 'context'), true)
    if (!known || !archives) throw missingContext(key)
    return { name, key, index: known.index, archives }
  }

  /** Reads the context only to answer a question about its Dockerfile. */
  async answer(archive: AsyncIterable<Uint8Array>, question: string, imageOf: BaseImages): Promise<CallAnswer> {
    const { options, platforms } = this.request
    const { context, path, text, ignored } = await this.receive(archive)
    await context[Symbol.asyncDispose]()
    return await answerCall(
      question,
      { source: { name: basename(path), text }, options, platform: platforms[0], ignored },
      (name, platform) => imageOf(name, platform, this.signal),
    )
  }

  private async receive(archive: AsyncIterable<Uint8Array>): Promise<ReceivedDockerfile> {
    const { emit, signal } = this
    const { options, folder } = this.request
    const { deps } = this.builder
    const { remote: url, namedContextsPrefix: prefix } = options
    const remote =
      url === undefined
        ? undefined
        : await remoteContext(url, options.dockerfile, join(folder, 'remote'), this.remoteOptions(), emit, signal)
    const dockerfile = remote?.dockerfile ?? options.dockerfile
    const base = this.earlierFiles()
    // As in Docker, the usual name may be in lower case.
    const paths = dockerfile === 'Dockerfile' ? [dockerfile, 'dockerfile'] : [dockerfile]
    const ignoreFiles = [`${dockerfile}.dockerignore`, '.dockerignore']
    const { context, files } = await BuildContext.receive(
      remote?.archive ?? archive,
      join(folder, 'context'),
      { wanted: [...paths, ...ignoreFiles], work: deps.files, base, ...(prefix !== undefined && { prefix }) },
      signal,
    )
    const path = paths.find((one) => files.has(one)) ?? dockerfile
    const text = files.get(path)
    if (text === undefined) {
      await context[Symbol.asyncDispose]()
      throw invalid(`Cannot locate specified Dockerfile: ${dockerfile}`)
    }
    const ignored = ignoreFiles.map((name) => files.get(name)).find((rules) => rules !== undefined) ?? ''
    return { context, path, text, ignored, ...(base && { earlier: base.name }) }
  }

  private run(
    context: BuildContext,
    { path, text, ignored }: Omit<ReceivedDockerfile, 'context'>,
    options: RunOptions,
    emit: Emit,
  ): Promise<PlatformImage[]> {
    const { signal } = this
    const { platforms, pull } = this.request
    const source = { name: basename(path), text }
    return withSource(source, async () => {
      const dockerfile = parseDockerfile(text)
      const build = (): Promise<PlatformImage[]> => this.images(context, dockerfile, { path, text }, options, emit)
      // The classic builder has no linter.
      if (!options.steps) return await build()
      const use = { dockerfile, source, options, platform: platforms[0], ignored }
      return await new WarnedBuild(use, this.builder.deps.store, pull, emit, signal).run(build)
    })
  }

  /** Builds the image for each platform. */
  private images(
    context: BuildContext,
    dockerfile: Dockerfile,
    file: { path: string; text: string },
    options: RunOptions,
    emit: Emit,
  ): Promise<PlatformImage[]> {
    const { builder, signal } = this
    const { platforms, folder, pull, caches, startedMs } = this.request
    const { deps } = builder
    const shared = new SharedSteps()
    const output = { emit, steps: options.steps === true }
    return runForPlatforms(platforms, output, signal, async (platform, emit, until) => {
      const stages = join(folder, `stages-${platform?.replaceAll('/', '-') ?? 'host'}`)
      const own = { ...options, ...(platform !== undefined && { platform }) }
      const shown = platforms.length > 1 ? platform : undefined
      const run = new BuildRun(deps, own, dockerfile, context, stages, pull, emit, until, caches, shared, shown)
      let image: ImageRecord
      try {
        image = await run.image()
      } finally {
        builder.onRunEnd(run)
      }
      const facts = await run.facts()
      const mounts = dockerfile.stages.flatMap(({ instructions }) => instructions.flatMap((one) => one.mounts))
      const origin: BuildOrigin = {
        ...options,
        id: deps.ids.hexId().slice(0, 32),
        startedMs,
        finishedMs: deps.clock.nowMs(),
        dockerfile: file,
        secrets: secretIds(mounts),
        materials: facts.materials,
      }
      builder.keepFacts(image.id, { ...facts, origin })
      return { platform, image }
    })
  }

  private remoteOptions(): RemoteOptions {
    const { signal } = this
    const { session, args, limits } = this.request.options
    const { proxies, builds, sessions } = this.builder.deps
    return {
      proxies,
      builds,
      limits,
      keepGitDir: ['1', 'true'].includes(args['BUILDKIT_CONTEXT_KEEP_GIT_DIR'] ?? ''),
      ...(session !== undefined && { session: () => sessions.find(session, signal) }),
    }
  }
}

/** The name of the context for `KnownContexts`. Undefined if the client gave none, or sends several directories. */
function knownKey({ contextKey, dockerfile, remote, namedContextsPrefix, limits }: BuildOptions): string | undefined {
  if (contextKey === undefined || remote !== undefined || namedContextsPrefix !== undefined) return undefined
  // Nothing proves that a key fits the files, so others must neither read nor replace a context by its key.
  return `${contextKey} [${limits?.cacheScope ?? ''}] ${dockerfile}`
}
