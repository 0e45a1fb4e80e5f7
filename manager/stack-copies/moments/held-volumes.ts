/* Asks the nodes for the copies of volumes that no snapshot records. */
import { Semaphore } from '#base/semaphore.js'
import { heldInStandby, heldInVolume } from '#model/backups/kept-set.js'
import type { SavedGroup, StackDescription } from '#model/backups/stack-backup.js'
import { isOldCopyId } from '#model/backups/stack-moment.js'
import { momentMsOf } from '#model/data/volume-copy.js'
import { listNodeCopies, type CopiesDeps } from '../../volume-copies/inventory/list-copies.js'
import { withData } from '../rules/snapshot-parts.js'

const askedAtOnce = 4

export interface HeldVolume {
  volume: string
  heldAs: string
  kind: 'kept' | 'removed' | 'standby'
  /** The volumes that were set aside or copied together share it. */
  occasion: string
  hasDroppedWrites?: boolean | undefined
  supersededMs?: number | undefined
  untilMs?: number | undefined
  nodeId: string
  nodeName: string
  timeMs: number
  bytes: number
}

export async function listHeldVolumes(
  deps: CopiesDeps,
  names: readonly string[],
  deployer: string | undefined,
  signal: AbortSignal,
) {
  const held: HeldVolume[] = []
  const unasked = new Map<string, string>()
  const askFor = async (volume: string): Promise<void> => {
    const { Copies, Unasked, lineage } = await listNodeCopies(deps, volume, signal, deployer)
    for (const { Place, Reason } of Unasked) unasked.set(Place, Reason)
    for (const copy of Copies.filter(({ InReach }) => InReach)) {
      const { Kind: kind, ID: id, NodeID: nodeId, NodeName: nodeName, Bytes: bytes = 0 } = copy
      const place = { volume, nodeId, nodeName, bytes, occasion: id, timeMs: momentMsOf(copy) }
      const { copies = [], removed = [] } = lineage.answers.get(nodeId) ?? {}
      const {
        momentId = '',
        roundId,
        hasDroppedWrites,
        supersededMs,
        untilMs,
      } = copies.find((one) => one.id === id) ?? {}
      if (kind === 'kept') {
        const occasion = isOldCopyId(momentId) ? momentId : id.slice(id.lastIndexOf('.'))
        held.push({ ...place, kind, heldAs: heldInVolume(id), occasion, hasDroppedWrites, supersededMs, untilMs })
      } else if (kind === 'removed') {
        // The clock of a node may differ from the leader's, which has dated the stack's removal.
        const ageMs = removed.find((one) => one.id === id)?.ageMs ?? 0
        held.push({ ...place, kind, heldAs: id, timeMs: deps.clock.nowMs() - ageMs })
      } else if (kind === 'standby' && roundId !== undefined)
        held.push({ ...place, kind, heldAs: heldInStandby(id, roundId) })
    }
  }
  const turns = new Semaphore(askedAtOnce)
  await Promise.all(names.map((name) => turns.run(() => askFor(name), signal)))
  return {
    held: held.sort((a, b) => a.timeMs - b.timeMs),
    unasked: [...unasked].map(([place, reason]) => ({ place, reason })),
  }
}

/** The code with these copies as its data. If several nodes have a volume of one name, a copy is of the one on `homeId`. */
export function withHeldVolumes(
  code: StackDescription,
  volumes: readonly HeldVolume[],
  homeId: string,
  timeMs: number,
): StackDescription {
  const findGroup = ({ volume }: HeldVolume): SavedGroup | undefined => {
    const groups = code.data.filter(({ sources }) => sources.some(({ name }) => name === volume))
    return groups.find((group) => group.nodeId === homeId) ?? (groups.length === 1 ? groups[0] : undefined)
  }
  const data = code.data.flatMap(({ role: _, ...group }) => {
    const [first, ...others] = volumes.filter((one) => findGroup(one)?.snapshotId === group.snapshotId)
    if (!first) return []
    const { nodeId, nodeName } = first
    const own = [first, ...others.filter((one) => one.nodeId === nodeId)]
    const sources = own.map(({ volume: name, heldAs, bytes }) => ({ name, series: '', bytes, heldAs }))
    return [{ ...group, nodeId, nodeName, timeMs, sources }]
  })
  return withData({ ...code, timeMs }, data)
}
