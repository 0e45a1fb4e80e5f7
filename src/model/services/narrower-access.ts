/* Going back opens nothing: an earlier spec gets the narrower of its own access and the present one. */
import { listSome } from '#base/list-some.js'
import { httpLabel, httpRoutesOf } from '../http/http-route.js'
import { narrowRoutes } from '../http/narrower-routes.js'
import type { NetworkSpec } from '../network.js'
import { attachabilityOf, opennessOf, withAttachability } from '../networks/attachable.js'
import { isBridged, withBridged } from '../networks/bridged.js'
import { encryptedOption, isEncrypted, withDefaultEncryption, withEncryption } from '../networks/encrypted-option.js'
import { narrowPorts } from '../networks/narrower-ports.js'
import { listNetworkDifferences } from '../networks/network-differences.js'
import { proxyProtocolLabelPrefix } from '../networks/network-table.js'
import { allowSuffix, portName } from '../networks/port-access.js'
import {
  formatPrivatePorts,
  isPrivate,
  matchPrivatePorts,
  parsePrivatePorts,
  portsInLabel,
  privatePortsLabel,
} from '../networks/private-port-label.js'
import { deepEqual } from '../schema/equality.js'
import type { PortConfig, ServiceSpec } from '../service.js'
import { autoscaleLabel, autoscaleOf, withReplicas } from './autoscale.js'

export interface Narrowed {
  /** The same object if nothing was narrowed. */
  spec: ServiceSpec
  /** What stays closed, such as `port 5432/tcp closed`. Each continues "keeps". */
  kept: string[]
}

/** `present` has the specs of the service's stack. A service that it lacks has no port and no route at present. */
export function narrowAccess(earlier: ServiceSpec, present: readonly ServiceSpec[]): Narrowed {
  const own = present.find(({ name }) => name === earlier.name)
  const others = present.filter((spec) => spec !== own)
  const ofPorts = withNarrowerPorts(earlier, own, others)
  const ofRoutes = withNarrowerRoutes(ofPorts.spec, own, others)
  const kept = [...ofPorts.kept, ...ofRoutes.kept]
  return kept.length > 0 ? withoutBlindAutoscale({ spec: ofRoutes.spec, kept }) : { spec: earlier, kept }
}

/** Requests are counted at a route, and only a route or a port in the mesh wakes a service. */
function withoutBlindAutoscale({ spec, kept }: Narrowed): Narrowed {
  const autoscale = autoscaleOf(spec)
  if (!autoscale || httpRoutesOf(spec.labels).length > 0) return { spec, kept }
  const mayWake = portsOf(spec).some(({ protocol, publishMode }) => protocol === 'tcp' && publishMode === 'ingress')
  if (autoscale.targets.requests === undefined && (autoscale.min > 0 || mayWake)) return { spec, kept }
  const { [autoscaleLabel]: _, ...labels } = spec.labels
  const fixed = withReplicas({ ...spec, labels }, Math.max(1, autoscale.min))
  return { spec: fixed, kept: [...kept, 'its autoscaling off'] }
}

/** No sentence if nothing was kept. */
export function describeKeptAccess({ spec, kept }: Narrowed): string[] {
  if (kept.length === 0) return []
  return [
    `service ${spec.name} keeps ${listSome(kept, 10)}, because going back opens nothing. To open it, deploy a file`,
  ]
}

export function narrowNetwork(earlier: NetworkSpec, present: NetworkSpec): NetworkSpec {
  const isDecrypted = isEncrypted(present.driver.options) && !isEncrypted(earlier.driver.options)
  const { driver } = isDecrypted ? withEncryption(earlier, present.driver.options[encryptedOption] ?? '') : earlier
  // A bridge that was added in place stays, because all tasks would have to stop for the network to lose it.
  const isSame = driver.name === present.driver.name && subnetsOf(earlier) === subnetsOf(present)
  const keepsBridge = isBridged(present) && (isBridged(earlier) || isSame)
  return {
    ...withAttachability(
      withBridged(earlier, keepsBridge),
      attachabilityOf(opennessOf(earlier) > opennessOf(present) ? present : earlier),
    ),
    internal: earlier.internal || present.internal,
    driver,
  }
}

