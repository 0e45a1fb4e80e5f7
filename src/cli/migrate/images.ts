import { conflict, internal, kindOf, messageOf } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import { asSentence } from '#base/sentence.js'
import { registryAuthOf } from '#client/config/credentials/store.js'
import type { EngineApi } from '#client/engine.js'
import { splitReference } from '#model/images/image-reference.js'
import { isSameImageName } from '#model/images/pinned-image.js'
import { deepEqual } from '#model/schema/equality.js'
import { serviceNameLabel } from '#model/hosts/migration.js'
import type { ContainerSummary } from '#model/engine-api/container.js'
import type { ImageInspect } from '#model/engine-api/image.js'
import { onEach, type Host, type Swarms } from './hosts.js'
import { placesOf, type Place, type Service } from './services.js'

/** An image that Docker has on a host. */
export interface ImageCopy {
  name: string
  id: string
  host: Host
}

export async function finishProgress(progress: AsyncIterable<{ error?: string }>): Promise<void> {
  for await (const { error } of progress) if (error !== undefined) throw internal(error)
}

/** The images of the services on their hosts. A tag may have moved on since a container was created from it. */
export async function findImages(
  { hosts }: Swarms,
  services: readonly Service[],
  places: readonly Place[],
  containers: ReadonlyMap<string, ContainerSummary[]>,
): Promise<ImageCopy[]> {
  const found = await onEach(hosts, async (host) => {
    const running: ImageCopy[] = []
    const others = new Set<string>()
    for (const service of services) {
      const name = service.Spec.TaskTemplate?.ContainerSpec?.Image ?? ''
      const own = placesOf(places, service)
      const id = containers.get(host.id)?.find((one) => one.Labels?.[serviceNameLabel] === service.Spec.Name)?.ImageID
      if (id === undefined) {
        if (own.length === 0 || own.some(({ Host }) => Host === host.id)) others.add(name)
      } else if (!running.some((one) => one.name === name && one.id === id)) running.push({ name, id, host })
    }
    return { host, running, others }
  })
  const running = found.flatMap((one) => one.running)
  const images = [...running]
  for (const { host, others } of found)
    for (const name of others) {
      const id = running.some((one) => one.name === name) ? undefined : await findId(host.docker, name)
      if (id !== undefined) images.push({ name, id, host })
    }
  return images
}

/** Why skep would not run the images that Docker runs. An image with a digest is the same everywhere. */
export async function findImageFaults(images: readonly ImageCopy[]): Promise<string[]> {
  const faults: string[] = []
  for (const [name, copies] of groupBy(images, (image) => image.name)) {
    if (name.includes('@')) continue
    const contents = new Set<string>()
    for (const { id, host } of copies) {
      const image = await findImage(host.docker, id)
      // With containerd's image store, a build deletes the earlier image of its tag even while containers run it.
      if (image) contents.add(describeContent(image))
      else
        faults.push(
          `${host.name}: tasks run an earlier ${name}, which Docker no longer has: give them the present one with "docker service update --force"`,
        )
      if (/^(sha256:|[0-9a-f]{64}$)/.test(name) && hasContainerdStore(host))
        faults.push(`the image ${name} has another id in skep: tag it in Docker, and give its services that tag`)
    }
    if (contents.size > 1 && new Set(copies.map(({ id }) => id)).size > 1)
      faults.push(
        `Docker has several images named ${name} in use on ${copies.map(({ host }) => host.name).join(', ')}, and skep runs one for a name: give the services a digest, or a tag for each`,
      )
  }
  return faults
}

/** There an id is the digest of a manifest. In Docker's older store and in skep, it is the digest of the configuration. */
export function hasContainerdStore({ dockerInfo }: Pick<Host, 'dockerInfo'>): boolean {
  return dockerInfo.DriverStatus?.flat().includes('io.containerd.snapshotter.v1') ?? false
}

/** Unlike the id, this depends neither on the store, nor on whether the image was pulled or loaded. */
function describeContent({ Created, RootFS, Config }: ImageInspect): string {
  const { Entrypoint, Cmd, Env, User, WorkingDir, Volumes, Healthcheck, StopSignal } = Config ?? {}
  // Releases of Docker differ in whether they leave out an empty field.
  const settings = [Entrypoint, Cmd, Env, User, WorkingDir, Volumes, Healthcheck, StopSignal].map((one) => one || null)
  return JSON.stringify([Date.parse(Created ?? ''), RootFS?.Layers, settings])
}

