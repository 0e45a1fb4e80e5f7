import { getOrCreate } from '#base/get-or-create.js'
import { findingOf } from '#model/data/bound-paths.js'
import { askedPathsMax, type PathGap, type PathState } from '#model/data/path-gap.js'
import { NodeState, type Node } from '#model/node.js'
import { ask, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { deepEqual } from '#model/schema/equality.js'
import type { Service } from '#model/service.js'
import { judgePaths, listConcernedNodes, listPathUses, type PathAnswers } from './path-gaps.js'
import type { ReadTx, Store, WriteTx } from '../../store/store.js'

/*
 * Asks nodes about the paths that services bind, and records the gaps in the nodes, where every choice of a node finds
 * them. Only admitted specs are surveyed, so a deployer learns nothing about a path without its grant.
 */

export type SurveyDeps = AskDeps & { store: Store }

/** The paths of a service that may run on more nodes are not checked. */
const nodesMax = 100
/** A survey begins anew if a service has got other paths meanwhile. This limits the number of rounds. */
const roundsMax = 3

/** Asks each node once about the paths of all these services that may run there. */
export async function askForPaths(
  deps: AskDeps,
  tx: ReadTx,
  services: readonly Service[],
  listUses = listPathUses,
): Promise<PathAnswers> {
  const asked = new Map<Node, Set<string>>()
  for (const service of services) {
    const uses = listUses(tx, service)
    const nodes = uses.length > 0 ? listConcernedNodes(tx, service) : []
    const above = service.newPaths?.paths.flatMap(({ within }) => (within ? { path: within } : [])) ?? []
    for (const node of nodes.length > nodesMax ? [] : nodes.filter(({ status }) => status.state === NodeState.ready))
      for (const { path } of [...uses, ...above]) getOrCreate(asked, node, () => new Set<string>()).add(path)
  }
  return new Map(
    await Promise.all(
      [...asked].map(async ([node, paths]) => [node.id, await askNode(deps, node, [...paths])] as const),
    ),
  )
}

async function askNode(deps: AskDeps, node: Node, paths: string[]): Promise<Map<string, PathState>> {
  const states = new Map<string, PathState>()
  for (let at = 0; at < paths.length; at += askedPathsMax) {
    const part = paths.slice(at, at + askedPathsMax)
    const answer = await ask(deps, node.id, questions.pathStates, part).catch(() => [])
    for (const [index, state] of answer.entries()) states.set(part[index] ?? '', state)
  }
  return states
}

/** Brings the recorded gaps of these services up to date. It takes no longer than a node may take to answer. */
export async function refreshPaths(deps: SurveyDeps, serviceIds: Iterable<string>): Promise<void> {
  let dueIds = [...new Set(serviceIds)]
  for (let round = 0; round < roundsMax && dueIds.length > 0; round++) {
    const view = deps.store.view()
    const services = dueIds.flatMap((id) => findSurveyed(view, id) ?? [])
    const hasRecords = (id: string): boolean => view.list('node').some((node) => findingOf(node, id))
    if (services.length === 0 && !dueIds.some(hasRecords)) return
    const answers = await askForPaths(deps, view, services)
    const ids = dueIds
    dueIds = await deps.store.update((tx) => {
      const changedIds = ids.filter((id) => !deepEqual(listSurveyedPaths(view, id), listSurveyedPaths(tx, id)))
      for (const id of ids) if (!changedIds.includes(id)) recordAnswers(tx, id, answers)
      return changedIds
    })
  }
}

/** Brings the gaps of the services up to date that have tasks or volumes on the node. */
export function refreshPathsOn(deps: SurveyDeps, nodeId: string): Promise<void> {
  const view = deps.store.view()
  const volumes = view.list('volumeLocation').filter((record) => record.nodeId === nodeId)
  return refreshPaths(
    deps,
    [...view.tasksByNode(nodeId), ...volumes].map(({ serviceId }) => serviceId),
  )
}

/** Undefined unless the service binds paths, and there is a choice of nodes for it. */
export function findSurveyed(tx: ReadTx, id: string): Service | undefined {
  const service = tx.get('service', id)
  if (!service || listPathUses(tx, service).length === 0) return undefined
  const { length } = listConcernedNodes(tx, service)
  return length > 1 && length <= nodesMax ? service : undefined
}

function listSurveyedPaths(tx: ReadTx, id: string): string[] {
  const service = findSurveyed(tx, id)
  return service
    ? listPathUses(tx, service)
        .map(({ path }) => path)
        .sort()
    : []
}

export function recordAnswers(tx: WriteTx, serviceId: string, answers: PathAnswers): void {
  const service = findSurveyed(tx, serviceId)
  // If not even the leader's own node answers, the fault is not with the paths.
  if (service && [...answers.values()].every(({ size }) => size === 0)) return
  const judged = service ? judgePaths(tx, service, answers) : new Map<string, PathGap[]>()
  const hasGaps = [...judged.values()].some(({ length }) => length > 0)
  for (const node of tx.list('node')) {
    const gaps = hasGaps ? judged.get(node.id) : undefined
    if (deepEqual(findingOf(node, serviceId)?.gaps, gaps)) continue
    const { paths, ...rest } = node
    const others = (paths?.findings ?? []).filter((finding) => finding.serviceId !== serviceId)
    const findings = gaps ? [...others, { serviceId, gaps }] : others
    tx.update('node', findings.length > 0 ? { ...rest, paths: { findings } } : rest)
  }
}
