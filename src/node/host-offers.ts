import { invalid } from '#base/errors.js'
import { builtInIpam, ipamDriverType } from '#model/network.js'
import type { NodeDescription } from '#model/node.js'
import { gpuResource, type GenericResource } from '#model/services/resources.js'
import type { AgentHost, AgentSettings } from './agent-host.js'
import { gpuDevices, otherDevices } from '#engine/containers/cdi/requests.js'
import { usableLogDrivers } from '#engine/log-drivers/options.js'

/**
 * The resources that a host offers to tasks, besides CPUs and memory. Users install plugins and devices at any
 * time.
 */
export interface HostOffers {
  plugins: NodeDescription['plugins']
  generic: GenericResource[]
}

/** The drivers and devices of this host now. Plugins that do not answer are left out. */
export async function offersOf(
  parts: Pick<AgentHost, 'volumes' | 'networks' | 'plugins' | 'engine'>,
  config: Pick<AgentSettings, 'node-generic-resource'>,
): Promise<HostOffers> {
  const [volumeDrivers, networkDrivers, logPlugins, ipamPlugins, generic] = await Promise.all([
    parts.volumes.driverNames({ own: true }),
    parts.networks.pluginNames({ own: true }),
    parts.plugins.listResponding('LogDriver'),
    parts.plugins.listResponding('IpamDriver'),
    genericResources(parts, config),
  ])
  const toPlugins = (type: string, names: readonly string[]) => names.map((name) => ({ type, name }))
  return {
    plugins: [
      ...toPlugins('Log', [...usableLogDrivers(), ...logPlugins.map(({ client }) => client.name)]),
      ...toPlugins('Network', ['bridge', 'host', 'null', 'overlay', ...networkDrivers]),
      ...toPlugins('Volume', volumeDrivers),
      ...toPlugins(ipamDriverType, [builtInIpam, ...ipamPlugins.map(({ client }) => client.name)]),
    ],
    generic,
  }
}

/** The resources that the host's administrator names, and devices of other kinds that the host's files describe. */
async function genericResources(
  { engine }: Pick<AgentHost, 'engine'>,
  config: Pick<AgentSettings, 'node-generic-resource'>,
): Promise<GenericResource[]> {
  const named = config['node-generic-resource'].map(genericResource)
  const { devices } = await engine.context.cdi.read()
  const found = [
    ...gpuDevices(devices.keys()).map((value) => ({ kind: gpuResource, value })),
    ...otherDevices(devices.keys()),
  ]
  const kinds = new Set(named.map(({ kind }) => kind.toLowerCase()))
  return [...named, ...found.filter(({ kind }) => !kinds.has(kind.toLowerCase()))]
}

/** `--node-generic-resource gpu=4` or `gpu=UUID1`. */
function genericResource(text: string): GenericResource {
  const at = text.indexOf('=')
  if (at <= 0) throw invalid(`invalid generic resource ${text}: kind=value expected`)
  const kind = text.slice(0, at)
  const value = text.slice(at + 1)
  return /^\d+$/.test(value) ? { kind, count: Number(value) } : { kind, value }
}