export async function copyImages({ context, hosts, skep }: Swarms, images: readonly ImageCopy[]): Promise<void> {
  await onEach(hosts, async (host) => {
    for (const { name, id } of images.filter((image) => image.host === host))
      if (!name.includes('@') || (await findId(host.skep, name)) === undefined)
        await host.run({ Kind: 'copy-image', Id: await pullInsteadOfCopy(context, host, id, name), Name: name })
  })
  // An image without a digest means what a manager has tagged last, and the nodes get it from each other.
  for (const [name, host] of new Map(images.map((image) => [image.name, image.host]))) {
    if (name.includes('@') || name.startsWith('sha256:')) continue
    const image = await findImage(host.skep, name)
    let source = name
    if (image && (await findId(skep, name)) !== image.Id) {
      const pulled = await pullByDigest(context, skep, image, name).catch(() => undefined)
      if (pulled) source = pulled.name
      else await finishProgress(await skep.images.load(await host.skep.images.save([name]), { quiet: true }))
    }
    const { name: repository, tag } = splitReference(name)
    await skep.images.tag(source, repository, tag || 'latest')
  }
}

/**
 * Pulls Docker's image `id` from the registry of its name, because Docker's archive has neither the registry's manifest
 * nor signatures, and a copy would count as a local build. Returns the id for the step `copy-image`: skep's after a pull,
 * and else Docker's.
 */
export async function pullInsteadOfCopy(
  context: Swarms['context'],
  host: Pick<Host, 'name' | 'docker' | 'skep' | 'dockerInfo'>,
  id: string,
  name: string,
): Promise<string> {
  const image = await findImage(host.docker, id)
  try {
    return (image && (await pullByDigest(context, host.skep, image, name))?.id) ?? id
  } catch (thrown) {
    // In containerd's store, an image that was built on the host has a digest too.
    if (!hasContainerdStore(host) && !name.includes('@'))
      context.stderr.write(
        `warning: ${host.name} cannot pull ${name}, and gets Docker's copy, which a new host cannot get from the registry. ${asSentence(messageOf(thrown))}\n`,
      )
    return id
  }
}

/** Undefined if the image has no digest of the name's repository, or that leads to another platform's image here. */
async function pullByDigest(
  context: Swarms['context'],
  api: EngineApi,
  image: ImageInspect,
  written: string,
): Promise<{ name: string; id: string } | undefined> {
  const { name: repository, digest } = splitReference(written)
  const name =
    digest === ''
      ? image.RepoDigests?.find((one) => isSameImageName(splitReference(one).name, repository))
      : `${repository}@${digest}`
  if (name === undefined) return undefined
  // skep finds a loaded image by its digest too, but only a pulled one has that among its names.
  const isPulled = (await findImage(api, name))?.RepoDigests?.some((one) => isSameImageName(one, name))
  if (!isPulled) await pull(context, api, name)
  const pulled = await findImage(api, name)
  return pulled?.Id && deepEqual(pulled.RootFS?.Layers, image.RootFS?.Layers) ? { name, id: pulled.Id } : undefined
}

/** Gives Docker the images that it lacks for its `services`: it may have pruned them, or a task has changed its host. */
export async function returnImages(
  { context, hosts, skep }: Swarms,
  services: readonly Service[],
  places: readonly Place[],
): Promise<void> {
  await onEach(hosts, async (host) => {
    for (const service of services) {
      const name = service.Spec.TaskTemplate?.ContainerSpec?.Image ?? ''
      const isHere = placesOf(places, service).some(({ Host, State }) => Host === host.id && State === 'running')
      if (!isHere || (await findId(host.docker, name)) !== undefined) continue
      try {
        // Docker knows an image by its digest only after a pull. In skep, only the manager is sure to have the tag.
        if (name.includes('@') || (await findId(skep, name)) === undefined) await pull(context, host.docker, name)
        else await finishProgress(await host.docker.images.load(await skep.images.save([name]), { quiet: true }))
      } catch (thrown) {
        throw conflict(
          `Docker lacks the image ${name} of ${service.Spec.Name}, so the stack stays in skep: pull it there, or give Docker's service another image (${messageOf(thrown)})`,
        )
      }
    }
  })
}

async function pull(context: Swarms['context'], { images }: EngineApi, name: string): Promise<void> {
  const auth = await registryAuthOf(context, splitReference(name).name)
  await finishProgress(await images.pull(name, auth === undefined ? {} : { auth }))
}

const findId = async (api: EngineApi, name: string): Promise<string | undefined> => (await findImage(api, name))?.Id

export async function findImage({ images }: EngineApi, name: string): Promise<ImageInspect | undefined> {
  try {
    return await images.inspect(name)
  } catch (thrown) {
    if (kindOf(thrown) !== 'notFound') throw thrown
    return undefined
  }
}
