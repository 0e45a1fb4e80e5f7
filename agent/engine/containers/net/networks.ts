import { invalid, kindOf, notFound, StatusError } from '#base/errors.js'
import type { EndpointSettings } from '#model/engine-api/network.js'
import type { Network } from '../../network/types.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'
import { updateLinkedHosts, writeHosts } from '../files/etc-files.js'
import { writeResolvConf } from '../files/resolv-conf.js'
import { checkEndpoint, checkTogether, endpointSettings } from './network-plan.js'

/** Connects a container to another network. Throws `invalid` for invalid settings, `notFound` for a missing network. */
export function connectNetwork(
  context: EngineContext,
  container: Container,
  network: string,
  asked: EndpointSettings,
): Promise<void> {
  return container.exclusive(async () => {
    const { record } = container
    checkTogether(record.hostConfig, Object.keys(record.networks))
    const name = await context.network.nameOf(network)
    checkTogether(record.hostConfig, [...new Set([...Object.keys(record.networks), name])])
    checkEndpoint(name, asked, subnetsOf(context, name))
    // Check stopped containers too, so that their records only contain readable values.
    const settings = endpointSettings(record, name, asked)
    if (container.isUp) {
      await context.network.connect(container.id, name, settings)
      await refresh(context, container)
    }
    record.networks[name] = asked
    await context.store.save(container)
  })
}

/** Disconnects a container from a network. */
export function disconnectNetwork(context: EngineContext, container: Container, network: string): Promise<void> {
  return container.exclusive(async () => {
    const { record } = container
    // Only the managers know a cluster network that no container here uses.
    const name = !container.isUp && network in record.networks ? network : context.network.find(network).name
    if (name === 'host' && record.hostConfig.NetworkMode === 'host')
      throw invalid('cannot disconnect container from host network - container was created in host network mode')
    if (container.isUp) {
      await context.network.disconnect(container.id, name)
      await refresh(context, container)
    } else if (!(name in record.networks)) {
      throw new StatusError('forbidden', `container ${container.id} is not connected to network ${name}`)
    }
    delete record.networks[name]
    await context.store.save(container)
  })
}

/**
 * Finds a network by name or id if this host knows it. It does not know cluster networks without containers here, or
 * networks that do not exist yet.
 */
function knownNetwork({ network }: Pick<EngineContext, 'network'>, ref: string): Network | undefined {
  try {
    return network.find(ref)
  } catch (thrown) {
    if (kindOf(thrown) === 'notFound') return undefined
    throw thrown
  }
}

/** Undefined for a network that this host does not know. */
export function subnetsOf(context: Pick<EngineContext, 'network'>, name: string): string[] | undefined {
  const network = knownNetwork(context, name)
  return network?.name === name ? network.ipam.config.map(({ subnet }) => subnet) : undefined
}

export type NetworkFinder = (ref: string) => Network | undefined

/** `knownNetwork`, but not for the `refs` that look like the start of an id and are a cluster network's name. */
export async function networkFinder(context: Pick<EngineContext, 'network'>, refs: string[]): Promise<NetworkFinder> {
  const ofCluster = new Set<string>()
  for (const ref of refs) {
    const known = ref === 'default' ? undefined : knownNetwork(context, ref)
    if (known && known.name !== ref && (await context.network.nameOf(ref)) === ref) ofCluster.add(ref)
  }
  return (ref) => (ofCluster.has(ref) ? undefined : knownNetwork(context, ref))
}

/** Removes the link `app/db`. Both containers stay. Throws `invalid` and `notFound`. */
export function removeLink(context: EngineContext, ref: string): Promise<void> {
  const name = ref.replace(/^\//, '')
  const slash = name.indexOf('/')
  if (slash < 0) throw invalid('Conflict, cannot remove the default link name of the container')
  const parent = context.store.find(name.slice(0, slash))
  const alias = name.slice(slash + 1)
  return parent.exclusive(async () => {
    const links = parent.record.links ?? []
    if (!links.some((link) => link.alias === alias)) throw notFound(`No such link: ${ref}`)
    parent.record.links = links.filter((link) => link.alias !== alias)
    if (parent.isUp) {
      writeHosts(context, parent, parent.record.endpoints)
      const left = parent.record.links.map((link) => link.containerId)
      if (parent.record.endpoints.some(({ networkName }) => networkName === 'bridge'))
        await context.network.setLinks(parent.id, 'bridge', left)
    }
    await context.store.save(parent)
  })
}

async function refresh(context: EngineContext, container: Container): Promise<void> {
  container.record.endpoints = context.network.endpointsOf(container.id)
  writeHosts(context, container, container.record.endpoints)
  updateLinkedHosts(context, container)
  await writeResolvConf(context, container, container.record.endpoints)
}
