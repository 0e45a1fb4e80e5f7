import type { OpenPort, OpenPortsReport } from '#model/monitoring/open-ports.js'
import type { Scope } from '../scope.js'
import { pick } from './values.js'

/** A user learns the ports of the proxy and of the user's own services. The rest is a map of the hosts, for admins. */
export function filterOpenPorts(scope: Scope, { Hosts, Notes }: OpenPortsReport): OpenPortsReport {
  const isSeen = ({ Kind, ServiceID }: OpenPort): boolean =>
    Kind === 'proxy' || (ServiceID !== undefined && scope.sees('service', ServiceID))
  return {
    Hosts: Hosts.map((host) => ({
      ...pick(host, 'Hostname', 'NodeID'),
      Addresses: [],
      Ports: host.Ports.filter(isSeen),
      ...(host.Unknown !== undefined && { Unknown: 'An admin sees why.' }),
    })),
    Notes: [...Notes, 'Only an admin sees the ports that belong to no service of your stacks.'],
  }
}
