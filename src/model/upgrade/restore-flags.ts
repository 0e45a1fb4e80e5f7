/* 0.5.0 and 0.6.0 tell the kinds of restores apart by flags. The message `StackRestore` keeps them, so that 0.6.0 reads it. */
import { isFromSnapshot, type RestoreKind } from '../backups/restore-kind.js'
import type { StackRestore } from '../backups/stack-restore.js'

export interface RestoreMessage extends Omit<StackRestore, 'kind' | 'keptSources' | 'neighbourIds'> {
  neighbourIds: string[]
  isDrill: boolean
  fromSnapshot?: boolean
  recovery?: { keptSources: string[] }
}

export function withFlags({ kind, keptSources = [], neighbourIds = [], ...restore }: StackRestore): RestoreMessage {
  return {
    ...restore,
    neighbourIds,
    isDrill: kind === 'test',
    ...(isFromSnapshot({ kind }) && { fromSnapshot: true }),
    ...(kind === 'recovery' && { recovery: { keptSources } }),
  }
}

export function withKind(row: RestoreMessage | StackRestore): StackRestore {
  if ('kind' in row) return row
  const { isDrill: _drill, fromSnapshot: _snapshot, recovery, neighbourIds, ...restore } = row
  return { ...restore, kind: deriveKind(row), ...recovery, ...(neighbourIds.length > 0 && { neighbourIds }) }
}

/** The field `fork` is no sign of a fork, because it is removed when the restore ends. */
function deriveKind({ stack, original, isDrill, fromSnapshot, recovery }: RestoreMessage): RestoreKind {
  if (isDrill) return 'test'
  if (recovery) return 'recovery'
  if (fromSnapshot) return stack === original ? 'rollback' : 'fork'
  return stack === original ? 'restore' : 'copy'
}
