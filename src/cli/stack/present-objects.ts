import { conflict } from '#base/errors.js'
import { nothingChanged } from '#model/stacks/change-plan.js'
import { describeForeignObject, stackLabel } from '#model/stacks/stack.js'
import { isSizeRequest } from '#model/networks/subnet.js'
import type { NetworkCreate } from '#client/networks.js'
import type { Network } from '#model/engine-api/network.js'
import { labelOf } from '../compose/names.js'
import type { Context } from '../context.js'

/**
 * Throws `conflict` if somebody else has networks or services with the names of the stack's own, before images are built
 * for it. Returns a warning for each network that is there with other settings than in the file.
 */
export async function checkPresentObjects(
  { api }: Context,
  stack: string,
  networks: readonly NetworkCreate[],
  services: readonly string[],
): Promise<string[]> {
  const wanted = new Map(networks.map((network) => [network.Name ?? '', network]))
  const [namedNetworks, namedServices] = await Promise.all([
    wanted.size === 0 ? [] : api.networks.list({ name: [...wanted.keys()], scope: ['swarm'] }),
    services.length === 0 ? [] : api.services.list({ filters: { name: [...services] } }),
  ])
  // The filters also find names that contain or begin with these.
  const present = namedNetworks.filter(({ Name: name = '' }) => wanted.has(name))
  const foreign = [
    ...present.flatMap(({ Name: name = '', Labels: labels }) =>
      labels?.[stackLabel] === stack ? [] : describeForeignObject('network', name, stack),
    ),
    ...namedServices.flatMap(({ Spec: { Name: name = '', Labels: labels } = {} }) =>
      !services.includes(name) || labels?.[stackLabel] === stack ? [] : describeForeignObject('service', name, stack),
    ),
  ]
  if (foreign.length > 0) throw conflict(`${foreign.join('\n')}\n${nothingChanged}`)
  return present.flatMap((network) => {
    // A takeover makes a project's network attachable for its other containers, without a word in the file.
    const inherited = network.Labels?.[labelOf.project] === stack && { Attachable: true }
    const differences = settingsThatDiffer(network, { ...inherited, ...wanted.get(network.Name ?? '') })
    if (differences.length === 0) return []
    return `network ${network.Name ?? ''} is not updated, although its settings in the file differ (${differences.join(', ')}). To change them, rename the network in the file, or remove the stack first\n`
  })
}

function settingsThatDiffer(present: Network, wanted: Partial<NetworkCreate>): string[] {
  const flags = { Internal: 'internal', Attachable: 'attachable', EnableIPv6: 'enable_ipv6' } as const
  const pools = new Map(present.IPAM?.Config?.map((pool) => [pool.Subnet, pool]))
  const hasPool = ({ Subnet: subnet, Gateway: gateway, IPRange: range }: Pool): boolean => {
    const pool = pools.get(subnet)
    if (subnet === undefined || isSizeRequest(subnet)) return true
    return pool !== undefined && (!gateway || pool.Gateway === gateway) && (!range || pool.IPRange === range)
  }
  return [
    ...(wanted.Driver === present.Driver ? [] : ['driver']),
    ...Object.entries(flags).flatMap(([key, name]) =>
      Boolean(present[key as keyof typeof flags]) === Boolean(wanted[key as keyof typeof flags]) ? [] : [name],
    ),
    ...Object.entries(wanted.Options ?? {}).flatMap(([key, value]) => (present.Options?.[key] === value ? [] : [key])),
    ...((wanted.IPAM?.Config ?? []).every(hasPool) ? [] : ['ipam']),
  ]
}

type Pool = NonNullable<NonNullable<Network['IPAM']>['Config']>[number]
