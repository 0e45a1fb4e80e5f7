import { groupBy } from '#base/group.js'
import { isWorthWarning, ownFilesContainersMax, type OwnFiles } from '#model/data/own-files.js'
import { scheduleOff } from '#model/data/backup-labels.js'
import { isWithin } from '#model/data/directory-move.js'
import { cleanPath } from '#model/data/task-data.js'
import type { ServiceSpec } from '#model/service.js'
import { backupSettings } from '#model/settings/backup-settings.js'
import { valueOf } from '#model/settings/setting.js'
import { ask, canAnswer, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { Task } from '#model/task.js'
import type { ReadTx } from '../../store/store.js'

const nodesMax = 20

/** Whether the service's owner wants no backup of this path in the container. */
export function isCache({ labels }: ServiceSpec, path: string): boolean {
  const paths = [...(valueOf(backupSettings.paths, labels) ?? [])]
  return paths.some(([named, schedule]) => schedule === scheduleOff && isWithin(cleanPath(named), path))
}

/** Asks the nodes which of the tasks have many files outside their volumes. Never rejects: no answer means no warning. */
export async function askForOwnFiles(deps: AskDeps, tx: ReadTx, tasks: readonly Task[]): Promise<Map<Task, OwnFiles>> {
  const found = new Map<Task, OwnFiles>()
  const askable = tasks.filter(({ nodeId, status }) => status.container && canAnswer(tx.get('node', nodeId)))
  const askNode = async ([nodeId, own]: [string, Task[]]): Promise<void> => {
    const byId = new Map(
      own.slice(0, ownFilesContainersMax).map((task) => [task.status.container?.containerId ?? '', task]),
    )
    for (const files of await ask(deps, nodeId, questions.ownFiles, [...byId.keys()]).catch(() => [])) {
      const task = byId.get(files.containerId)
      const service = task && tx.get('service', task.serviceId)
      const counted = {
        ...files,
        databases: files.databases.filter((path) => !service || !isCache(service.spec, path)),
      }
      if (task && isWorthWarning(counted)) found.set(task, counted)
    }
  }
  await Promise.all([...groupBy(askable, ({ nodeId }) => nodeId)].slice(0, nodesMax).map(askNode))
  return found
}
