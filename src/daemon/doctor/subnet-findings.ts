import type { Collision } from '#engine/network/surroundings.js'
import { mention } from '#model/access/mention.js'
import { httpNetworkName } from '#model/http/http-network.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { problemCodes } from '#model/monitoring/problem-codes.js'
import { prefixText } from '#model/networks/subnet.js'

const namedMax = 10
/** RT_TABLE_MAIN. */
const mainTable = 254

/** Findings for networks whose subnets the host also reaches elsewhere, as after a VPN has added a route. */
export function subnetFindings(collisions: readonly Collision[]): Finding[] {
  const { check: Check, remedy } = problemCodes['subnet-collides']
  return collisions.slice(0, namedMax).map(({ network, subnet, route: { prefix, device, table } }) => {
    const way = `${device === '' ? '' : ` on ${device}`}${table === mainTable ? '' : ` in table ${table}`}`
    return {
      Check,
      Level: 'warning',
      Message: `The subnet ${subnet} of ${mention.network(network)} overlaps the route to ${prefixText(prefix)}${way}. Its containers cannot reach the machines that have those addresses.`,
      Remedy: ownRemedies.get(network) ?? remedy,
      Code: 'subnet-collides',
      Key: subnet,
    }
  })
}

/** For the networks that users do not create. */
const ownRemedies: ReadonlyMap<string, string> = new Map([
  ['bridge', 'Give it another subnet with the option --bip of skepd.'],
  ['ingress', 'Replace the network, as docs/reference/networks.md shows.'],
  [httpNetworkName, 'Narrow the route, or remove all HTTP routes and add them again, which creates the network anew.'],
])
