import type { DockerfileSource } from '#model/builds/dockerfile-error.js'
import { hostPlatform, parsePlatform } from '../image/descriptor.js'
import type { ImageConfigFile } from '../image/manifest.js'
import type { ImageStore } from '../image/image-store.js'
import { NotCachedError, type Emit, type Pull, type RunOptions } from './build-options.js'
import type { Dockerfile } from './dockerfile/dockerfile.js'
import { DockerfileCheck, type CheckedBuild } from './dockerfile/lint/check-dockerfile.js'
import { NamedContexts } from './context/named-contexts.js'

/** A Dockerfile with the build that it is for. */
export interface DockerfileUse {
  dockerfile: Dockerfile
  source: DockerfileSource
  options: RunOptions
  /** The first one, if there are several. */
  platform: string | undefined
  /** The text of the `.dockerignore`. */
  ignored: string
}

/** The linter for the Dockerfile of a build. Throws `invalid` for wrong options. */
export function checkFor(
  { dockerfile, options, platform, ignored }: DockerfileUse,
  allStages: boolean,
  imageOf: CheckedBuild['imageOf'],
): DockerfileCheck {
  const { args, target, namedContexts, appliedIgnore = ignored } = options
  return new DockerfileCheck(dockerfile, {
    args,
    platform: platform ? parsePlatform(platform) : hostPlatform(),
    ...(target && { target }),
    allStages,
    named: new NamedContexts(namedContexts),
    ignored: appliedIgnore,
    imageOf: async (name, wanted) => {
      await options.admitImage?.(name)
      return imageOf(name, wanted)
    },
  })
}

/** Tells the client of a build the linter's warnings about its Dockerfile. */
export class WarnedBuild {
  constructor(
    private readonly use: DockerfileUse,
    private readonly store: Pick<ImageStore, 'lookUp'>,
    private readonly pull: Pull,
    private readonly emit: Emit,
    private readonly signal: AbortSignal,
  ) {}

  /**
   * Builds. The warnings come before it, or after it if base images have to be pulled first. Throws `invalid` if the
   * Dockerfile says that warnings are errors.
   */
  async run<T>(build: () => Promise<T>): Promise<T> {
    const first = await this.check((name, platform) => this.store.lookUp(name, platform)?.config)
    const final =
      first.isStrict && !first.isComplete ? await this.check((...image) => this.findOrPullConfig(...image)) : first
    if (final.isStrict || final.isComplete) {
      await this.emitWarnings(final)
      final.requireNone()
      return await build()
    }
    let isRepeated = false
    try {
      return await build()
    } catch (thrown) {
      isRepeated = thrown instanceof NotCachedError
      throw thrown
    } finally {
      if (!isRepeated && !this.signal.aborted)
        await this.emitWarnings(
          await this.check((name, platform) => (this.store.lookUp(name, platform) ?? this.store.lookUp(name))?.config),
        )
    }
  }

  private async check(
    imageOf: (name: string, platform?: string) => Promise<ImageConfigFile | undefined> | ImageConfigFile | undefined,
  ): Promise<DockerfileCheck> {
    const check = checkFor(this.use, false, async (name, platform = this.use.platform) => imageOf(name, platform))
    try {
      await check.run()
    } catch {
      // The build fails for the same reason, and reports it.
      this.signal.throwIfAborted()
    }
    return check
  }

  private async findOrPullConfig(name: string, platform: string | undefined): Promise<ImageConfigFile | undefined> {
    const present = this.store.lookUp(name, platform)
    // The build does not get as far as this image.
    if (!present && this.use.options.onlyCached) return undefined
    if (!present) await this.pull(name, platform, () => undefined, this.signal)
    return (present ?? this.store.lookUp(name, platform))?.config
  }

  private async emitWarnings({ warnings: found }: DockerfileCheck): Promise<void> {
    if (found.length > 0) await this.emit({ warnings: { source: this.use.source, found } })
  }
}
