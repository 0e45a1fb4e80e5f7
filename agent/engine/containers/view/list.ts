import { invalid, notFound } from '#base/errors.js'
import type { ContainerSummary, Port } from '#model/engine-api/container.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'
import { writtenBytes } from '../files/written-bytes.js'
import { mountPoint, networksOf } from './inspect.js'
import { statusText } from './status-text.js'
import type { ListFilters, ListOptions } from '../types.js'

/** The containers that match the filters, newest first. Throws `invalid` for invalid filter values. */
export async function listContainers(context: EngineContext, options: ListOptions): Promise<ContainerSummary[]> {
  const accept = compileFilters(context, options)
  // A filter on the state, or a limit, includes stopped containers.
  const all = options.all || (options.limit ?? 0) > 0 || options.filters.has('status') || options.filters.has('exited')
  const newestFirst = [...context.store.all()].sort((a, b) => b.record.createdMs - a.record.createdMs)
  const found = newestFirst.filter(
    (container) => (all || container.isUp || container.status === 'restarting') && accept(container),
  )
  const limited = options.limit && options.limit > 0 ? found.slice(0, options.limit) : found
  const links = context.store.links()
  return Promise.all(
    limited.map((container) => summarise(context, container, options.size, links.get(container.id) ?? [])),
  )
}

/** `links` are those to this container: their aliases are names of it too. */
async function summarise(
  context: EngineContext,
  container: Container,
  size: boolean,
  links: readonly { parent: Container; alias: string }[],
): Promise<ContainerSummary> {
  const { record, id } = container
  const sizeRw = size ? await writtenBytes(context, id) : undefined
  return {
    Id: id,
    Names: [`/${record.name}`, ...links.map(({ parent, alias }) => `/${parent.name}/${alias}`)],
    Image: record.hasFixedImage ? record.imageRef : imageDisplayName(context, record.imageRef, record.imageId),
    ImageID: record.imageId,
    Command: commandText(container),
    Created: Math.floor(record.createdMs / 1000),
    Ports: portsOf(context, container),
    ...(sizeRw !== undefined && { SizeRw: sizeRw, SizeRootFs: context.images.bytesOf(record.imageId) + sizeRw }),
    Labels: record.config.Labels ?? {},
    State: record.state.status,
    Status: statusText(record.state, context.clock.nowMs()),
    HostConfig: {
      NetworkMode: record.hostConfig.NetworkMode ?? 'default',
      ...(record.hostConfig.Annotations && { Annotations: record.hostConfig.Annotations }),
    },
    NetworkSettings: { Networks: networksOf(container) },
    Mounts: record.mounts.map(mountPoint),
    Health: {
      Status: record.state.health?.status ?? 'none',
      FailingStreak: record.state.health?.failingStreak ?? 0,
    },
  }
}

/** The image's given name, or its id if that name now leads to another image or none. */
function imageDisplayName(context: EngineContext, ref: string, imageId: string): string {
  return ref === imageId || idOfImage(context, ref) === imageId ? ref : imageId
}

/** The command line. Arguments with spaces are quoted. */
function commandText(container: Container): string {
  const { Entrypoint, Cmd } = container.record.config
  const [path = '', ...args] = [...(Entrypoint ?? []), ...(Cmd ?? [])]
  return [path, ...args.map((arg) => (arg.includes(' ') ? `'${arg}'` : arg))].join(' ')
}

function portsOf(context: EngineContext, container: Container): Port[] {
  if (!container.isUp) return []
  const published = context.network.published(container.id)
  const bound = new Set(published.map((port) => `${port.containerPort}/${port.protocol}`))
  const exposed = Object.keys(container.record.config.ExposedPorts ?? {}).flatMap((key): Port[] => {
    const [port = '', protocol = 'tcp'] = key.split('/')
    const whole = `${port}/${protocol}`
    if (bound.has(whole)) return []
    // `80` and `80/tcp` are the same port.
    bound.add(whole)
    return [{ PrivatePort: Number(port), Type: protocol as NonNullable<Port['Type']> }]
  })
  return [
    ...published.map(({ containerPort, protocol, hostIp, hostPort }) => ({
      IP: hostIp,
      PrivatePort: containerPort,
      PublicPort: hostPort,
      Type: protocol,
    })),
    ...exposed,
  ]
}

const statuses = ['created', 'restarting', 'running', 'removing', 'paused', 'exited', 'dead']
const healths = ['starting', 'healthy', 'unhealthy', 'none']

