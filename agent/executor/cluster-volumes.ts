import { unlessAborted } from '#base/abort.js'
import { type ErrorKind, kindOf, messageOf } from '#base/errors.js'
import { clusterMounts, type Task } from '#model/task.js'
import { TaskError, TemporaryError } from './controller.js'

/** Mounts cluster volumes on this node. */
export interface ClusterVolumes {
  /** Returns the directory or device. Throws `unavailable` until the managers have attached the volume to this node. */
  mount(volumeId: string, readOnly: boolean): Promise<{ path: string; isDevice: boolean }>
}

/** A cluster volume for one mount of a task. */
export interface MountedSource {
  /** The source and target of the mount in the task's spec. */
  source: string
  target: string
  path: string
  isDevice: boolean
}

/** After these, the same call may succeed later. */
const temporary: readonly ErrorKind[] = ['unavailable', 'deadline', 'exhausted', 'conflict', 'outOfSequence']

/**
 * Mounts the cluster volumes of a task. Throws `TemporaryError` with what it waits for, and `TaskError` if the driver
 * refuses.
 */
export async function mountVolumes(
  task: Task,
  volumes: ClusterVolumes | undefined,
  signal: AbortSignal,
): Promise<MountedSource[]> {
  const mounted: MountedSource[] = []
  for (const { source, target, readOnly } of clusterMounts(task)) {
    const chosen = task.volumes?.attachments.find((one) => one.source === source && one.target === target)
    if (!chosen || !volumes) throw new TaskError(`the managers chose no CSI volume for ${source}`)
    try {
      mounted.push({ source, target, ...(await unlessAborted(volumes.mount(chosen.id, readOnly), signal)) })
    } catch (thrown) {
      signal.throwIfAborted()
      const reason = `CSI volume ${source}: ${messageOf(thrown)}`
      throw temporary.includes(kindOf(thrown)) ? new TemporaryError(reason) : new TaskError(reason)
    }
  }
  return mounted
}
