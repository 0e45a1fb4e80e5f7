import type { MountSpec } from '#model/containers/container-spec.js'
import { findDatabaseDirectory, isDatabaseRoot, runsDatabaseServer } from '#model/data/databases.js'
import { isDefaultVolume } from '#model/data/default-volumes.js'
import { isWithin } from '#model/data/directory-move.js'
import { localVolumeMounts } from '#model/data/local-volumes.js'
import { cleanPath, type TaskData } from '#model/data/task-data.js'
import { findShippedFilesOf } from '#model/images/shipped-volume.js'
import { isPlaced, taskName, type Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { storageOf, writtenStorageOf, type StorageUser } from '#model/services/task-storage.js'
import { guardedDataOf, isSameData, writesAlone } from '../../data/rules/rival-writers.js'
import { VolumeHomes } from '../../data/rules/volume-homes.js'
import { isWanted } from '../../orchestrator/slots.js'
import { withoutSchedules } from '../../specs/access/backups.js'
import type { ReadTx } from '../../store/store.js'

export interface ChosenMounts {
  mounts: MountSpec[]
  /** The node on which a running task has the data that the one-off is to share. */
  nodeId?: string | undefined
  warnings: string[]
}

/**
 * The mounts of a one-off, from a task with all mounts of its service. Data that another task writes is not opened,
 * unless `sharesVolumes`. A task that only has yet to stop is no reason: the scheduler waits for it.
 */
export function chooseMounts(tx: ReadTx, task: StorageUser, sharesVolumes: boolean): ChosenMounts {
  const given = withoutSchedules(task.spec).container?.mounts ?? []
  const writers = given.length === 0 ? new Map<string, Task>() : findWriters(tx, task)
  if (sharesVolumes) return { ...protectDatabases(tx, task, given), nodeId: findSharedNode(tx, task, writers) }
  const warnings: string[] = []
  const mounts = given.map((mount): MountSpec => {
    const storage = storageOf(task, mount)
    const writer = storage && writers.get(storage.key)
    if (!writer || (mount.type === 'bind' && mount.readOnly)) return mount
    // As with `compose run`, the command gets the image's files there.
    if (isDefaultVolume(task.serviceAnnotations.name, mount)) {
      warnings.push(
        `what the command writes to ${mount.target} is not kept, because task ${taskName(writer)} writes ${storage.title}. Scale its service to 0 first, or pass --share-volumes`,
      )
      return { ...mount, source: '' }
    }
    const shipped = findShippedFilesOf(given, mount)
    const inPlaceOfVolume = shipped ? 'read-only and has only the shipped files' : 'empty and read-only'
    const result = mount.type === 'bind' ? 'read-only' : inPlaceOfVolume
    warnings.push(
      `${mount.target} is ${result}, because task ${taskName(writer)} writes ${storage.title}. Scale its service to 0 first, or pass --share-volumes`,
    )
    if (shipped) return { ...shipped, target: mount.target }
    // A path may be a socket or a file. In place of a volume, a writable directory would swallow the command's writes.
    if (mount.type === 'bind') return { ...mount, readOnly: true }
    return { type: 'tmpfs', source: '', target: mount.target, readOnly: true, consistency: '' }
  })
  return { mounts, warnings }
}

/** Nothing tells whether a command is a client or a second server, so no command may write the files of a running one. */
function protectDatabases(tx: ReadTx, task: StorageUser, given: MountSpec[]): ChosenMounts {
  const written = guardedDataOf(task)
  const open = written.length === 0 ? [] : listOpenDatabases(tx)
  const warnings: string[] = []
  const mounts = given.map((mount): MountSpec => {
    const own = written.find(({ target }) => target === cleanPath(mount.target))
    if (!own || !open.some((data) => isSameData(data, own))) return mount
    warnings.push(
      `${mount.target} is read-only, because a running database has its files there. To change them, stop it first`,
    )
    return { ...mount, readOnly: true }
  })
  return { mounts, warnings }
}

function listOpenDatabases(tx: ReadTx): TaskData[] {
  return tx.list('service').flatMap(({ id, spec }) => {
    if (!writesAlone(spec) || !runsDatabaseServer(spec, spec.defaults?.image)) return []
    const directory = findDatabaseDirectory(spec.task)
    return tx
      .tasksByService(id)
      .filter(isWriter)
      .flatMap(guardedDataOf)
      .filter(({ target }) => isDatabaseRoot(spec, target) || (directory !== undefined && isWithin(target, directory)))
  })
}

const isWriter = (task: Task): boolean => isWanted(task) && task.status.state <= TaskState.running

/** A task that writes or will write, by the key of the storage. One that the service has placed comes first. */
function findWriters(tx: ReadTx, { serviceAnnotations: { name } }: StorageUser): Map<string, Task> {
  const rank = (task: Task): number => 2 * Number(isPlaced(task)) + Number(task.serviceAnnotations.name === name)
  const writers = new Map<string, Task>()
  for (const task of tx.list('task')) {
    if (!isWriter(task) || !tx.get('service', task.serviceId)) continue
    for (const { key } of writtenStorageOf(task)) {
      const known = writers.get(key)
      if (!known || rank(task) > rank(known)) writers.set(key, task)
    }
  }
  return writers
}

/** Undefined if the scheduler knows the node of the volumes, or any node will do. */
function findSharedNode(tx: ReadTx, task: StorageUser, writers: ReadonlyMap<string, Task>): string | undefined {
  if (new VolumeHomes(tx).of(task).length > 0) return undefined
  const paths = (task.spec.container?.mounts ?? []).filter(({ type }) => type === 'bind')
  return [...localVolumeMounts(task.spec), ...paths]
    .flatMap((mount) => writers.get(storageOf(task, mount)?.key ?? '') ?? [])
    .find(isPlaced)?.nodeId
}
