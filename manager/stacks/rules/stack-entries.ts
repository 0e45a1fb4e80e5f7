import { currentNameOf } from '#model/services/file-version.js'
import type { ServiceSpec } from '#model/service.js'
import type { StackEntry } from '#model/stacks/stack-record.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { ReadTx } from '../../store/store.js'
import { configsOf, indexKey, secretsOf, slotKey } from '../../store/tables.js'

type Kind = StackEntry['kind']

/** Entries are ordered by their ids, and so by stack, object and revision. */
export function entryId(stack: string, kind: Kind, name: string, revision: number): string {
  return indexKey(stack, kind, name, slotKey(revision))
}

/** The entries of a stack, of one kind of its objects, or of one object. Those of an object come oldest first. */
export function entriesOf(tx: ReadTx, ...key: [stack: string, kind?: Kind, name?: string]): StackEntry[] {
  return tx.byIdPrefix('stackEntry', indexKey(...(key as string[]), ''), Infinity)
}

/** The objects of one kind that a stack had in a revision, by name. */
export function objectsAt(tx: ReadTx, stack: string, kind: Kind, revision: number): Map<string, StackEntry> {
  const found = new Map<string, StackEntry>()
  for (const entry of entriesOf(tx, stack, kind)) {
    if (entry.revision > revision) continue
    if (entry.objectId === '') found.delete(entry.name)
    else found.set(entry.name, entry)
  }
  return found
}

/** The specs to which a rollback of some stack may lead, with the ids that their services had. A snapshot has no ids. */
export function keptServices(tx: ReadTx): { id: string; spec: ServiceSpec }[] {
  return [
    ...tx.list('stackEntry').flatMap(({ objectId, service }) => (service ? { id: objectId, spec: service } : [])),
    ...tx
      .list('stackSnapshot')
      .flatMap(({ description }) => description.objects.services.map((spec) => ({ id: '', spec }))),
  ]
}

/** Ids of the secrets and configs that revisions keep: their stack's own, except versions of one that a user has removed. */
export function keptFileIds(tx: ReadTx): Set<string> {
  const needed = { secret: new Set<string>(), config: new Set<string>() }
  const pruned = new Set<string>()
  for (const { stack, kind, name, objectId, isPruned, service } of tx.list('stackEntry')) {
    if (service) {
      // After its own rollback, a service has an earlier version than its stack.
      for (const [table, ids] of [
        ['secret', secretsOf(service.task)],
        ['config', configsOf(service.task)],
      ] as const)
        for (const id of ids) if (tx.get(table, id)?.spec.labels[stackLabel] === stack) needed[table].add(id)
    } else if (kind === 'secret' || kind === 'config') {
      needed[kind].add(objectId)
      if (isPruned) pruned.add(indexKey(kind, name))
      else pruned.delete(indexKey(kind, name))
    }
  }
  const kept = new Set<string>()
  for (const table of ['secret', 'config'] as const)
    for (const id of needed[table]) {
      const name = currentNameOf(tx.get(table, id)?.spec.name ?? '')
      if (tx.byName(table, name) || pruned.has(indexKey(table, name))) kept.add(id)
    }
  return kept
}
