import { groupBy } from '#base/group.js'
import { heldInLayer } from '#model/backups/kept-set.js'
import {
  isUnmounted,
  type LeftOut,
  type SavedGroup,
  type SavedLayer,
  type StackDescription,
} from '#model/backups/stack-backup.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import { scheduleOff } from '#model/data/backup-labels.js'
import { boundPathOfMount } from '#model/data/bound-paths.js'
import { listLayerOptOuts } from '#model/data/layer-opt-outs.js'
import { cleanPath } from '#model/data/task-data.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { backupSettings } from '#model/settings/backup-settings.js'
import { valueOf } from '#model/settings/setting.js'
import type { SkippedSource } from '#model/backups/backup-jobs.js'
import { listSavedMounts } from '#model/backups/saved-mounts.js'
import { partWithin } from '#model/data/directory-move.js'
import { findOwnerToCheck, findRole, groupData, listOptedOut, listUsers } from './groups.js'
import { listOptedOutParts, listSavedServices } from './policy.js'
import { limitLayers, listLayers, listOptedOutOfLayers, toSavedLayer, type IncludedLayer } from './replica-layers.js'
import { awaitsSnapshot } from './snapshot-waiters.js'
import { listChosenData, type DataChoice, type StackData } from './stack-data.js'
import { describeStackObjects, listSavedImages } from './stack-objects.js'
import { leaveOutVolume } from './unmounted-volumes.js'
import type { ReadTx } from '../../store/store.js'

export type SnapshotContents = Pick<StackSnapshot, 'description' | 'limits'>

export interface SnapshotData extends StackData {
  layers?: IncludedLayer[] | undefined
}

/** These limit what a node can report as left out. */
const skippedMax = 50
const pathLengthMax = 1_000

/** The services of a stack without the versions that wait for a snapshot, which have never touched its data. */
export function listStartedServices(tx: ReadTx, stack: string): Service[] {
  return listSavedServices(tx, stack).flatMap((service) => {
    if (!awaitsSnapshot(service)) return service
    // The rollback of a version that has failed forgets that version, whose data is there all the same.
    const { previousSpec: spec = service.spec, startOrder } = service
    return startOrder?.readyVersion !== undefined ? { ...service, spec } : []
  })
}

/**
 * Sorts the mounts of a stack for a snapshot. `after` is the store with the deployment that needs the snapshot. Its
 * opt-outs count, so that a user who has no room for a volume can opt out and deploy in one step.
 */
export function listSnapshotData(
  tx: ReadTx,
  stack: string,
  after = tx,
  services = listStartedServices(tx, stack),
  earlier?: readonly SavedGroup[],
): SnapshotData {
  const withNewLabels = (spec: ServiceSpec, target: string): ServiceSpec => {
    const next = after.byName('service', spec.name)?.spec
    const findSource = ({ task }: ServiceSpec) => task.container?.mounts.find((one) => one.target === target)?.source
    return next && findSource(next) === findSource(spec) ? { ...spec, labels: next.labels } : spec
  }
  const choice: DataChoice = {
    findSchedule: (spec, { target }) => (isOptedOut(withNewLabels(spec, target), target) ? scheduleOff : ''),
    listOptedOutParts: (spec, mount) =>
      listOptedOutParts(withNewLabels(spec, mount.target), mount, backupSettings.snapshotPaths),
  }
  const layers = listLayers(tx, services, ({ spec }) =>
    listLayerOptOuts(after.byName('service', spec.name)?.spec ?? spec, 'snapshot'),
  )
  return { ...listChosenData(tx, stack, services, choice, earlier), layers }
}

/** Whether a snapshot may find anything to keep. Only the nodes know if a layer has files. */
export const mayHaveData = ({ included, layers = [] }: SnapshotData): boolean => included.length + layers.length > 0

function isOptedOut({ labels }: ServiceSpec, target: string): boolean {
  const paths = [...(valueOf(backupSettings.snapshotPaths, labels)?.keys() ?? [])]
  return valueOf(backupSettings.snapshot, labels) === scheduleOff || paths.map(cleanPath).includes(cleanPath(target))
}

