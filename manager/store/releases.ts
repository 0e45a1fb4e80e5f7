import { conflict } from '#base/errors.js'
import { NodeRole, nodeName, type Node } from '#model/node.js'
import {
  explainOutdated,
  isAtLeast,
  ledByThisRelease,
  oldestRelease,
  outdatedRemedy,
  releaseMinOf,
  runsAtLeast,
  type ReleaseMin,
} from '#model/release.js'
import type { ReadTx, WriteTx } from './store.js'

/*
 * The rule for upgrades, as in etcd. A feature that older managers would lose or misread is used only once all managers
 * have it. Its first use raises the cluster's `managerReleaseMin`, and older nodes cannot become managers from then on,
 * nor stay managers (release-guard.ts). Features up to `oldestRelease` need no gate.
 */

/** Whether the swarm has used a feature of this release, so that no older manager can read its log. */
function usesRelease(tx: ReadTx, release: string): boolean {
  return isAtLeast(managerReleaseMin(tx).release, release)
}

/** The managers, and the nodes that are becoming managers, that are not known to run `release` or a later one. */
export function managersBefore(tx: ReadTx, release: string): Node[] {
  if (usesRelease(tx, release)) return []
  const isManager = ({ spec, managerStatus }: Node): boolean =>
    spec.role === NodeRole.manager || managerStatus !== undefined
  return tx.list('node').filter((node) => isManager(node) && !runsAtLeast(node, release))
}

/** `h2 (0.3.0), h3 (0.3.0)` */
function listWithReleases(nodes: readonly Node[]): string {
  const releaseOf = ({ description }: Node): string => description?.engineVersion ?? 'has not reported its version'
  return nodes.map((node) => `${nodeName(node)} (${releaseOf(node)})`).join(', ')
}

/** Throws `conflict` with the managers to upgrade, unless all of them have the release that brought the feature. */
export function checkManagersHave(tx: ReadTx, release: string, feature: string): void {
  const older = managersBefore(tx, release)
  if (older.length > 0)
    throw conflict(`${feature} needs skep ${release} on all managers: first upgrade ${listWithReleases(older)}`)
}

/** Records that the swarm uses a feature of this release. Throws as `checkManagersHave`. */
export function useRelease(tx: WriteTx, release: string, feature: string): void {
  checkManagersHave(tx, release, feature)
  const [cluster] = tx.list('cluster')
  if (cluster && !usesRelease(tx, release))
    tx.update('cluster', { ...cluster, managerReleaseMin: release, managerReleaseFeature: feature })
}

/**
 * Raises the record of a swarm from an older data directory or backup. Managers of `oldestRelease` read it to learn that
 * they must promote no older node. The write also puts a guard into the log, which an earlier leader has not done.
 */
export function recordOldestRelease(tx: WriteTx): void {
  const [cluster] = tx.list('cluster')
  const { release, feature } = managerReleaseMin(tx)
  if (cluster && release === oldestRelease && feature === undefined)
    tx.update('cluster', { ...cluster, ...ledByThisRelease })
}

/** Throws `conflict` if a node of this release may not run in the swarm. `who` is the node, for the message. */
export function checkMayRun(release: string, who: string): void {
  if (!isAtLeast(release, oldestRelease)) throw conflict(`${explainOutdated(who, release)}: ${outdatedRemedy}`)
}

/** Throws `conflict` if a node of this release is too old to be a manager. `who` is the node, for the message. */
export function checkMayManage(tx: ReadTx, release: string, who: string): void {
  checkMayRun(release, who)
  const wanted = managerReleaseMin(tx).release
  if (isAtLeast(release, wanted)) return
  throw conflict(
    `${who} runs skep ${release} and cannot be a manager, because the swarm uses features of ${wanted}: upgrade it first, or keep it a worker`,
  )
}

/** As `checkMayManage`, by what the node has reported. A node without a report was checked when it joined. */
export function checkNodeMayManage(tx: ReadTx, node: Node | undefined): void {
  if (node?.description) checkMayManage(tx, node.description.engineVersion, `node ${nodeName(node)}`)
}

export function managerReleaseMin(tx: ReadTx): ReleaseMin {
  return releaseMinOf(tx.list('cluster')[0])
}
