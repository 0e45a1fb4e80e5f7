/* An incremental backup begins by asking the nodes, so that data without changes costs no freeze and no request. */
import { groupBy } from '#base/group.js'
import { listLayerSnapshotIds } from '#model/backups/saved-layers.js'
import { listAllGroups, type StackDescription } from '#model/backups/stack-backup.js'
import { canAnswer } from '#model/questions/question.js'
import { isOnlyRead } from '../rules/groups.js'
import { runBackupJob } from '../rules/node-jobs.js'
import type { UnmountedGroup } from '../rules/unmounted-volumes.js'
import { describePart } from './orders.js'
import type { Run } from './run.js'
import { listGroups } from './save-data.js'
import { groupLayers, planLayers } from './save-layers.js'

type Saved = Pick<StackDescription, 'data' | 'readOnlyData' | 'layers'>

const listSnapshotIds = (saved: Saved | undefined): string[] =>
  saved ? [...listAllGroups(saved).map(({ snapshotId }) => snapshotId), ...listLayerSnapshotIds(saved)] : []

/** True in doubt. A node that cannot answer could not save anything either. */
export async function hasUnsavedChanges(run: Run, unmounted: readonly UnmountedGroup[]): Promise<boolean> {
  const { deps, survey, last, access, signal } = run
  if (last?.fingerprint !== survey.fingerprint) return true
  const groups = [...listGroups(run, unmounted), ...groupLayers(planLayers(run, true).due, survey.schedule)].filter(
    (group) => !isOnlyRead(group) && canAnswer(deps.store.view().get('node', group.nodeId)),
  )
  const common = { repository: access.repository, stack: survey.stack, savedIds: listSnapshotIds(last) }
  const answers = await Promise.allSettled(
    [...groupBy(groups, ({ nodeId }) => nodeId)].map(([nodeId, some]) => {
      const parts = some.map((group) => describePart(run, group))
      return runBackupJob(deps, nodeId, 'compareSaved', { ...common, parts }, { signal })
    }),
  )
  signal.throwIfAborted()
  return answers.some((answer) => answer.status === 'rejected' || answer.value.hasChanged)
}

export function countNewSnapshots({ last }: Run, made: Saved): number {
  return new Set(listSnapshotIds(made)).difference(new Set(listSnapshotIds(last))).size
}

/** Whether the last backup has the same code and the same snapshots, as when a doubt was unfounded. */
export const repeatsLast = (run: Run, made: Saved): boolean =>
  run.last?.fingerprint === run.survey.fingerprint && countNewSnapshots(run, made) === 0
