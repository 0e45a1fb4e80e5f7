import type { Labels } from '#model/data/backup-labels.js'
import { CopyLabel } from '#model/data/copy-labels.js'
import { localVolumeMounts } from '#model/data/local-volumes.js'
import { protections, type Protection } from '#model/data/protection.js'
import { volumeLocationId, type VolumeLocation } from '#model/data/volume-location.js'
import type { Service } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { mention } from '#model/access/mention.js'
import { volumeOfMount } from './backup-plans.js'
import { backupRecordsOf } from './promotion-hint.js'
import { holdersMax } from './volume-homes.js'
import type { ReadTx } from '../../store/store.js'
import { findSetting } from '#model/settings/settings.js'

/** Protection that a user expects, and that nothing provides. One that runs and fails has a status of its own. */
export interface ProtectionGap {
  volume: string
  nodeId: string
  label: string
  hasEnded: boolean
  /** A few words for a table. */
  summary: string
  message: string
  remedy: string
}

/** The leader's loops have begun a protection long before a task has run for this time. */
const beginWithinMs = 60_000

export function listProtectionGaps(tx: ReadTx, nowMs: number): ProtectionGap[] {
  const gaps = [
    ...tx.list('volumeLocation').flatMap((location) => findEnded(tx, location)),
    ...tx.list('service').flatMap((service) => findNeverBegun(tx, service, nowMs)),
  ]
  return [...new Map(gaps.map((gap) => [`${gap.volume} ${gap.nodeId} ${gap.label}`, gap])).values()]
}

/** The labels of each mount with which a service uses the location's volume now, also after a rename. */
export function listMountLabels(tx: ReadTx, { volume, nodeId }: VolumeLocation): Labels[] {
  return tx.byIdPrefix('volumeLocation', volumeLocationId(volume), holdersMax).flatMap((location) => {
    const service = location.nodeId === nodeId ? tx.get('service', location.serviceId) : undefined
    if (!service) return []
    return localVolumeMounts(service.spec.task)
      .filter((mount) => volumeOfMount(service, mount, location.slot)?.name === volume)
      .map((mount) => mount.volume?.labels ?? {})
  })
}

function findEnded(tx: ReadTx, location: VolumeLocation): ProtectionGap[] {
  const { volume, nodeId, protectedBy } = location
  const mounts = protectedBy ? listMountLabels(tx, location) : []
  if (mounts.length === 0) return []
  return protections
    .filter(({ label }) => protectedBy?.labels.includes(label) && !mounts.some((labels) => label in labels))
    .filter((protection) => !isProvided(tx, protection, nodeId, volume))
    .filter(({ label }) => label === CopyLabel.copies || !isSavedWithStack(tx, nodeId, volume))
    .map(({ label, name, off }) => ({
      volume,
      nodeId,
      label,
      hasEnded: true,
      summary: `${name} have ended`,
      message: `The ${name} of volume ${volume} have ended. Its service no longer has the volume label ${label}.`,
      remedy: `Add the labels again, or set the volume label ${label}=${off} if that is intended.`,
    }))
}

function findNeverBegun(tx: ReadTx, service: Service, nowMs: number): ProtectionGap[] {
  const { name: serviceName, labels, task } = service.spec
  const mounts = localVolumeMounts(task)
  if (mounts.length === 0 || nowMs - service.meta.updatedAtMs < beginWithinMs) return []
  // The settings for the backups of its stack belong on a service, although their labels begin as a volume's do.
  const stray = Object.fromEntries(Object.entries(labels).filter(([key]) => findSetting(key)?.on !== 'service'))
  return protections.flatMap((protection) => {
    const { label, name, isAskedBy } = protection
    const asking = mounts.filter(({ volume }) => isAskedBy(volume?.labels ?? {}))
    const isMisplaced = asking.length === 0 && [stray, task.container?.labels ?? {}].some(isAskedBy)
    if (asking.length === 0 && !isMisplaced) return []
    const remedy = isMisplaced
      ? `Move the label ${label} from the service to its volume.`
      : 'Use --volume-policy stay and a volume for each replica.'
    const running = tx
      .tasksByService(service.id)
      .filter(({ status, desiredState }) => status.state === TaskState.running && desiredState === TaskState.running)
      .filter(({ status }) => nowMs - status.timestampMs >= beginWithinMs)
    return running.flatMap(({ nodeId, slot }) =>
      (isMisplaced ? mounts : asking).flatMap((mount) => {
        const volume = volumeOfMount(service, mount, slot)?.name ?? mount.source
        const message = `The ${name} of volume ${volume} have never begun, although ${mention.service(serviceName)} asks for them.`
        return isProvided(tx, protection, nodeId, volume)
          ? []
          : { volume, nodeId, label, hasEnded: false, summary: `${name} have never begun`, message, remedy }
      }),
    )
  })
}

function isProvided(tx: ReadTx, { label }: Protection, nodeId: string, volume: string): boolean {
  return label === CopyLabel.copies
    ? tx.standbysOfVolume(volume).some(({ primaryId, everyMs }) => primaryId === nodeId && everyMs > 0)
    : backupRecordsOf(tx, nodeId, volume).some(({ schedule }) => schedule)
}

/** The backups of its stack take the place of a volume's own. */
function isSavedWithStack(tx: ReadTx, nodeId: string, volume: string): boolean {
  const groups = tx.list('stackBackup').flatMap(({ last }) => last?.data ?? [])
  return groups.some((group) => group.nodeId === nodeId && group.sources.some(({ name }) => name === volume))
}
