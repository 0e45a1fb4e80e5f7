/* Sentences about what a rollback with data does not bring back as a user may expect. */
import { listSome } from '#base/list-some.js'
import { leftOutReasons } from '#model/backups/left-out.js'
import type { SavedGroup, StackDescription } from '#model/backups/stack-backup.js'
import type { RestorePart } from '#model/backups/stack-restore.js'
import { isWithin } from '#model/data/directory-move.js'
import { slotCountOf, volumeUserOf } from '#model/data/local-volumes.js'
import { writtenDataOf } from '#model/data/task-data.js'
import type { ServiceId } from '#model/ids.js'
import type { ServiceSpec } from '#model/service.js'
import { limited } from '#model/settings/warnings.js'
import { objectsAt } from '../../stacks/rules/stack-entries.js'
import type { ReadTx } from '../../store/store.js'
import { listSnapshotData } from '../rules/snapshot-contents.js'
import { judgeReach, listSavedMountSources, nameSavedData } from '../rules/snapshot-reach.js'
import { leavesNode } from './locations.js'

const reasons = { ...leftOutReasons, 'opted-out': 'its snapshots are turned off', unused: 'no task had used it' }

/** Names the data that either of the two revisions writes, and that the snapshot lacks. */
export function describeStayingData(
  tx: ReadTx,
  { stack, objects, data, leftOut }: StackDescription,
  parts: readonly RestorePart[],
): string[] {
  const present = listSnapshotData(tx, stack)
  const isRestored = (source: string, nodeId?: string): boolean =>
    data
      .filter((group) => group.nodeId === (nodeId ?? group.nodeId))
      .some(({ sources }) => sources.some(({ name, path }) => name === source || isWithin(path ?? name, source)))
  const known = [...leftOut, ...present.leftOut.filter(({ source }) => !isRestored(source))]
  const explained = known
    .filter(({ reason }) => reason !== 'system' && reason !== 'read-only')
    .map(({ service, source, target, reason }) =>
      source === ''
        ? `${target} of ${service} starts empty, because it is not in a named volume`
        : `${source} stays as it is, because ${reasons[reason]}`,
    )
  const ofPresent = present.included.flatMap(({ source: { name, path = name }, nodeId, nodeName }) => {
    if (isRestored(path, nodeId) || leavesNode(tx, stack, parts, path, nodeId)) return []
    return isRestored(path) ? `${path} on ${nodeName}` : path
  })
  const others = [...ofPresent, ...objects.services.flatMap(listWrittenSources).filter((source) => !isRestored(source))]
    .filter((name) => !known.some(({ source }) => source === name))
    .map((name) => `${name} stays as it is, because it is not in the snapshot`)
  return [...new Set(explained), ...limited([...new Set(others)], 'volumes stay')]
}

/** A user who wants a migration undone has to hear that before the later uploads are dropped. */
export function describeOutsideDatabase(description: StackDescription): string[] {
  const reach = judgeReach(description.objects.services, new Set(), listSavedMountSources(description))
  return reach === 'elsewhere' ? ['the database stays as it is, because it is outside the stack'] : []
}

/** People often stop a service before they take a snapshot, and would expect it to run after the restore. */
export function describeStoppedServices(services: readonly ServiceSpec[]): string[] {
  const names = services.filter(({ mode }) => mode.kind === 'replicated' && mode.replicas === 0).map(({ name }) => name)
  return names.length > 0 ? [`no task of ${listSome(names)} starts, because it was scaled to 0 at that moment`] : []
}

/** A node without room for a copy makes the snapshot itself the live data. On ext4, other snapshots share its blocks. */
export function describeConsumption(tooLarge: readonly SavedGroup[]): string[] {
  return tooLarge.map(
    ({ nodeName, sources }) =>
      `${nodeName} has no room for a copy of ${listSome(nameSavedData(sources))}, so the restore uses this moment up, and may delete all other snapshots of that data`,
  )
}

export function listWrittenSources(spec: ServiceSpec): string[] {
  return Array.from({ length: slotCountOf(spec) ?? 1 }, (_, at) => volumeUserOf({ id: '' as ServiceId, spec }, at + 1))
    .flatMap((user) => writtenDataOf(user))
    .flatMap(({ source }) => source || [])
}

/** Beside an update that has failed or not ended, a snapshot has the version that is known to work. */
export function describeOtherImages(tx: ReadTx, { stack, revision, objects }: StackDescription): string[] {
  const recorded = objectsAt(tx, stack, 'service', revision)
  return objects.services.flatMap(({ name, task }) => {
    const [image, asked] = [task.container?.image, recorded.get(name)?.service?.task.container?.image]
    if (asked === undefined || image === asked) return []
    return `${name} comes back with ${image}, because its update in revision ${revision} had not completed`
  })
}
