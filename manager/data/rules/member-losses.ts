import { localVolumesOf } from '#model/data/local-volumes.js'
import { volumeLocationId, type VolumeLocation } from '#model/data/volume-location.js'
import { hasShrunk } from '#model/data/volume-loss.js'
import { isPrimary } from '#model/services/traffic.js'
import type { Member } from '../../orchestrator/rules/members.js'
import { budgetOf, membersIn } from '../../orchestrator/rules/stop-budget.js'
import type { ReadTx } from '../../store/store.js'

/*
 * The software of a cluster empties a member that cannot catch up, and fills it from the others. The member's node sees
 * only that a volume has shrunk. Whether the cluster has lost data shows in the other members.
 */

/**
 * - `lost`: the data may be gone.
 * - `rebuilding`: the other members have it, as far as anybody can tell yet.
 * - `rebuilt`: the member is back with the data of the others.
 * - `unknown`: it depends on a node that has not answered yet.
 */
export type LossVerdict = 'lost' | 'rebuilding' | 'rebuilt' | 'unknown'

/** Whether the volume on that node has shrunk. Undefined if the node has not been asked yet. */
export type HasLoss = (nodeId: string, volume: string) => boolean | undefined

/** A location changes with the volume's size. Within this time, the nodes of the other members measure theirs too. */
export const settleMs = 5 * 60_000

/** Judges a volume that has shrunk. It is `lost` unless it belongs to a member of a declared cluster. */
export function judgeMemberLoss(tx: ReadTx, location: VolumeLocation, hasLoss: HasLoss, nowMs: number): LossVerdict {
  const service = tx.get('service', location.serviceId)
  const budget = service && budgetOf(tx, service)
  const members = budget?.isDeclared ? membersIn(tx, budget) : []
  const own = members.find((one) => one.service.id === location.serviceId && one.key === String(location.slot))
  if (!own || leads(own)) return 'lost'
  const peers = members
    .filter((member) => member !== own)
    .map((member) => {
      const locations = listLocations(tx, member)
      const losses = locations.map(({ nodeId, volume }) => hasLoss(nodeId, volume))
      return { member, locations, losses }
    })
  if (peers.some(({ member, losses }) => member.state !== 'away' && losses.includes(undefined))) return 'unknown'
  const intact = peers.filter(
    ({ member, losses }) => member.state === 'back' && losses.length > 0 && losses.every((loss) => loss === false),
  )
  const isSettled = own.state === 'back' && nowMs - location.meta.updatedAtMs >= settleMs
  // A primary has all data. A replica that it has rebuilt may stay much smaller, because it starts without old logs.
  if (intact.some(({ member }) => leads(member))) return isSettled ? 'rebuilt' : 'rebuilding'
  const shrunk = peers.filter(({ losses }) => losses.includes(true))
  // A replica that is stuck keeps what all others have lost.
  if (intact.length === 0 || shrunk.some(({ member }) => leads(member)) || shrunk.length >= intact.length) return 'lost'
  if (!isSettled) return 'rebuilding'
  // The members may hold different shards, so this one must have got as much as they have.
  const bytes = sumBytes(listLocations(tx, own))
  return intact.some(({ locations }) => hasShrunk(sumBytes(locations), bytes, true)) ? 'lost' : 'rebuilt'
}

const leads = ({ task }: Member): boolean => task !== undefined && isPrimary(task)

const sumBytes = (locations: readonly VolumeLocation[]): number =>
  locations.reduce((total, { data }) => total + (data?.bytes ?? 0), 0)

function listLocations(tx: ReadTx, { service, task }: Member): VolumeLocation[] {
  return (task ? localVolumesOf(task) : [])
    .flatMap(({ name }) => tx.get('volumeLocation', volumeLocationId(name, service.spec.name)) ?? [])
    .filter(({ kind }) => kind !== 'mounted')
}
