import { newestFieldOf } from '#model/containers/container-spec.js'
import { isAtLeast, oldestRelease, runsAtLeast } from '#model/release.js'
import { featuresIn, labelSetsOf } from '#model/settings/settings.js'
import { nodeCount, type Check, type Filter, type Refusal } from './filter.js'

/**
 * Agents of older releases ignore fields that they do not know: a container would start without its security options or
 * limits. Such tasks go to newer nodes only.
 */
export const knownFieldsFilter: Filter = {
  prepare({ spec, serviceAnnotations }) {
    if (!spec.container) return undefined
    const features = featuresIn(labelSetsOf({ labels: serviceAnnotations.labels, task: spec }))
    const feature = features.find(({ isForAgents, since }) => isForAgents && !isAtLeast(oldestRelease, since))
    if (feature) return needs(feature.since, feature.name)
    const newest = newestFieldOf(spec.container)
    if (!newest) return undefined
    const refusal = refusalFor(newest.name)
    return ({ node }) => ((node.description?.containerFieldMax ?? 0) >= newest.id ? undefined : refusal)
  },
}

function needs(release: string, name: string): Check {
  const refusal = refusalFor(name)
  return ({ node }) => (runsAtLeast(node, release) ? undefined : refusal)
}

function refusalFor(name: string): Refusal {
  return (nodes) => `${nodeCount(nodes)} with an older skepd, which does not know ${name}`
}
