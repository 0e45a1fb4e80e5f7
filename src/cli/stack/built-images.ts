import { invalid } from '#base/errors.js'
import { askForOwnImage, keepImage, keepsUnapprovedBuilds } from '#client/service-images.js'
import type { Service } from '#compose/specification.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { ImageSummary } from '#model/engine-api/image.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { splitReference, withLatestTag } from '#model/images/image-reference.js'
import { isSameImageName } from '#model/images/pinned-image.js'
import { plannedNameOf } from '#model/images/planned-build.js'
import type { StackFile } from './load.js'
import { buildForPlan, type PlannedBuild } from './planned-builds.js'
import { buildOrder, type BuildProject } from '../compose/build-order.js'
import { buildService } from '../compose/build-service.js'
import { imageName } from '../compose/names.js'
import type { Context } from '../context.js'

/** The file with an image for each service that only has `build`: the name that `skep compose build` gives it. */
export function withImageNames(file: StackFile, stack: string): StackFile {
  const named = ([key, service]: [string, Service]): [string, Service] =>
    service.build && service.image === undefined
      ? [key, { ...service, image: imageName({ name: stack }, key, service).toLowerCase() }]
      : [key, service]
  return { ...file, services: Object.fromEntries(Object.entries(file.services).map(named)) }
}

/**
 * Builds the images of the services that have `build`, one after the other. With `needsApproval`, returns the builds that
 * have yet to get their names.
 */
export async function buildImages(
  context: Context,
  file: StackFile,
  stack: string,
  { quiet, needsApproval }: { quiet: boolean; needsApproval: boolean },
): Promise<PlannedBuild[]> {
  const { services, disabled, environment, secrets = {} } = file
  const project: BuildProject = { name: stack.toLowerCase(), services, disabled, environment, secrets }
  if (needsApproval && Object.values(services).some(({ build }) => build)) {
    if (await keepsUnapprovedBuilds(context.api)) return buildForPlan(context, project, quiet)
    context.stderr.write(
      'WARNING: this daemon tags the builds before the plan is approved, so "service update --force" would roll them out. Upgrade the managers\n',
    )
  }
  for (const key of buildOrder(project, Object.keys(services)))
    await buildService(context, project, key, { quiet, more: ['--for-services'] })
  return []
}

/** Makes the spec name the image that was just built, whatever a registry has under its tag. */
export function useBuiltImage(
  spec: ServiceSpec,
  present: SwarmService | undefined,
  images: readonly ImageSummary[],
  planned: readonly PlannedBuild[],
): void {
  const container = spec.TaskTemplate?.ContainerSpec
  if (!container?.Image) return
  container.Image = withLatestTag(container.Image)
  if (container.Skep?.PullPolicy === 'always') delete container.Skep.PullPolicy
  const before = present?.Spec?.TaskTemplate?.ContainerSpec
  const { name } = splitReference(container.Image)
  const tag = builtNameOf(container.Image, planned)
  const pushed = images.find(({ RepoTags: tags }) => tags?.some((one) => isSameImageName(one, tag)))?.RepoDigests
  const digests = (pushed ?? []).map(splitReference).filter((one) => isSameImageName(one.name, name))
  const [first] = digests
  // The daemon pins only an image that was never pushed, or the image of a service that has a pinned one.
  if (!first || (before?.Skep?.FixedImage && isSameImageName(before.Image ?? '', container.Image))) askForOwnImage(spec)
  else if (digests.some(({ digest }) => before?.Image === `${container.Image}@${digest}`))
    keepImage(spec, present?.Spec)
  else container.Image = `${container.Image}@${first.digest}`
}

/**
 * For a service whose file names no image, in a deploy without builds. With `isResolved`, the service gets the newest build.
 * Returns whether it has an image of that name already.
 */
export function useEarlierBuild(spec: ServiceSpec, present: SwarmService | undefined, isResolved: boolean): boolean {
  const container = spec.TaskTemplate?.ContainerSpec
  if (!container?.Image) return true
  container.Image = withLatestTag(container.Image)
  const isDeployed = isSameImageName(present?.Spec?.TaskTemplate?.ContainerSpec?.Image ?? '', container.Image)
  if (isDeployed && isResolved) askForOwnImage(spec)
  return isDeployed
}

/** Throws `invalid` unless the daemon has the images of all these services. */
export async function checkBuilt(
  { api }: Context,
  specs: readonly ServiceSpec[],
  planned: readonly PlannedBuild[],
): Promise<void> {
  if (specs.length === 0) return
  const tags = (await api.images.list()).flatMap(({ RepoTags: names }) => names ?? [])
  for (const { Name: name = '', TaskTemplate: task } of specs) {
    const image = builtNameOf(task?.ContainerSpec?.Image ?? '', planned)
    if (!tags.includes(image) && !tags.some((tag) => isSameImageName(tag, image)))
      throw invalid(`service ${name} has no image yet: build it with --build`)
  }
}

function builtNameOf(image: string, planned: readonly PlannedBuild[]): string {
  return planned.some((build) => isSameImageName(build.image, image)) ? plannedNameOf(image) : image
}
