import { conflict, notFound, unavailable } from '#base/errors.js'
import type { RestoredVolumes } from '#model/data/volume-backup.js'
import type { EmptyRestoreRequest, EmptyRestoreResult } from '#model/data/volume-copy.js'
import { NodeState, nodeName, type Node } from '#model/node.js'
import { ask } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { findLocation, findTaskLabels } from './task-labels.js'
import { findVolumesBeside } from '../../control/backups.js'
import { findVolumeHomes, planTakeOver } from '../../control/restored-volumes.js'
import { resolveLiveNode } from '../../store/resolve.js'
import type { ReadTx } from '../../store/store.js'
import type { CopiesDeps } from '../inventory/list-copies.js'
import { findMemberTasks } from '../../data/rules/member-restores.js'

/**
 * Gives the tasks of a volume an empty one, and has the leader `record` that they follow it if it is on another node. `id`
 * is new for each request.
 */
export async function restoreEmpty(
  deps: CopiesDeps,
  { id, volume, node, isAlone }: EmptyRestoreRequest & { id: string },
  record: (restored: RestoredVolumes) => Promise<void>,
): Promise<EmptyRestoreResult> {
  const tx = deps.store.view()
  const named = node === undefined ? undefined : resolveLiveNode(tx, node)
  const homeId = findHome(tx, volume, named)
  const target = named ?? tx.get('node', homeId)
  if (!target || target.status.state === NodeState.down) {
    const state = target ? `${nodeName(target)} is down` : `the node of ${volume} was removed`
    throw unavailable(`${state}: choose another node for the empty volume with --node`)
  }
  const names = [volume, ...(isAlone ? [] : findVolumesBeside(tx, volume, homeId))]
  const location = findLocation(tx, volume, homeId)
  // An empty volume has all writes from before the old one was created.
  const momentMs = location?.data?.createdMs ?? location?.meta.createdAtMs ?? 0
  const restored = { volumes: names, nodeId: target.id, backupNodeId: homeId, momentMs }
  const changesNode = planTakeOver(tx, restored).size > 0
  const volumes = names.map((name) => ({ name, labels: findTaskLabels(tx, name, homeId) }))
  const results = await ask(deps, target.id, questions.emptyRestore, { id, volumes })
  if (changesNode) await record(restored)
  return { Hostname: nodeName(target), Volumes: results }
}

function findHome(tx: ReadTx, volume: string, named: Node | undefined): string {
  const homeIds = findVolumeHomes(tx, volume)
  // The volumes of a global service have no record.
  if (named && (homeIds.includes(named.id) || findMemberTasks(tx, named.id, [volume]).length > 0)) return named.id
  const [homeId, second] = homeIds
  if (homeId === undefined)
    throw notFound(
      `the swarm knows of no service with data in a volume named ${volume}. Check the name with "skep volume copies". If the service is global, name the node with --node`,
    )
  if (second !== undefined)
    throw conflict(`services on ${homeIds.length} nodes each have a volume ${volume}: choose one with --node`)
  return homeId
}
