import { must } from '#base/assert.js'
import { invalid } from '#base/errors.js'
import { unknownActor, type Actor } from '#model/actor.js'
import { deepEqual } from '#model/equality.js'
import { currentNameOf, earlierVersionName, isEarlierVersion } from '#model/file-version.js'
import type { ConfigSpec, SecretSpec } from '#model/secret.js'
import type { Service, TaskSpec } from '#model/service.js'
import { writeSpec } from '../specs/write-spec.js'
import { madeFrom } from '../store/resolve.js'
import type { ReadTx, Tables, WriteTx } from '../store/store.js'

export type FileTable = 'secret' | 'config'
type FileSpec = SecretSpec | ConfigSpec

/** Room for two configs of the largest size and for the services that use them. Raft takes 4 MiB. */
export const versionChangeBytesMax = 3.5 * 1024 * 1024

export interface VersionChange<K extends FileTable> {
  table: K
  /** The object that the client knows, and the version of it that the client read. */
  current: Tables[K]
  version: number
  spec: Tables[K]['spec']
  /** The id of the new object if there is no earlier version of this content. */
  newId: Tables[K]['id']
  exceptServices: readonly string[]
  actor?: Actor | undefined
  nowMs: number
}

/**
 * Gives the name of a secret or config to an object with the new content, and updates the services that use the old one.
 * The old object stays for rollbacks. Content that an earlier version has makes that one current again, so that services
 * that were rolled back to it go on. Returns the object that now has the name.
 *
 * Each version is a separate object, so that code which knows objects only by id runs and rolls back any of them.
 */
export function changeVersion<K extends FileTable>(tx: WriteTx, change: VersionChange<K>): Tables[K] {
  const { table, current, version, spec } = change
  const { name } = current.spec
  if (isEarlierVersion(name))
    throw invalid(`${table} ${current.id} is an earlier version: update ${currentNameOf(name)} instead`)
  if (spec.name !== name) throw invalid(`a ${table} cannot be renamed: create ${spec.name}, then remove ${name}`)
  const known = versionsOf(tx, table, name)
  renameFile(tx, table, madeFrom(current, version), { ...current.spec, name: earlierVersionName(name, current.id) })
  const same = known.find((one) => isSameFile(one.spec, spec))
  if (same) renameFile(tx, table, same, { ...same.spec, name, labels: spec.labels })
  else tx.create(table, { id: change.newId, spec, ...(table === 'secret' && { internal: false }) } as never)
  const next = must(tx.get(table, same?.id ?? change.newId), 'the new version is there')
  const replaced = new Set([current.id, ...known.map(({ id }) => id)].filter((id) => id !== next.id))
  for (const service of usersOf(tx, table, replaced)) {
    if (change.exceptServices.includes(service.spec.name)) continue
    const updated = { ...service.spec, task: withFile(service.spec.task, table, replaced, next.id) }
    writeSpec(
      tx,
      { cause: 'new-file', service, spec: updated },
      { actor: change.actor ?? unknownActor, nowMs: change.nowMs },
    )
  }
  return next
}

/** The earlier versions of a secret or config. */
export function versionsOf<K extends FileTable>(tx: ReadTx, table: K, name: string): Tables[K][] {
  const start = earlierVersionName(name, '')
  return tx.list(table).filter(({ spec }) => spec.name.startsWith(start))
}

/** Whether two specs differ in labels only. */
export function isSameFile(a: FileSpec, b: FileSpec): boolean {
  return deepEqual({ ...a, name: '', labels: {} }, { ...b, name: '', labels: {} })
}

/** Services that use one of the secrets or configs. */
export function usersOf(tx: ReadTx, table: FileTable, ids: Iterable<string>): Service[] {
  const users = [...ids].flatMap((id) => tx.servicesUsing(table, id))
  return [...new Map(users.map((service) => [service.id, service])).values()]
}

function renameFile<K extends FileTable>(tx: WriteTx, table: K, object: Tables[K], spec: FileSpec): void {
  tx.update(table, { ...object, spec })
}

/** The spec with references to other versions replaced by references to `id`. */
function withFile(task: TaskSpec, table: FileTable, replaced: ReadonlySet<string>, id: string): TaskSpec {
  const { container } = task
  if (!container) return task
  const repointReferences = <T extends { id: string }>(references: readonly T[]): T[] =>
    references.map((reference) => (replaced.has(reference.id) ? { ...reference, id } : reference))
  if (table === 'secret') return { ...task, container: { ...container, secrets: repointReferences(container.secrets) } }
  const { privileges } = container
  const credentials = privileges?.credentialSpec
  return {
    ...task,
    container: {
      ...container,
      configs: repointReferences(container.configs),
      ...(credentials &&
        replaced.has(credentials.config) && {
          privileges: { ...privileges, credentialSpec: { ...credentials, config: id } },
        }),
    },
  }
}
