import { conflict } from '#base/errors.js'
import type { OpenCatalog } from '#model/backups/backup-catalog.js'
import { drillActor, type DrillRun } from '#model/backups/backup-drill.js'
import { newestBackupOf } from '#model/backups/stack-backup-record.js'
import { ask, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { JudgeDeps } from '../../stacks/judge.js'
import { changeBytesMax } from '../../stacks/record.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import type { LoopDeps } from '../../store/store-loop.js'
import { findBackupPlace } from '../rules/place.js'
import { startRestore } from '../rules/restores.js'
import type { Ending, Setback } from './ending.js'
import { examineCopy } from './examine.js'
import { findMissingData } from './gaps.js'
import { listNeighbours } from './neighbours.js'
import { beginRemoval, recordCleared, type Leftover } from './removal.js'
import { surveyBackup } from './survey.js'

/* The steps of a drill that wait for the repository or a node. Each may be repeated. */

export interface DrillDeps extends LoopDeps, AskDeps, Pick<JudgeDeps, 'askSites'> {
  openCatalog: OpenCatalog
}

export interface Drill {
  stack: string
  run: DrillRun
}

/** Returns false, and writes nothing, if the drill has moved on meanwhile. */
export function updateRun(tx: WriteTx, { stack, run }: Drill, fields: Partial<DrillRun>): boolean {
  const row = tx.get('backupDrill', stack)
  if (row?.run?.copy !== run.copy || row.run.phase !== run.phase) return false
  tx.update('backupDrill', { ...row, run: { ...row.run, ...fields } })
  return true
}

export async function beginRestore(deps: DrillDeps, drill: Drill, signal: AbortSignal): Promise<void> {
  const { store, clock, ids } = deps
  const [{ stack }, { copy }, startedAtMs] = [drill, drill.run, clock.nowMs()]
  const [place, backup] = [findBackupPlace(store.view()), newestBackupOf(store.view().get('stackBackup', stack))]
  if (!place || !backup)
    return endDrill(deps, drill, { outcome: 'interrupted', message: 'The stack no longer has backups.' })
  const description = await deps.openCatalog(place, signal).readStack(backup.id)
  const neighbours = chooseNeighbours(store.view(), drill)
  const neighbourIds = neighbours.flatMap((name) => newestBackupOf(store.view().get('stackBackup', name))?.id ?? [])
  const survey = surveyBackup(description, copy, neighbours)
  const facts = { ...survey, neighbours, startedAtMs, backupId: backup.id, backupTimeMs: backup.timeMs }
  const missing = findMissingData(description, backup.skipped)
  const order = { kind: 'test', stack: copy, original: stack, backupId: backup.id, actor: drillActor } as const
  await store.update((tx) => {
    if (!updateRun(tx, drill, { ...facts, phase: 'restoring' })) return
    if (missing) beginRemoval(tx, stack, copy, missing, clock.nowMs())
    else startRestore(tx, { ...order, ...(neighbourIds.length > 0 && { neighbourIds }) }, ids.objectId(), clock.nowMs())
  })
}

export async function examine(deps: DrillDeps, drill: Drill, signal: AbortSignal): Promise<void> {
  const onUp = (): Promise<boolean> => deps.store.update((tx) => updateRun(tx, drill, { phase: 'checking' }))
  const ending = await examineCopy(deps, drill, onUp, signal)
  const mayNeedOthers = ending.outcome === 'failed' && drill.run.neighbours.length === 0
  const repeatWith = mayNeedOthers ? listNeighbours(deps.store.view(), drill.stack) : []
  await endDrill(deps, drill, ending.outcome === 'failed' ? { ...ending, repeatWith } : ending)
}

/** A stack that has passed only with its neighbours is not tried alone again. */
function chooseNeighbours(tx: ReadTx, { stack, run }: Drill): string[] {
  const last = tx.get('backupDrill', stack)?.last
  const hasNeededThem = last?.outcome === 'passed' && last.neighbours.length > 0
  return hasNeededThem ? listNeighbours(tx, stack) : run.neighbours
}

export async function endDrill(deps: DrillDeps, { stack, run }: Drill, ending: Ending): Promise<void> {
  const whole = ending.outcome === 'passed' ? ending : await withLog(deps, ending)
  await deps.store.update((tx) => beginRemoval(tx, stack, run.copy, whole, deps.clock.nowMs()), changeBytesMax)
}

async function withLog(deps: DrillDeps, setback: Setback): Promise<Setback> {
  const task = deps.store.view().get('task', setback.taskId ?? '')
  const containerId = task?.status.container?.containerId
  const log = task && containerId ? await ask(deps, task.nodeId, questions.lastOutput, containerId).catch(() => '') : ''
  return { ...setback, output: [log, setback.output].filter(Boolean).join('\n') }
}

/** The node keeps a volume that a user has given to another service meanwhile. */
export async function clearNode(
  deps: DrillDeps,
  stack: string,
  leftover: Leftover,
  signal: AbortSignal,
): Promise<void> {
  const { copy, nodeId } = leftover
  const isMember = deps.store.view().get('node', nodeId) !== undefined
  const results = isMember ? await ask(deps, nodeId, questions.removeStackVolumes, copy, signal) : []
  const kept = results.find(({ error }) => error !== '')
  if (kept) throw conflict(`volume ${kept.name} cannot be removed: ${kept.error}`)
  await deps.store.update((tx) => recordCleared(tx, stack, leftover), changeBytesMax)
}
