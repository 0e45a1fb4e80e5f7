import { backupStatusOf, type VolumeBackupStatus } from '#model/data/backup-status.js'
import { NodeState } from '#model/node.js'
import { holdsSchedules, withoutHeldTime } from '../../activities/rules/schedule-hold.js'
import type { ReadTx } from '../../store/store.js'

/** How the scheduled backups of all services fare. */
export function listBackupStatuses(view: ReadTx, nowMs: number): VolumeBackupStatus[] {
  return view.list('volumeBackup').flatMap(({ volume, nodeId, nodeName: name, schedule, last, problem }) => {
    if (!schedule) return []
    const isDown = (view.get('node', nodeId)?.status.state ?? NodeState.down) === NodeState.down
    const node = { id: nodeId, name, isDown }
    const status = backupStatusOf(withoutHeldTime(view, schedule), last, nowMs)
    if (holdsSchedules(view)) {
      const { NextTime: _next, OverdueSince: _overdue, Error: _error, ...known } = status
      return { volume, node, status: { ...known, State: 'held' } }
    }
    return { volume, node, status: problem ? { ...status, State: 'failed', Error: problem } : status }
  })
}
