/** Decides which content each service of a deployment runs. */
import { listSome } from '#base/list-some.js'
import {
  askForOwnImage,
  hasPinnedImage,
  keepImage,
  lookUpImages,
  pinImage,
  sentAuth,
  type LookUp,
} from '#client/service-images.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { deploysNewImages } from '#model/images/followed-image.js'
import { splitReference } from '#model/images/image-reference.js'
import { isSameImageName } from '#model/images/pinned-image.js'
import type { ChangePlanJson } from '#model/stacks/change-plan.js'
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

/** A service to create or update, with warnings about its image for when that is done. */
export interface Target {
  spec: ServiceSpec
  present: SwarmService | undefined
  unpinned: string[]
  /** The credentials for its image, if they are to be sent. */
  auth?: string
  /** It keeps the image that it has for its tag, although the registry may have a newer one. */
  keepsTag?: boolean
}

export interface ResolveOptions {
  /** `by-pull-policy` asks a registry when Compose would pull. */
  resolveImage: 'always' | 'changed' | 'never' | 'by-pull-policy'
  withRegistryAuth: boolean | 'needed'
  /** Nobody sees the plan, or watches the deployment. */
  isUnattended?: boolean
}

interface ImageSources {
  builds: Pick<StackBuilds, 'find'>
  /** The names of the services that have `build`, and no `image`. */
  unnamed: ReadonlySet<string>
  /** The stack replaces a project on this host. */
  replaces: boolean
}

const imageOf = (spec: ServiceSpec | undefined): string => spec?.TaskTemplate?.ContainerSpec?.Image ?? ''

/** Completes the specs with the ids or digests of their images. */
export async function settleImages(
  context: Context,
  targets: readonly Target[],
  { builds, unnamed, replaces }: ImageSources,
  { resolveImage, withRegistryAuth, isUnattended = false }: ResolveOptions,
): Promise<void> {
  const toPin: Target[] = []
  const newBuilds: ServiceSpec[] = []
  const isResolved = resolveImage === 'always'
  // A newer image of a database may be unable to open the project's data, or make it unfit for the way back.
  const tagsHere = replaces ? (await context.api.images.list()).flatMap(({ RepoTags: tags }) => tags ?? []) : []
  for (const target of targets) {
    const { spec, present } = target
    const isChanged = !present || present.Spec?.Labels?.[imageLabel] !== spec.Labels?.[imageLabel]
    const here = tagsHere.find((tag) => isSameImageName(tag, imageOf(spec)))
    const built = builds.find(imageOf(spec)) ?? (here === undefined ? undefined : await readBuiltImage(context, here))
    for (const use of [useBuildsInHooks, useBuildsInMounts]) use(spec, present, (name) => builds.find(name), isResolved)
    if (built) useBuiltImage(spec, present, built)
    else if (unnamed.has(spec.Name ?? '')) {
      if (!useEarlierBuild(spec, present, isResolved)) newBuilds.push(spec)
    } else if (isUnattended && runsNamedTag(target) && deploysNewImages({ labels: spec.Labels ?? {} }))
      keepImage(spec, present?.Spec)
    else if (resolveImage === 'by-pull-policy') {
      if (!settleWithoutRegistry(target)) toPin.push(target)
    } else if (isResolved || (resolveImage === 'changed' && isChanged)) toPin.push(target)
    else if (!isChanged) keepImage(spec, present.Spec)
  }
  await checkBuilt(context, newBuilds)
  const lookUp = await lookUpImages(
    context,
    toPin.map(({ spec }) => imageOf(spec)),
    toPin.map(({ present }) => imageOf(present?.Spec)),
  )
  for (const target of toPin)
    if (isUnattended && runsNamedTag(target) && writesData(target.spec)) await keepImageOfData(context, target, lookUp)
    else target.unpinned = await pinImage(context, target.spec, target.present?.Spec, lookUp)
  if (withRegistryAuth === 'needed') return addNeededLogins(context, targets)
  for (const target of targets) Object.assign(target, await sentAuth(context, target.spec, withRegistryAuth))
}

/**
 * Gives a service the image that it has for this tag, or the swarm's newest build of it. Returns false if the registry
 * has to be asked. The Compose specification pulls `latest` under each policy but `never`. A service with data is
 * exempt from that, because a newer image may convert the data.
 */
function settleWithoutRegistry(target: Target): boolean {
  const { spec, present } = target
  const container = spec.TaskTemplate?.ContainerSpec
  const policy = container?.Skep?.PullPolicy
  if (!container || !present || !runsNamedTag(target) || policy === 'always') return false
  const isLatest = ['', 'latest'].includes(splitReference(imageOf(spec)).tag)
  const isOwn = hasPinnedImage(present)
  if (isLatest && !isOwn && policy !== 'never' && !writesData(spec)) return false
  keepImage(spec, present.Spec)
  if (isOwn) askForOwnImage(spec)
  else target.keepsTag = policy !== 'never'
  return true
}

/** Notes the tags that were not looked up again. A user who has just pushed one would think that it was deployed. */
export function withKeptTagsNote(plan: ChangePlanJson, targets: readonly Target[]): ChangePlanJson {
  const images = new Set(targets.flatMap(({ spec, keepsTag }) => (keepsTag ? (spec.Labels?.[imageLabel] ?? []) : [])))
  if (plan.Changes.length > 0 || images.size === 0) return plan
  const note = `no registry was asked for a newer ${listSome([...images])}. For a tag that you push again, set "pull_policy: always"`
  return { ...plan, Notes: [...(plan.Notes ?? []), note] }
}

/** Whether the service runs some image of the tag that the file names. */
function runsNamedTag({ spec, present }: Target): boolean {
  const [running = ''] = imageOf(present?.Spec).split('@')
  return !imageOf(spec).includes('@') && isSameImageName(running, imageOf(spec))
}

function writesData({ TaskTemplate: task }: ServiceSpec): boolean {
  return (task?.ContainerSpec?.Mounts ?? []).some(
    ({ Type: type = 'volume', ReadOnly: isReadOnly }) => !isReadOnly && ['volume', 'cluster', 'bind'].includes(type),
  )
}

/** A newer image may convert the data, and no rollback undoes that. So a person has to ask for it. */
async function keepImageOfData({ stderr }: Context, { spec, present }: Target, lookUp: LookUp): Promise<void> {
  const [image, name] = [imageOf(spec), spec.Name ?? '']
  const { digest } = splitReference(imageOf(present?.Spec))
  const { Descriptor: newest, SameAs: same = [] } = (await lookUp(image).catch(() => undefined)) ?? {}
  keepImage(spec, present?.Spec)
  if (digest !== '' && newest && ![newest.digest, ...same].includes(digest))
    stderr.write(
      `The registry has a newer image ${image}, but ${name} keeps its own because it has a volume. To take the newer one, run "skep service update --image ${image} ${name}".\n`,
    )
}
