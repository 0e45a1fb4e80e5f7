import type { Project } from '#compose/project.js'
import type { Service } from '#compose/specification.js'
import type { Context } from '../context.js'
import { registryAuthOf } from '#client/config/credentials/store.js'
import { splitReference } from '#model/images/image-reference.js'

/** The project with the digest of each image, as the registries have it now. Throws for an image that none has. */
export async function withDigests(context: Context, project: Project): Promise<Project> {
  const known = new Map<string, Promise<string>>()
  const pinOnce = (image: string): Promise<string> => {
    const found = known.get(image) ?? pin(context, image)
    known.set(image, found)
    return found
  }
  const complete = async <T extends Service>(service: T): Promise<T> => ({
    ...service,
    ...(service.image !== undefined && { image: await pinOnce(service.image) }),
    ...(service.pre_start && { pre_start: await Promise.all(service.pre_start.map(complete)) }),
    ...(service.volumes && {
      volumes: await Promise.all(
        service.volumes.map(async (volume) =>
          volume.type === 'image' && volume.source !== undefined
            ? { ...volume, source: await pinOnce(volume.source) }
            : volume,
        ),
      ),
    }),
  })
  const all = async <T extends Service>(services: Readonly<Record<string, T>>): Promise<Record<string, T>> =>
    Object.fromEntries(
      await Promise.all(Object.entries(services).map(async ([name, one]) => [name, await complete(one)] as const)),
    )
  return { ...project, services: await all(project.services), jobs: await all(project.jobs) }
}

/** The services and jobs with nothing but their images. */
export function imagesOnly(project: Project): Pick<Project, 'services' | 'jobs'> {
  const images = (services: Readonly<Record<string, Service>>): Record<string, Service> =>
    Object.fromEntries(
      Object.entries(services).map(([name, { image, volumes = [] }]) => {
        const mounted = volumes.filter(({ type }) => type === 'image')
        return [name, { ...(image !== undefined && { image }), ...(mounted.length > 0 && { volumes: mounted }) }]
      }),
    )
  return { services: images(project.services), jobs: images(project.jobs) }
}

async function pin(context: Context, image: string): Promise<string> {
  const { name, tag, digest } = splitReference(image)
  const whole = fullName(name)
  if (digest !== '') return `${whole}@${digest}`
  const tagged = `${name}:${tag || 'latest'}`
  const { Descriptor: found } = await context.api.images.distribution(tagged, await registryAuthOf(context, name))
  return `${whole}:${tag || 'latest'}@${found?.digest ?? ''}`
}

/** An image's name with its registry: `docker.io/library/nginx`. */
export function fullName(name: string): string {
  const [first = '', ...rest] = name.split('/')
  if (rest.length > 0 && (/[.:]/.test(first) || first === 'localhost')) return name
  return `docker.io/${rest.length === 0 ? 'library/' : ''}${name}`
}
