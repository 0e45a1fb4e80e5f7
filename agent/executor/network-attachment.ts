import { namespaceOwnerOf } from '#model/containers/shared-namespaces.js'
import type { EndpointSettings } from '#model/engine-api/network.js'
import { isHttpNetwork } from '#model/http/http-network.js'
import type { Network } from '#model/network.js'
import { isOneOff } from '#model/jobs/one-off.js'
import type { NetworkAttachment, Task } from '#model/task.js'
import { TaskError } from './controller.js'
import { withOwnAddresses } from './own-addresses.js'

/** Sets up cluster networks in this node's engine. */
export interface ClusterNetworks {
  /** Creates the network on this node if necessary. Returns its name for containers. */
  ensure(network: Network): Promise<string>
  /** A task that used the network was removed from this node. */
  release(network: Network): Promise<void>
}

/** The networks of a task's container, the main one first. */
export interface AttachmentPlan {
  /** `HostConfig.NetworkMode`. `default` if the task names no network. */
  mode: string
  endpoints: Record<string, EndpointSettings>
}

const nodeLocal = ['host', 'bridge', 'none']

/** Sets up the networks of a task. Throws `TaskError` if this node cannot join one of them. */
export async function attach(task: Task, cluster: ClusterNetworks | undefined): Promise<AttachmentPlan> {
  const owner = namespaceOwnerOf({ labels: task.serviceAnnotations.labels, task: task.spec }, 'network')
  // The service's name stands for its container until the start.
  if (owner !== undefined) return { mode: `container:${owner}`, endpoints: {} }
  const endpoints: Record<string, EndpointSettings> = {}
  const ordered = [...task.networks].sort((a, b) => rankOf(a) - rankOf(b))
  // A route does not take the default network from a task that names none.
  if (ordered[0] && isHttpNetwork(ordered[0].network.spec)) endpoints['bridge'] = {}
  for (const attachment of ordered) {
    const name = await networkName(attachment, cluster)
    // The node's own networks do not resolve names.
    const settings = nodeLocal.includes(name) ? {} : endpointSettings(task, attachment)
    endpoints[name] = withOwnAddresses(task, attachment, settings)
  }
  const [main] = Object.keys(endpoints)
  return { mode: main ?? 'default', endpoints: main === 'host' || main === 'none' ? {} : endpoints }
}

/** The networks for published ports and for routes carry nothing else, so a user's network comes first. */
function rankOf({ network: { spec } }: NetworkAttachment): number {
  return isHttpNetwork(spec) ? 2 : Number(spec.ingress)
}

async function networkName({ network }: NetworkAttachment, cluster: ClusterNetworks | undefined): Promise<string> {
  const { name, scope, driver } = network.spec
  if (scope === 'local' || nodeLocal.includes(name)) return name
  if (!cluster) {
    throw new TaskError(
      network.spec.ingress
        ? `this node cannot take part in the ingress network: publish the service's ports with mode=host`
        : `this node cannot take part in network ${name} (driver ${driver.name || 'overlay'})`,
    )
  }
  return cluster.ensure(network)
}

function endpointSettings(task: Task, attachment: NetworkAttachment): EndpointSettings {
  const { addresses, aliases, driverOptions, macAddress, gatewayPriority } = attachment
  const plain = addresses.map((address) => address.split('/')[0] as string)
  const ipv4 = plain.find((address) => !address.includes(':'))
  const ipv6 = plain.find((address) => address.includes(':'))
  const service = task.serviceAnnotations
  const names = service.name === '' || isOneOff(service) || isHttpNetwork(attachment.network.spec) ? [] : [service.name]
  return {
    ...((ipv4 ?? ipv6) !== undefined && {
      IPAMConfig: {
        ...(ipv4 !== undefined && { IPv4Address: ipv4 }),
        ...(ipv6 !== undefined && { IPv6Address: ipv6 }),
      },
    }),
    Aliases: [...new Set([...names, ...aliases])],
    ...(Object.keys(driverOptions).length > 0 && { DriverOpts: driverOptions }),
    ...(macAddress !== undefined && { MacAddress: macAddress }),
    ...(gatewayPriority !== undefined && { GwPriority: gatewayPriority }),
  }
}
