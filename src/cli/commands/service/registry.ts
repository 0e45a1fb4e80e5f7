import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { isPinnedForm, keptDigestWarning } from '#model/pinned-image.js'
import type { Context } from '../../context.js'
import { registryAuthOf } from '#client/config/credentials/store.js'
import { withLatestTag, splitReference } from '#model/image-reference.js'

const digestPattern = /^sha256:[0-9a-f]{64}$/

/**
 * Asks the registry for the current digest of the image's tag, so that all nodes run the same image, and for its
 * platforms, and adds both to the spec. If that fails and the `current` spec has a digest for the same tag, that one
 * stays, with a warning. Otherwise the name stays, and docker's warning is returned. It is shown only once the service
 * exists, because it would hide the reason of a refusal.
 */
export async function pinImage(context: Context, spec: ServiceSpec, current?: ServiceSpec): Promise<string[]> {
  const container = spec.TaskTemplate?.ContainerSpec
  const image = container?.Image ?? ''
  const { name, digest } = splitReference(image)
  // An id, or a name with a digest, needs no look-up.
  if (!container || digest !== '' || digestPattern.test(image) || /^[0-9a-f]{64}$/.test(image)) return []
  try {
    const { Descriptor: descriptor, Platforms: platforms } = await context.api.images.distribution(
      withLatestTag(image),
      await registryAuthOf(context, name),
    )
    if (!descriptor?.digest || !digestPattern.test(descriptor.digest)) return []
    container.Image = `${withLatestTag(image)}@${descriptor.digest}`
    if (platforms && platforms.length > 0) {
      const offered = platforms.map(({ architecture = '', os = '' }) => ({ Architecture: architecture, OS: os }))
      spec.TaskTemplate = { ...spec.TaskTemplate, Placement: { ...spec.TaskTemplate?.Placement, Platforms: offered } }
    }
    return []
  } catch {
    if (isPinnedForm(current?.TaskTemplate?.ContainerSpec?.Image ?? '', image)) {
      keepImage(spec, current)
      context.stderr.write(`${keptDigestWarning(spec.Name ?? '', image)}\n`)
      return []
    }
    // Include the default tag as docker does, so that the service is the same with either client.
    container.Image = withLatestTag(image)
    askForOwnImage(spec)
    return [
      `image ${image} could not be accessed on a registry to record\nits digest. Each node will access ${image} independently,\npossibly leading to different nodes running different\nversions of the image.\n`,
    ]
  }
}

/** Has the daemon fix the image that the name means in the swarm now. Otherwise a service keeps the build that it has. */
export function askForOwnImage({ TaskTemplate: task }: ServiceSpec): void {
  if (task?.ContainerSpec) task.ContainerSpec.Skep = { ...task.ContainerSpec.Skep, FixedImage: {} }
}

/** The warnings of `pinImage` for a service that was written. They are not true if the daemon has fixed its image. */
export async function unlessFixed({ api }: Context, serviceId: string, unpinned: string[]): Promise<string[]> {
  if (unpinned.length === 0) return []
  const service = await api.services.inspect(serviceId).catch(() => undefined)
  return service?.Spec?.TaskTemplate?.ContainerSpec?.Skep?.FixedImage?.Builds ? [] : unpinned
}

/** Gives the spec the image of the `current` one, with its digest and its platforms. */
export function keepImage({ TaskTemplate: task }: ServiceSpec, current: ServiceSpec | undefined): void {
  const { ContainerSpec: before, Placement: placement } = current?.TaskTemplate ?? {}
  if (!task?.ContainerSpec) return
  task.ContainerSpec.Image = before?.Image ?? ''
  if (placement?.Platforms) task.Placement = { ...task.Placement, Platforms: placement.Platforms }
}

/** The value of `X-Registry-Auth` for `--with-registry-auth`. */
export async function sentAuth(context: Context, spec: ServiceSpec, wanted: boolean): Promise<{ auth?: string }> {
  if (!wanted) return {}
  const auth = await registryAuthOf(context, splitReference(spec.TaskTemplate?.ContainerSpec?.Image ?? '').name)
  return auth === undefined ? {} : { auth }
}
