import { invalid, kindOf, notFound } from '#base/errors.js'
import { flag } from '#base/flags.js'
import type { SwarmTask } from '#model/engine-api/extensions.js'
import type { Output } from '#client/streams.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { Names } from '../../task-table.js'
import { timeQuery } from '../../options/formats.js'
import { writeOutput } from '../../streams/write-all.js'
import { shortId } from '#base/short-id.js'

export const logs = verb({
  name: 'logs',
  summary: 'Fetch the logs of a service or task',
  usage: 'SERVICE|TASK',
  minArgs: 1,
  flags: {
    details: flag.bool('Show extra details provided to logs'),
    follow: flag.bool('Follow log output', { short: 'f' }),
    'no-resolve': flag.bool('Do not map IDs to Names in output'),
    'no-task-ids': flag.bool('Do not include task IDs in output'),
    'no-trunc': flag.bool('Do not truncate output'),
    raw: flag.bool('Do not neatly format logs'),
    since: flag.string(
      'Show logs since timestamp (e.g. "2013-01-02T13:23:37Z") or relative (e.g. "42m" for 42 minutes)',
    ),
    tail: flag.string('Number of lines to show from the end of the logs', { short: 'n', default: 'all' }),
    timestamps: flag.bool('Show timestamps', { short: 't' }),
  },
  async run({ context, args: [ref = ''], flags }) {
    const { api } = context
    const source = await logSource(context, ref)
    if (source.tty && !flags.raw) throw invalid('tty service logs only supported with --raw')
    const query = {
      stdout: true,
      stderr: true,
      follow: flags.follow,
      timestamps: flags.timestamps,
      tail: flags.tail,
      // The details contain the task of a line, which the prefix needs. `--raw` has no prefix.
      details: !flags.raw || flags.details,
      ...(flags.since !== undefined && { since: timeQuery(flags.since, context.clock.nowMs()) }),
    }
    const output =
      source.kind === 'task'
        ? await api.tasks.logs(source.id, source.tty, query, context.signal)
        : await api.services.logs(source.id, source.tty, query, context.signal)
    if (flags.raw) return writeOutput(context, output)
    const prefixes = new Prefixes(context, source, {
      resolve: !flags['no-resolve'],
      taskIds: !flags['no-task-ids'],
      trunc: !flags['no-trunc'],
    })
    if (flags.follow) await warnOfMissingNodes(context, source)
    await writeOutput(context, readable(output, prefixes, flags))
  },
})

interface LogSource {
  kind: 'service' | 'task'
  id: string
  tty: boolean
  /** The number of digits of the highest slot, to which slots are padded. */
  digits: number
}

async function logSource({ api }: Context, ref: string): Promise<LogSource> {
  try {
    const service = await api.services.inspect(ref)
    const replicas = service.Spec?.Mode?.Replicated?.Replicas ?? 1
    return {
      kind: 'service',
      id: service.ID ?? ref,
      tty: service.Spec?.TaskTemplate?.ContainerSpec?.TTY ?? false,
      digits: String(replicas).length,
    }
  } catch (thrown) {
    if (kindOf(thrown) !== 'notFound') throw thrown
  }
  try {
    const task = await api.tasks.inspect(ref)
    return {
      kind: 'task',
      id: task.ID ?? ref,
      tty: task.Spec?.ContainerSpec?.TTY ?? false,
      digits: String(task.Slot ?? 1).length,
    }
  } catch (thrown) {
    if (kindOf(thrown) !== 'notFound') throw thrown
    throw notFound(`no such task or service: ${ref}`, thrown)
  }
}

const swarmLabel = 'com.docker.swarm.'

