import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { shortId } from '#base/short-id.js'
import type { HttpLogQuery } from '#model/http/http-log.js'
import { parseRouteAddress, routeAddress } from '#model/http/http-route.js'
import type { HttpRouteStatus } from '#model/http/http-status.js'
import { verb } from '../../command.js'
import { inspectFormatHelp, printOne } from '../../formatter.js'
import { parseTime } from '../../options/time.js'
import { logFlags } from '../../service-logs/flags.js'
import { mergeNodeLogs, type NodeLogEntry } from './node-logs.js'

export const logs = verb({
  name: 'logs',
  summary: 'Fetch the access log of all nodes',
  usage: '[SERVICE|NAME]',
  maxArgs: 1,
  flags: {
    follow: logFlags.follow,
    format: flag.string(inspectFormatHelp),
    since: flag.string('Begin at this time ("2026-05-01T08:00:00Z"), or this long ago ("30m")'),
    tail: logFlags.tail,
    until: flag.string('End at this time ("2026-05-01T09:00:00Z"), or this long ago ("10m")'),
  },
  async run({ context, args: [ref], flags }) {
    const nowMs = context.clock.nowMs()
    const range = {
      sinceMs: parseTime('since', flags.since, nowMs),
      untilMs: parseTime('until', flags.until, nowMs),
      tail: parseTail(flags.tail),
    }
    // The node of `--node` may be a worker, which has no list of routes.
    const routes = await context.api.direct().http.list()
    const names = new Map(routes.map(({ ServiceID, ServiceName }) => [ServiceID, ServiceName]))
    const query: HttpLogQuery = { ...range, ...(ref !== undefined && select(ref, routes)) }
    return mergeNodeLogs(context, query, flags.follow, (entry) => {
      const named = { ...entry, ServiceName: names.get(entry.ServiceID) ?? '' }
      printOne(context, named, flags.format, () => formatLine(named))
    })
  },
})

function parseTail(text = 'all'): number | undefined {
  if (text === 'all' || /^-\d+$/.test(text)) return undefined
  if (!/^\d{1,15}$/.test(text)) throw invalid(`invalid value for --tail: "${text}" is neither a number nor "all"`)
  return Number(text)
}

/** A name with a dot need not have a route, so that requests that got 404 can be found. */
function select(ref: string, routes: readonly HttpRouteStatus[]): Pick<HttpLogQuery, 'serviceId' | 'name'> {
  const named = routes.find(({ ServiceName }) => ServiceName === ref)
  if (named) return { serviceId: named.ServiceID }
  const listed = routes.find(({ URL }) => URL === ref.replace(/\/$/, ''))
  if (listed) return { name: listed.Name + listed.Path }
  if (/[.:/]/.test(ref) || routes.some(({ Name }) => Name === ref.toLowerCase()))
    return { name: routeAddress(parseRouteAddress(ref.replace(/^https?:\/\//, ''))) }
  const [serviceId, other] = new Set(routes.map(({ ServiceID }) => ServiceID).filter((id) => id.startsWith(ref)))
  if (serviceId !== undefined && other === undefined) return { serviceId }
  throw invalid(`"${ref}" is neither a service with a route nor a route's name: "skep http ls" lists them`)
}

function explainRefusal({ Termination, Method, Status, Maintenance }: NodeLogEntry): string[] {
  if (Maintenance) return ['(maintenance page)']
  // HAProxy does not say which of the two causes it was.
  const causes = 'is malformed, or its headers exceed --http-max-header-size'
  if (Termination === 'PR' && Method === '<BADREQ>') return [`(the request ${causes})`]
  return Termination === 'PH' && Status === 502 ? [`(the response ${causes})`] : []
}

function describeFailures(service: string, taskIds: readonly string[]): string[] {
  return [...new Set(taskIds)].map((id) => {
    const count = taskIds.filter((other) => other === id).length
    return `(no answer from ${service}.${shortId(id)}${count > 1 ? `, ${count} times` : ''})`
  })
}

function formatLine(entry: NodeLogEntry & { ServiceName: string }): string {
  const service = entry.ServiceName || shortId(entry.ServiceID) || '-'
  const fields = [
    new Date(entry.Time).toISOString(),
    entry.Node,
    entry.Client,
    entry.Method,
    // A space in a client's text must not pass for the start of another field.
    `${entry.Host}${entry.Path}`.replaceAll(' ', '#20') || '-',
    entry.Status,
    `${entry.SentBytes}B`,
    `${entry.LatencyMs}ms`,
    entry.TaskID === '' ? service : `${service}.${shortId(entry.TaskID)}`,
    ...explainRefusal(entry),
    ...describeFailures(service, entry.FailedTaskIDs ?? []),
  ]
  return `${fields.join(' ')}\n`
}
