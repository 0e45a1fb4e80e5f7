import { groupBy } from '#base/group.js'
import { ownFilesContainersMax, type OwnFiles } from '#model/data/own-files.js'
import { ask, canAnswer, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { Task } from '#model/task.js'
import type { ReadTx } from '../../store/store.js'

const nodesMax = 20

/** Asks the nodes which of the tasks have many files outside their volumes. Never rejects: no answer means no warning. */
export async function askForOwnFiles(deps: AskDeps, tx: ReadTx, tasks: readonly Task[]): Promise<Map<Task, OwnFiles>> {
  const found = new Map<Task, OwnFiles>()
  const askable = tasks.filter(
    ({ nodeId, status }) => status.container && canAnswer(tx.get('node', nodeId), questions.ownFiles),
  )
  const askNode = async ([nodeId, own]: [string, Task[]]): Promise<void> => {
    const byId = new Map(
      own.slice(0, ownFilesContainersMax).map((task) => [task.status.container?.containerId ?? '', task]),
    )
    for (const files of await ask(deps, nodeId, questions.ownFiles, [...byId.keys()]).catch(() => [])) {
      const task = byId.get(files.containerId)
      if (task) found.set(task, files)
    }
  }
  await Promise.all([...groupBy(askable, ({ nodeId }) => nodeId)].slice(0, nodesMax).map(askNode))
  return found
}
