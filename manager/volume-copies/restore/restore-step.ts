import { rfc3339 } from '#base/clock.js'
import { localVolumeMounts, localVolumesOf, volumeUserOf } from '#model/data/local-volumes.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import { volumePolicyOf } from '#model/data/volume-policy.js'
import { goodCopyOf } from '#model/data/volume-standby.js'
import { pinnedIdsOf } from '#model/images/pinned-image.js'
import type { Service } from '#model/service.js'
import { listShippedMounts, shownSourceOf } from '#model/images/shipped-image.js'
import { listSome } from '#base/list-some.js'
import { findBackupRecords, listLostGroups, waitsFor, type LostGroup } from './lost-volumes.js'
import { listUnmarkedData } from './unmarked-data.js'
import { findRecovery } from '../../stack-copies/rules/recovery.js'
import { scheduleHoldRemedy, setScheduleHold } from '../../activities/rules/schedule-hold.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { findFormerRepository } from '../../data/rules/recorded-backups.js'
import { boundVolumes, ownLocation, VolumeHomes } from '../../data/rules/volume-homes.js'

/**
 * Changes the state from a swarm's backup so that its schedules are held, and its tasks wait until their volumes are
 * restored. Returns sentences that tell the user what will happen.
 */
export function prepareRestoredSwarm(
  tx: WriteTx,
  { backupTimeMs, nowMs }: { backupTimeMs: number; nowMs: number },
): string[] {
  setScheduleHold(tx, true, nowMs)
  recordMissingLocations(tx)
  for (const record of tx.list('volumeLocation')) {
    const restore = { backupTimeMs, targetId: '', status: `${waitsFor({ volumes: [record.volume] })} to be restored` }
    if (record.kind !== 'mounted') tx.update('volumeLocation', { ...record, restore })
  }
  // A recovery brings much more back, and reports by itself.
  if (findRecovery(tx)) return []
  const services = tx.list('service').sort((a, b) => (a.spec.name < b.spec.name ? -1 : 1))
  return [
    ...listLostGroups(tx)
      .map((group) => describeGroup(tx, group))
      .sort(),
    ...describeStandbyCopies(tx),
    ...services.flatMap((service) => describeUnboundVolumes(tx, service)),
    ...describeDirectories(tx),
    ...describeOwnImages(services),
    ...describeShippedPaths(services),
    `Schedules are paused, also those of backups: ${scheduleHoldRemedy}.`,
  ]
}

/** Adds the locations that the backup lacks, because no leader had recorded them from their tasks yet. */
function recordMissingLocations(tx: WriteTx): void {
  const homes = new VolumeHomes(tx)
  for (const task of tx.list('task')) {
    const service = task.nodeId === '' ? undefined : tx.get('service', task.serviceId)
    if (!service) continue
    const { id: serviceId, spec } = service
    for (const { volume, nodeId, nodeName } of homes.of(task)) {
      const id = volumeLocationId(volume, spec.name)
      const owner = { serviceId, serviceName: spec.name, slot: task.slot }
      if (!tx.get('volumeLocation', id))
        tx.create('volumeLocation', { id, volume, ...owner, nodeId, nodeName, kind: 'unchecked' })
    }
  }
}

function describeGroup(tx: ReadTx, group: LostGroup): string {
  const services = [...new Set(group.slots.map(({ service }) => service.spec.name))].sort().join(', ')
  const subject = `${group.volumes.join(', ')} of ${services}`
  const records = findBackupRecords(tx, group)
  const [last] = records.flatMap((record) => record.last ?? []).sort((a, b) => b.timeMs - a.timeMs)
  if (last) return `To be restored: ${subject}, from the backup of ${rfc3339(last.timeMs)} or a newer one.`
  const repository = records.map((record) => findFormerRepository(tx, record)).find(Boolean)?.repository
  if (repository !== undefined) return `To be restored if ${repository} has a backup by now: ${subject}.`
  return `Without a backup: ${subject}, on ${group.sourceName}. The task waits for that node: "skep service ps --no-trunc" names the alternatives.`
}

function describeStandbyCopies(tx: ReadTx): string[] {
  return tx
    .list('volumeStandby')
    .flatMap((standby) => goodCopyOf(standby) ?? [])
    .map(
      ({ volumes, nodeName }) =>
        `Perhaps newer than any backup: the standby copy of ${volumes.join(', ')} on ${nodeName}. It counts only if that node returns before the restore ends.`,
    )
}

/** The volumes that have no single place in the swarm, so that nothing restores them. */
function describeUnboundVolumes(tx: ReadTx, service: Service): string[] {
  if (localVolumeMounts(service.spec.task).length === 0) return []
  const user = volumeUserOf(service, 1)
  const bound = volumePolicyOf(service.spec) === 'fresh' ? [] : boundVolumes(tx, service, user)
  return localVolumesOf(user).flatMap(({ name }) => {
    const subject = `${name} of ${service.spec.name}`
    if (ownLocation(tx, service, name)?.kind === 'mounted')
      return `Empty on new hosts unless you create the share there before they join: ${subject}.`
    return bound.some((volume) => volume.name === name) ? [] : `Empty on new hosts: ${subject}.`
  })
}

function describeDirectories(tx: ReadTx): string[] {
  return listUnmarkedData(tx)
    .filter(({ source }) => source.startsWith('/'))
    .map(
      ({ source, serviceName, nodeName }) =>
        `Not in the backup: the directory ${source} of ${serviceName}, on ${nodeName}. Bring that node back, or copy the directory to a new one.`,
    )
    .sort()
}

function describeShippedPaths(services: readonly Service[]): string[] {
  return services.flatMap(({ spec: { name, task } }) => {
    const paths = [...new Set(listShippedMounts(task).map(shownSourceOf))]
    return paths.length === 0
      ? []
      : `Not in the backup: the shipped ${listSome(paths)} of ${name}. Deploy its project again.`
  })
}

function describeOwnImages(services: readonly Service[]): string[] {
  return services
    .filter(({ spec }) => pinnedIdsOf(spec.task).length > 0)
    .map(({ spec: { name, task } }) => {
      const image = task.container?.image
      return `In no registry: the image ${image} of ${name}. Load it on any node, or build it again and run "skep service update --image ${image} ${name}".`
    })
}
