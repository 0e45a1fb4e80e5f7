import { listSome } from '#base/list-some.js'
import { newestFieldOf } from '#model/containers/container-spec.js'
import { runsAtLeast } from '#model/release.js'
import { agentFeatureOf } from '#model/settings/settings.js'
import { nodeCount, type Filter, type Refusal } from './filter.js'

/**
 * Agents of older releases ignore fields and settings that they do not know: a container would start without its security
 * options or limits. Such tasks go to newer nodes only.
 */
export const knownFieldsFilter: Filter = {
  prepare({ spec, serviceAnnotations }) {
    if (!spec.container) return undefined
    const feature = agentFeatureOf({ labels: serviceAnnotations.labels, task: spec })
    const field = newestFieldOf(spec.container)
    if (!feature && !field) return undefined
    const [lacksFeature, lacksField] = [feature && refusalFor(feature.name), field && refusalFor(field.name)]
    return ({ node }) => {
      if (feature && !runsAtLeast(node, feature.since)) return lacksFeature
      return field && (node.description?.containerFieldMax ?? 0) < field.id ? lacksField : undefined
    }
  },
}

function refusalFor(name: string): Refusal {
  return (nodes, names) =>
    `${nodeCount(nodes)} with an older skepd, which does not know ${name}${names ? `: upgrade ${listSome(names)}` : ''}`
}