const subnetsOf = ({ ipam }: NetworkSpec): string => (ipam?.configs ?? []).map(({ subnet }) => subnet).join()

/** A sentence for each setting of `earlier` that `narrowNetwork` has not taken. */
export function describeKeptSettings(spec: NetworkSpec, earlier: NetworkSpec): string[] {
  return listNetworkDifferences(
    { spec: withDefaultEncryption(spec) },
    isBridged(spec) ? withBridged(earlier, true) : earlier,
  ).map(
    (setting) => `network ${spec.name} does not go back to "${setting}", which would open it. For that, deploy a file`,
  )
}

/** The names of the secrets that say who may pass the `basic-auth` of these services' routes. */
export function listPasswordSecrets(specs: readonly ServiceSpec[]): string[] {
  return specs.flatMap(({ labels }) => httpRoutesOf(labels).flatMap(({ basicAuthSecret }) => basicAuthSecret ?? []))
}

export const describeKeptPasswords = (secret: string): string =>
  `secret ${secret} keeps the latest users of basic-auth, because going back opens nothing`

function portsOf({ endpoint, labels }: ServiceSpec): PortConfig[] {
  const { matched, others } = matchPrivatePorts(endpoint?.ports ?? [], portsInLabel(labels, privatePortsLabel))
  return [...others, ...matched]
}

const describePort = (port: PortConfig): string =>
  portName({ ...port, publishedPort: port.publishedPort || port.targetPort }) + allowSuffix(port.access?.allowedSubnets)

function withNarrowerPorts(spec: ServiceSpec, own: ServiceSpec | undefined, others: readonly ServiceSpec[]): Narrowed {
  const { endpoint } = spec
  if (!endpoint?.ports.length) return { spec, kept: [] }
  const { ports, restricted, closed } = narrowPorts(portsOf(spec), own ? portsOf(own) : [], others.flatMap(portsOf))
  if (restricted.length + closed.length === 0) return { spec, kept: [] }
  const label = formatPrivatePorts(ports.filter(isPrivate))
  // This is the order in which the admission stores them.
  const all = [...ports.filter((port) => !isPrivate(port)), ...parsePrivatePorts(label, privatePortsLabel)]
  if (label !== '') all.sort((a, b) => a.publishedPort - b.publishedPort)
  const labelOf = ({ publishedPort }: PortConfig): string => `${proxyProtocolLabelPrefix}${publishedPort}`
  const dropped = new Set(closed.map(labelOf)).difference(new Set(ports.map(labelOf))).add(privatePortsLabel)
  const labels = Object.fromEntries(Object.entries(spec.labels).filter(([key]) => !dropped.has(key)))
  if (label !== '') labels[privatePortsLabel] = label
  return {
    spec: { ...spec, labels, endpoint: { ...endpoint, ports: all } },
    kept: [
      ...restricted.map((port) => `the restriction of port ${describePort(port)}`),
      ...closed.map((port) => `port ${describePort(port)} closed`),
    ],
  }
}

function withNarrowerRoutes(spec: ServiceSpec, own: ServiceSpec | undefined, others: readonly ServiceSpec[]): Narrowed {
  if (httpRoutesOf(spec.labels).length === 0) return { spec, kept: [] }
  const ownRoutes = httpRoutesOf(own?.labels ?? {})
  const otherRoutes = others.flatMap(({ labels }) => httpRoutesOf(labels))
  const { texts, restricted, closed } = narrowRoutes(spec.labels, ownRoutes, otherRoutes)
  if (restricted.length + closed.length === 0) return { spec, kept: [] }
  const { [httpLabel]: _, ...labels } = spec.labels
  const text = texts.join(', ')
  // Other words for the same routes would count as a change.
  const isSame = deepEqual(httpRoutesOf({ [httpLabel]: text }), ownRoutes)
  if (text !== '') labels[httpLabel] = (isSame && own?.labels[httpLabel]) || text
  return {
    spec: { ...spec, labels },
    kept: [
      ...restricted.map(({ address, options }) => `the ${options.join(' and ')} of the HTTP route ${address}`),
      ...closed.map((address) => `the HTTP route ${address} closed`),
    ],
  }
}
