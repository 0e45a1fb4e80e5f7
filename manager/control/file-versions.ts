import { must } from '#base/assert.js'
import { invalid } from '#base/errors.js'
import { deepEqual } from '#model/schema/equality.js'
import { currentNameOf, earlierVersionName, isEarlierVersion } from '#model/services/file-version.js'
import { oneOffServiceId } from '#model/jobs/one-off.js'
import type { ConfigSpec, SecretSpec } from '#model/secret.js'
import type { Service, TaskSpec } from '#model/service.js'
import { preStartOwnerOf } from '#model/settings/own-labels.js'
import { checkNewContent } from '../specs/access/objects.js'
import { replacePreviousTask, writeSpec, type Origin } from '../specs/write-spec.js'
import { isFromStackFile, originOf, recordOrigin } from '../stacks/rules/file-objects.js'
import type { ReadTx, Tables, WriteTx } from '../store/store.js'

export type FileTable = 'secret' | 'config'
export type FileSpec = SecretSpec | ConfigSpec

/**
 * Gives the name of a secret or config to an object with the new content. The old object stays for rollbacks. Content that
 * an earlier version has makes that one current again, so that services that were rolled back to it go on, and otherwise
 * the new object gets `newId`. Returns the object that now has the name.
 *
 * Each version is a separate object, so that code which knows objects only by id runs and rolls back any of them.
 */
export function changeVersion<K extends FileTable>(
  tx: WriteTx,
  table: K,
  current: Tables[K],
  spec: FileSpec,
  newId: string,
): Tables[K] {
  const { name } = current.spec
  if (isEarlierVersion(name))
    throw invalid(`${table} ${current.id} is an earlier version: update ${currentNameOf(name)} instead`)
  if (spec.name !== name) throw invalid(`a ${table} cannot be renamed: create ${spec.name}, then remove ${name}`)
  const isFromFile = isFromStackFile(tx, table, current)
  retireFile(tx, table, current)
  const { id } = restoreVersion(tx, table, spec) ?? storeFile(tx, table, newId, spec, isFromFile)
  recordOrigin(tx, table, id, isFromFile)
  return must(tx.get(table, id), 'the new version is there')
}

/** Makes a secret or config an earlier version, which frees its name. It is removed once nothing needs it. */
export function retireFile<K extends FileTable>(tx: WriteTx, table: K, file: Tables[K]): void {
  renameFile(tx, table, file, { ...file.spec, name: earlierVersionName(file.spec.name, file.id) })
}

/** Gives a name that is free back to its earlier version with this content, if there is one. */
export function restoreVersion<K extends FileTable>(tx: WriteTx, table: K, spec: FileSpec): Tables[K] | undefined {
  const same = versionsOf(tx, table, spec.name).find((one) => isSameFile(one.spec, spec))
  if (!same) return undefined
  renameFile(tx, table, same, { ...same.spec, name: spec.name, labels: spec.labels })
  return tx.get(table, same.id)
}

/** Stores a new object, unchecked. */
export function storeFile<K extends FileTable>(
  tx: WriteTx,
  table: K,
  id: string,
  spec: FileSpec,
  isFromFile?: boolean,
): Tables[K] {
  tx.create(table, { id, spec, ...originOf(spec, isFromFile), ...(table === 'secret' && { internal: false }) } as never)
  return must(tx.get(table, id), `a created ${table} is there`)
}

/** A secret or config that has a new version. */
export interface ChangedFile {
  table: FileTable
  name: string
}

/**
 * Updates the services that use earlier versions of the files, each once, except those that are named. Returns them as they
 * were.
 */
export function updateUsers(
  tx: WriteTx,
  files: readonly ChangedFile[],
  exceptServices: readonly string[],
  origin: Origin,
): Service[] {
  const updates = new Map<string, { service: Service; task: TaskSpec }>()
  for (const { table, name } of files) {
    const current = must(tx.byName(table, name), 'the new version is there')
    const versions = versionsOf(tx, table, name)
    checkNewContent(tx, origin.actor, table, current, versions)
    const replaced = new Set<string>(versions.map((version) => version.id))
    for (const service of usersOf(tx, table, replaced)) {
      if (exceptServices.includes(service.spec.name)) continue
      const task = withFile(updates.get(service.id)?.task ?? service.spec.task, table, replaced, current.id)
      updates.set(service.id, { service, task })
    }
  }
  for (const { service, task } of updates.values()) {
    const owner = tx.get('service', oneOffServiceId(service.spec) ?? preStartOwnerOf(service) ?? '')
    writeSpec(tx, { cause: 'new-file', service, spec: { ...service.spec, task }, ...(owner && { owner }) }, origin)
  }
  return [...updates.values()].map(({ service }) => service)
}

/**
 * Points the previous specs of services and all revisions to the current version, so that no rollback brings an earlier
 * one back. Those are then removed with their last task, unless one is the only key to a backup.
 */
export function dropOldVersions(tx: WriteTx, { table, name }: ChangedFile): void {
  const { id } = must(tx.byName(table, name), 'the current version is there')
  const old = new Set<string>(versionsOf(tx, table, name).map((version) => version.id))
  const usesOld = ({ container }: TaskSpec): boolean =>
    container?.[`${table}s`].some((reference) => old.has(reference.id)) ?? false
  for (const service of tx.list('service')) {
    const task = service.previousSpec?.task
    if (task && usesOld(task)) replacePreviousTask(tx, service, withFile(task, table, old, id))
  }
  for (const entry of tx.list('stackEntry')) {
    const { service } = entry
    if (old.has(entry.objectId)) tx.update('stackEntry', { ...entry, objectId: id })
    else if (service && usesOld(service.task))
      tx.update('stackEntry', { ...entry, service: { ...service, task: withFile(service.task, table, old, id) } })
  }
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
