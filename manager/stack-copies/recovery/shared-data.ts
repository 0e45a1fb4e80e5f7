/* Stacks that wrote one directory or volume on the same host all have it in their backups. Only one of them may restore it. */
import type { RecoveredStack } from '#model/backups/swarm-recovery.js'
import { isWithin } from '#model/data/directory-move.js'
import { moveDirectoryHome } from '../../data/locations/confirm-directory.js'
import { directoryRecordsOf } from '../../data/rules/directory-homes.js'
import { stackOf } from '../../stacks/rules/members.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

interface SavedData {
  stack: RecoveredStack
  /** The name of the source in the backup. */
  name: string
  /** The path of a directory, or the name of a volume. */
  place: string
  nodeId: string
}

export interface SharedData extends SavedData {
  /** The stack that restores it. */
  provider: RecoveredStack
}

const covers = (outer: SavedData, inner: SavedData): boolean =>
  outer.stack !== inner.stack && outer.nodeId === inner.nodeId && isWithin(outer.place, inner.place)

/**
 * The stack's data that another stack restores. Outer directories go first, and then newer backups. All stacks have
 * one order, so no two wait for each other.
 */
export function listSharedData(tx: ReadTx, stacks: readonly RecoveredStack[], name: string): SharedData[] {
  const saved = stacks
    .filter(({ backupId, phase }) => backupId !== '' && phase !== 'failed')
    .flatMap((stack) => listSavedData(tx, stack))
  const ranked = saved
    .filter((one) => saved.some((other) => covers(one, other) || covers(other, one)))
    .sort((a, b) => a.place.length - b.place.length || b.stack.backupTimeMs - a.stack.backupTimeMs)
  const rankOf = ({ stack }: SavedData): number => ranked.findIndex((one) => one.stack === stack)
  return ranked
    .filter(({ stack }) => stack.name === name)
    .flatMap((own) =>
      ranked
        .filter((other) => covers(other, own) && rankOf(other) < rankOf(own))
        .map(({ stack }) => ({ ...own, provider: stack })),
    )
}

/**
 * Ties the stack's services to the node that has the restored directory. The restore of a volume does that for all its users.
 * Returns false if the provider has not restored the data.
 */
export function adoptData(tx: WriteTx, { stack, place, provider }: SharedData): boolean {
  const part = tx
    .get('stackRestore', provider.name)
    ?.parts.find(({ names }) => names.some((one) => isWithin(one, place)))
  const node = part && tx.get('node', part.nodeId)
  if (!node) return false
  for (const home of directoryRecordsOf(tx, place))
    if (home.role === 'home' && stackOf(tx.byName('service', home.serviceName)) === stack.name)
      moveDirectoryHome(tx, home, node)
  return true
}

function listSavedData(tx: ReadTx, stack: RecoveredStack): SavedData[] {
  return (tx.get('stackBackup', stack.name)?.last?.data ?? []).flatMap(({ nodeId, sources }) =>
    sources.map(({ name, path }) => ({ stack, name, place: path ?? name, nodeId })),
  )
}
