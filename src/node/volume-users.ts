import { TaskLabel } from '#agent/executor/container-spec.js'
import type { RunningUser } from '#engine/volume/volume-record.js'
import type { AgentHost } from './agent-host.js'

/** The containers that run or restart with a volume, or with a bind mount of its content. */
export function findRunningUsers(
  { engine, volumes }: Pick<AgentHost, 'engine' | 'volumes'>,
  volume: string,
  isTask: (taskId: string) => boolean,
): RunningUser[] {
  const folder = `${volumes.folder(volume)}/`
  return engine.all().flatMap(({ isUp, status, record }) => {
    const hasVolume = record.mounts.some(({ type, name, source }) =>
      type === 'volume' ? name === volume : type === 'bind' && `${source}/`.startsWith(folder),
    )
    if (!hasVolume || !(isUp || status === 'restarting')) return []
    const taskId = record.config.Labels?.[TaskLabel.taskId]
    return { name: record.name, isTask: taskId !== undefined && isTask(taskId) }
  })
}
