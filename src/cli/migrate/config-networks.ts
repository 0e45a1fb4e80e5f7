/** A macvlan network of the swarm takes its device and addresses from a config-only network, of which each host has its own. */
import type { EngineApi } from '#client/engine.js'
import type { Network } from '#model/engine-api/network.js'
import { deepEqual } from '#model/schema/equality.js'
import { defined } from '../compose/defined.js'
import { onEach, type Host, type Swarms } from './hosts.js'
import type { Remarks } from './volumes.js'

interface ConfigNetwork {
  host: Host
  inDocker: Network
  /** skep's network of that name on the host. */
  inSkep: Network | undefined
}

/** For a plan: the managers refuse a network whose configuration is not copied yet, so they get it without that. */
export async function withoutMissingConfigs(
  swarms: Swarms,
  networks: readonly Network[],
  { faults, notes }: Remarks,
): Promise<Network[]> {
  const found = await findConfigNetworks(swarms, networks)
  if (found.length === 0) return [...networks]
  for (const { host, inDocker, inSkep } of found) {
    const subject = `${host.name}: skep's network ${inDocker.Name}`
    if (inSkep && !inSkep.ConfigOnly)
      faults.push(`${subject} is not config-only, as Docker's is: remove it with "skep network rm"`)
    else if (inSkep && !deepEqual(essenceOf(inSkep), essenceOf(inDocker)))
      notes.push(`${subject} has another device or subnet than Docker's, and stays as it is`)
  }
  const managerId = (await swarms.skep.system.info()).Swarm?.NodeID
  const coming = found.filter(({ host, inSkep }) => host.id === managerId && !inSkep).map((one) => one.inDocker.Name)
  return networks.map(({ ConfigFrom: from, ...rest }) =>
    from && !coming.includes(from.Network) ? { ...rest, ConfigFrom: from } : rest,
  )
}

export async function copyConfigNetworks(swarms: Swarms, networks: readonly Network[]): Promise<void> {
  for (const { host, inDocker, inSkep } of await findConfigNetworks(swarms, networks)) {
    const { Name, IPAM, Options, Labels, EnableIPv6 } = inDocker
    if (!inSkep) await host.skep.networks.create(defined({ Name, ConfigOnly: true, IPAM, Options, Labels, EnableIPv6 }))
  }
}

async function findConfigNetworks({ hosts }: Swarms, networks: readonly Network[]): Promise<ConfigNetwork[]> {
  const names = networks.flatMap(({ ConfigFrom }) => ConfigFrom?.Network || [])
  if (names.length === 0) return []
  const listNamed = async (api: EngineApi): Promise<Network[]> =>
    (await api.networks.list()).filter(({ Name = '' }) => names.includes(Name))
  const found = await onEach(hosts, async (host) => {
    const [dockers, own] = await Promise.all([listNamed(host.docker), listNamed(host.skep)])
    return dockers
      .filter(({ ConfigOnly }) => ConfigOnly)
      .map((inDocker) => ({ host, inDocker, inSkep: own.find(({ Name }) => Name === inDocker.Name) }))
  })
  return found.flat()
}

function essenceOf({ Options, IPAM }: Network): unknown[] {
  return [Options?.['parent'] ?? '', (IPAM?.Config ?? []).map(({ Subnet, IPRange }) => [Subnet, IPRange || ''])]
}
