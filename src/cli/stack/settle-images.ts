/** Decides which content each service of a deployment runs. */
import { invalid } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import { keepImage, lookUpImages, pinImage, sentAuth } from '#client/service-images.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { deploysNewImages } from '#model/images/followed-image.js'
import { withoutDigest } from '#model/images/image-reference.js'
import { isSameImageName } from '#model/images/pinned-image.js'
import { shortName } from '#model/stacks/stack.js'
import type { Context } from '../context.js'
import {
  checkBuilt,
  readBuiltImage,
  useBuildsInHooks,
  useBuildsInMounts,
  useBuiltImage,
  useEarlierBuild,
} from './built-images.js'
import type { StackBuilds } from './builds.js'
import { addNeededLogins } from './logins.js'
import { imageLabel } from './names.js'
import { recordBases } from './versions/base-images.js'
import { keepVersions, runsNamedTag } from './versions/keep-versions.js'
import { findTagged, imageOf, listBases } from './versions/known-images.js'

/** A service to create or update, with warnings about its image for when that is done. */
export interface Target {
  spec: ServiceSpec
  present: SwarmService | undefined
  unpinned: string[]
  /** The credentials for its image, if they are to be sent. */
  auth?: string
  /** The file's `pull_policy`, whose period the spec lacks. */
  pullPolicy?: string | undefined
  /** The images that it keeps for their tags, although a registry may have newer ones. */
  kept?: string[]
}

/** As for `compose up`. `policy` is each service's `pull_policy`. */
const pullModes = ['always', 'missing', 'never', 'policy'] as const
export type PullMode = (typeof pullModes)[number]

/** Throws `invalid` for a wrong value of `--pull`. */
export function parsePullMode(text: string): PullMode {
  const mode = pullModes.find((one) => one === text)
  if (!mode) throw invalid(`invalid --pull option ${JSON.stringify(text)}: give always, missing or never`)
  return mode
}

export interface ResolveOptions {
  /** `by-pull-policy` moves a tag only if somebody has asked for that. */
  resolveImage: 'always' | 'changed' | 'never' | 'by-pull-policy'
  /** For `by-pull-policy`. */
  pull?: PullMode
  withRegistryAuth: boolean | 'needed'
  /** Nobody sees the plan, or watches the deployment. */
  isUnattended?: boolean
}

interface ImageSources {
  stack: string
  /** All services that the stack has now. */
  present: readonly SwarmService[]
  builds: Pick<StackBuilds, 'find'>
  /** The names of the services that have `build`, and no `image`. */
  unnamed: ReadonlySet<string>
  /** The stack replaces a project on this host. */
  replaces: boolean
}

/** Completes the specs with the ids or digests of their images. */
export async function settleImages(
  context: Context,
  targets: readonly Target[],
  { stack, present: deployed, builds, unnamed, replaces }: ImageSources,
  { resolveImage, withRegistryAuth, isUnattended = false, pull = 'policy' }: ResolveOptions,
): Promise<void> {
  const toPin: Target[] = []
  const byPolicy: Target[] = []
  const newBuilds: ServiceSpec[] = []
  const isResolved = resolveImage === 'always'
  // A newer image of a database may be unable to open the project's data, or make it unfit for the way back.
  const tagsHere = replaces ? (await context.api.images.list()).flatMap(({ RepoTags: tags }) => tags ?? []) : []
  for (const target of targets) {
    const { spec, present } = target
    const isChanged = !present || present.Spec?.Labels?.[imageLabel] !== spec.Labels?.[imageLabel]
    const here = tagsHere.find((tag) => isSameImageName(tag, imageOf(spec)))
    const built = builds.find(imageOf(spec)) ?? (here === undefined ? undefined : await readBuiltImage(context, here))
    recordBases(target, (name) => builds.find(name), deployed)
    for (const use of [useBuildsInHooks, useBuildsInMounts]) use(spec, present, (name) => builds.find(name), isResolved)
    if (built) useBuiltImage(spec, present, built)
    else if (unnamed.has(spec.Name ?? '')) {
      if (!useEarlierBuild(spec, present, isResolved)) newBuilds.push(spec)
    } else if (isUnattended && runsNamedTag(target) && deploysNewImages({ labels: spec.Labels ?? {} }))
      keepImage(spec, present?.Spec)
    else if (resolveImage === 'by-pull-policy') byPolicy.push(target)
    else if (isResolved || (resolveImage === 'changed' && isChanged)) toPin.push(target)
    else if (!isChanged) keepImage(spec, present.Spec)
  }
  await checkBuilt(context, newBuilds)
  if (resolveImage === 'by-pull-policy')
    await keepVersions(context, targets, byPolicy, { stack, present: deployed, pull })
  const lookUp = await lookUpImages(
    context,
    toPin.map(({ spec }) => imageOf(spec)),
    toPin.map(({ present }) => imageOf(present?.Spec)),
  )
  for (const target of toPin) target.unpinned = await pinImage(context, target.spec, target.present?.Spec, lookUp)
  if (withRegistryAuth === 'needed') return addNeededLogins(context, targets)
  for (const target of targets) Object.assign(target, await sentAuth(context, target.spec, withRegistryAuth))
}

/**
 * Sentences about the services with data that get another image or base although their file names the same tag. Any other
 * service goes back unharmed if its new image fails, so its line of the plan says enough.
 */
export function describeMovedTags(stack: string, targets: readonly Target[]): string[] {
  const listImages = (spec: ServiceSpec | undefined): string[] => [imageOf(spec), ...listBases(spec)]
  const moved = targets.filter(writesData).flatMap(({ spec, present }) =>
    listImages(spec).flatMap((image) => {
      const tag = withoutDigest(image)
      const before = findTagged(listImages(present?.Spec), tag)
      const isMoved = before !== undefined && image !== tag && !isSameImageName(before, image)
      return isMoved && image !== spec.Labels?.[imageLabel] ? { tag, name: shortName(stack, spec.Name ?? '') } : []
    }),
  )
  return [...groupBy(moved, ({ tag }) => tag)].map(
    ([tag, some]) =>
      `a newer ${tag} starts on the data of ${listSome(some.map(({ name }) => name))}. A new major version may refuse that data, and stay down. To rule that out, name the version in the tag`,
  )
}

/** The file does not name a default volume, so the running service is asked. */
function writesData({ present }: Target): boolean {
  const mounts = present?.Spec?.TaskTemplate?.ContainerSpec?.Mounts ?? []
  return mounts.some(({ Type, ReadOnly }) => !ReadOnly && Type !== 'tmpfs' && Type !== 'image')
}
