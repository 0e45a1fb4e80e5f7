import { isBeforeSwitch, type PlannedMove } from '#model/data/volume-move.js'
import type { NodeId } from '#model/ids.js'
import { Availability, diskFaultOf, hasFailedDisk, nodeName, NodeState, type Node } from '#model/node.js'
import { isOpenProblem, problemId } from '#model/monitoring/problem.js'
import type { Service } from '#model/service.js'
import { clusterOf } from '#model/services/service-cluster.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { Task } from '#model/task.js'
import type { Activity } from '../../stacks/rules/operations/activities.js'
import { explainActivity } from '../../stacks/rules/operations/activity-text.js'
import { findBlocker } from '../../stacks/rules/operations/turns.js'
import { GroupPlacer, notActive } from './group-placer.js'
import { allSlotsOf, findPathProblem, groupsOn, groupWith, involves, type VolumeGroup } from './groups.js'
import { MemberHosts } from '../../orchestrator/rules/member-hosts.js'
import { isWanted } from '../../orchestrator/slots.js'
import { nodeCount, type Refusal } from '../../scheduler/filters/filter.js'
import { isDrillCopy } from '../../stacks/rules/seal.js'
import type { ReadTx } from '../../store/store.js'
import { suggestCopies } from '../rules/promotion-hint.js'
import { findDirectoryObstacle } from '../rules/directory-homes.js'
import { tasksUsingVolumes } from '../rules/moving-tasks.js'
import { StackGroups } from '../rules/stack-groups.js'
import { VolumeHomes } from '../rules/volume-homes.js'

/**
 * Plans the moves of volumes for a drain of the node, and changes nothing. It leaves out volumes that are moving already,
 * and the volumes of a backup's test, because the drain ends that test.
 */
export function planDrain(tx: ReadTx, nodeId: string): PlannedMove[] {
  const node = tx.get('node', nodeId)
  if (!node) return []
  const planner = MovePlanner.forDrain(tx, node)
  const isLeaving = (name: string): boolean =>
    tx.movesOfVolume(name).some((move) => move.sourceId === nodeId && isBeforeSwitch(move))
  return planner.groups
    .filter(({ volumes }) => !volumes.some(isLeaving))
    .filter(({ slots }) => !slots.some(({ service }) => isDrillCopy(tx, service.spec.labels[stackLabel])))
    .map((group) => planner.chooseDrainTarget(group))
}

/** Why a node is no target. Undefined if it may be one. */
type Exclusion = (node: Node) => Refusal | undefined

const tried: Refusal = (nodes) => `${nodeCount(nodes)} tried before`
const withoutRsync: Refusal = (nodes) => `rsync is not installed on ${nodeCount(nodes)}`
const withoutPaths: Refusal = (nodes) => `${nodeCount(nodes)} without the paths that it binds`
const noTargetRemedy = 'Change the service or a node'

/** Whether the node has reported that. A move also asks its nodes, which covers those that report nothing. */
function lacksRsync(tx: ReadTx, id: string): boolean {
  const subject = { kind: 'node', id, name: '' } as const
  const problem = tx.get('problem', problemId({ code: 'program-missing', subject, key: 'rsync' }))
  return problem !== undefined && isOpenProblem(problem)
}

/** Plans moves away from one node, with the scheduler's rules. Each planned move takes up room for the later ones. */
export class MovePlanner {
  readonly groups: VolumeGroup[]
  private readonly placer: GroupPlacer
  private readonly stacks: StackGroups
  /** The node to which the first volumes of each project go, by stack. */
  private readonly projectTargets = new Map<string, string>()

  /** `moveId`: a stored move that is checked again, and so is not in its own way. */
  constructor(
    private readonly tx: ReadTx,
    private readonly source: Node,
    moveId = '',
    readonly hosts = new MemberHosts(tx),
  ) {
    // The data on a failed disk is rescued in any case.
    const groups = groupsOn(tx, source.id)
    this.groups = hasFailedDisk(source) ? groups.map(({ volumes, slots }) => ({ volumes, slots })) : groups
    this.placer = new GroupPlacer(tx, moveId, hosts)
    this.stacks = new StackGroups(tx)
  }

  /** Plans as if the node were drained. */
  static forDrain(tx: ReadTx, node: Node): MovePlanner {
    return new MovePlanner(tx, { ...node, spec: { ...node.spec, availability: Availability.drain } })
  }

