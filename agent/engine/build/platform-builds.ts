import { anySignal } from '#base/abort.js'
import { invalid } from '#base/errors.js'
import type { BuildMessage } from '#model/engine-api/build.js'
import { formatPlatform, parsePlatform } from '../image/descriptor.js'
import type { Emit } from './build-options.js'
import { OrderedOutput } from './output/ordered-output.js'

const platformsMax = 32

/**
 * The platforms of `--platform linux/amd64,linux/arm64`, each once. Without any, the result has one undefined platform,
 * which means this host's. Throws `invalid`.
 */
export function buildPlatforms(text: string | undefined): (string | undefined)[] {
  const listed = (text ?? '')
    .split(',')
    .map((one) => one.trim())
    .filter((one) => one !== '')
  const distinct = new Map(listed.map((one) => [formatPlatform(parsePlatform(one)), one]))
  if (distinct.size > platformsMax) throw invalid(`an image is built for at most ${platformsMax} platforms at once`)
  return distinct.size === 0 ? [undefined] : [...distinct.values()]
}

/** Where the progress of a build goes. */
interface BuildOutput {
  emit: Emit
  /** Whether the client shows steps that run at the same time. Otherwise, one platform follows the other. */
  steps: boolean
}

/**
 * Runs a build for each platform at the same time. The first failure ends the others, and is thrown when they have
 * ended.
 */
export async function runForPlatforms<T>(
  platforms: readonly (string | undefined)[],
  { emit, steps }: BuildOutput,
  signal: AbortSignal,
  build: (platform: string | undefined, emit: Emit, signal: AbortSignal) => Promise<T>,
): Promise<T[]> {
  const [only, ...more] = platforms
  if (more.length === 0) return [await build(only, emit, signal)]
  const failed = new AbortController()
  using either = anySignal(signal, failed.signal)
  const output = steps ? undefined : new OrderedOutput(emit, platforms.length)
  const builds = platforms.map(async (platform = '', n) => {
    const channel = output?.channel(n)
    const emitForPlatform: Emit = (message) =>
      channel ? channel(withPlatform(message, platform)) : emit(withOwnLane(message, platform))
    try {
      return await build(platform, emitForPlatform, either)
    } catch (thrown) {
      failed.abort(thrown)
      throw thrown
    } finally {
      output?.finish(n)
    }
  })
  const ends = await Promise.allSettled(builds)
  await output?.waitUntilFlushed()
  if (failed.signal.aborted) throw failed.signal.reason
  return ends.flatMap((end) => (end.status === 'fulfilled' ? [end.value] : []))
}

/** Gives each platform its own lane of progress for a stage. */
function withOwnLane(message: BuildMessage, platform: string): BuildMessage {
  const { step } = message
  return step ? { ...message, step: { ...step, lane: `${platform} ${step.lane}` } } : message
}

/** `Step 1/4 : FROM alpine` becomes `Step 1/4 : [linux/arm64] FROM alpine`. */
function withPlatform(message: BuildMessage, platform: string): BuildMessage {
  const { stream } = message
  const step = stream === undefined ? null : /^(Step \d+\/\d+ : )([^]*)$/.exec(stream)
  return step ? { ...message, stream: `${step[1]}[${platform}] ${step[2]}` } : message
}
