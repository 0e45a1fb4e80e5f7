/* Stacks that wrote one directory on the same host all have it in their backups. Only one of them may restore it. */
import type { RecoveredStack } from '#model/backups/swarm-recovery.js'
import { partWithin } from '#model/data/directory-move.js'
import { moveDirectoryHome } from '../../data/locations/confirm-directory.js'
import { directoryRecordsOf } from '../../data/rules/directory-homes.js'
import { stackOf } from '../../stacks/rules/members.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

interface SavedDirectory {
  stack: RecoveredStack
  /** The name of the source in the backup. */
  name: string
  path: string
  nodeId: string
}

export interface SharedDirectory extends SavedDirectory {
  /** The stack that restores it. */
  provider: RecoveredStack
}

const isWithin = (outer: string, path: string): boolean => partWithin(outer, path) !== undefined

const covers = (outer: SavedDirectory, inner: SavedDirectory): boolean =>
  outer.stack !== inner.stack && outer.nodeId === inner.nodeId && isWithin(outer.path, inner.path)

/**
 * The stack's directories that another stack restores. Outer directories go first, and then newer backups. All stacks have
 * one order, so no two wait for each other.
 */
export function listSharedDirectories(tx: ReadTx, stacks: readonly RecoveredStack[], name: string): SharedDirectory[] {
  const saved = stacks
    .filter(({ backupId, phase }) => backupId !== '' && phase !== 'failed')
    .flatMap((stack) => listSavedDirectories(tx, stack))
  const ranked = saved
    .filter((one) => saved.some((other) => covers(one, other) || covers(other, one)))
    .sort((a, b) => a.path.length - b.path.length || b.stack.backupTimeMs - a.stack.backupTimeMs)
  const rankOf = ({ stack }: SavedDirectory): number => ranked.findIndex((one) => one.stack === stack)
  return ranked
    .filter(({ stack }) => stack.name === name)
    .flatMap((own) =>
      ranked
        .filter((other) => covers(other, own) && rankOf(other) < rankOf(own))
        .map(({ stack }) => ({ ...own, provider: stack })),
    )
}

/** Ties the stack's services to the node that has the restored directory. Returns false if the provider has not restored it. */
export function adoptDirectory(tx: WriteTx, { stack, path, provider }: SharedDirectory): boolean {
  const part = tx
    .get('stackRestore', provider.name)
    ?.parts.find(({ names }) => names.some((one) => isWithin(one, path)))
  const node = part && tx.get('node', part.nodeId)
  if (!node) return false
  for (const home of directoryRecordsOf(tx, path))
    if (home.role === 'home' && stackOf(tx.byName('service', home.serviceName)) === stack.name)
      moveDirectoryHome(tx, home, node)
  return true
}

function listSavedDirectories(tx: ReadTx, stack: RecoveredStack): SavedDirectory[] {
  return (tx.get('stackBackup', stack.name)?.last?.data ?? []).flatMap(({ nodeId, sources }) =>
    sources.flatMap(({ name, path }) => (path === undefined ? [] : { stack, name, path, nodeId })),
  )
}
