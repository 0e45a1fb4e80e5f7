/*
 * A host that stops in order loses no write. It hands a last copy over, or its tasks wait for it, however long that takes.
 * Only a user promotes an older copy.
 */
import { conflict } from '#base/errors.js'
import { goodCopyOf, type VolumeStandby } from '#model/data/volume-standby.js'
import type { Handover } from '#model/hosts/orderly-stop.js'
import { isDeadHost } from '#model/hosts/outages.js'
import { isRebooting } from '#model/hosts/reboot.js'
import { nodeName, type Node } from '#model/node.js'
import type { ReadTx } from '../../store/store.js'

/** The id for a copy that begins now, if the node's containers have stopped for good. */
export function lastCopyIdOf(node: Node | undefined): string | undefined {
  const stop = node?.description?.hostStop
  return stop?.hasStoppedContainers ? stop.id : undefined
}

/** Whether the standby copy was made after the primary's containers had stopped with their host. */
export function hasLastCopy(tx: ReadTx, standby: VolumeStandby): boolean {
  const [id, copy] = [lastCopyIdOf(tx.get('node', standby.primaryId)), goodCopyOf(standby)]
  return id !== undefined && copy?.hostStopId === id && !copy.isBeforeRestore
}

export function isLastCopyDue(tx: ReadTx, standby: VolumeStandby): boolean {
  return (
    standby.everyMs > 0 && lastCopyIdOf(tx.get('node', standby.primaryId)) !== undefined && !hasLastCopy(tx, standby)
  )
}

/** Why the standby copy is not promoted unasked, as a clause. Undefined unless the primary may have stopped in order. */
export function explainWaitForHost(tx: ReadTx, standby: VolumeStandby): string | undefined {
  const node = tx.get('node', standby.primaryId)
  if (!node || hasLastCopy(tx, standby)) return undefined
  const name = nodeName(node)
  if (node.description?.hostStop || isRebooting(node)) return `${name} was shut down before its last writes were copied`
  if (node.orderlyStop === 'daemon') return `skepd was stopped on ${name} before its last writes were copied`
  return node.orderlyStop && `${name} may have been shut down while the managers were off`
}

/** Throws `conflict` if an automatic promotion would lose writes of a host that has stopped in order, or go to one. */
export function checkOrderlyStop(tx: ReadTx, standby: VolumeStandby): void {
  const reason = explainWaitForHost(tx, standby)
  if (reason !== undefined) throw conflict(`${standby.volumes.join(', ')} waits for its node, because ${reason}`)
  const copy = goodCopyOf(standby)
  if (copy && tx.get('node', copy.nodeId)?.description?.hostStop)
    throw conflict(`the standby copy of ${standby.volumes.join(', ')} is on ${copy.nodeName}, which shuts down too`)
}

export function describeHandover(tx: ReadTx, node: Node): Handover {
  const isUp = (id: string): boolean => {
    const found = tx.get('node', id)
    return found !== undefined && !isDeadHost(found)
  }
  const open = tx
    .list('volumeStandby')
    .filter(({ everyMs, primaryId }) => everyMs > 0 && tx.get('node', primaryId)?.description?.hostStop)
    .filter(({ primaryId, targetId }) => primaryId !== targetId && isUp(primaryId) && isUp(targetId))
    .filter((standby) => !hasLastCopy(tx, standby))
  return {
    hostStopId: node.description?.hostStop?.id ?? '',
    volumes: open.flatMap(({ primaryId, volumes }) => (primaryId === node.id ? volumes : [])),
    isNeeded: open.some(
      ({ primaryId, targetId }) => primaryId !== node.id && (targetId === node.id || node.managerStatus !== undefined),
    ),
  }
}
