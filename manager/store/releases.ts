/*
 * The gate of upgrades. While a node that is not down has the previous release, the swarm takes no new spec, because that
 * node might drop or ignore a part of it. The cluster's `managerReleaseMin` rises when the last manager is upgraded. Until
 * then the managers can go back, and from then on an older one does not start (release-guard.ts).
 */
import { conflict } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
import { NodeRole, NodeState, nodeName, type Node } from '#model/node.js'
import {
  currentRelease,
  explainOutdated,
  isAtLeast,
  isOutdated,
  oldestRelease,
  outdatedRemedy,
  releaseMinOf,
  runsAtLeast,
  withoutPatch,
} from '#model/release.js'
import type { ReadTx, WriteTx } from './store.js'

const thisRelease = withoutPatch(currentRelease)

const isManager = ({ spec, managerStatus }: Node): boolean => spec.role === NodeRole.manager || !!managerStatus

/**
 * After an election, a node is neither ready nor down for some seconds, so that state counts as present. So does a manager
 * whose daemon has just stopped: it may be the last one of an upgrade that has yet to succeed.
 */
function isPresent(node: Node): boolean {
  const { state } = node.status
  return state !== NodeState.down && (state !== NodeState.disconnected || isManager(node))
}

/** A node that is outdated gets no tasks. */
const isOlder = (node: Node): boolean =>
  isPresent(node) && !!node.description && !runsAtLeast(node, thisRelease) && !isOutdated(node)

function explainOlder(nodes: readonly Node[], refused: string): string | undefined {
  if (nodes.length === 0) return undefined
  const names = listSome(nodes.map(nodeName).sort())
  const verb = nodes.length === 1 ? 'runs' : 'run'
  return `the swarm ${refused} while ${names} still ${verb} skep ${oldestRelease}. Finish the upgrade with "skep swarm upgrade"`
}

/** Why the swarm takes no new spec now, with the remedy. */
export function explainOlderNodes(tx: ReadTx): string | undefined {
  return explainOlder(tx.list('node').filter(isOlder), 'takes no new or changed service')
}

/** Why no stack can be changed now, with the remedy. */
export function explainOlderManagers(tx: ReadTx): string | undefined {
  return explainOlder(tx.list('node').filter(isManager).filter(isOlder), 'changes no stack')
}

/** Records the oldest release that may manage the swarm: this one once all managers have it, also those that are down. */
export function recordReleaseMin(tx: WriteTx): void {
  const isUpgraded = tx.list('node').every((node) => !isManager(node) || runsAtLeast(node, thisRelease))
  raiseReleaseMin(tx, isUpgraded ? thisRelease : oldestRelease)
}

/** Call it for a new spec. A manager that is down with the previous release could not be trusted with that. */
export function endWayBack(tx: WriteTx): void {
  raiseReleaseMin(tx, thisRelease)
}

function raiseReleaseMin(tx: WriteTx, release: string): void {
  const [cluster] = tx.list('cluster')
  if (cluster && (cluster.managerReleaseMin === undefined || !isAtLeast(cluster.managerReleaseMin, release)))
    tx.update('cluster', { ...cluster, managerReleaseMin: release })
}

/** Throws `conflict` if a node of this release may not run in the swarm. `who` is the node, for the message. */
export function checkMayRun(release: string, who: string): void {
  if (!isAtLeast(release, oldestRelease)) throw conflict(`${explainOutdated(who, release)}: ${outdatedRemedy}`)
}

/** Throws `conflict` if a node of this release is too old to be a manager. `who` is the node, for the message. */
export function checkMayManage(tx: ReadTx, release: string, who: string): void {
  checkMayRun(release, who)
  const wanted = managerReleaseMin(tx)
  if (isAtLeast(release, wanted)) return
  throw conflict(
    `${who} runs skep ${release} and cannot be a manager, because the managers run ${wanted}: upgrade it first`,
  )
}

/** As `checkMayManage`, by what the node has reported. A node without a report was checked when it joined. */
export function checkNodeMayManage(tx: ReadTx, node: Node | undefined): void {
  if (node?.description) checkMayManage(tx, node.description.engineVersion, `node ${nodeName(node)}`)
}

export function managerReleaseMin(tx: ReadTx): string {
  return releaseMinOf(tx.list('cluster')[0])
}
