import { deepEqual } from '#model/equality.js'
import { httpLabel, httpRoutesOf, routeAddress, type HttpRoute } from '#model/http-route.js'
import { pinnedIdsOf, withPinnedImage } from '#model/pinned-image.js'
import { serviceSpec, type ServiceSpec } from '#model/service.js'

type Fields = Record<string, unknown>

/** Names the differences of two specs for a person: `image web:1 → web:2`, `replicas 2 → 3`, `restart policy`. */
export function specDifferences(old: ServiceSpec, next: ServiceSpec, networkName: (id: string) => string): string[] {
  const found: string[] = []
  const image = ({ task }: ServiceSpec): string => task.container?.image ?? ''
  const tag = (name: string): string => name.split('@', 1)[0] ?? name
  if (tag(image(old)) !== tag(image(next))) found.push(`image ${tag(image(old))} → ${tag(image(next))}`)
  else if (image(old) !== image(next) || !deepEqual(pinnedIdsOf(old.task), pinnedIdsOf(next.task)))
    found.push(`new build of image ${tag(image(next))}`)
  if (old.mode.kind === 'replicated' && next.mode.kind === 'replicated' && old.mode.replicas !== next.mode.replicas)
    found.push(`replicas ${old.mode.replicas} → ${next.mode.replicas}`)
  for (const kind of ['secrets', 'configs'] as const) {
    const before = new Map(old.task.container?.[kind].map(({ name, id }) => [name, id]))
    for (const { name, id } of next.task.container?.[kind] ?? [])
      if (before.has(name) && before.get(name) !== id) found.push(`content of ${kind.slice(0, -1)} ${name}`)
  }
  if (old.task.container?.registryAuth !== next.task.container?.registryAuth) found.push('registry credentials')
  found.push(...routeDifferences(old, next))
  const [a, b] = [comparable(old), comparable(next)]
  const namesOf = ({ task }: ServiceSpec): Record<string, string[]> => ({
    Networks: task.networks.map(({ target }) => `network ${networkName(target)}`),
    Secrets: (task.container?.secrets ?? []).map(({ name }) => `secret ${name}`),
    Configs: (task.container?.configs ?? []).map(({ name }) => `config ${name}`),
  })
  for (const key of new Set([...Object.keys(a), ...Object.keys(b)])) {
    if (deepEqual(a[key], b[key])) continue
    const named = nameDifferences(namesOf(old)[key], namesOf(next)[key])
    found.push(...(named.length > 0 ? named : [words(key)]))
  }
  return [...new Set(found)]
}

/** `adds secret shop_key`, `drops network shop_back` */
function nameDifferences(old: readonly string[] = [], next: readonly string[] = []): string[] {
  return [
    ...next.filter((name) => !old.includes(name)).map((name) => `adds ${name}`),
    ...old.filter((name) => !next.includes(name)).map((name) => `drops ${name}`),
  ]
}

/** How many routes a plan names for each kind of change. */
const namedRoutesMax = 10

/** `adds route a.example.com`, `changes routes a.example.com/api and b.example.com`. A spec that is absent has none. */
export function routeDifferences(old: ServiceSpec | undefined, next: ServiceSpec | undefined): string[] {
  const byAddress = (spec: ServiceSpec | undefined): Map<string, HttpRoute> =>
    new Map(httpRoutesOf(spec?.labels ?? {}).map((route) => [routeAddress(route), route]))
  const [before, after] = [byAddress(old), byAddress(next)]
  const describeRoutes = (verb: string, addresses: string[]): string[] => {
    if (addresses.length === 0) return []
    const more = addresses.length - namedRoutesMax
    const named = [...addresses.slice(0, namedRoutesMax), ...(more > 0 ? [`${more} more`] : [])]
    return [`${verb} ${addresses.length > 1 ? 'routes' : 'route'} ${named.join(' and ')}`]
  }
  const isChanged = (address: string): boolean =>
    before.has(address) && !deepEqual(before.get(address), after.get(address))
  const found = [
    ...describeRoutes(
      'adds',
      [...after.keys()].filter((address) => !before.has(address)),
    ),
    ...describeRoutes('changes', [...after.keys()].filter(isChanged)),
    ...describeRoutes(
      'removes',
      [...before.keys()].filter((address) => !after.has(address)),
    ),
  ]
  const isRespelled = found.length === 0 && old && next && old.labels[httpLabel] !== next.labels[httpLabel]
  return isRespelled ? ['labels'] : found
}

/** The fields whose names say enough, in one object. */
function comparable(spec: ServiceSpec): Fields {
  const unpinned = { ...spec, task: withPinnedImage(spec.task, undefined) }
  const { TaskTemplate: task, Mode: _mode, Name: _name, Labels: all, ...rest } = serviceSpec.toJson(unpinned) as Fields
  // Docker's name for the image in the Compose file.
  const { 'com.docker.stack.image': _file, [httpLabel]: _routes, ...given } = (all ?? {}) as Fields
  const { ContainerSpec: container, Placement: placement, ...others } = task as Fields
  const {
    Image: _image,
    Labels: labels,
    Secrets: secrets,
    Configs: configs,
    Skep: own,
    ...fields
  } = (container ?? {}) as Fields
  // The platforms come with the image.
  const { Platforms: _platforms, ...where } = (placement ?? {}) as Fields
  const withoutIds = (references: unknown): unknown =>
    (references as Fields[] | undefined)?.map(({ SecretID: _secret, ConfigID: _config, ...reference }) => reference)
  return {
    ...rest,
    Labels: given,
    ...others,
    ...fields,
    ...(own as Fields | undefined),
    Placement: Object.keys(where).length > 0 ? where : undefined,
    ContainerLabels: labels,
    Secrets: withoutIds(secrets),
    Configs: withoutIds(configs),
  }
}

/** `RestartPolicy` as `restart policy`. */
function words(name: string): string {
  return name.replaceAll(/([a-z])([A-Z])/g, '$1 $2').toLowerCase()
}
