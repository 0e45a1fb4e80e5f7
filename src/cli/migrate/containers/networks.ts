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
import { labelOf } from '../../compose/names.js'
import { undoLabel } from '../docker-services.js'
import { onEach, type Host, type Swarms } from '../hosts.js'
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

export const isPlaceholder = ({ ConfigOnly, Labels }: Network): boolean =>
  ConfigOnly === true && Labels?.[undoLabel] !== undefined

/**
 * Keeps a forgotten `docker compose up` from starting second writers on the bind mounts. Docker starts no container on a
 * config-only network, and prunes none. Compose 2 gives up even earlier, with the label's value in its error.
 */
export async function createPlaceholders({ hosts }: Swarms, entry: Entry): Promise<void> {
  await onEach(hosts, async (host) => {
    for (const network of networksOn(host, entry)) {
      const { Name = '' } = network
      if ((await host.docker.networks.list()).some((one) => one.Name === Name)) continue
      const Labels = { [labelOf.network]: 'moved-to-skep', [undoLabel]: JSON.stringify(network) }
      await host.docker.networks.create({ Name, ConfigOnly: true, Labels })
    }
  })
}

/** By their ids: an engine takes the name of a network that is gone, such as `db`, for the start of another's id. */
export async function removeNetworks(
  host: Host,
  side: Side,
  entry: Entry,
  isMeant: (network: Network) => boolean = () => true,
): Promise<void> {
  const { networks } = host[side]
  const names = networksOn(host, entry).map(({ Name }) => Name)
  const present = names.length === 0 ? [] : await networks.list()
  for (const { Id: id = '' } of present.filter((one) => names.includes(one.Name) && isMeant(one)))
    await networks.remove(id).catch((thrown: unknown) => {
      if (kindOf(thrown) !== 'notFound') throw thrown
    })
}

export async function createNetworks(host: Host, side: Side, entry: Entry): Promise<void> {
  const { networks } = host[side]
  if (side === 'docker') await removeNetworks(host, side, entry, isPlaceholder)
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
  const networks = (await docker.networks.list({ scope: ['local'] })).filter(
    (one) => names.includes(one.Name ?? '') && !isPlaceholder(one),
  )
  for (const { Id: id = '', NetworkSettings: listed } of await docker.containers.list({ all: true }))
    for (const { Id: networkId = '', Name: name = '' } of networks) {
      if ((listed?.Networks?.[name]?.NetworkID || networkId) === networkId) continue
      const endpoint = (await docker.containers.inspect(id)).NetworkSettings?.Networks?.[name] ?? {}
      await docker.networks.connect(networkId, id, settingsOf(endpoint))
    }
}
