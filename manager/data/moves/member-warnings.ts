import { listSome } from '#base/list-some.js'
import type { VolumeMove } from '#model/data/volume-move.js'
import type { NodeMembersJson } from '#model/hosts/node-members.js'
import { nodeName, type Node } from '#model/node.js'
import { keepInFile } from '#model/stacks/file-advice.js'
import { warnOfParentBinds } from './directory-moves.js'
import { describeHeldTasks, foreseeDrain } from './drained-tasks.js'
import { groupsOn, groupWith } from './groups.js'
import { MemberHosts, slotName, type ServiceSlot } from '../../orchestrator/rules/member-hosts.js'
import { describeUndrainedMembers, listHostWaits, runningMembersOn } from '../../orchestrator/rules/node-members.js'
import { budgetOf, describeBudget, findStopWait } from '../../orchestrator/rules/stop-budget.js'
import type { ReadTx } from '../../store/store.js'
import { tasksUsingVolumes } from '../rules/moving-tasks.js'

/** Changes nothing. */
export function describeNodeMembers(tx: ReadTx, nodeId: string): NodeMembersJson {
  const node = tx.get('node', nodeId)
  const held = describeHeldTasks(tx, nodeId)
  return {
    DrainWarnings: node ? warnOfDrain(tx, node) : [],
    Undrained: node ? describeUndrainedMembers(tx, node) : [],
    HostWaits: listHostWaits(tx, nodeId),
    ...(held.length > 0 && { Held: held }),
  }
}

/** Says if the move brings members of a cluster together, has to wait for one, or leaves a service with old files. */
export function warnOfMove(
  tx: ReadTx,
  move: Pick<VolumeMove, 'volumes' | 'sourceId' | 'targetId' | 'directory'>,
): string[] {
  const { volumes, sourceId, targetId, directory } = move
  const node = tx.get('node', sourceId)
  if (directory !== undefined) return node ? warnOfParentBinds(tx, { directory, node }) : []
  const hosts = new MemberHosts(tx)
  const { slots } = groupWith(groupsOn(tx, sourceId), volumes)
  const wait = findStopWait(tx, tasksUsingVolumes(tx, sourceId, volumes), 'move')
  return [
    ...slots.flatMap((slot) => warnOfSharedHost(tx, hosts, slot, targetId)),
    ...(wait ? [`after its first copy, the move ${wait.reason}`] : []),
  ]
}

function warnOfDrain(tx: ReadTx, node: Node): string[] {
  const found = runningMembersOn(tx, node.id)
  if (found.length === 0) return []
  const { hosts } = foreseeDrain(tx, node)
  const host = nodeName(node)
  return found.flatMap(({ budget, members }) => {
    const placed = members.map(({ service, name, task }) => {
      const slot = { service, slot: task.slot }
      return { slot, name, targetId: hosts.nodesOf(slot).find((id) => id !== node.id) }
    })
    const left = placed.filter(({ targetId }) => targetId === undefined).map(({ name }) => name)
    const warnings = placed.flatMap(({ slot, targetId }) =>
      targetId ? warnOfSharedHost(tx, hosts, slot, targetId) : [],
    )
    const tasks = members.map(({ task }) => task)
    const wait = findStopWait(tx, tasks.slice(0, 1), 'drain')
    if (wait) warnings.push(`the drain ${wait.reason}`)
    if (left.length > budget.maxAway && findStopWait(tx, tasks, 'drain'))
      warnings.push(`the drain cannot finish. No other node takes ${listSome(left)}, and ${describeBudget(budget)}`)
    else if (left.length > 0 && budget.isDeclared)
      warnings.push(
        `${listSome(left)} will be away until ${host} is active again, because no node without a member of ${budget.name} can take over`,
      )
    return warnings
  })
}

function warnOfSharedHost(tx: ReadTx, hosts: MemberHosts, slot: ServiceSlot, targetId: string): string[] {
  const [target, budget] = [tx.get('node', targetId), budgetOf(tx, slot.service)]
  const others = hosts.othersOn(slot, targetId)
  if (!target || !budget || others.length === 0) return []
  const remedy = budget.isDeclared
    ? '"skep swarm rebalance" separates them once another node is free'
    : `If they form a quorum, keep them apart with "skep service update --cluster true ${budget.name}".${keepInFile(slot.service.spec.labels, 'x-cluster')}`
  return [`${slotName(slot)} will share the host ${nodeName(target)} with ${listSome(others)}. ${remedy}`]
}
