import { groupBy } from '#base/group.js'
import { matches, parseConstraints } from '#model/services/constraint.js'
import { isDeadHost } from '#model/hosts/outages.js'
import { diskObstacleOf, type Node } from '#model/node.js'
import type { Fault } from '#model/monitoring/problem.js'
import { problemKindOf } from '#model/monitoring/problem-codes.js'
import { preStartOwnerOf } from '#model/settings/own-labels.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { Task } from '#model/task.js'
import { VolumeHomes } from '../../data/rules/volume-homes.js'
import { hasCrashed } from '../../orchestrator/rules/restart-count.js'
import type { ReadTx } from '../../store/store.js'
import { blameMissingAddresses } from './address-causes.js'
import { findHalfBrokenCauses } from './half-broken.js'
import { linkSharedCauses } from './shared-causes.js'

/** A fault with its place in the set. */
export interface JudgedFault extends Fault {
  id: string
  causeId: string
  isFromJudge?: boolean
}

const takesNoTasks = (node: Node | undefined): boolean =>
  node !== undefined &&
  (node.status.state !== 'ready' || node.spec.availability !== 'active' || diskObstacleOf(node) !== undefined)

/** The node that keeps a slot from running because it is dead, away, drained or has a bad disk, given the slot's tasks, the newest first. */
export function findMissingNode(
  tx: ReadTx,
  nodes: readonly Node[],
  [task, previous]: readonly Task[],
): string | undefined {
  if (!task) return undefined
  const isUnplaced = task.nodeId === ''
  const home = isUnplaced
    ? new VolumeHomes(tx).requiredBy(task).find(({ nodeId }) => takesNoTasks(tx.get('node', nodeId)))
    : undefined
  const lost = [task, previous].find((one) => {
    const node = one && !hasCrashed(one) ? tx.get('node', one.nodeId) : undefined
    return isUnplaced || one === task ? takesNoTasks(node) : isDeadHost(node)
  })
  if (home || lost || !isUnplaced) return (home ?? lost)?.nodeId
  const allowed = allowedNodes(task, nodes)
  return allowed.every(takesNoTasks) ? (allowed.find(isDeadHost) ?? allowed[0])?.id : undefined
}

function allowedNodes({ spec }: Task, nodes: readonly Node[]): Node[] {
  try {
    const constraints = parseConstraints(spec.placement?.constraints ?? [])
    return nodes.filter((node) => matches(constraints, node))
  } catch {
    // A constraint that cannot be parsed matches no node.
    return []
  }
}

/** Sets `causeId` of each fault that another one explains. A cause never has a cause itself. */
export function linkCauses(tx: ReadTx, faults: readonly JudgedFault[], nowMs: number): void {
  for (const [effect, cause] of findHalfBrokenCauses(tx, faults, nowMs)) {
    effect.causeId = cause.causeId || cause.id
    effect.nodeId ||= cause.nodeId ?? ''
  }
  blameMissingAddresses(tx, faults)
  const byNode = (...codes: Fault['code'][]): Map<string | undefined, JudgedFault> =>
    new Map(
      faults.filter((fault) => codes.includes(fault.code) && !fault.isPassing).map((fault) => [fault.nodeId, fault]),
    )
  const [dead, cutOff] = [
    byNode('node-down', 'node-away', 'node-outdated'),
    byNode('manager-unreachable', 'manager-outdated'),
  ]
  for (const fault of faults) {
    const cause = dead.get(fault.nodeId) ?? (fault.code === 'quorum-at-risk' ? cutOff.get(fault.nodeId) : undefined)
    const isCause = fault === cause || fault.id === cause?.causeId
    if (cause && !isCause && problemKindOf(fault.code).section !== 'host') link(fault, cause)
  }
  // The host with the smaller MTU drops the others' large probes.
  const differing = faults.find(({ code }) => code === 'mtus-differ')
  for (const fault of faults) if (differing && fault.code === 'path-narrow') fault.causeId ||= differing.id
  linkSharedCauses(tx, faults, nowMs)
  const ofServices = faults.filter(
    ({ subject, code }) =>
      subject.kind === 'service' && code !== 'setting-invalid' && problemKindOf(code).section !== 'host',
  )
  linkDependents(tx, ofServices)
  linkPreStartJobs(tx, ofServices)
  const byStack = groupBy(
    ofServices.filter(({ level }) => level === 'problem'),
    ({ subject }) => tx.get('service', subject.id)?.spec.labels[stackLabel],
  )
  for (const fault of faults) {
    const cause = fault.code === 'deployment-failed' ? byStack.get(fault.subject.id)?.[0] : undefined
    if (cause) link(fault, cause)
  }
  linkToRoots(faults)
}

/** A cause may have got a cause itself, after its effects had been linked to it. */
function linkToRoots(faults: readonly JudgedFault[]): void {
  const byId = new Map(faults.map((fault) => [fault.id, fault]))
  for (const fault of faults) {
    const seen = new Set([fault])
    for (let next = byId.get(fault.causeId); next && !seen.has(next); next = byId.get(next.causeId)) {
      seen.add(next)
      fault.causeId = next.id
    }
  }
}

/** A dead host that has taken a service down also explains the faults of those that depend on it, and so on. */
function linkDependents(tx: ReadTx, faults: readonly JudgedFault[]): void {
  const explained = new Map(faults.filter(({ causeId }) => causeId !== '').map((fault) => [fault.subject.name, fault]))
  for (let size = 0; size < explained.size;) {
    size = explained.size
    for (const fault of faults.filter(({ causeId }) => causeId === '')) {
      const { dependsOn = [] } = tx.get('service', fault.subject.id)?.spec.before ?? {}
      const [cause] = dependsOn.flatMap(({ service }) => explained.get(service) ?? [])
      if (!cause) continue
      link(fault, cause)
      explained.set(fault.subject.name, fault)
    }
  }
}

/** A failed `pre_start` pauses the update of its service, and one alert is enough for both. */
function linkPreStartJobs(tx: ReadTx, faults: readonly JudgedFault[]): void {
  const updates = new Map(
    faults.filter(({ code }) => code === 'update-failed').map((fault) => [fault.subject.id, fault]),
  )
  for (const fault of faults) {
    const job = fault.code === 'job-failed' && fault.causeId === '' ? tx.get('service', fault.subject.id) : undefined
    const update = job && updates.get(preStartOwnerOf(job) ?? '')
    if (update) link(fault, update)
  }
}

function link(fault: JudgedFault, cause: JudgedFault): void {
  fault.causeId = cause.causeId || cause.id
  fault.nodeId = cause.nodeId ?? ''
}
