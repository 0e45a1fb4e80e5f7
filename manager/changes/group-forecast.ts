import { listSome } from '#base/list-some.js'
import { nodeName } from '#model/node.js'
import type { Service } from '#model/service.js'
import { describeTie } from '#model/stacks/task-groups.js'
import type { VolumeHomes } from '../data/rules/volume-homes.js'
import { matchesPlacement } from '../orchestrator/rules/placement.js'

/** Says that the service is in a group whose constraints no node meets. Without a namespace, its tasks start even so. */
export function explainImpossibleGroup(
  { view, groups }: VolumeHomes,
  { id, spec }: Service,
): { text: string; isFatal: boolean } | undefined {
  const group = groups.of({ serviceId: id })
  const constrained = group?.services.filter((one) => one.spec.task.placement?.constraints.length) ?? []
  if (!group || constrained.length < 2 || !constrained.some((one) => one.id === id)) return undefined
  const canMeet = (services: readonly Service[]): boolean =>
    view.list('node').some((node) => services.every((one) => matchesPlacement(one.spec.task.placement, node)))
  // A service that fits no node by itself has a better message.
  if (canMeet(constrained) || !constrained.every((one) => canMeet([one]))) return undefined
  const isFatal = group.ties.some(
    ({ kind, owner, user }) => kind === 'namespace' && user.id === id && !canMeet([owner, user]),
  )
  const shared = listSome([...new Set(group.ties.map(describeTie))])
  const others = listSome(constrained.flatMap((one) => (one.id === id ? [] : one.spec.name)))
  const text = `${spec.name} cannot run on one node with ${others}, because no node meets all their constraints. They need one node to share ${shared}`
  return { text, isFatal }
}

/** Says that an update takes a task to another node, to join its group. */
export function describeGroupMove(
  { view, groups }: VolumeHomes,
  { id, spec }: Service,
  fromId: string,
  toId: string,
): string | undefined {
  const tie = groups.of({ serviceId: id })?.ties.find(({ owner, user }) => owner.id === id || user.id === id)
  const [from, to] = [view.get('node', fromId), view.get('node', toId)]
  if (!tie || !from || !to || from === to) return undefined
  const other = tie.owner.id === id ? tie.user : tie.owner
  const whom = other.id === id ? 'its other replicas' : other.spec.name
  return `${spec.name} moves from ${nodeName(from)} to ${nodeName(to)}, and shares ${describeTie(tie)} with ${whom} there`
}