/** The objects of a stack, and where its data is. Times and sizes are 0, because only the nodes know them. */
export function describeForSnapshot(
  tx: ReadTx,
  stack: string,
  { included, leftOut, layers: all = [] }: SnapshotData = listSnapshotData(tx, stack),
  services = listStartedServices(tx, stack),
): SnapshotContents {
  const objects = describeStackObjects(tx, stack, services)
  const data = groupData(included, '').map((group, index): SavedGroup => {
    const { nodeId, nodeName } = group
    const role = findRole(tx, group)
    const sources = group.sources.map((source) => ({ ...source, series: '', bytes: 0 }))
    const users = listUsers(group)
    return { snapshotId: `group-${index + 1}`, timeMs: 0, nodeId, nodeName, sources, users, ...(role && { role }) }
  })
  const { layers, gaps } = limitLayers(all.filter((one) => services.some(({ spec }) => spec.name === one.service)))
  const description: StackDescription = {
    stack,
    clusterId: tx.list('cluster')[0]?.id ?? '',
    timeMs: 0,
    revision: tx.get('stack', stack)?.revisions.at(-1)?.number ?? 0,
    bytes: 0,
    isScheduled: false,
    objects,
    data,
    layers: layers.map(toSavedLayer),
    images: listSavedImages(objects.services),
    leftOut: [...leftOut, ...gaps],
  }
  const limits = [...groupBy(included, ({ nodeId }) => nodeId)].map(([nodeId, mounts]) => {
    const owner = findOwnerToCheck({ mounts })
    return { nodeId, optedOut: listOptedOut({ mounts }), ...(owner !== undefined && { owner }) }
  })
  for (const [nodeId, some] of groupBy(layers, (one) => one.nodeId)) {
    const optedOut = listOptedOutOfLayers(some)
    if (optedOut.length > 0) limits.push({ nodeId, optedOut })
  }
  return { description, limits }
}

/** Where nothing is copied, no mount opts out. A volume that only binds a directory stands for that directory. */
export function describeWithAllData(tx: ReadTx, stack: string, services?: Service[]): StackDescription {
  const choice = { findSchedule: () => '', listOptedOutParts: () => [] }
  const data = listChosenData(tx, stack, services ?? listSavedServices(tx, stack), choice)
  const included = data.included.map((one) => {
    const path = one.source.path ?? boundPathOfMount(one.mount)
    return path === undefined ? one : { ...one, source: { ...one.source, path } }
  })
  return describeForSnapshot(tx, stack, { ...data, included }, services).description
}

/** The layers of a stack whose containers are about to end. Each then stays on its node, and needs no copy. */
export function describeEndingLayers(tx: ReadTx, stack: string): SavedLayer[] {
  const { layers } = limitLayers(listLayers(tx, listSavedServices(tx, stack)))
  return layers.map((layer) => ({ ...toSavedLayer(layer), heldAs: heldInLayer(layer.containerId) }))
}

/** The mounts, and the paths inside them, that a node has left out. */
export function listSkippedMounts(
  description: StackDescription,
  nodeId: string,
  skipped: readonly SkippedSource[],
): LeftOut[] {
  const mounts = description.objects.services.flatMap((spec) => listSavedMounts(description, spec))
  const unmounted = description.data.flatMap((group) =>
    isUnmounted(group) && group.nodeId === nodeId ? group.sources : [],
  )
  const ofVolumes = unmounted.flatMap(({ name }) => {
    const reason = skipped.find((one) => one.name === name)?.reason
    return reason && reason !== 'unused' ? leaveOutVolume(name, reason) : []
  })
  const ofMounts = skipped.slice(0, skippedMax).flatMap(({ name, reason }) =>
    mounts.flatMap(({ service, mount, target, group, source }) => {
      const part = group.nodeId === nodeId ? partWithin(source.name, name.slice(0, pathLengthMax)) : undefined
      if (part === undefined) return []
      const inner = part && `/${part}`
      return { service, source: `${mount.source}${inner}`, target: `${target}${inner}`, reason }
    }),
  )
  return [...ofMounts, ...ofVolumes]
}

/** The written data that a snapshot lacks although nobody has opted out, such as a network share. */
export function listGaps(tx: ReadTx, leftOut: readonly LeftOut[]): LeftOut[] {
  return leftOut.filter(({ service, target, reason }) => {
    const mounts = tx.byName('service', service)?.spec.task.container?.mounts ?? []
    const isReadOnly = mounts.some((mount) => mount.readOnly && cleanPath(mount.target) === target)
    return (
      !isReadOnly && ['remote', 'too-large', 'no-room', 'node-removed', 'deleted', 'not-permitted'].includes(reason)
    )
  })
}