function compileFilters(context: EngineContext, options: ListOptions): (container: Container) => boolean {
  const { filters } = options
  const isVisible = ({ record }: Container): boolean => options.isVisible?.(record.name, record.config.Labels) ?? true
  for (const status of filters.get('status')) {
    if (!statuses.includes(status))
      throw invalid(`invalid filter 'status=${status}'; use one of ${statuses.join(', ')}`)
  }
  for (const health of filters.get('health')) {
    if (!healths.includes(health)) throw invalid(`invalid filter 'health=${health}'; use one of ${healths.join(', ')}`)
  }
  const exited = filters.get('exited').map((code) => {
    if (!/^-?\d+$/.test(code)) throw invalid(`invalid filter 'exited=${code}': a number expected`)
    return Number(code)
  })
  const listCreationTimes = (key: string): number[] =>
    filters.get(key).map((ref) => findVisible(context, key, ref, isVisible).record.createdMs)
  const before = listCreationTimes('before')
  const since = listCreationTimes('since')
  const ancestors = filters.get('ancestor')
  const ancestorIds = new Set(ancestors.map((ref) => idOfImage(context, ref)))
  const isTask = filters.flag('is-task')
  return (container) => {
    const { record } = container
    const health = record.state.health?.status ?? 'none'
    return (
      isVisible(container) &&
      filters.prefix('id', record.id) &&
      (filters.match('name', record.name) || filters.match('name', `/${record.name}`)) &&
      filters.labels('label', record.config.Labels) &&
      filters.exact('status', record.state.status) &&
      filters.exact('health', health) &&
      (exited.length === 0 ||
        (!container.isUp && record.state.finishedMs > 0 && exited.includes(record.state.exitCode))) &&
      before.every((ms) => record.createdMs < ms) &&
      since.every((ms) => record.createdMs > ms) &&
      (ancestors.length === 0 ||
        ancestors.includes(record.imageRef) ||
        isBasedOn(context, record.imageId, ancestorIds)) &&
      (isTask === undefined || isTask === 'com.docker.swarm.task.id' in (record.config.Labels ?? {})) &&
      matchesVolume(container, filters) &&
      matchesNetwork(container, filters) &&
      matchesPort(context, container, filters, 'publish') &&
      matchesPort(context, container, filters, 'expose')
    )
  }
}

/** Whether the image is one of these or was created from one. */
function isBasedOn({ images }: EngineContext, imageId: string, ancestors: ReadonlySet<string>): boolean {
  for (let id: string | undefined = imageId; id !== undefined; id = images.parentOf(id)) {
    if (ancestors.has(id)) return true
  }
  return false
}

function matchesVolume(container: Container, filters: ListFilters): boolean {
  return (
    !filters.has('volume') ||
    container.record.mounts.some(
      (mount) =>
        filters.exact('volume', mount.name ?? '') ||
        filters.exact('volume', mount.source) ||
        filters.exact('volume', mount.destination),
    )
  )
}

function matchesNetwork(container: Container, filters: ListFilters): boolean {
  if (!filters.has('network')) return true
  return Object.entries(networksOf(container)).some(
    ([name, endpoint]) => filters.exact('network', name) || filters.prefix('network', endpoint.NetworkID ?? ''),
  )
}

function matchesPort(
  context: EngineContext,
  container: Container,
  filters: ListFilters,
  key: 'publish' | 'expose',
): boolean {
  if (!filters.has(key)) return true
  const have =
    key === 'publish'
      ? context.network.published(container.id).map((port) => `${port.hostPort}/${port.protocol}`)
      : Object.keys(container.record.config.ExposedPorts ?? {}).map((port) =>
          port.includes('/') ? port : `${port}/tcp`,
        )
  return filters.get(key).some((wanted) => {
    const [range = '', protocol = 'tcp'] = wanted.split('/')
    const [first = 0, last = first] = range.split('-').map(Number)
    return have.some((port) => {
      const [number = '', type = ''] = port.split('/')
      return type === protocol && Number(number) >= first && Number(number) <= last
    })
  })
}

function findVisible(
  context: EngineContext,
  key: string,
  ref: string,
  isVisible: (container: Container) => boolean,
): Container {
  const message = `invalid filter '${key}=${ref}': No such container: ${ref}`
  try {
    const container = context.store.find(ref)
    if (isVisible(container)) return container
  } catch (cause) {
    throw notFound(message, cause)
  }
  throw notFound(message)
}

/** A missing image matches nothing. */
function idOfImage(context: EngineContext, ref: string): string {
  try {
    return context.images.idOf(ref) ?? ref
  } catch {
    return ref
  }
}
