import type { Bind } from '#agent/data/backups/bound-paths.js'
import { TaskLabel } from '#agent/executor/container-spec.js'
import type { MountRecord } from '#engine/containers/container-record.js'
import { hostPathOf } from '#engine/containers/life/volume-writers.js'
import type { RunningUser } from '#engine/volume/volume-record.js'
import { partWithin } from '#model/data/directory-move.js'
import type { AgentHost } from './agent-host.js'

type Parts = Pick<AgentHost, 'engine' | 'volumes'>
type IsTask = (taskId: string) => boolean

/** The containers that run or restart with a volume, or with a bind mount of its content. */
export function findRunningUsers({ engine, volumes }: Parts, volume: string, isTask: IsTask): RunningUser[] {
  const folder = volumes.folder(volume)
  return findRunning(engine, isTask, ({ type, name, source }) =>
    type === 'volume' ? name === volume : type === 'bind' && partWithin(folder, source) !== undefined,
  )
}

/** The containers that run or restart with a writable mount of a directory of the host, or of a path in it. */
export function findDirectoryWriters({ engine, volumes }: Parts, directory: string, isTask: IsTask): RunningUser[] {
  return findRunning(engine, isTask, (mount) => {
    const path = hostPathOf(volumes, mount)
    return mount.readWrite && path !== undefined && partWithin(directory, path) !== undefined
  })
}

/** The paths of the host that containers mount, whether they run or not. */
export function listBinds({ engine, volumes }: Parts): Bind[] {
  return engine.all().flatMap(({ isUp, status, record }) =>
    record.mounts.flatMap((mount) => {
      const path = hostPathOf(volumes, mount)
      const isRunning = isUp || status === 'restarting'
      return path === undefined ? [] : { container: record.name, path, isWritable: mount.readWrite, isRunning }
    }),
  )
}

export function isTaskContainer({ engine }: Parts, name: string): boolean {
  return engine
    .all()
    .some(({ record }) => record.name === name && record.config.Labels?.[TaskLabel.taskId] !== undefined)
}

function findRunning(engine: Parts['engine'], isTask: IsTask, counts: (mount: MountRecord) => boolean): RunningUser[] {
  return engine.all().flatMap(({ isUp, status, record }) => {
    if (!record.mounts.some(counts) || !(isUp || status === 'restarting')) return []
    const taskId = record.config.Labels?.[TaskLabel.taskId]
    return { name: record.name, isTask: taskId !== undefined && isTask(taskId) }
  })
}
