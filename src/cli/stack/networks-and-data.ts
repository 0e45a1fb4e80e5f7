import { errnoOf, invalid, messageOf } from '#base/errors.js'
import type { NetworkCreate } from '#client/networks.js'
import { mistakeAt } from '#compose/key-places.js'
import type { DataObject, Network } from '#compose/specification.js'
import { bridgeOptionPrefix } from '#model/networks/bridge-warnings.js'
import type { ConfigSpec, SecretSpec } from '#model/engine-api/secret.js'
import { isAddress, isSubnet } from '#model/networks/address-text.js'
import { notAttachableLabel } from '#model/networks/attachable.js'
import { bridgedLabel, isFixedSubnet } from '#model/networks/bridged.js'
import { containsAddress, parseSubnet } from '#model/networks/subnet.js'
import { dataBytesMax, withinDataLimit } from '#model/secret.js'
import { readFileUpTo } from '#sys/read-text.js'
import { defined, nonEmpty } from '../compose/defined.js'
import type { StackFile } from './load.js'
import type { Mistakes } from './mistakes.js'
import { externalName, scopedName, stackLabels } from './names.js'

/** The networks of a stack. */
export interface StackNetworks {
  /** Networks to create if they do not exist. */
  own: NetworkCreate[]
  /** Names of networks that must exist. */
  external: string[]
  /** The name in the cluster for each key of the file. */
  nameOf: ReadonlyMap<string, string>
}

/**
 * The networks that services use: the networks of the file, and `default` if a service names none. With `hasDefaults`, a network
 * without a driver is a bridge, as under Compose.
 */
export function networksOf({ services, networks = {} }: StackFile, stack: string, hasDefaults = false): StackNetworks {
  const own: NetworkCreate[] = []
  const external: string[] = []
  const nameOf = new Map<string, string>()
  const declared = new Map<string, Network | null>([['default', null], ...Object.entries(networks)])
  const used = new Set(Object.values(services).flatMap((service) => Object.keys(service.networks ?? {})))
  for (const key of [...used].filter((name) => declared.has(name)).sort()) {
    const network = declared.get(key) ?? null
    const there = externalName(network, key)
    if (there === undefined) checkSubnets(key, network)
    nameOf.set(key, there ?? network?.name ?? scopedName(stack, key))
    if (there !== undefined) external.push(there)
    else own.push(ownNetwork(network ?? {}, nameOf.get(key) ?? key, stack, fixedAddresses(services, key), hasDefaults))
  }
  return { own, external, nameOf }
}

function checkSubnets(key: string, network: Network | null): void {
  for (const { subnet = '' } of network?.ipam?.config ?? [])
    if (subnet !== '' && !isSubnet(subnet))
      throw mistakeAt(`networks.${key}.ipam.config`, `${JSON.stringify(subnet)} is not a subnet like 10.1.0.0/24`)
}

/** The addresses that services ask for, by service. The network keeps them for these. */
function fixedAddresses(services: StackFile['services'], network: string): [service: string, address: string][] {
  return Object.entries(services).flatMap(([name, service]) => {
    const { ipv4_address: ipv4, ipv6_address: ipv6 } = service.networks?.[network] ?? {}
    return [ipv4, ipv6].flatMap((address): [string, string][] => {
      if (address === undefined) return []
      if (!isAddress(address)) throw mistakeAt(`services.${name}.networks.${network}`, `invalid address: ${address}`)
      return [[name, address]]
    })
  })
}

function isWithin(subnet: string | undefined, address: string): boolean {
  return subnet !== undefined && containsAddress(parseSubnet(subnet), address)
}

/** The options of a `bridge` network that have no effect in a stack, whose networks connect all nodes, with the reasons. */
export function bridgeOptions(name: string, network: Network | null): [option: string, reason: string][] {
  if (!network || ![undefined, 'bridge'].includes(network.driver) || externalName(network, name) !== undefined)
    return []
  const ofDriver = 'a bridge connects the containers of one host: the stack gets an overlay network'
  const options = Object.keys(network.driver_opts ?? {}).filter((key) => key.startsWith(bridgeOptionPrefix))
  return [
    ...(network.driver ? [['networks.driver: bridge', ofDriver] satisfies [string, string]] : []),
    ...options.map((key): [string, string] => [`networks.driver_opts.${key}`, '']),
  ]
}

