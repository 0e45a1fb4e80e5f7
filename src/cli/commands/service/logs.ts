import { invalid } from '#base/errors.js'
import type { Output } from '#client/streams.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { timeQuery } from '../../options/formats.js'
import { logFlags, type LogFlags } from '../../service-logs/flags.js'
import { printMergedLogs } from '../../service-logs/merged.js'
import { attributesOf, formatDetails, Prefixes, swarmLabel } from '../../service-logs/prefixes.js'
import { findSource, tasksOf, type LogSource } from '../../service-logs/sources.js'
import { writeOutput } from '../../streams/write-all.js'

export const logs = verb({
  name: 'logs',
  summary: 'Print what services or tasks have logged',
  usage: 'SERVICE|TASK [SERVICE|TASK...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: logFlags,
  async run({ context, args: [ref = '', ...otherRefs], flags }) {
    const { api } = context
    const source = await findSource(context, ref)
    if (otherRefs.length > 0 || flags.grep !== undefined || source.kind === 'removed') {
      const others = await Promise.all(otherRefs.map((other) => findSource(context, other)))
      return printMergedLogs(context, [source, ...others], flags)
    }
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
    await warnOfMissingNodes(context, source, flags)
    if (flags.raw) return writeOutput(context, output)
    const prefixes = new Prefixes(context, [source], flags)
    await writeOutput(context, readable(output, prefixes, flags))
  },
})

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
    const prefix = await prefixes.of({
      taskId: attributes[`${swarmLabel}task.id`] ?? '',
      serviceId: attributes[`${swarmLabel}service.id`],
      nodeId: attributes[`${swarmLabel}node.id`],
    })
    const head = `${data.toString('utf8', 0, timeEnd)}${prefix}    | ${details ? formatDetails(attributes) : ''}`
    yield { stream, data: Buffer.concat([Buffer.from(head), data.subarray(detailsEnd)]) }
  }
}

/** Names the nodes whose lines may be missing. The daemon names only those with tasks, and only without `-f`. */
async function warnOfMissingNodes(context: Context, source: LogSource, flags: LogFlags): Promise<void> {
  const follows = flags.follow && !flags.raw
  const readsRemoved = flags.since !== undefined && source.kind === 'service'
  if (!follows && !readsRemoved) return
  const { api, stderr } = context
  const [tasks, nodes] = await Promise.all([tasksOf(context, [source]), api.nodes.list()])
  const used = new Set(tasks.filter(({ DesiredState }) => DesiredState === 'running').map(({ NodeID }) => NodeID))
  for (const { ID, Description, Status } of nodes)
    if (follows && used.has(ID) && Status?.State === 'down')
      stderr.write(`WARNING: node ${Description?.Hostname ?? ID} is down. Its logs are missing until it is back\n`)
    else if (readsRemoved && Status?.State !== 'ready')
      stderr.write(
        `WARNING: node ${Description?.Hostname ?? ID} is not available. Logs of removed tasks may be missing\n`,
      )
}
