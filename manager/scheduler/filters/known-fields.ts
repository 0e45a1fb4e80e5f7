import { newestFieldOf } from '#model/containers/container-spec.js'
import { grantsSince } from '#model/access/grant.js'
import { httpAddressOf } from '#model/http/http-network.js'
import { httpOptionsSince, httpRoutesSince, newerOptionOf } from '#model/http/http-route.js'
import { isOneOff, oneOffsSince } from '#model/jobs/one-off.js'
import { runsAtLeast } from '#model/release.js'
import { featuresIn, labelSetsOf } from '#model/settings/settings.js'
import { nodeCount, type Check, type Filter, type Refusal } from './filter.js'

/**
 * Agents of older releases ignore fields that they do not know: a container would start without its security options or
 * limits. Such tasks go to newer nodes only.
 */
export const knownFieldsFilter: Filter = {
  prepare({ spec, serviceAnnotations, networks, confinement }) {
    if (!spec.container) return undefined
    if (confinement) return needs(grantsSince, 'the limits of deployers')
    if (isOneOff(serviceAnnotations)) return needs(oneOffsSince, 'one-off commands')
    const option = newerOptionOf(serviceAnnotations.labels)
    if (option !== undefined) return needs(httpOptionsSince, option)
    const features = featuresIn(labelSetsOf({ labels: serviceAnnotations.labels, task: spec }))
    const feature = features.find(({ isForAgents }) => isForAgents)
    // 0.2.0 knows all fields too.
    if (feature) return needs(feature.since, feature.name)
    if (httpAddressOf({ networks }) !== undefined) return needs(httpRoutesSince, 'HTTP routes')
    if (spec.logDriver?.name === '') return needs('0.2.0', '--log-opt without --log-driver')
    const newest = newestFieldOf(spec.container)
    const hasFixed = spec.networks.some(({ macAddress, addresses }) => macAddress !== undefined || addresses.length > 0)
    const name = newest?.name ?? (hasFixed ? 'fixed addresses' : undefined)
    if (name === undefined) return undefined
    const refusal = refusalFor(name)
    return ({ node }) => ((node.description?.containerFieldMax ?? 0) >= (newest?.id ?? 1) ? undefined : refusal)
  },
}

function needs(release: string, name: string): Check {
  const refusal = refusalFor(name)
  return ({ node }) => (runsAtLeast(node, release) ? undefined : refusal)
}

function refusalFor(name: string): Refusal {
  return (nodes) => `${nodeCount(nodes)} with an older skepd, which does not know ${name}`
}
