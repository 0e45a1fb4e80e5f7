import { taskSpecsEqual } from '#model/schema/equality.js'
import { UpdateState, type Service, type ServiceSpec } from '#model/service.js'
import { hasActivity } from '#model/services/activity.js'
import { currentNameOf } from '#model/services/file-version.js'
import { mayEnd } from '#model/services/restart-policy.js'
import { isBack } from '#model/services/traffic.js'
import { isWanted } from '#model/task.js'
import type { FileTable } from '../control/file-versions.js'
import { stackOf, toComparable } from '../stacks/rules/members.js'
import type { ReadTx } from '../store/store.js'

const tables = ['secret', 'config'] as const

/** A revision's spec with the versions of secrets and configs that a rollback gives it. */
export interface RestoredFiles {
  spec: ServiceSpec
  notes: string[]
  /** The secrets and configs that were removed, with all their versions. */
  missing: { table: FileTable; name: string }[]
  /** Set if the service does not work with a new content, and its earlier one is gone. */
  deadEnd?: string
}

/**
 * The stack's own secrets and configs get their earlier content. Others stay as they are, because they may have users who
 * need the present content, and the earlier one may have leaked or been revoked. A service gets the earlier version of such
 * a file only if it has that already, or if it does not work and the rollback would change nothing else about its tasks.
 */
export function chooseFileVersions(
  tx: ReadTx,
  { stack, number }: { stack: string; number: number },
  recorded: ServiceSpec,
  service: Service | undefined,
): RestoredFiles {
  const isOwn = (table: FileTable, name: string): boolean => {
    const present = tx.byName(table, name)
    return !present || stackOf(present) === stack
  }
  const usual = withVersions(
    tx,
    recorded,
    (table, { id, name }) => isOwn(table, name) || idOf(service?.spec, table, name) === id,
  )
  const isStuck = service !== undefined && makesSameTasks(usual, service.spec) && isInTrouble(tx, service)
  const spec = isStuck ? withVersions(tx, recorded, () => true) : usual
  const restored: RestoredFiles = { spec, notes: [], missing: [] }
  for (const table of tables)
    for (const { id, name } of recorded.task.container?.[`${table}s`] ?? []) {
      const [given, present] = [idOf(spec, table, name), tx.byName(table, name)]
      if (!present && !tx.get(table, id)) restored.missing.push({ table, name })
      else if (given !== id) {
        const why = isOwn(table, name)
          ? `the content of revision ${number} was removed`
          : 'it does not belong to the stack'
        const way =
          service &&
          tx.get(table, id) &&
          idOf(service.previousSpec, table, name) === id &&
          makesSameTasks(spec, service.spec)
            ? `. To give ${spec.name} the earlier content, run "skep service rollback ${spec.name}"`
            : ''
        restored.notes.push(`${table} ${name} keeps its current content, because ${why}${way}`)
      } else if (present && present.id !== id && !isOwn(table, name))
        restored.notes.push(
          `${spec.name} uses the content that ${table} ${name} had in revision ${number}. The ${table} keeps its current content, which the next deployment gives to ${spec.name} again`,
        )
    }
  const deadEnd = isStuck && makesSameTasks(spec, service.spec) ? explainDeadEnd(tx, recorded, service) : undefined
  return deadEnd === undefined ? restored : { ...restored, deadEnd }
}

/** Gives each file its present version, unless the recorded one is wanted and still there. */
function withVersions(
  tx: ReadTx,
  spec: ServiceSpec,
  wantsRecorded: (table: FileTable, reference: { id: string; name: string }) => boolean,
): ServiceSpec {
  const { container } = spec.task
  if (!container) return spec
  const referencesOf = (table: FileTable) =>
    container[`${table}s`].map((reference) =>
      tx.get(table, reference.id) && wantsRecorded(table, reference)
        ? reference
        : { ...reference, id: tx.byName(table, reference.name)?.id ?? reference.id },
    )
  const next = { ...container, secrets: referencesOf('secret'), configs: referencesOf('config') }
  return { ...spec, task: { ...spec.task, container: next } }
}

function idOf(spec: Pick<ServiceSpec, 'task'> | undefined, table: FileTable, name: string): string | undefined {
  return spec?.task.container?.[`${table}s`].find((one) => currentNameOf(one.name) === currentNameOf(name))?.id
}

const makesSameTasks = (a: ServiceSpec, b: ServiceSpec): boolean =>
  taskSpecsEqual(toComparable(a).task, toComparable(b).task)

/** Whether its update has not come to a good end, or a task that should run does not do its part. */
function isInTrouble(tx: ReadTx, service: Service): boolean {
  if (service.updateStatus?.state === UpdateState.updating) return true
  if ((['failed', 'held', 'canary'] as const).some((activity) => hasActivity(service, activity))) return true
  if (service.runs) return service.runs.recent.at(-1)?.state === 'failed'
  const { task: spec, defaults } = service.spec
  // With the defaults, that is also the policy of a service whose file names none.
  const isUnasked = defaults !== undefined && defaults.role !== 'job' && spec.restart?.condition === 'on-failure'
  return (isUnasked || !mayEnd(spec)) && tx.tasksByService(service.id).some((task) => isWanted(task) && !isBack(task))
}

/** After `--drop-old`, the revision has the present version too, and only the tasks show that there was another. */
function explainDeadEnd(tx: ReadTx, recorded: ServiceSpec, { id, spec }: Service): string | undefined {
  const earlier = [recorded, ...tx.tasksByService(id).map((task) => ({ task: task.spec }))]
  for (const table of tables)
    for (const { id: given, name } of spec.task.container?.[`${table}s`] ?? []) {
      if (given !== tx.byName(table, name)?.id) continue
      if (earlier.every((one) => (idOf(one, table, name) ?? given) === given)) continue
      const command = table === 'secret' ? `"skep secret update ${name} FILE"` : `"skep config update ${name} FILE"`
      return `service ${spec.name} does not work since ${table} ${name} has changed, and the earlier content is not kept. Give it a content that works with ${command}`
    }
  return undefined
}
