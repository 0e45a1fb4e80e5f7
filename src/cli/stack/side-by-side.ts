/** Runs the builds of a deployment at the same time, and builds that are the same only once. */
import { isAbsolute } from 'node:path'
import { anySignal } from '#base/abort.js'
import { Semaphore } from '#base/semaphore.js'
import type { Build, Service } from '#compose/specification.js'
import { isSameImageName } from '#model/images/pinned-image.js'
import { BuildError } from '../build/build-error.js'
import type { Context } from '../context.js'
import { escapeInLines } from '../terminal-text.js'
import { BuildLines } from './build-lines.js'

/** Each build runs several stages at once, and takes one of the few sessions of an ssh login. */
const buildsAtOnce = 4

export interface ServiceBuild {
  key: string
  service: Service
  build: Build
  image: string
  /** `image`, and the tags of the build. */
  names: string[]
  /** The keys of the builds whose images its Dockerfile names. */
  bases: readonly string[]
}

export interface BuildGroup extends ServiceBuild {
  /** The services that get this build. The first is `key`. */
  keys: string[]
  /** The earlier groups that have to end first. */
  after: BuildGroup[]
}

const sharesName = (one: ServiceBuild, other: ServiceBuild): boolean =>
  one.names.some((name) => other.names.some((second) => isSameImageName(name, second)))

const inputsOf = ({ build, service }: ServiceBuild): string =>
  JSON.stringify([Object.entries({ ...build, tags: [] }).sort(([a], [b]) => (a < b ? -1 : 1)), service.platform])

/** Joins the builds that differ only in their names. `builds` has each base before its users. */
export function groupBuilds(builds: readonly ServiceBuild[]): BuildGroup[] {
  const groups: BuildGroup[] = []
  for (const one of builds) {
    const twin = groups.find((group) => inputsOf(group) === inputsOf(one) && !one.bases.includes(group.key))
    // If different builds have the same name, the last one counts.
    if (twin && !groups.some((group) => group !== twin && sharesName(group, one))) {
      twin.keys.push(one.key)
      twin.names = [...new Set([...one.names, ...twin.names])]
      continue
    }
    // The bases of a Dockerfile in a remote repository are not known.
    const isLocal = isAbsolute(one.build.context ?? '')
    const after = groups.filter(
      (group) => !isLocal || sharesName(group, one) || group.keys.some((key) => one.bases.includes(key)),
    )
    groups.push({ ...one, keys: [one.key], after })
  }
  return groups
}

/** The first failure cancels the other builds, and is thrown when they have ended. */
export async function buildSideBySide(
  context: Context,
  groups: readonly BuildGroup[],
  quiet: boolean,
  build: (context: Context, group: BuildGroup) => Promise<void>,
): Promise<void> {
  await runGroups(context, groups, quiet, build).catch((thrown: unknown) => {
    // The failed step has been shown with its output, which its lines of the Dockerfile would push off the screen.
    if (!(context.stdout.isTTY && thrown instanceof BuildError && thrown.step?.lines.length)) throw thrown
    throw new BuildError(thrown.code, escapeInLines(`The build failed: ${thrown.reason}`), thrown.reason, thrown.step)
  })
}

async function runGroups(
  context: Context,
  groups: readonly BuildGroup[],
  quiet: boolean,
  build: (context: Context, group: BuildGroup) => Promise<void>,
): Promise<void> {
  const [only] = groups
  if (only && groups.length === 1 && !quiet) return build(withoutReport(context, {}), only)
  const failure = new AbortController()
  using signal = anySignal(context.signal, failure.signal)
  const limit = new Semaphore(buildsAtOnce)
  const lines = new BuildLines(context, quiet)
  const runs = new Map<BuildGroup, Promise<void>>()
  const run = async (group: BuildGroup): Promise<void> => {
    await Promise.all(group.after.flatMap((earlier) => runs.get(earlier) ?? []))
    await limit.run(async () => {
      const output = lines.open(group.keys.join(', '))
      const own = withoutReport(context, { stdout: { value: output.stream }, signal: { value: signal } })
      await build(own, group).then(output.complete, (thrown: unknown) => {
        output.fail(signal.aborted)
        failure.abort(thrown)
        throw thrown
      })
    }, signal)
  }
  for (const group of groups) runs.set(group, run(group))
  await Promise.allSettled(runs.values())
  lines.printWarnings()
  signal.throwIfAborted()
}

/** Compose's lines about each image would repeat what the build's own output says. */
function withoutReport(context: Context, others: PropertyDescriptorMap): Context {
  const environment = { value: { ...context.environment, COMPOSE_PROGRESS: 'quiet' } }
  return Object.create(context, { ...others, environment }) as Context
}
