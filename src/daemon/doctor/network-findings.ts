import type { ClusterTables } from '#agent/network/tables/cluster-tables.js'
import type { Finding } from '#model/doctor-report.js'
import { isEncrypted } from '#model/encrypted-option.js'
import { httpNetworkName } from '#model/http-network.js'

const namedMax = 10

/** Findings for this host's encrypted tunnels, and for its way from the HTTP proxy to tasks. */
export function networkFindings(tables: ClusterTables, withoutHandshake: readonly string[]): Finding[] {
  return [...tunnelFindings(tables, withoutHandshake), ...httpNetworkFindings(tables)]
}

/** A node that does not answer at all has a finding of its own. */
function tunnelFindings({ peers, lost }: ClusterTables, nodeIds: readonly string[]): Finding[] {
  const names = nodeIds.filter((id) => !lost.has(id)).map((id) => peers.get(id)?.hostname ?? id)
  if (names.length === 0) return []
  return [
    {
      Check: 'encryption',
      Level: 'problem',
      Message: `no WireGuard handshake with ${names.slice(0, namedMax).join(', ')}${names.length > namedMax ? ', ...' : ''}: encrypted networks and HTTP routes do not reach tasks there`,
      Remedy: 'open the ports 51820/udp to 51839/udp between the hosts',
    },
  ]
}

function httpNetworkFindings(tables: ClusterTables): Finding[] {
  const network = tables.http?.network
  if (!network) return []
  const Check = 'routes'
  const troubles = tables.troublesOf(network.id)
  if (troubles.length > 0) return troubles.map((Message) => ({ Check, Level: 'problem', Message }))
  if (isEncrypted(network.spec.driver.options))
    return [{ Check, Level: 'ok', Message: 'requests travel to tasks on other hosts encrypted' }]
  if (tables.peers.size < 2) return []
  return [
    {
      Check,
      Level: 'warning',
      Message: `requests travel to tasks on other hosts unencrypted: a node could not encrypt when network ${httpNetworkName} was created`,
      Remedy: 'give all nodes WireGuard, then have the network created again: docs/reference/https.md has the steps',
    },
  ]
}