  /** The slot with all that has to move along. It may have no volumes. */
  groupOf(service: Service, slot: number): VolumeGroup {
    const found = this.groups.find((group) =>
      allSlotsOf(group).some((one) => one.service.id === service.id && one.slot === slot),
    )
    return found ?? { volumes: [], slots: [{ service, slot, volumes: [] }] }
  }

  /** The move to the node that the scheduler would choose for a standby copy. `ofSource` explains why that is not the source. */
  chooseCopyTarget(group: VolumeGroup, excludedIds: readonly string[], ofSource: Refusal): PlannedMove {
    const exclude = this.excluding(excludedIds, ofSource)
    const planned = this.chooseTargetAmong(group, exclude, 'copy')
    // A copy is worth having on a node to which not all companions could follow.
    return planned.targetId === '' && group.companions
      ? this.chooseTargetAmong({ ...group, companions: [] }, exclude, 'copy')
      : planned
  }

  /** The move to the node that the scheduler would choose, but a member of a cluster rather stays away than shares a host. */
  chooseDrainTarget(group: VolumeGroup, excludedIds: readonly string[] = []): PlannedMove {
    const exclude = this.excluding(excludedIds, notActive)
    const stack = this.findKeptService(group)?.spec.labels[stackLabel]
    const chosenId = stack === undefined ? undefined : this.projectTargets.get(stack)
    const onlyChosen: Exclusion = (node) => exclude(node) ?? (node.id === chosenId ? undefined : tried)
    const beside = chosenId === undefined ? undefined : this.chooseTargetAmong(group, onlyChosen, 'drain')
    if (beside?.problem === '') return beside
    const planned = this.chooseTargetAmong(group, exclude, 'drain')
    if (stack !== undefined && planned.problem === '') this.projectTargets.set(stack, planned.targetId)
    return planned
  }

  /** `exclude` has to refuse the source. */
  chooseTargetAmong(group: VolumeGroup, exclude: Exclusion, purpose?: 'drain' | 'copy'): PlannedMove {
    const hasVolumes = group.volumes.length > 0
    const activity = hasVolumes ? this.findActivity(group) : undefined
    const busy = activity && explainActivity(activity)
    const problem = hasVolumes
      ? (this.sourceProblem(group) ?? (activity?.kind === 'move' ? busy : undefined))
      : undefined
    if (problem !== undefined) return this.describe(group, undefined, problem)
    const refuse: Exclusion = (node) =>
      exclude(node) ?? (hasVolumes && lacksRsync(this.tx, node.id) ? withoutRsync : undefined)
    let target = this.placer.chooseNode(
      group,
      (node) => refuse(node) ?? (findPathProblem(group, node) === undefined ? undefined : withoutPaths),
    )
    if (typeof target === 'string' && purpose) target = this.placer.chooseNode(group, refuse)
    if (typeof target === 'string') {
      const remedy =
        purpose === 'copy' ? noTargetRemedy : `${noTargetRemedy}, then run "skep volume move ${group.volumes[0]} NODE"`
      return this.describe(group, undefined, hasVolumes ? `${target}. ${remedy}` : target)
    }
    // A move that fails with a target leaves its tasks running. A standby copy is worth having on any node.
    const ofPaths = purpose === 'drain' ? this.pathProblem(group, target) : undefined
    const obstacle = ofPaths ?? (purpose === 'copy' ? undefined : busy)
    if (obstacle !== undefined) return this.describe(group, target, obstacle)
    if (purpose === 'drain' && this.staysAway(group, target))
      return {
        ...this.describe(group, undefined, 'every node that could take it has another member of its cluster'),
        keepsMembersApart: true,
      }
    this.placer.reserve(group, target.id)
    return this.describe(group, target, '')
  }

  /** The move to a given node, which counts as ready unless it is down: after an election, no node is for a moment. */
  planTo(volumes: string[], target: Node): PlannedMove {
    const group = groupWith(this.groups, volumes)
    const activity = this.findActivity(group)
    return this.describe(
      group,
      target,
      (activity && explainActivity(activity)) ?? this.sourceProblem(group) ?? this.targetProblem(group, target) ?? '',
    )
  }

  /** As `planTo`, with the other volumes of the stack on the source. Those stay that cannot go to the target. */
  planWithStack(volume: string, target: Node): PlannedMove {
    let planned = this.planTo([volume], target)
    const own = planned.problem === '' ? this.findKeptService(groupWith(this.groups, [volume])) : undefined
    const kept = new Set<string>(own && this.stacks.listKeptTogether(own).map(({ id }) => id))
    for (const group of this.groups.filter((one) => kept.has(this.findKeptService(one)?.id ?? ''))) {
      const joined = this.planTo([...planned.volumes, ...group.volumes], target)
      if (joined.problem === '') planned = joined
    }
    return planned
  }

