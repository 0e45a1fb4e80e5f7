import { slotCountOf } from '#model/data/local-volumes.js'
import type { ServiceSpec } from '#model/service.js'
import { matches, parseConstraints, type ConstrainedNode } from '#model/services/constraint.js'

const hostKeys: readonly string[] = ['node.id', 'node.hostname', 'node.ip']

/**
 * Drops the constraints that ask for a host which is not among `nodes`, and says so in sentences. Constraints on labels stay,
 * because a user can give a node the label. A single task stays with its data anyway. Several would spread to hosts without
 * it, so they are tied to the host `substitute`.
 */
export function adaptHostConstraints(
  spec: ServiceSpec,
  nodes: readonly ConstrainedNode[],
  substitute?: string,
): { spec: ServiceSpec; changes: string[] } {
  const { placement } = spec.task
  const lost = parseConstraints(placement?.constraints ?? [])
    .filter((one) => one.operator === '==' && hostKeys.includes(one.key) && !nodes.some((node) => matches([one], node)))
    .map(({ expression }) => expression)
  if (!placement || lost.length === 0) return { spec, changes: [] }
  const isSpread = (slotCountOf(spec) ?? Infinity) > 1
  const added = isSpread && substitute !== undefined ? [`node.hostname==${substitute}`] : []
  const constraints = [...placement.constraints.filter((one) => !lost.includes(one)), ...added]
  const what = added.length > 0 ? `gets ${added.join()} in place of` : 'loses'
  return {
    spec: { ...spec, task: { ...spec.task, placement: { ...placement, constraints } } },
    changes: lost.map((one) => `${spec.name} ${what} the constraint ${one}, because no such host is available`),
  }
}