/** The lines as a person reads them. The daemon sends each in a frame of its own, or a long one in parts. */
async function* readable(
  output: AsyncIterable<Output>,
  prefixes: Prefixes,
  { timestamps, details }: { timestamps: boolean; details: boolean },
): AsyncGenerator<Output> {
  for await (const { stream, data } of output) {
    const timeEnd = timestamps ? data.indexOf(' ') + 1 : 0
    const detailsEnd = data.indexOf(' ', timeEnd) + 1
    const attributes = attributesOf(data.toString('utf8', timeEnd, detailsEnd - 1))
    const extra = Object.entries(attributes).filter(([key]) => !key.startsWith(swarmLabel))
    const shown = details && extra.length > 0 ? `${extra.map(([key, value]) => `${key}=${value}`).join(',')} ` : ''
    const head = `${data.toString('utf8', 0, timeEnd)}${await prefixes.of(attributes)}    | ${shown}`
    yield { stream, data: Buffer.concat([Buffer.from(head), data.subarray(detailsEnd)]) }
  }
}

function tasksOf({ api }: Context, { kind, id }: LogSource): Promise<SwarmTask[]> {
  return api.tasks.list({ [kind === 'task' ? 'id' : 'service']: [id] })
}

/** Names the nodes whose lines a follower lacks until they are back. Without `-f`, the daemon says it at the end. */
async function warnOfMissingNodes(context: Context, source: LogSource): Promise<void> {
  const { api, stderr } = context
  const [tasks, nodes] = await Promise.all([tasksOf(context, source), api.nodes.list()])
  const used = new Set(tasks.filter(({ DesiredState }) => DesiredState === 'running').map(({ NodeID }) => NodeID))
  for (const { ID, Description, Status } of nodes)
    if (used.has(ID) && Status?.State === 'down')
      stderr.write(`WARNING: node ${ID} (${Description?.Hostname}) is down: its lines are missing until it is back\n`)
}

/** `a=b,c=d`, with URL encoding. */
function attributesOf(text: string): Record<string, string> {
  return Object.fromEntries(
    text
      .split(',')
      .filter((pair) => pair.includes('='))
      .map((pair) => {
        const at = pair.indexOf('=')
        return [decodeText(pair.slice(0, at)), decodeText(pair.slice(at + 1))]
      }),
  )
}

function decodeText(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

/** `web.1.abcdefghijkl@host`. The tasks are requested together, and later ones once each. */
class Prefixes {
  private readonly known = new Map<string, Promise<string>>()
  private readonly names: Names
  private present: Promise<ReadonlyMap<string, SwarmTask>> | undefined

  constructor(
    private readonly context: Context,
    private readonly source: LogSource,
    private readonly show: { resolve: boolean; taskIds: boolean; trunc: boolean },
  ) {
    this.names = new Names(context.api, show.resolve)
  }

  of(attributes: Readonly<Record<string, string>>): Promise<string> {
    const task = attributes[`${swarmLabel}task.id`] ?? ''
    let prefix = this.known.get(task)
    if (!prefix) {
      prefix = this.make(task, attributes)
      this.known.set(task, prefix)
    }
    return prefix
  }

  private async make(id: string, attributes: Readonly<Record<string, string>>): Promise<string> {
    const { resolve, taskIds, trunc } = this.show
    const task = await this.task(id)
    const nodeId = attributes[`${swarmLabel}node.id`] ?? task?.NodeID ?? ''
    const service = await this.names.service(attributes[`${swarmLabel}service.id`] ?? task?.ServiceID ?? '')
    let name = `${service}.${task?.Slot ? String(task.Slot) : nodeId}`
    if (taskIds) name += `.${trunc ? shortId(id) : id}`
    const padding = ' '.repeat(Math.max(0, this.source.digits - String(task?.Slot ?? 0).length))
    const node = await this.names.node(nodeId)
    return `${name}@${resolve || !trunc ? node : shortId(node)}${padding}`
  }

  /** Undefined for a task that is no longer in the history. */
  private async task(id: string): Promise<SwarmTask | undefined> {
    this.present ??= tasksOf(this.context, this.source).then(
      (tasks) => new Map(tasks.map((task) => [task.ID ?? '', task])),
    )
    const known = (await this.present).get(id)
    if (known) return known
    try {
      return await this.context.api.tasks.inspect(id)
    } catch (thrown) {
      if (kindOf(thrown) !== 'notFound') throw thrown
      return undefined
    }
  }
}