  /** A service by which the volumes belong on the node of their stack. A member of a cluster belongs on no such node. */
  private findKeptService({ slots }: VolumeGroup): Service | undefined {
    if (slots.some(({ service }) => clusterOf(service.spec))) return undefined
    return slots.find(({ service }) => this.stacks.isKeptTogether(service))?.service
  }

  /** Finds the restore or move that forbids moving these volumes now. A move past its switch only delays the new one. */
  private findActivity({ volumes, slots }: VolumeGroup): Activity | undefined {
    const nodeId = this.source.id
    const moves = this.placer.otherMoves(volumes).filter((move) => isBeforeSwitch(move) && involves(move, nodeId))
    const stack = slots[0]?.service.spec.labels[stackLabel] ?? ''
    return findBlocker(this.tx, 'move', { stack, data: volumes, nodeId, moves })?.activity
  }

  private excluding(excludedIds: readonly string[], ofSource: Refusal): Exclusion {
    return ({ id }) => (excludedIds.includes(id) ? tried : id === this.source.id ? ofSource : undefined)
  }

  /** The data on a failed disk is rescued in any case. */
  private staysAway({ volumes, slots }: VolumeGroup, target: Node): boolean {
    const { hosts, source } = this
    if (volumes.length > 0 && hasFailedDisk(source)) return false
    return slots.some((slot) => hosts.othersOn(slot, target.id).length > 0 && hosts.prefersAbsence(slot, source.id))
  }

  private sourceProblem(group: VolumeGroup): string | undefined {
    const { tx, source } = this
    const [{ volumes }, slots] = [group, allSlotsOf(group)]
    const name = nodeName(source)
    if (source.status.state === NodeState.down)
      return `${name} is down. Bring it back${suggestCopies(tx, source.id, volumes[0] ?? '')}`
    if (diskFaultOf(source)?.kind === 'disk-hangs')
      return `the disk of ${name} hangs. If that lasts, turn the host off${suggestCopies(tx, source.id, volumes[0] ?? '')}`
    const [tie] = slots.flatMap(({ service, slot }) => findDirectoryObstacle(tx, service, slot, source.id) ?? [])
    if (tie !== undefined) return tie
    // A drain stops the tasks that stay with no volume.
    if (source.spec.availability === Availability.drain) return undefined
    const homes = new VolumeHomes(tx)
    const isUnbound = (task: Task): boolean =>
      isWanted(task) &&
      tx.get('service', task.serviceId) !== undefined &&
      !homes.of(task).some(({ volume }) => volumes.includes(volume))
    const unbound = tasksUsingVolumes(tx, source.id, volumes).find(isUnbound)
    return (
      unbound &&
      `${unbound.serviceAnnotations.name} uses it on ${name} and would not follow it, because that service is global, has several replicas with one volume name or has the volume policy fresh. Change or stop that service`
    )
  }

  private targetProblem(group: VolumeGroup, target: Node): string | undefined {
    const name = nodeName(target)
    if (target.id === this.source.id) return `it is on ${name} already`
    if (target.status.state === NodeState.down) return `${name} is down. Bring it back, or choose another node`
    const ready = { ...target, status: { ...target.status, state: NodeState.ready } }
    const refusal = this.placer.findRefusal(group, ready)
    if (!refusal) return this.pathProblem(group, target)
    return `${name} cannot take it (${refusal(1)}). Change the service or that node, or choose another node`
  }

  /** The data on a failed disk is rescued in any case. */
  private pathProblem(group: VolumeGroup, target: Node): string | undefined {
    return hasFailedDisk(this.source) ? undefined : findPathProblem(group, target)
  }

  private describe(group: VolumeGroup, target: Node | undefined, problem: string): PlannedMove {
    const { volumes } = group
    const services = [...new Set(allSlotsOf(group).map(({ service }) => service.spec.name))].sort()
    const targetId: NodeId | '' = target?.id ?? ''
    return {
      volumes,
      services,
      problem,
      sourceId: this.source.id,
      sourceName: nodeName(this.source),
      targetId,
      targetName: target ? nodeName(target) : '',
    }
  }
}
