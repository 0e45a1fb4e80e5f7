import { isEarlierVersion } from '#model/services/file-version.js'
import type { Service, TaskSpec } from '#model/service.js'
import { isOver } from './slots.js'
import { listBackupSecretIds } from '../data/rules/former-passwords.js'
import { keptFileIds } from '../stacks/rules/stack-entries.js'
import type { ReadTx } from '../store/store.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'
import { configsOf, secretsOf } from '../store/tables.js'

type FileTable = 'secret' | 'config'

const filesOf: Record<FileTable, (spec: TaskSpec) => string[]> = { secret: secretsOf, config: configsOf }

/**
 * Removes earlier versions of secrets and configs once no service uses them, no rollback would lead to them, and no task
 * with them still runs. Whatever a crash leaves is found by the next leader, because the store alone decides.
 */
class FileVersionReaper implements LoopHandler {
  readonly name = 'file version reaper'
  private readonly versions = new Map<string, FileTable>()
  private due = false

  constructor(private readonly deps: LoopDeps) {}

  reset(tx: ReadTx): void {
    this.versions.clear()
    for (const table of ['secret', 'config'] as const)
      for (const { id, spec } of tx.list(table)) if (isEarlierVersion(spec.name)) this.versions.set(id, table)
    this.due = true
  }

  observe(change: StoreChange): void {
    if (change.table === 'secret' || change.table === 'config') {
      const { id, spec } = change.object
      if (change.action !== 'remove' && isEarlierVersion(spec.name)) this.versions.set(id, change.table)
      else this.versions.delete(id)
      this.due = true
    } else if (change.table === 'service' || change.table === 'stackEntry' || change.table === 'volumeBackup') {
      this.due = true
    } else if (change.table === 'task') {
      const { action, object } = change
      if (action === 'remove' || isOver(object)) this.due ||= this.refersToVersion(object.spec)
    }
  }

  async run(): Promise<void> {
    if (!this.due || this.versions.size === 0) return
    this.due = false
    await this.deps.store.update((tx) => {
      const wanted = wantedFiles(tx)
      for (const [id, table] of this.versions) {
        const file = tx.get(table, id)
        if (!file || !isEarlierVersion(file.spec.name) || wanted.has(id) || runsWith(tx, table, id)) continue
        tx.remove(table, id)
      }
    })
  }

  private refersToVersion(spec: TaskSpec): boolean {
    return this.versions.size > 0 && [...secretsOf(spec), ...configsOf(spec)].some((id) => this.versions.has(id))
  }
}

/**
 * Ids of the secrets and configs that services use now or after a rollback, also of a stack, and of the secrets of
 * cluster volumes and backups.
 */
function wantedFiles(tx: ReadTx): Set<string> {
  const ids = ({ spec, previousSpec }: Service): string[] =>
    [spec.task, ...(previousSpec ? [previousSpec.task] : [])].flatMap((task) => [
      ...filesOf.secret(task),
      ...filesOf.config(task),
    ])
  const ofVolumes = tx.list('volume').flatMap(({ spec }) => spec.secrets.map(({ secret }) => secret))
  return new Set([...tx.list('service').flatMap(ids), ...ofVolumes, ...keptFileIds(tx), ...listBackupSecretIds(tx)])
}

/** Whether a task that uses the secret or config has not ended. Its node may start it again. */
function runsWith(tx: ReadTx, table: FileTable, id: string): boolean {
  return tx.tasksUsing(table, id).some((task) => !isOver(task))
}

/** The loop that removes unused versions of secrets and configs. Start it while leading. */
export function fileVersionReaperLoop(deps: LoopDeps): StoreLoop {
  return new StoreLoop(deps, FileVersionReaper)
}
