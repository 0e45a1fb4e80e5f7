import { TaskLabel } from '#agent/executor/container-spec.js'
import type { MountRecord } from '#engine/containers/container-record.js'
import type { RunningUser } from '#engine/volume/volume-record.js'
import { partWithin } from '#model/data/directory-move.js'
import { cleanPath } from '#model/data/task-data.js'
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
  return findRunning(engine, isTask, ({ type, name = '', source, readWrite }) => {
    const path = type === 'bind' ? source : volumes.boundPathOf(name)
    return readWrite && path !== undefined && partWithin(directory, cleanPath(path)) !== undefined
  })
}

function findRunning(engine: Parts['engine'], isTask: IsTask, counts: (mount: MountRecord) => boolean): RunningUser[] {
  return engine.all().flatMap(({ isUp, status, record }) => {
    if (!record.mounts.some(counts) || !(isUp || status === 'restarting')) return []
    const taskId = record.config.Labels?.[TaskLabel.taskId]
    return { name: record.name, isTask: taskId !== undefined && isTask(taskId) }
  })
}
