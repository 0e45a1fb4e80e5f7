import { isIP } from 'node:net'
import { withTimeout, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import { sshLabel } from '#client/ssh-addresses.js'
import type { ForecastFacts } from '#manager/forecast/forecast.js'
import { subjectKeyOf } from '#manager/forecast/needs.js'
import { listRoutes } from '#manager/http/status.js'
import type { ReadTx } from '#manager/store/store.js'
import { isWildcardName, namesOf } from '#model/http/http-route.js'
import { addressPrefix, isLoopback } from '#model/networks/port-access.js'
import type { Node } from '#model/node.js'
import type { Service } from '#model/service.js'

interface LookUpDeps {
  lookUp(name: string): Promise<string[]>
  clock: Clock
}

/** The names are looked up one by one, because each occupies one of Node.js's few threads. No more are begun after this time. */
const namesMaxMs = 5_000

/**
 * The addresses that stay with a node: those that the swarm uses, and the one at which ssh has reached it. Any other one
 * of its interfaces may be a floating address.
 */
function listOwnAddresses({ status, description, spec }: Node): string[] {
  const url = spec.labels[sshLabel] ?? ''
  const ofSsh = URL.canParse(url) ? new URL(url).hostname.replace(/^\[|\]$/g, '') : ''
  return [status.address, description?.dataPathAddress ?? '', ofSsh].filter(
    (address) => isIP(address) !== 0 && address !== '::1' && !address.startsWith('127.'),
  )
}

type LoneName = NonNullable<ForecastFacts['loneNames']>[number]

/** The ports of a stack's services, if all that other machines can reach are bound to the addresses of one node. */
function findLonePorts(services: readonly Service[], ownerOf: (address: string) => string | undefined): LoneName[] {
  const ports = services.flatMap(({ id, endpoint }) =>
    (endpoint?.ports ?? []).flatMap(({ access: { address = '' } = {}, publishedPort }) =>
      isLoopback(address)
        ? []
        : { name: `${addressPrefix(address)}${publishedPort}`, serviceId: id, nodeId: ownerOf(address) ?? '' },
    ),
  )
  return ports.every(({ nodeId }) => nodeId !== '' && nodeId === ports[0]?.nodeId) ? ports : []
}

/**
 * The names of these stacks' routes that lead visitors to one node only. Many visitors have only IPv4, or only try IPv6.
 * The visitors of a stack without routes come through its ports.
 */
export async function findLoneNames(
  { lookUp, clock }: LookUpDeps,
  view: ReadTx,
  keys: ReadonlySet<string>,
): Promise<LoneName[]> {
  const owners = groupBy(
    view.list('node').flatMap((node) => [...new Set(listOwnAddresses(node))].map((address) => ({ address, node }))),
    ({ address }) => address,
  )
  // Hosts behind one gateway differ only in their ports for ssh.
  const ownerOf = (address: string): string | undefined => {
    const [only, second] = owners.get(address) ?? []
    return second ? undefined : only?.node.id
  }
  const routes = listRoutes(view)
  const routed = new Set(routes.map(({ service }) => subjectKeyOf(service)))
  const found = [...groupBy(view.list('service'), subjectKeyOf)].flatMap(([key, services]) =>
    keys.has(key) && !routed.has(key) ? findLonePorts(services, ownerOf) : [],
  )
  const sites = routes
    .filter(({ service, route }) => keys.has(subjectKeyOf(service)) && !isWildcardName(route.name))
    .flatMap(({ service, route }) => namesOf(route).map((name) => ({ name, serviceId: service.id })))
  const untilMs = clock.monotonicMs() + namesMaxMs
  for (const [name, same] of groupBy(sites, (site) => site.name)) {
    const leftMs = untilMs - clock.monotonicMs()
    if (leftMs <= 0) break
    if (/(^|\.)localhost$/.test(name)) continue
    // Doctor warns of a name that cannot be resolved.
    const addresses = await withTimeout(clock, leftMs, lookUp(name), () => unavailable('no answer')).catch(() => [])
    const nodeIds = [...groupBy(addresses, isIP).values()].flatMap((family) => {
      const [nodeId, ...others] = family.map(ownerOf)
      return nodeId !== undefined && others.every((other) => other === nodeId) ? nodeId : []
    })
    // With IPv4 at one node and IPv6 at another, each is the only way in for some visitors.
    for (const nodeId of new Set(nodeIds)) found.push(...same.map((site) => ({ ...site, nodeId })))
  }
  return found
}
