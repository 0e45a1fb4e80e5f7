/* Warns in a plan of the files that replaced tasks have written outside their volumes, and that their successors will lack. */
import { adviseOnDatabase, adviseOnOwnFiles, describeAmount, weighFiles, type OwnFiles } from '#model/data/own-files.js'
import type { AskDeps } from '#model/questions/question.js'
import { handsDownFiles, isSameContainer } from '#model/services/replica-files.js'
import type { PlannedChange } from '#model/stacks/change-plan.js'
import { isExamined, taskName, type Task } from '#model/task.js'
import { askForOwnFiles } from '../data/rules/own-files.js'
import { matchesPlacement } from '../orchestrator/rules/placement.js'
import type { ReadTx } from '../store/store.js'
import type { TaskChanges } from './task-forecast.js'

/** The replicas of a service are alike, so a few stand for all. */
const tasksPerServiceMax = 3

/** The tasks that the change replaces with ones that start from the image. */
export function listTasksLosingFiles(tx: ReadTx, { service, replaced }: TaskChanges, startsFirst: boolean): Task[] {
  if (!handsDownFiles(service) || service.jobStatus) return []
  const keepsFiles = (task: Task): boolean => {
    const node = tx.get('node', task.nodeId)
    const mayStay = node !== undefined && matchesPlacement(service.spec.task.placement, node)
    return mayStay && !startsFirst && isSameContainer(service, task, { spec: service.spec.task })
  }
  return replaced
    .flat()
    .filter((task) => isExamined(task) && !keepsFiles(task))
    .slice(0, tasksPerServiceMax)
}

/**
 * Adds one warning for each service with many such files. A person has to agree to the loss of a database.
 * The numbers change all the time, so they are no part of a plan's id.
 */
export async function warnOfDroppedFiles(
  deps: AskDeps,
  tx: ReadTx,
  changes: PlannedChange[],
  losing: readonly Task[],
): Promise<PlannedChange[]> {
  const found = [...(await askForOwnFiles(deps, tx, losing))].sort(
    ([, a], [, b]) => b.databases.length - a.databases.length || weighFiles(b) - weighFiles(a),
  )
  return changes.map((change) => {
    const worst = change.kind === 'service' && found.find(([task]) => task.serviceAnnotations.name === change.name)
    if (!worst) return change
    const warnings = [...change.warnings, explainLoss(...worst)]
    return { ...change, warnings, ...(worst[1].databases.length > 0 && { risksData: true }) }
  })
}

function explainLoss(task: Task, files: OwnFiles): string {
  const { name } = task.serviceAnnotations
  const replica = task.slot > 0 ? `${name}.${task.slot}` : name
  const [database] = files.databases
  const loss = `this drops ${describeAmount(files)} that ${replica} has written outside its volumes`
  if (database === undefined) return `${loss}, mostly in ${files.directory}. ${adviseOnOwnFiles(files)}`
  return `${loss}. No snapshot or backup has that database. ${adviseOnDatabase(taskName(task), database)}`
}
