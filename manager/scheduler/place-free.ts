import type { Rng } from '#base/rng.js'
import type { Task } from '#model/task.js'
import type { Filter } from './filters/filter.js'
import { namespacesFilter } from './filters/namespaces.js'
import { volumesFilter } from './filters/volumes.js'
import { placeMember } from './members-apart.js'
import type { NodeSet } from './node-set.js'
import { placeOnDrainedNode } from './path-checks.js'
import { defaultFilters } from './pipeline.js'
import { place, type Decision, type PlaceAmong } from './place.js'
import { ProjectPlacer } from './project-placer.js'
import type { VolumeSet } from './volume-set.js'
import { nodesToWakeOn, type ImageHolders } from './waking-tasks.js'
import { VolumeHomes } from '../data/rules/volume-homes.js'
import { MemberHosts } from '../orchestrator/rules/member-hosts.js'
import type { ReadTx } from '../store/store.js'

export interface PlacementState {
  tx: ReadTx
  nodes: NodeSet
  volumes: VolumeSet
  filters: readonly Filter[]
  /** Those of `filters` that still count once a task's predecessor has ended. */
  lastingFilters: readonly Filter[]
  nowMs: number
  monotonicMs: number
  rng: Rng
  /** Without it, a waking service is placed like any other. */
  holdersOf?: ImageHolders | undefined
  /** It is called for a task that waits for a node until some time has passed. */
  retryWithin(delayMs: number): void
}

/** All filters that a task has to pass. */
export function listFilters(view: () => ReadTx, nodes: NodeSet, volumes: VolumeSet): Filter[] {
  return [...defaultFilters, volumesFilter(volumes), namespacesFilter(view, nodes)]
}

/** Chooses nodes for tasks that have none, and counts them there. As `place`, it may decide about the first few only. */
export function placeFree(state: PlacementState, tasks: readonly Task[]): Decision[] {
  const { tx, nodes, volumes, filters, monotonicMs, rng } = state
  const homes = new VolumeHomes(tx)
  const projects = new ProjectPlacer({ ...state, homes }, (delayMs) => state.retryWithin(delayMs))
  const choose = chooser(state, projects)
  return place(tasks, nodes.all(), filters, monotonicMs, rng, nodes.loads, volumes, homes, choose).map(
    (decision) => (decision.nodeId === undefined && placeOnDrainedNode(tx, decision.task, state)) || decision,
  )
}

/** Keeps the members of clusters apart and projects together, and wakes other services on a node that has their image. */
function chooser(
  { tx, nodes, holdersOf }: PlacementState,
  projects: ProjectPlacer,
): (task: Task, placeAmong: PlaceAmong) => Decision | undefined {
  const swarm = { tx, hosts: new MemberHosts(tx), nodes }
  return (task, placeAmong) => {
    const ofMember = placeMember(swarm, task, placeAmong)
    if (ofMember) return ofMember
    const holders = (holdersOf ? nodesToWakeOn(tx, task, holdersOf) : []).flatMap((id) => nodes.get(id) ?? [])
    const ofProject = projects.place(task, holders)
    if (ofProject) return ofProject
    const decision = holders.length > 0 ? placeAmong(holders) : undefined
    return decision?.nodeId === undefined ? undefined : decision
  }
}
