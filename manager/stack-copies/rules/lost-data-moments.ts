/* Finds the moments that can take the place of what a stack has on a lost node. */
import { hasFailedDisk, NodeState } from '#model/node.js'
import { listStackVolumes } from '../../data/rules/stack-volumes.js'
import { isProtected } from '../../stacks/rules/protection.js'
import type { ReadTx } from '../../store/store.js'
import { findWayBack, isBackup, type KnownMoment } from './way-back-advice.js'

/** A volume of a stack whose node is down or removed. */
export interface LostData {
  stack: string
  nodeId: string
  volume: string
}

type Way = ReturnType<typeof findWayBack>

/** The newest moment that has all the lost volumes, on nodes that work. */
export function findMomentOnNodes(tx: ReadTx, lost: LostData, mayBeStandby: boolean): Way {
  const works = ({ nodeId }: KnownMoment['data'][number]): boolean => {
    const node = tx.get('node', nodeId)
    return node?.status.state === NodeState.ready && !hasFailedDisk(node)
  }
  return findOfLost(tx, lost, ({ kind, data }, names) => {
    const isOfKind = kind === 'snapshot' || kind === 'old-copy' || (kind === 'standby' && mayBeStandby)
    const has = (name: string): boolean => data.some(({ sources }) => sources.some((one) => one.name === name))
    return isOfKind && data.every(works) && [lost.volume, ...names].every(has)
  })
}

/** A backup lacks only what its stack has opted out of, or what it names as a gap. */
export const findBackupOfLost = (tx: ReadTx, lost: LostData): Way => findOfLost(tx, lost, isBackup)

/** A moment with other data would drop the later writes to healthy volumes too. It may be from before the volumes came to the node. */
function findOfLost(
  tx: ReadTx,
  { stack, nodeId }: LostData,
  fits: (moment: KnownMoment, names: string[]) => boolean,
): Way {
  if (isProtected(tx, stack)) return undefined
  const volumes = listStackVolumes(tx, stack)
  const names = volumes.flatMap((one) => (one.nodeId === nodeId ? one.volume : []))
  const isOnlyLost = (name: string): boolean =>
    names.includes(name) && volumes.every((one) => one.volume !== name || one.nodeId === nodeId)
  const isLost = (group: KnownMoment['data'][number]): boolean =>
    group.nodeId === nodeId || group.sources.every(({ name }) => isOnlyLost(name))
  return findWayBack(tx, stack, (moment) => moment.data.every(isLost) && fits(moment, names))
}
