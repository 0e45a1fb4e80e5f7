import type { NetworkEndpoint } from '#model/networks/network-table.js'
import { familyOf } from '#base/ip-family.js'
import { preferReachable } from '../tables/cluster-tables.js'

/** Rules for these numbers of backends exist from the start, so that a change only touches set elements. */
export const usualSizes = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]

/** The facts on which the choice among the serving tasks depends. */
export interface Choice {
  /** Use only the tasks on this node while there are some. */
  preferredNode: string | undefined
  /** Nodes whose tasks are used only without others. */
  lost: ReadonlySet<string>
}

/** The addresses of one family that get new flows, sorted. */
export function backendsOf(
  endpoints: readonly NetworkEndpoint[],
  { preferredNode, lost }: Choice,
  family: 4 | 6,
): string[] {
  const having = endpoints.flatMap(({ nodeId, addresses }) => {
    const address = addresses.find((one) => familyOf(one) === family)
    return address === undefined ? [] : [{ nodeId, address }]
  })
  const onOwnNode = having.filter(({ nodeId }) => nodeId === preferredNode)
  return (onOwnNode.length > 0 ? onOwnNode : preferReachable(having, lost)).map(({ address }) => address).sort()
}
