import { groupBy } from '#base/group.js'
import { isBeforeSwitch } from '#model/data/volume-move.js'
import type { PlannedTasksJson } from '#model/data/volume-move-json.js'
import { nodeName, type Node } from '#model/node.js'
import { conditionAllows } from '#model/services/restart-policy.js'
import type { Service } from '#model/service.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { allSlotsOf } from './groups.js'
import { MovePlanner } from './plan.js'
import { findHeldTask } from '../../orchestrator/drain-holds.js'
import type { MemberHosts } from '../../orchestrator/rules/member-hosts.js'
import { isDraining, isWanted } from '../../orchestrator/slots.js'
import { stackOf } from '../../stacks/rules/members.js'
import { isDrillCopy } from '../../stacks/rules/seal.js'
import type { ReadTx } from '../../store/store.js'
import { describeDirectory, directoryHomeOf } from '../rules/directory-homes.js'
import { staysForMove } from '../rules/moving-volumes.js'
import { explainHold } from '../rules/path-holds.js'

type Fate = Pick<PlannedTasksJson, 'Outcome' | 'Reason'>

/** The fate of a node's tasks in a drain, sorted by service. Leaves out those that move with a volume. Changes nothing. */
export function planDrainedTasks(tx: ReadTx, nodeId: string): PlannedTasksJson[] {
  const node = tx.get('node', nodeId)
  return node ? foreseeDrain(tx, node).tasks : []
}

/** As `planDrainedTasks`, with the nodes that the members of clusters have after the drain. */
export function foreseeDrain(tx: ReadTx, node: Node): { tasks: PlannedTasksJson[]; hosts: MemberHosts } {
  const nodeId = node.id
  const planner = MovePlanner.forDrain(tx, node)
  const movesBySlot = new Map(
    planner.groups.flatMap((group) => {
      const move = planner.chooseDrainTarget(group)
      return allSlotsOf(group).map(({ service, slot }) => [`${service.id}.${slot}`, move] as const)
    }),
  )
  const fateOf = (task: Task, service: Service): Fate | undefined => {
    const { kind } = service.spec.mode
    if (kind === 'global' || kind === 'globalJob') return { Outcome: 'stop', Reason: 'the service is global' }
    if (isDrillCopy(tx, stackOf(service))) return { Outcome: 'stop', Reason: 'it only tests a backup' }
    const move = movesBySlot.get(`${service.id}.${task.slot}`)
    const hold = explainStay(tx, task)
    if (hold) return { Outcome: 'stay', Reason: hold.join('. ') }
    if (move) {
      const isUnderWay = move.volumes.some((name) =>
        tx.movesOfVolume(name).some((one) => one.sourceId === nodeId && isBeforeSwitch(one)),
      )
      if (move.problem === '' || isUnderWay) return undefined
      return { Outcome: move.targetId === '' ? 'wait' : 'stay', Reason: `${move.volumes.join(', ')} cannot move` }
    }
    if (!conditionAllows(task, kind === 'replicatedJob'))
      return { Outcome: 'stop', Reason: 'its restart policy allows none' }
    const home = directoryHomeOf(tx, task)
    if (home?.isRequired && home.nodeId === nodeId)
      return { Outcome: 'wait', Reason: `${describeDirectory(home)} cannot move` }
    const { problem } = planner.chooseDrainTarget(planner.groupOf(service, task.slot))
    return { Outcome: problem === '' ? 'move' : 'wait', Reason: problem }
  }
  const fates = tx.tasksByNode(nodeId).flatMap((task) => {
    const service = tx.get('service', task.serviceId)
    const fate = service && isWanted(task) && task.status.state <= TaskState.running && fateOf(task, service)
    return fate ? { Service: service.spec.name, ...fate } : []
  })
  const tasks = [...groupBy(fates, ({ Service: name, Outcome }) => `${name} ${Outcome}`)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([, same]) => (same[0] ? { ...same[0], Count: same.length } : []))
  return { tasks, hosts: planner.hosts }
}

/** One text for each task that a drain leaves on the node with its paths. A move that has failed speaks for its own tasks. */
export function describeHeldTasks(tx: ReadTx, nodeId: string): string[] {
  const node = tx.get('node', nodeId)
  if (!node || !isDraining(node)) return []
  return tx.tasksByNode(node.id).flatMap((task) => {
    const hold = isWanted(task) && !staysForMove(tx, task) && explainStay(tx, task)
    return hold
      ? `${task.serviceAnnotations.name}.${task.slot} keeps running on ${nodeName(node)}: ${hold.join('. ')}`
      : []
  })
}

function explainStay(tx: ReadTx, task: Task): [string, string] | undefined {
  const held = findHeldTask(tx, task)
  return held && explainHold(tx, held)
}
