import { rfc3339 } from '#base/clock.js'
import { flag } from '#base/flags.js'
import { allNodesFlag } from '../../all-nodes.js'
import { verb } from '../../command.js'
import { filterValues, inspectFormatHelp, printOne } from '../../formatter.js'
import { timeQuery } from '../../options/formats.js'
import { followAllNodes, type NodeEvent } from './node-events.js'

export const events = verb({
  name: 'events',
  topLevel: 'events',
  summary: 'Watch what happens on the host and in the swarm',
  flags: {
    ...allNodesFlag,
    filter: flag.list('Show only what matches KEY=VALUE', { short: 'f', valueName: 'filter' }),
    format: flag.string(inspectFormatHelp),
    since: flag.string('Begin at this time ("2026-05-01T08:00:00Z"), or this long ago ("30m")'),
    until: flag.string('End at this time ("2026-05-01T09:00:00Z"), or this long ago ("10m")'),
  },
  async run({ context, flags }) {
    const now = context.clock.nowMs()
    const query = {
      filters: filterValues(flags.filter),
      ...(flags.since !== undefined && { since: timeQuery(flags.since, now) }),
      ...(flags.until !== undefined && { until: timeQuery(flags.until, now) }),
    }
    const print = (event: Partial<NodeEvent>): void => printOne(context, event, flags.format, () => eventLine(event))
    if (flags['all-nodes']) return followAllNodes(context, query, print)
    for await (const event of await context.api.system.events(query, context.signal)) print(event)
    return 0
  },
})

/** `TIME container start ID (image=web:1, name=web)`. A node follows the time, or `-` for the swarm. */
function eventLine({
  Type: type = 'container',
  Action: action = '',
  Actor: actor = {},
  time = 0,
  timeNano,
  Node: node,
}: Partial<NodeEvent>): string {
  // A double cannot hold nanoseconds since 1970, so the digits are read from the text.
  const nanos = timeNano ? String(timeNano).slice(-9) : '000000000'
  const seconds = timeNano ? Number(String(timeNano).slice(0, -9)) : time
  const shownTime = rfc3339(seconds * 1000).replace(/\.\d+Z$/, `.${nanos}Z`)
  const attributes = Object.entries(actor.Attributes ?? {})
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => `${key}=${value}`)
  const origin = node === undefined ? '' : `${node || '-'} `
  return `${shownTime} ${origin}${type} ${action} ${actor.ID ?? ''}${attributes.length > 0 ? ` (${attributes.join(', ')})` : ''}\n`
}
