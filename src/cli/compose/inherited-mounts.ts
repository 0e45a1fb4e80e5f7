import { posix } from 'node:path'
import { kindOf } from '#base/errors.js'
import type { EngineApi } from '#client/engine.js'
import type { Service } from '#compose/specification.js'
import type { Mount } from '#model/engine-api/container.js'
import type { ProjectContainer } from './observed.js'

/**
 * The mounts that a new container takes over from the one it replaces: those at a path where the file or the image's
 * `VOLUME` asks for an anonymous volume. The rule is docker compose's (`buildContainerMountOptions`).
 */
export async function inheritedMounts(
  api: EngineApi,
  { summary: { Mounts: mounts = [] } }: ProjectContainer,
  { volumes = [], tmpfs = [] }: Service,
  image: string,
): Promise<Mount[]> {
  if (mounts.length === 0) return []
  const anonymous = new Set(await volumePaths(api, image))
  for (const { type, source, target = '' } of volumes)
    if (type === 'volume' && source === undefined) anonymous.add(target)
    else anonymous.delete(target)
  for (const text of tmpfs) anonymous.delete(text.split(':')[0] ?? '')
  return mounts.flatMap(({ Type: type, Name: name, Source: path, Destination: target = '', RW: writable = true }) =>
    anonymous.has(target) && (type === 'volume' || type === 'bind')
      ? [{ Type: type, Source: (type === 'volume' ? name : path) ?? '', Target: target, ReadOnly: !writable }]
      : [],
  )
}

async function volumePaths(api: EngineApi, image: string): Promise<string[]> {
  try {
    const { Config: config } = await api.images.inspect(image)
    // An image may say `/data/`, and the container's mount is at `/data`.
    return Object.keys(config?.Volumes ?? {}).map((path) => posix.resolve('/', path))
  } catch (thrown) {
    // A dry run has not pulled the image.
    if (kindOf(thrown) === 'notFound') return []
    throw thrown
  }
}
