/*
 * The commands of 0.5.0 and 0.6.0 send private ports in a label alone, and a leader of 0.4.0 has stored them so, with
 * the ports closed. Later leaders opened them, unless a grant was missing or another service had the port. Earlier
 * revisions kept the label in any case.
 */
import type { StackDescription } from '../backups/stack-backup.js'
import { proxyProtocolLabelPrefix } from '../networks/network-table.js'
import { splitByWidth } from '../networks/port-access.js'
import {
  formatPrivatePorts,
  isPrivate,
  mappingOf,
  portsInLabel,
  privatePortsLabel,
  type PrivatePort,
} from '../networks/private-port-label.js'
import { EndpointMode, type PortConfig, type Service, type ServiceSpec } from '../service.js'
import type { StackEntry } from '../stacks/stack-record.js'
import type { Converters } from './converter.js'

const pendingLabel = 'io.skep.pending-ports'
const pendingProxyPrefix = 'io.skep.pending-proxy-protocol.'

const isPending = (spec: ServiceSpec | undefined): spec is ServiceSpec => spec?.labels[pendingLabel] !== undefined

/** The spec with its private ports among its ports. It has yet to be admitted, which checks grants and conflicts. */
export function withoutPendingPorts(spec: ServiceSpec): ServiceSpec {
  if (!isPending(spec)) return spec
  const pending = portsInLabel(spec.labels, pendingLabel)
  const labels = convertLabels(spec.labels)
  if (pending.length === 0) return { ...spec, labels }
  const ports = [...withoutStandIns(spec.endpoint?.ports ?? [], pending), ...pending]
  ports.sort((a, b) => a.publishedPort - b.publishedPort)
  return { ...spec, labels, endpoint: { mode: spec.endpoint?.mode ?? EndpointMode.vip, ports } }
}

function convertLabels({ [pendingLabel]: pending = '', ...others }: ServiceSpec['labels']): ServiceSpec['labels'] {
  const renamed = Object.entries(others).map(([label, value]): [string, string] => [
    label.startsWith(pendingProxyPrefix) ? label.replace(pendingProxyPrefix, proxyProtocolLabelPrefix) : label,
    value,
  ])
  const text = [others[privatePortsLabel], pending].filter(Boolean).join(', ')
  const entries = portsInLabel({ [privatePortsLabel]: text }, privatePortsLabel)
  // A wrong value stays, for the admission to refuse.
  return {
    ...Object.fromEntries(renamed),
    [privatePortsLabel]: entries.length > 0 ? formatPrivatePorts(entries) : text,
  }
}

/** A pending port that admits everybody in an IP family had a public one beside it, one for both families. */
function withoutStandIns(ports: readonly PortConfig[], pending: readonly PrivatePort[]): PortConfig[] {
  const { wide } = splitByWidth(pending)
  const numberOf = ({ publishedPort, protocol }: PortConfig): string => `${publishedPort}/${protocol}`
  const ofIpv4 = new Set(wide.filter(({ access }) => access.address === '0.0.0.0').map(numberOf))
  const standIns = wide.filter(
    (port) => port.access.address === '0.0.0.0' || port.publishedPort === 0 || !ofIpv4.has(numberOf(port)),
  )
  const counts = new Map<string, number>()
  for (const key of standIns.map(mappingOf)) counts.set(key, (counts.get(key) ?? 0) + 1)
  return ports.filter((port) => {
    const count = isPrivate(port) ? 0 : (counts.get(mappingOf(port)) ?? 0)
    if (count > 0) counts.set(mappingOf(port), count - 1)
    return count === 0
  })
}

/**
 * No admission stands between a service's spec and its nodes, and a port in host mode would replace its tasks. So its
 * ports stay as they are. The label names the closed ones, which is a problem until the service is deployed again.
 */
function upgradeService(service: Service): Service {
  const { spec, previousSpec } = service
  if (!isPending(spec) && !isPending(previousSpec)) return service
  return {
    ...service,
    ...(isPending(spec) && { spec: { ...spec, labels: convertLabels(spec.labels) } }),
    ...(previousSpec && { previousSpec: withoutPendingPorts(previousSpec) }),
  }
}

export const pendingPortRows: Converters = {
  service: upgradeService,
  stackEntry: (entry: StackEntry): StackEntry =>
    isPending(entry.service) ? { ...entry, service: withoutPendingPorts(entry.service) } : entry,
  stackDescription: (description: StackDescription): StackDescription => {
    const { objects } = description
    if (!objects.services.some(isPending)) return description
    return { ...description, objects: { ...objects, services: objects.services.map(withoutPendingPorts) } }
  },
}
