import { TaskLabel } from '#agent/executor/container-spec.js'
import { isEmptyFolder } from '#engine/volume/tree-size.js'
import { listedVolumesMax } from '#model/data/node-data-json.js'
import type { AgentHost } from './agent-host.js'

/** The local volumes of this host that are not empty. Managers know the anonymous ones of tasks by their paths. */
export async function listFilledVolumes({ volumes, engine }: Pick<AgentHost, 'volumes' | 'engine'>): Promise<string[]> {
  const ofTasks = new Set(
    engine.context.store
      .all()
      .filter(({ record }) => record.config.Labels?.[TaskLabel.taskId] !== undefined)
      .flatMap(({ record }) => record.mounts.filter(({ anonymous }) => anonymous).map(({ name }) => name)),
  )
  const filled: string[] = []
  for (const name of [...volumes.listLabels().keys()].sort()) {
    if (filled.length === listedVolumesMax) break
    if (volumes.isPlainFolder(name) && !ofTasks.has(name) && !(await isEmptyFolder(volumes.folder(name))))
      filled.push(name)
  }
  return filled
}
