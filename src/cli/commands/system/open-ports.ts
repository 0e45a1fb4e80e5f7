import type { HostOpenPorts, OpenPort, OpenPortsReport } from '#model/monitoring/open-ports.js'
import { isLoopback } from '#model/networks/port-access.js'
import { renderTable } from '../../table.js'
import { escapeControls } from '../../terminal-text.js'

const owners: Record<OpenPort['Kind'], (port: OpenPort) => string> = {
  skepd: ({ Name }) => (Name === '' ? 'skepd' : `skepd: ${Name}`),
  proxy: ({ Name }) => Name,
  ingress: ({ Name, HasNoTask }) => `service ${Name}${HasNoTask ? ' (no task)' : ''}`,
  published: ({ Name, ServiceID }) => (ServiceID ? `service ${Name} (host mode)` : `container ${Name}`),
  'host-network': ({ Name, ServiceID }) => `${ServiceID ? 'service' : 'container'} ${Name} (host network)`,
  program: ({ Name }) => (Name === '' ? 'the kernel or another program' : `program ${Name}`),
}

/** The open ports for people: a table, the addresses that `*` stands for, and what is not in the table. */
export function openPortsText({ Hosts: hosts, Notes: notes }: OpenPortsReport): string {
  const table = renderTable([['NODE', 'ADDRESS', 'PORT', 'BELONGS TO', 'ADMITS'], ...hosts.flatMap(rowsOf)])
  const lines = [
    ...hosts.flatMap(({ Hostname, Addresses }) =>
      Addresses.length > 0 ? `The addresses of ${Hostname} are ${Addresses.join(', ')}.` : [],
    ),
    ...hosts.flatMap(({ Hostname, Unknown }) =>
      Unknown === undefined ? [] : `${Hostname} may have ports open that are not listed. ${Unknown}`,
    ),
    ...notes,
  ]
  return `${table}\n${lines.map((line) => `${escapeControls(line)}\n`).join('')}`
}

function rowsOf({ Hostname, Ports, Unknown }: HostOpenPorts): string[][] {
  const rows = new Map<string, string[]>()
  for (const port of Ports) {
    // A later release may have more kinds.
    const owner = Object.hasOwn(owners, port.Kind) ? owners[port.Kind](port) : port.Name
    const cells = [`${port.Port}/${port.Protocol}`, owner, admittedBy(port)]
    const isAll = port.Address === '0.0.0.0' || port.Address === '::'
    const key = JSON.stringify([isAll || port.Address, cells])
    rows.set(key, [Hostname, isAll && rows.has(key) ? '*' : port.Address, ...cells])
  }
  return [...rows.values(), ...(Unknown === undefined ? [] : [[Hostname, 'unknown', 'unknown', '-', '-']])]
}

function admittedBy({ Address, Kind, Allow, Credential }: OpenPort): string {
  if (Kind === 'proxy') return 'whom each route allows'
  const clients = isLoopback(Address) ? 'this host' : (Allow?.join(', ') ?? 'everyone')
  return Credential === undefined ? clients : `${clients} with ${Credential}`
}
