import { internal, kindOf } from '#base/errors.js'
import { registryAuthOf } from '#client/config/credentials/store.js'
import type { EngineApi } from '#client/engine.js'
import { splitReference } from '#model/image-reference.js'
import { serviceNameLabel } from '#model/migration.js'
import type { ContainerSummary } from '#model/engine-api/container.js'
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

export async function copyImages({ context, hosts, skep }: Swarms, images: readonly ImageCopy[]): Promise<void> {
  await onEach(hosts, async (host) => {
    for (const { name, id } of images.filter((image) => image.host === host)) {
      const { name: repository, digest } = splitReference(name)
      if (digest !== '' && (await findId(host.skep, name)) !== undefined) continue
      // A pull also brings the manifest and the signatures. Docker's copy serves if the registry is gone or refuses.
      const pull = async (): Promise<boolean> => {
        const auth = await registryAuthOf(context, repository)
        await finishProgress(await host.skep.images.pull(name, auth === undefined ? {} : { auth }))
        return true
      }
      if (digest === '' || !(await pull().catch(() => false)))
        await host.run({ Kind: 'copy-image', Id: id, Name: name })
    }
  })
  // An image without a digest means what a manager has tagged last, and the nodes get it from each other.
  for (const [name, host] of new Map(images.map((image) => [image.name, image.host]))) {
    if (name.includes('@') || name.startsWith('sha256:')) continue
    if ((await findId(skep, name)) !== (await findId(host.skep, name)))
      await finishProgress(await skep.images.load(await host.skep.images.save([name]), { quiet: true }))
    const { name: repository, tag } = splitReference(name)
    await skep.images.tag(name, repository, tag || 'latest')
  }
}

async function findId({ images }: EngineApi, name: string): Promise<string | undefined> {
  try {
    return (await images.inspect(name)).Id
  } catch (thrown) {
    if (kindOf(thrown) !== 'notFound') throw thrown
    return undefined
  }
}
