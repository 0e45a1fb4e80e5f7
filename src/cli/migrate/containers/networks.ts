/**
 * Hands the networks of one host from one engine to the other. They keep their subnets, on which fixed addresses,
 * firewall rules and lists of trusted proxies rely. So the engine that is left has to remove its network first.
 */
import { kindOf } from '#base/errors.js'
import type { NetworkCreate } from '#client/networks.js'
import type { Network } from '#model/engine-api/network.js'
import type { Side } from '#model/hosts/migration.js'
import type { Entry } from '#model/hosts/migration-entry.js'
import { withoutOldHash } from '#model/hosts/moved-containers.js'
import { defined } from '../../compose/defined.js'
import type { Host } from '../hosts.js'
import { findOverlap } from '../requests.js'
import { settingsOf } from './request.js'

export function networksOn({ id }: Host, { Networks = [] }: Entry): Network[] {
  return Networks.filter(({ Host }) => Host === id).map(({ Network: network }) => network)
}

/** Only what is needed to create the network again. A network with `ConfigFrom` shows the settings that it has got. */
export function definitionOf(network: Network): NetworkCreate {
  const { Name, Driver, Labels, Internal, Attachable, EnableIPv4, EnableIPv6, IPAM, Options } = network
  // Docker before version 26 shows an IPv6 gateway with the length of its prefix, and does not accept it so.
  const Config = (IPAM?.Config ?? []).map((pool) => ({ ...pool, ...defined({ Gateway: pool.Gateway?.split('/')[0] }) }))
  return defined({
    Name,
    Driver,
    Labels,
    Internal,
    Attachable,
    EnableIPv4,
    EnableIPv6,
    Options,
    IPAM: { ...IPAM, Config },
  })
}

export async function removeNetworks(host: Host, side: Side, entry: Entry): Promise<void> {
  for (const { Name: name = '' } of networksOn(host, entry))
    await host[side].networks.remove(name).catch((thrown: unknown) => {
      if (kindOf(thrown) !== 'notFound') throw thrown
    })
}

export async function createNetworks(host: Host, side: Side, entry: Entry): Promise<void> {
  const { networks } = host[side]
  const present = await networks.list()
  const missing = networksOn(host, entry).filter(({ Name }) => !present.some((one) => one.Name === Name))
  // The engine must not choose a subnet for one network that another is about to get.
  const [keeping, changing] = [false, true].map((overlaps) =>
    missing.filter((one) => !!findOverlap(one, present) === overlaps),
  )
  for (const network of [...(keeping ?? []), ...(changing ?? []).map(({ IPAM: _, ...rest }) => rest)])
    await networks.create({ ...network, ...(side === 'skep' && { Labels: withoutOldHash(network.Labels) }) })
}

/** Docker's stopped containers know a network by its id, and a network that was created again has another. */
export async function reconnectInDocker({ docker }: Host, names: readonly string[]): Promise<void> {
  const networks = (await docker.networks.list({ scope: ['local'] })).filter(({ Name = '' }) => names.includes(Name))
  for (const { Id: id = '', NetworkSettings: listed } of await docker.containers.list({ all: true }))
    for (const { Id: networkId = '', Name: name = '' } of networks) {
      if ((listed?.Networks?.[name]?.NetworkID || networkId) === networkId) continue
      const endpoint = (await docker.containers.inspect(id)).NetworkSettings?.Networks?.[name] ?? {}
      await docker.networks.connect(networkId, id, settingsOf(endpoint))
    }
}
