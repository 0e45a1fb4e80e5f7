import type { SwarmTask } from '#model/engine-api/extensions.js'
import { flag, type FlagValues } from '#base/flags.js'
import type { FilterValues } from '#client/filters.js'
import type { EngineApi } from '#client/engine.js'
import type { Context } from './context.js'
import { filterValues, listFormatHelp, printListing, type Listing } from './formatter.js'
import { isWaiting, isWanted } from './progress/task-states.js'
import { ago, ellipsis } from './units.js'
import { shortId } from '#base/short-id.js'
import { withConfiguredFormat } from './options/configured.js'
import { addressPrefix, allowSuffix } from '#model/networks/port-access.js'

interface Row {
  id: string
  name: string
  image: string
  node: string
  desired: string
  current: string
  error: string
  ports: string
}

/** The flags of every command that lists tasks. */
export const taskFlags = {
  filter: flag.list('Show only what matches KEY=VALUE', { short: 'f', valueName: 'filter' }),
  format: flag.string(listFormatHelp),
  'no-resolve': flag.bool('Print IDs in place of names'),
  'no-trunc': flag.bool('Print long values in full'),
  quiet: flag.bool("Print the tasks' IDs and nothing else", { short: 'q' }),
} as const

/** Lists the tasks that match the flags and `filters`, and prints them. Returns their number. */
export async function listTasks(
  context: Context,
  flags: FlagValues<typeof taskFlags>,
  filters: FilterValues,
): Promise<number> {
  const chosen: Record<string, readonly string[]> = { ...filterValues(flags.filter), ...filters }
  if (chosen['node'] !== undefined)
    chosen['node'] = await Promise.all(
      chosen['node'].map(async (ref) => (ref === 'self' ? ((await context.api.nodes.inspect(ref)).ID ?? ref) : ref)),
    )
  const tasks = await context.api.tasks.list(chosen)
  await printTasks(context, tasks, new Names(context.api, !flags['no-resolve']), {
    noTrunc: flags['no-trunc'],
    quiet: flags.quiet,
    format: withConfiguredFormat(context, 'tasksFormat', flags).format,
  })
  return tasks.length
}

interface TaskTableOptions {
  noTrunc: boolean
  quiet: boolean
  format: string | undefined
}

/**
 * The table of `service ps`, `node ps` and `stack ps`: by slot, with the task that should run first and the others below,
 * from the newest. After a rollback, the task that runs may be the oldest.
 */
async function printTasks(
  context: Context,
  tasks: readonly SwarmTask[],
  names: Names,
  options: TaskTableOptions,
): Promise<void> {
  const sorted = [...tasks].sort(
    (a, b) =>
      compare(a.ServiceID, b.ServiceID) ||
      (a.Slot ?? 0) - (b.Slot ?? 0) ||
      compare(a.Slot ? '' : a.NodeID, b.Slot ? '' : b.NodeID) ||
      Number(isWanted(b)) - Number(isWanted(a)) ||
      compare(b.CreatedAt, a.CreatedAt),
  )
  const rows: Row[] = []
  let previous = ''
  // In the table, further tasks of a slot are indented below the first. In JSON and templates they are not.
  const inTable = options.format === undefined || options.format === '' || options.format.startsWith('table')
  for (const task of sorted) {
    const service = await names.service(task.ServiceID ?? '')
    const slot = `${service}.${task.Slot ? String(task.Slot) : (task.NodeID ?? '')}`
    const name = task.Name || slot
    const status = task.Status ?? {}
    // The first words of why a task waits are always the same, and the last say what to do.
    const isWhole = options.noTrunc || isWaiting(task) || task.Skep?.Away !== undefined
    const { State: traffic, Reason: reason } = task.Skep?.Traffic ?? {}
    const away = task.Skep?.Away
    const trouble = status.Err || away || (traffic === 'off' ? reason : undefined)
    const error = trouble ? `"${isWhole ? trouble : ellipsis(trouble, 30)}"` : ''
    const role = traffic === 'off' ? (away ? undefined : 'no traffic') : traffic
    const notes = [role === 'on' ? undefined : role, away && 'away'].filter(Boolean)
    const note = notes.length > 0 ? ` (${notes.join(', ')})` : ''
    rows.push({
      id: options.noTrunc || options.quiet ? (task.ID ?? '') : shortId(task.ID ?? ''),
      name: slot === previous && inTable ? ` \\_ ${name}` : name,
      image: options.noTrunc
        ? (task.Spec?.ContainerSpec?.Image ?? '')
        : (task.Spec?.ContainerSpec?.Image ?? '').replace(/@sha256:.*/, ''),
      node: await names.node(task.NodeID ?? ''),
      desired: capitalize(task.DesiredState ?? ''),
      current: `${capitalize(status.State ?? '')} ${ago(status.Timestamp, context.clock.nowMs()).replace(/^./, (letter) => letter.toLowerCase())}${note}`,
      error,
      ports: (status.PortStatus?.Ports ?? [])
        .map(
          ({ PublishedPort = 0, TargetPort = 0, Protocol = 'tcp', Skep }) =>
            `${addressPrefix(Skep?.Address) || '*:'}${PublishedPort}->${TargetPort}/${Protocol}${allowSuffix(Skep?.Allow)}`,
        )
        .join(','),
    })
    previous = slot
  }
  printListing(context, rows, listing, options)
}

const listing: Listing<Row> = {
  columns: {
    ID: { header: 'ID', value: (row) => row.id },
    Name: { header: 'NAME', value: (row) => row.name },
    Image: { header: 'IMAGE', value: (row) => row.image },
    Node: { header: 'NODE', value: (row) => row.node },
    DesiredState: { header: 'DESIRED STATE', value: (row) => row.desired },
    CurrentState: { header: 'CURRENT STATE', value: (row) => row.current },
    Error: { header: 'ERROR', value: (row) => row.error },
    Ports: { header: 'PORTS', value: (row) => row.ports },
  },
  table: ['ID', 'Name', 'Image', 'Node', 'DesiredState', 'CurrentState', 'Error', 'Ports'],
  quiet: 'ID',
}

function compare(a = '', b = ''): number {
  return a < b ? -1 : a > b ? 1 : 0
}

function capitalize(word: string): string {
  return word.replace(/^./, (letter) => letter.toUpperCase())
}

/** Looks up names of services and nodes by id, each once. An id without a name is returned unchanged. */
export class Names {
  private services: Promise<ReadonlyMap<string, string>> | undefined
  private nodes: Promise<ReadonlyMap<string, string>> | undefined

  constructor(
    private readonly api: EngineApi,
    /** For `--no-resolve`: returns ids unchanged. */
    private readonly resolve = true,
  ) {}

  async service(id: string): Promise<string> {
    if (!this.resolve) return id
    this.services ??= this.api.services
      .list()
      .then((list) => new Map(list.map((service) => [service.ID ?? '', service.Spec?.Name ?? ''])))
    return (await this.services).get(id) ?? id
  }

  async node(id: string): Promise<string> {
    if (!this.resolve || id === '') return id
    this.nodes ??= this.api.nodes
      .list()
      .then(
        (list) => new Map(list.map((node) => [node.ID ?? '', node.Spec?.Name || (node.Description?.Hostname ?? '')])),
      )
    return (await this.nodes).get(id) ?? id
  }
}
