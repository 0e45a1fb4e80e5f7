import { binarySize, humanSize } from '#base/byte-size.js'
import { shortId } from '#base/short-id.js'
import type { RequestsJson } from '#model/monitoring/request-figures.js'
import type { UsageItemJson, UsageScope } from '#model/monitoring/usage.js'
import type { Listing } from '../formatter.js'

export const missing = '--'
export const percent = (share: number | null): string => (share === null ? missing : `${(share * 100).toFixed(2)}%`)
export const size = (bytes: number | null): string => (bytes === null ? missing : binarySize(bytes))
const rate = (bytes: number | null): string => (bytes === null ? missing : `${humanSize(Math.round(bytes), 3)}/s`)
const perSecond = (count: number): string => String(Number(count.toFixed(count < 100 ? 1 : 0)))

/** A cell is empty for a service without routes. */
function requestColumn(
  header: string,
  show: (requests: RequestsJson) => string,
): Listing<UsageItemJson>['columns'][string] {
  return {
    header,
    value: ({ Requests }) => (Requests === undefined ? '' : Requests === null ? missing : show(Requests)),
  }
}

const requestColumns = {
  Requests: requestColumn('REQ/S', ({ PerSecond }) => perSecond(PerSecond)),
  Errors: requestColumn('ERR/S', ({ FailedPerSecond }) => perSecond(FailedPerSecond)),
  Latency: requestColumn('LATENCY', ({ LatencySeconds: seconds }) =>
    seconds === null ? missing : `${Math.round(seconds * 1_000)}ms`,
  ),
  Open: requestColumn('OPEN', ({ Open }) => String(Open)),
}

/** The table of `service stats` and `node stats`, with the names and units of `stats`: 100% is one CPU. */
export function usageListing(scope: UsageScope, noTrunc: boolean, hasRoutes = false): Listing<UsageItemJson> {
  return {
    columns: {
      ID: { header: 'ID', value: ({ ID }) => (noTrunc ? ID : shortId(ID)) },
      Name: { header: 'NAME', value: ({ Name }) => Name },
      ...(scope === 'tasks' && { Node: { header: 'NODE', value: ({ NodeName = '' }: UsageItemJson) => NodeName } }),
      Tasks: {
        header: 'TASKS',
        value: ({ Tasks, MeasuredTasks }) => (MeasuredTasks < Tasks ? `${MeasuredTasks} of ${Tasks}` : String(Tasks)),
      },
      CPUPerc: { header: 'CPU %', value: ({ Usage }) => percent(Usage.CPUs) },
      CPUReserved: {
        header: 'CPU RESERVED / LIMIT',
        value: ({ Reserved, Limit }) =>
          `${wholePercent(Reserved.CPUs)} / ${Limit.CPUs > 0 ? wholePercent(Limit.CPUs) : 'none'}`,
      },
      MemUsage: {
        header: 'MEM USAGE / LIMIT',
        value: ({ Usage, Limit }) =>
          `${size(Usage.MemoryBytes)} / ${Limit.MemoryBytes > 0 ? size(Limit.MemoryBytes) : 'none'}`,
      },
      MemPerc: {
        header: 'MEM %',
        value: ({ Usage: { MemoryBytes: used }, Limit: { MemoryBytes: limit }, Tasks, MeasuredTasks }) =>
          percent(used === null || limit === 0 || MeasuredTasks < Tasks ? null : used / limit),
      },
      MemReserved: { header: 'MEM RESERVED', value: ({ Reserved }) => size(Reserved.MemoryBytes) },
      NetIO: {
        header: 'NET I/O',
        value: ({ Usage }) => `${rate(Usage.ReceivedBytesPerSecond)} / ${rate(Usage.SentBytesPerSecond)}`,
      },
      ...requestColumns,
    },
    table: [
      'Name',
      scope === 'tasks' ? 'Node' : 'Tasks',
      'CPUPerc',
      'CPUReserved',
      'MemUsage',
      'MemReserved',
      'NetIO',
      ...(hasRoutes ? Object.keys(requestColumns) : []),
    ],
  }
}

const wholePercent = (cpus: number): string => `${Number((cpus * 100).toFixed(1))}%`
