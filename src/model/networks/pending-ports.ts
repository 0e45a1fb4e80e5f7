import type { PortConfig } from '../service.js'
import { proxyProtocolLabelPrefix } from './network-table.js'
import { standInsFor } from './port-access.js'
import { formatPrivatePorts, isPrivate, mappingOf, pendingPortsLabel, type PrivatePort } from './private-port-label.js'

/** The form of a spec's ports that a manager of 0.4.0 accepts, and in which it opens no private port. */

type Labels = Readonly<Record<string, string>>

/** Such a manager refuses the label of the PROXY protocol for a port that it does not see. */
const pendingProxyPrefix = 'io.skep.pending-proxy-protocol.'

export function toPendingForm(ports: readonly PortConfig[], given: Labels): { open: PortConfig[]; labels: Labels } {
  const restricted = ports.filter(isPrivate)
  const open = [...ports.filter((port) => !isPrivate(port)), ...standInsFor(restricted)]
  const [seen, unseen] = [proxyLabelsOf(open), proxyLabelsOf(restricted)]
  const labels = renameLabels(given, (label) =>
    unseen.has(label) && !seen.has(label) ? label.replace(proxyProtocolLabelPrefix, pendingProxyPrefix) : label,
  )
  return { open, labels: { ...labels, [pendingPortsLabel]: formatPrivatePorts(restricted) } }
}

/** The labels with those of the PROXY protocol under their usual names. */
export function withProxyLabels(labels: Labels): Labels {
  return renameLabels(labels, (label) =>
    label.startsWith(pendingProxyPrefix) ? label.replace(pendingProxyPrefix, proxyProtocolLabelPrefix) : label,
  )
}

/** A spec's ports without those that only stand in for `pending` ones. */
export function withoutStandIns(ports: readonly PortConfig[], pending: readonly PrivatePort[]): PortConfig[] {
  const counts = new Map<string, number>()
  for (const key of standInsFor(pending).map(mappingOf)) counts.set(key, (counts.get(key) ?? 0) + 1)
  return ports.filter((port) => {
    const count = isPrivate(port) ? 0 : (counts.get(mappingOf(port)) ?? 0)
    if (count > 0) counts.set(mappingOf(port), count - 1)
    return count === 0
  })
}

function proxyLabelsOf(ports: readonly PortConfig[]): Set<string> {
  const relayable = ports.filter(({ protocol, publishMode }) => protocol === 'tcp' && publishMode === 'ingress')
  return new Set(relayable.map(({ publishedPort }) => `${proxyProtocolLabelPrefix}${publishedPort}`))
}

function renameLabels(labels: Labels, nameOf: (label: string) => string): Labels {
  return Object.fromEntries(Object.entries(labels).map(([label, value]) => [nameOf(label), value]))
}
