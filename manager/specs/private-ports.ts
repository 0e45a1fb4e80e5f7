import { listSome } from '#base/list-some.js'
import { boundAddressOf, familiesOf, isPublicPort, splitByWidth } from '#model/networks/port-access.js'
import {
  formatPrivatePorts,
  isPrivate,
  matchPrivatePorts,
  parsePrivatePorts,
  portsInLabel,
  privatePortsLabel,
  type PrivatePort,
} from '#model/networks/private-port-label.js'
import { EndpointMode, type PortConfig, type ServiceSpec } from '#model/service.js'
import { namePorts } from './rules/closed-ports.js'

/*
 * A stored spec has its private ports among its ports, each with its `access`, and `privatePortsLabel` lists them. Clients
 * send the ports without `access`, and the label.
 */

const portsOf = (spec: ServiceSpec | undefined): PortConfig[] => spec?.endpoint?.ports ?? []

const hasPortLabel = ({ labels }: ServiceSpec): boolean => privatePortsLabel in labels

/**
 * The spec in the usual form. `old` is the spec that a client changes. Its private ports stay private if the client sends
 * no label: Docker's drops the addresses of a Compose file.
 */
export function withPrivatePorts(spec: ServiceSpec, old?: ServiceSpec): ServiceSpec {
  const before = portsOf(old).filter(isPrivate)
  if (!hasPortLabel(spec) && before.length === 0 && !portsOf(spec).some(isPrivate)) return spec
  const { [privatePortsLabel]: listed = '', ...labels } = spec.labels
  const entries = portsInLabel(spec.labels, privatePortsLabel)
  // The checks refuse a wrong value.
  if (entries.length === 0 && /[^\s,]/.test(listed)) return spec
  const { matched, unmatched, others } = matchPrivatePorts(portsOf(spec), hasPortLabel(spec) ? entries : before)
  const open = others.filter((port) => !isPrivate(port))
  const text = formatPrivatePorts([...matched, ...others.filter(isPrivate)])
  const restricted = parsePrivatePorts(text, privatePortsLabel)
  // An entry ends with its port. If that has only got another number, the entry stays, and the checks refuse the spec.
  const [known, wasOpen] = [
    new Set(before.map(keyOf)),
    new Set(
      portsOf(old)
        .filter((one) => !one.access)
        .map(keyOf),
    ),
  ]
  const opened = new Set(open.filter((port) => !wasOpen.has(keyOf(port))).map(targetOf))
  const stale = unmatched.filter((entry) => !known.has(keyOf(entry)) || opened.has(targetOf(entry)))
  const label = stale.length === 0 ? text : formatPrivatePorts([...restricted, ...stale])
  const ports = restricted.length === 0 ? open : [...open, ...restricted].sort(byPublished)
  return withPorts(spec, ports, { ...labels, ...(label !== '' && { [privatePortsLabel]: label }) })
}

const byPublished = (a: PortConfig, b: PortConfig): number => a.publishedPort - b.publishedPort
const targetOf = ({ targetPort, protocol }: PortConfig): string => `${targetPort}/${protocol}`
const keyOf = (port: PortConfig): string => `${port.publishedPort}:${targetOf(port)}`

function withPorts(spec: ServiceSpec, ports: PortConfig[], labels: ServiceSpec['labels']): ServiceSpec {
  if (!spec.endpoint && ports.length === 0) return { ...spec, labels }
  return { ...spec, labels, endpoint: { mode: spec.endpoint?.mode ?? EndpointMode.vip, ports } }
}

/** A job that skep derives from a service has none of its ports. */
export function withoutPortLabel(spec: ServiceSpec): ServiceSpec {
  const { [privatePortsLabel]: _listed, ...labels } = spec.labels
  return hasPortLabel(spec) ? { ...spec, labels } : spec
}

/** Those of `ports` that have the numbers of one of `others`. */
function counterparts<Port extends PortConfig>(ports: readonly Port[], others: readonly PortConfig[]): Port[] {
  const keys = new Set(others.map(keyOf))
  return ports.filter((port) => keys.has(keyOf(port)))
}

const publicPortsOf = (spec: ServiceSpec): PortConfig[] => portsOf(spec).filter((port) => !isPrivate(port))

/** A sentence for private ports that open to all. Both specs are in the usual form. */
export function lostRestrictions(old: ServiceSpec, next: ServiceSpec): string[] {
  // An address such as 0.0.0.0 opens a port to all clients of its family.
  const listOpen = (spec: ServiceSpec, key: string): number[] =>
    portsOf(spec).flatMap((port) => (keyOf(port) === key && isPublicPort(port.access) ? familiesOf(port.access) : []))
  const opened = portsOf(old).filter(
    (port) =>
      isPrivate(port) && listOpen(next, keyOf(port)).some((family) => !listOpen(old, keyOf(port)).includes(family)),
  )
  if (opened.length === 0) return []
  return [
    `service ${next.name} loses the restriction of port ${namePorts(opened)}, which opens to every client. To keep it private, give it its address or its allowed clients again`,
  ]
}

/** What a client should know about the ports of its change. `given` is what it has sent, and `next` the usual form. */
export function portChangeWarnings(old: ServiceSpec, given: ServiceSpec, next: ServiceSpec): string[] {
  const restricted = portsOf(next).filter(isPrivate)
  if (restricted.length === 0) return []
  if (!hasPortLabel(given))
    return [
      `service ${next.name} keeps port ${namePorts(restricted)} private, because this client says nothing about addresses. To open it to all, set the label ${privatePortsLabel} to an empty value`,
    ]
  const { wide } = splitByWidth(restricted)
  const wideAt = (address: string): PrivatePort[] => wide.filter(({ access }) => access.address === address)
  const stayOpen = new Set([...publicPortsOf(next), ...counterparts(wideAt('0.0.0.0'), wideAt('::'))].map(keyOf))
  const closing = counterparts(
    restricted.filter((port) => !stayOpen.has(keyOf(port))),
    publicPortsOf(old),
  )
  if (closing.length === 0) return []
  const ports = namePorts(closing.map(({ access: _, ...port }) => port))
  return [
    `service ${next.name} has had port ${ports} open to all. The port closes, except ${listSome([...new Set(closing.map(describeRest))])}`,
  ]
}

/** `at 127.0.0.1`, `for 10.0.0.0/8` */
function describeRest({ access }: PrivatePort): string {
  const family = access.address === '::' ? 'over IPv6' : 'over IPv4'
  const place = boundAddressOf(access) === undefined ? family : `at ${access.address}`
  const clients = access.allowedSubnets.length > 0 ? `for ${listSome(access.allowedSubnets)}` : ''
  return `${access.address === '' ? '' : place} ${clients}`.trim()
}
