import { invalid, messageOf } from '#base/errors.js'
import { deepEqual } from '../schema/equality.js'
import type { PortAccess, PortConfig } from '../service.js'
import { addressPrefix, allowSuffix, portAccessOf } from './port-access.js'
import { parsePublish, portRange } from './publication.js'

/*
 * A label lists private ports, separated by commas. The published port 0 is one that the swarm chooses.
 *
 *     127.0.0.1:5432:5432, 9000-9002:9000-9002/udp mode=host allow=10.0.0.0/8 allow=fd00::/8
 */

/** Restricts ports of the spec. Docker's clients keep it, and know nothing of addresses. */
export const privatePortsLabel = 'skep.private-ports'

export type PrivatePort = PortConfig & { access: PortAccess }

export const isPrivate = (port: PortConfig): port is PrivatePort => port.access !== undefined

const portsMax = 20_000
const shownLengthMax = 100

/** Throws `invalid` with the entry that is wrong. */
export function parsePrivatePorts(text: string, label: string): PrivatePort[] {
  let ports: PrivatePort[] = []
  for (const entry of text.split(',').map((one) => one.trim())) {
    try {
      if (entry !== '') ports = ports.concat(readEntry(entry))
    } catch (thrown) {
      const shown = JSON.stringify(entry.slice(0, shownLengthMax))
      throw invalid(`invalid port ${shown} in the label ${label}: ${messageOf(thrown)}`, thrown)
    }
    if (ports.length > portsMax) throw invalid(`a service can have at most ${portsMax} private ports`)
  }
  return ports
}

/** The ports in the label. None if its value is wrong, which the admission reports. */
export function portsInLabel(labels: Readonly<Record<string, string>> | undefined, label: string): PrivatePort[] {
  try {
    return parsePrivatePorts(labels?.[label] ?? '', label)
  } catch {
    return []
  }
}

function readEntry(entry: string): PrivatePort[] {
  const [mapping = '', ...options] = entry.split(/\s+/)
  const allow: string[] = []
  const shared: Pick<PortConfig, 'name' | 'publishMode'> = { name: '', publishMode: 'ingress' }
  for (const option of options) {
    const at = option.indexOf('=')
    const [key, value] = [option.slice(0, Math.max(at, 0)).toLowerCase(), option.slice(at + 1)]
    if (key === 'allow') allow.push(value)
    else if (key === 'name') shared.name = decodeURIComponent(value)
    else if (key === 'mode' && (value === 'host' || value === 'ingress')) shared.publishMode = value
    else throw invalid('write ADDRESS:PUBLISHED:TARGET/PROTOCOL, then allow=SUBNET or mode=host, separated by spaces')
  }
  const published = parsePublish(mapping)
  const access = portAccessOf(published[0]?.hostIp ?? '', allow)
  if (!access) throw invalid('give it an address, or allow=SUBNET')
  return published.flatMap(({ hostPort, containerPort: targetPort, protocol }) =>
    portRange(hostPort || '0', `invalid published port: ${hostPort}`).map((publishedPort) => ({
      ...shared,
      protocol,
      targetPort,
      publishedPort,
      access,
    })),
  )
}

/** The value of a label, with adjacent ports as ranges. The order of `ports` makes no difference. */
export function formatPrivatePorts(ports: readonly PrivatePort[]): string {
  const sorted = ports
    .map((port) => ({ port, kind: describePorts({ ...port, publishedPort: 0, targetPort: 0 }) }))
    .sort((a, b) => (a.kind === b.kind ? byNumbers(a.port, b.port) : a.kind < b.kind ? -1 : 1))
  const ranges: { first: PrivatePort; length: number }[] = []
  for (const { port } of sorted) {
    const last = ranges.at(-1)
    if (last && last.first.publishedPort > 0 && deepEqual(port, shifted(last.first, last.length))) last.length++
    else ranges.push({ first: port, length: 1 })
  }
  return ranges.map(({ first, length }) => describePorts(first, length)).join(', ')
}

function byNumbers(a: PortConfig, b: PortConfig): number {
  return a.publishedPort - b.publishedPort || a.targetPort - b.targetPort
}

function shifted(port: PrivatePort, by: number): PrivatePort {
  return { ...port, publishedPort: port.publishedPort + by, targetPort: port.targetPort + by }
}

function describePorts({ name, protocol, publishMode, access, ...numbers }: PrivatePort, length = 1): string {
  const range = (first: number): string => (length === 1 ? `${first}` : `${first}-${first + length - 1}`)
  return [
    `${addressPrefix(access.address)}${range(numbers.publishedPort)}:${range(numbers.targetPort)}`,
    protocol === 'tcp' ? '' : `/${protocol}`,
    publishMode === 'host' ? ' mode=host' : '',
    name === '' ? '' : ` name=${encodeURIComponent(name)}`,
    allowSuffix(access.allowedSubnets),
  ].join('')
}

/** What Docker's clients know of a port. */
export function mappingOf({ publishedPort, targetPort, protocol, publishMode }: PortConfig): string {
  return `${publishedPort}:${targetPort}/${protocol}${publishMode === 'host' ? ' mode=host' : ''}`
}

/**
 * Splits a spec's ports by the entries of `privatePortsLabel`. A port with a number belongs to every entry that names it,
 * because Docker's client drops what it takes for a repetition. Of ports without a number, each entry takes one.
 */
export function matchPrivatePorts(
  ports: readonly PortConfig[],
  entries: readonly PrivatePort[],
): { matched: PrivatePort[]; unmatched: PrivatePort[]; others: PortConfig[] } {
  const present = new Set(ports.map(mappingOf))
  const counts = new Map<string, number>()
  for (const entry of entries) counts.set(mappingOf(entry), (counts.get(mappingOf(entry)) ?? 0) + 1)
  const others = ports
    .toSorted((a, b) => Number(isPrivate(b)) - Number(isPrivate(a)))
    .filter((port) => {
      const count = counts.get(mappingOf(port)) ?? 0
      if (count > 0 && port.publishedPort === 0) counts.set(mappingOf(port), count - 1)
      return count === 0
    })
  return {
    matched: entries.filter((entry) => present.has(mappingOf(entry))),
    unmatched: entries.filter((entry) => !present.has(mappingOf(entry))),
    others,
  }
}
