import { messageOf } from '#base/errors.js'
import type { AppliedChange, ChangeRequest } from '#model/stacks/change-plan.js'
import { keptSecretError } from '#model/data/volume-backup.js'
import { httpRoutesOf, secretsOf } from '#model/http/http-route.js'
import type { ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { Rights } from '#model/access/user.js'
import { prunesByDefault } from './left-behind.js'
import { retireFile } from '../control/file-versions.js'
import { checkRemovable } from '../control/files.js'
import { removeNetwork } from '../control/networks.js'
import { findBackupOpenedBy } from '../data/rules/recorded-backups.js'
import { membersOf } from '../stacks/rules/members.js'
import { fileObjectKinds, isFromStackFile, recordOrigin } from '../stacks/rules/file-objects.js'
import { checkKeyUnprotected } from '../stacks/rules/protection.js'
import type { Steps } from '../store/steps.js'
import type { ReadTx, Tables, WriteTx } from '../store/store.js'

type Kind = AppliedChange['kind']

/** Notes which of the stack's secrets, configs and networks its file defines, and which it calls external. */
export function recordOrigins(tx: WriteTx, request: ChangeRequest): void {
  const { stack, rollbackTo, external = [] } = request
  // A rollback also writes secrets that were made by hand.
  if (stack === undefined || rollbackTo !== undefined) return
  for (const kind of fileObjectKinds) {
    const defined = new Set(request[`${kind}s`].map(({ name }) => name))
    for (const name of new Set([...defined, ...external])) {
      const object = tx.byName(kind, name)
      if (object?.spec.labels[stackLabel] === stack) recordOrigin(tx, kind, object.id, defined.has(name))
    }
  }
}

/** The names of the stack's services that a request prunes. */
export function servicesToPrune(tx: ReadTx, request: ChangeRequest): string[] {
  return leftOut(tx, 'service', request)
    .filter(({ spec }) => request.prune || !request.file?.inactiveServices.includes(spec.name))
    .map(({ spec }) => spec.name)
}

/**
 * Removes the secrets, configs and networks from the stack's file that a request with `prune` no longer has, unless a service uses them
 * or would after a rollback. An object that something else holds stays, with a warning. The defaults prune no secret,
 * because nobody can read its value back.
 */
export function* pruneUnused(tx: WriteTx, request: ChangeRequest, rights: Rights): Steps<AppliedChange[]> {
  if (!request.prune && !prunesByDefault(tx, request)) return []
  const specs = tx.list('service').flatMap(({ spec, previousSpec }) => (previousSpec ? [spec, previousSpec] : spec))
  const usedIds = new Set(specs.flatMap(referencesOf))
  const routeSecrets = new Set(specs.flatMap(({ labels }) => httpRoutesOf(labels)).flatMap(secretsOf))
  const changes: AppliedChange[] = []
  for (const kind of fileObjectKinds) {
    if (kind === 'secret' && !request.prune) continue
    for (const object of leftOut(tx, kind, request)) {
      const { id, spec } = object
      const { name } = spec
      const isUsed = usedIds.has(id) || (kind === 'secret' && routeSecrets.has(name))
      if (isUsed || !isFromStackFile(tx, kind, object)) continue
      yield
      try {
        if (kind === 'network') removeNetwork(tx, id)
        else pruneFile(tx, kind, object as Tables[typeof kind], rights)
        changes.push({ kind, name, id, action: 'remove', warnings: [] })
      } catch (thrown) {
        changes.push({ kind, name, id, action: 'unchanged', warnings: [messageOf(thrown)] })
      }
    }
  }
  return changes
}

/** It lives on as an earlier version, for as long as a revision of the stack has it. */
function pruneFile(tx: WriteTx, table: 'secret' | 'config', file: Tables['secret' | 'config'], rights: Rights): void {
  checkRemovable(tx, table, file, rights)
  const backup = table === 'secret' && findBackupOpenedBy(tx, file.spec.name)
  if (backup) throw keptSecretError(file.spec.name, backup.volume)
  if (table === 'secret') checkKeyUnprotected(tx, file.spec)
  retireFile(tx, table, file)
}

function leftOut<K extends Kind>(tx: ReadTx, kind: K, request: ChangeRequest): Tables[K][] {
  const { stack, prune } = request
  if (stack === undefined || !(prune || prunesByDefault(tx, request))) return []
  const given: readonly { name: string }[] = request[`${kind as Kind}s`]
  const wanted = new Set(given.map(({ name }) => name.toLowerCase()))
  return membersOf(tx, stack, kind).filter(({ spec }) => !wanted.has(spec.name.toLowerCase()))
}

/** The ids of the networks, secrets and configs in a spec. */
function referencesOf({ task: { networks, container } }: ServiceSpec): string[] {
  const files = [...(container?.secrets ?? []), ...(container?.configs ?? [])]
  return [...networks.map(({ target }) => target), ...files.map(({ id }) => id)]
}