function ownNetwork(
  network: Network,
  name: string,
  stack: string,
  fixed: readonly [service: string, address: string][],
  hasDefaults: boolean,
): NetworkCreate {
  const { ipam, driver, driver_opts: given = {} } = network
  const isLocal = driver === undefined || driver === 'bridge' || driver === 'default'
  const options = Object.entries(given).filter(([key]) => driver !== 'bridge' || !key.startsWith(bridgeOptionPrefix))
  const config = ipam?.config?.map((pool) => {
    const kept = fixed.filter(([, address]) => isWithin(pool.subnet, address))
    return defined({
      Subnet: pool.subnet,
      IPRange: pool.ip_range,
      Gateway: pool.gateway,
      AuxiliaryAddresses: kept.length > 0 ? { ...Object.fromEntries(kept), ...pool.aux_addresses } : pool.aux_addresses,
    })
  })
  const isBridged = hasDefaults && isLocal && ipam?.config?.some(({ subnet }) => isFixedSubnet(subnet))
  return {
    Name: name,
    Driver: isLocal ? 'overlay' : driver,
    Labels: {
      ...stackLabels(stack, network.labels),
      ...(network.attachable === false && { [notAttachableLabel]: 'true' }),
      ...(isBridged && { [bridgedLabel]: 'true' }),
    },
    ...defined({
      Internal: network.internal,
      Attachable: network.attachable,
      EnableIPv4: network.enable_ipv4,
      EnableIPv6: network.enable_ipv6,
      Options: network.driver_opts && Object.fromEntries(options),
      IPAM: ipam && defined({ Driver: ipam.driver, Config: nonEmpty(config), Options: ipam.options }),
    }),
  }
}

/** Secrets or configs of a stack. */
export interface StackData {
  own: (SecretSpec & ConfigSpec)[]
  /** The names of those that the file defines too, but that keep their content. */
  kept: string[]
  nameOf: ReadonlyMap<string, string>
}

/** The file's `secrets` or `configs` with their content. Notes those whose content cannot be read. */
export function dataOf(file: StackFile, kind: 'secrets' | 'configs', stack: string, mistakes: Mistakes): StackData {
  const own: StackData['own'] = []
  const kept: string[] = []
  const nameOf = new Map<string, string>()
  for (const [key, data] of Object.entries(file[kind] ?? {})) {
    const external = externalName(data, key)
    const name = external ?? data.name ?? scopedName(stack, key)
    nameOf.set(key, name)
    if (external !== undefined) continue
    if (kind === 'secrets' && file.keptSecrets?.some((one) => one.key === key)) {
      kept.push(name)
      continue
    }
    const { driver, template_driver: template } = data
    const keyPath = `${kind}.${key}`
    const what = kind === 'secrets' ? 'secret' : 'config'
    const read = (): Buffer => withinDataLimit(what, content(keyPath, data, file, dataBytesMax[what]))
    own.push({
      Name: name,
      Labels: stackLabels(stack, data.labels),
      ...(template !== undefined && { Templating: { Name: template } }),
      ...(driver === undefined
        ? { Data: mistakes.attempt(keyPath, read)?.toString('base64') ?? '' }
        : { Driver: { Name: driver, Options: data.driver_opts ?? {} } }),
    })
  }
  return { own, kept, nameOf }
}

function content(
  keyPath: string,
  { file, environment: variable, content: text }: DataObject,
  { environment }: StackFile,
  bytesMax: number,
): Buffer {
  if (text !== undefined) return Buffer.from(text)
  if (variable !== undefined) {
    const value = environment.get(variable)
    if (value === undefined) throw invalid(`${keyPath}: environment variable ${JSON.stringify(variable)} is not set`)
    return Buffer.from(value)
  }
  if (file === undefined) throw invalid(`${keyPath}: give a file, or "external: true" for one that already exists`)
  try {
    return readFileUpTo(file, bytesMax)
  } catch (thrown) {
    const cause = errnoOf(thrown) === 'ENOENT' ? `the file ${file} does not exist` : messageOf(thrown)
    throw invalid(`${keyPath}: ${cause}`, thrown)
  }
}
