import type { EndpointPortConfig, PublishedPortJson, ServiceSpec } from '#model/engine-api/swarm.js'
import { toPendingForm, withoutStandIns } from '#model/networks/pending-ports.js'
import { accessOfJson, publishedPortToJson, splitByWidth } from '#model/networks/port-access.js'
import {
  formatPrivatePorts,
  matchPrivatePorts,
  parsePrivatePorts,
  pendingPortsLabel,
  portsInLabel,
  privatePortsLabel,
  privatePortsSince,
} from '#model/networks/private-port-label.js'
import { isAtLeast } from '#model/release.js'
import type { PortConfig } from '#model/service.js'
import type { Context } from '../context.js'

function toPort(port: PublishedPortJson): PortConfig {
  const access = accessOfJson(port)
  return {
    name: port.Name ?? '',
    protocol: port.Protocol ?? 'tcp',
    targetPort: port.TargetPort ?? 0,
    publishedPort: port.PublishedPort ?? 0,
    publishMode: port.PublishMode ?? 'ingress',
    ...(access && { access }),
  }
}

/** All ports of a spec, the private ones with their addresses and subnets. */
export function portsOfSpec({ Labels: labels, EndpointSpec: endpoint }: ServiceSpec): PublishedPortJson[] {
  const [entries, pending] = [portsInLabel(labels, privatePortsLabel), portsInLabel(labels, pendingPortsLabel)]
  if (entries.length + pending.length === 0) return endpoint?.Ports ?? []
  const { matched, others } = matchPrivatePorts(withoutStandIns((endpoint?.Ports ?? []).map(toPort), pending), entries)
  return [...others, ...matched, ...pending].map(publishedPortToJson)
}

/**
 * The public ports, which go into a spec, and the label for the private ones. A port that a user's `privatePortsLabel`
 * restricts is private too, and `labels` then lose that entry. Throws `invalid` if that label is wrong.
 */
export function splitPorts(
  ports: readonly PublishedPortJson[],
  given: Record<string, string> = {},
): { open: EndpointPortConfig[]; labels: Record<string, string> } {
  const { [privatePortsLabel]: listed, ...labels } = given
  if (listed === undefined && !ports.some(({ Skep }) => Skep)) return { open: [...ports], labels }
  const { matched, unmatched, others } = matchPrivatePorts(
    ports.map(toPort),
    parsePrivatePorts(listed ?? '', privatePortsLabel),
  )
  const pending = toPendingForm([...matched, ...others], labels)
  return {
    open: pending.open.map(publishedPortToJson),
    labels: {
      ...pending.labels,
      // The managers refuse these.
      ...(unmatched.length > 0 && { [privatePortsLabel]: formatPrivatePorts(unmatched) }),
    },
  }
}

/** Without either label, the managers would keep the ports private that `present` restricts. */
export function confirmPublicPorts(spec: ServiceSpec, present: ServiceSpec): void {
  if (portsOfSpec(present).some(({ Skep }) => Skep)) spec.Labels = { [pendingPortsLabel]: '', ...spec.Labels }
}

/** A leader of an older release stores private ports without a word, and Docker never opens them. */
export async function warnOfPendingPorts({ api, stderr }: Context, specs: readonly ServiceSpec[]): Promise<void> {
  const waiting = specs.filter(({ Labels: labels }) => labels?.[pendingPortsLabel])
  if (waiting.length === 0) return
  const { Version: release = '', Platform: platform } = await api.system.version()
  // Not every user may see the nodes.
  const managers = await api.nodes.list({ role: ['manager'] }).catch(() => [])
  const leading = managers.find(({ ManagerStatus: status }) => status?.Leader)?.Description?.Engine?.EngineVersion
  if (platform?.Name === 'skep' && isAtLeast(leading ?? release, privatePortsSince)) return
  for (const { Name: name = 'the service', Labels: labels } of waiting) {
    const { wide, narrow } = splitByWidth(portsInLabel(labels, pendingPortsLabel))
    const upgraded = `all managers run skep ${privatePortsSince}`
    if (narrow.length > 0)
      stderr.write(
        `WARNING: The private port ${formatPrivatePorts(narrow)} of ${name} is closed. It opens once ${upgraded}\n`,
      )
    if (wide.length > 0)
      stderr.write(
        `WARNING: Port ${formatPrivatePorts(wide)} of ${name} is open over IPv4 and IPv6 alike, until ${upgraded}\n`,
      )
  }
}
