import { isEncrypted } from '#model/networks/encrypted-option.js'
import { nodeCount, type Filter, type Refusal } from './filter.js'

/**
 * Tasks on an encrypted network need nodes that can encrypt, unless the swarm has only one. Other nodes have reported why
 * they cannot. An attachment follows its container: its node refuses it.
 */
export const encryptionFilter: Filter = {
  prepare(task) {
    if (task.spec.attachment) return undefined
    const secret = task.networks.find(({ network }) =>
      isEncrypted((network.driverState ?? network.spec.driver).options),
    )
    if (!secret) return undefined
    // One object per reason, because reasons are counted by identity.
    const refusals = new Map<string, Refusal>()
    return ({ node, isAlone }) => {
      const problem = node.description?.encryptionProblem
      if (problem === undefined || isAlone()) return undefined
      const known = refusals.get(problem)
      if (known) return known
      const refusal: Refusal = (nodes) =>
        `network ${secret.network.spec.name} is encrypted, which ${nodeCount(nodes)} cannot do: ${problem}`
      refusals.set(problem, refusal)
      return refusal
    }
  },
}
