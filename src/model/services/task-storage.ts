import type { MountSpec } from '../containers/container-spec.js'
import { fillIn, taskTemplateValues } from './task-template-values.js'
import type { Task } from '../task.js'

export type StorageUser = Parameters<typeof taskTemplateValues>[0] & Pick<Task, 'spec'>

/** A named volume, a cluster volume or a path of the host, as a task mounts it. */
export interface Storage {
  /** Equal for two tasks on one node if they mount the same data. */
  key: string
  /** Such as `the volume pgdata`. */
  title: string
}

/** Tasks on one node have the same values for it, so the real ones would tell no two sources apart. */
const anyNode = { id: 'node', hostname: 'host', platform: { os: 'os', architecture: 'architecture' } }

/** Undefined for a mount whose data ends with the task, or cannot change. */
export function storageOf(task: StorageUser, { type, source }: MountSpec): Storage | undefined {
  if (source === '') return undefined
  const name = filledIn(source, task)
  if (type === 'volume') return { key: `volume ${name}`, title: `the volume ${name}` }
  if (type === 'cluster') return { key: `cluster ${name}`, title: `the CSI volume ${name}` }
  // Unrelated services bind the same sockets and directories. A service that is created again has its old name.
  if (type === 'bind') return { key: `bind ${task.serviceAnnotations.name} ${name}`, title: `the path ${name}` }
  return undefined
}

export function writtenStorageOf(task: StorageUser): Storage[] {
  return (task.spec.container?.mounts ?? []).flatMap((mount) => (mount.readOnly ? [] : (storageOf(task, mount) ?? [])))
}

function filledIn(source: string, task: StorageUser): string {
  if (!source.includes('{{')) return source
  try {
    return fillIn(source, taskTemplateValues(task, anyNode))
  } catch {
    // The task is rejected for this when its container is created.
    return source
  }
}
