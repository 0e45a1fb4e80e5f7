import { invalid } from '#base/errors.js'
import type { EndpointPortConfig, PublishedPortJson, ServiceSpec } from '#model/engine-api/swarm.js'
import { accessOfJson, portName, publishedPortToJson, splitByWidth } from '#model/networks/port-access.js'
import {
  formatPrivatePorts,
  isPrivate,
  mappingOf,
  matchPrivatePorts,
  parsePrivatePorts,
  portsInLabel,
  privatePortsLabel,
} from '#model/networks/private-port-label.js'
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
  const entries = portsInLabel(labels, privatePortsLabel)
  if (entries.length === 0) return endpoint?.Ports ?? []
  const { matched, others } = matchPrivatePorts((endpoint?.Ports ?? []).map(toPort), entries)
  return [...others, ...matched].map(publishedPortToJson)
}

/**
 * The ports as a spec has them, and the labels with the addresses and subnets of the private ones. A port that a user's
 * `privatePortsLabel` restricts is private too. Throws `invalid` if that label is wrong, or a port is both public and private.
 */
export function splitPorts(
  given: readonly PublishedPortJson[],
  labels: Record<string, string> = {},
): { ports: EndpointPortConfig[]; labels: Record<string, string> } {
  const listed = labels[privatePortsLabel]
  if (listed === undefined && !given.some(({ Skep }) => Skep)) return { ports: [...given], labels }
  const { matched, unmatched, others } = matchPrivatePorts(
    given.map(toPort),
    parsePrivatePorts(listed ?? '', privatePortsLabel),
  )
  const [open, restricted] = [others.filter((port) => !isPrivate(port)), [...matched, ...others.filter(isPrivate)]]
  // The label would restrict both.
  const mappings = new Set(open.filter(({ publishedPort }) => publishedPort !== 0).map(mappingOf))
  const doubled = restricted.find((port) => mappings.has(mappingOf(port)))
  if (doubled)
    throw invalid(`the private port ${portName(doubled)} is also published to everybody: remove one of the two`)
  return {
    ports: [...open, ...restricted.map(({ access: _, ...port }) => port)].map(publishedPortToJson),
    // The managers refuse an entry without its port.
    labels: { ...labels, [privatePortsLabel]: formatPrivatePorts([...restricted, ...unmatched]) },
  }
}

/** Without the label, the managers would keep the ports private that `present` restricts. */
export function confirmPublicPorts(spec: ServiceSpec, present: ServiceSpec): void {
  if (portsOfSpec(present).some(({ Skep }) => Skep)) spec.Labels = { [privatePortsLabel]: '', ...spec.Labels }
}

/** Throws `invalid` if the daemon is Docker's, which ignores the label and would open a private port to everybody. */
export async function checkKeepsPortsPrivate({ api }: Context, spec: ServiceSpec): Promise<void> {
  const { narrow } = splitByWidth(portsInLabel(spec.Labels, privatePortsLabel))
  if (narrow.length > 0 && (await api.system.version()).Platform?.Name !== 'skep')
    throw invalid(
      `Docker would open the private port ${formatPrivatePorts(narrow)} to everybody: only skep keeps it private`,
    )
}
