import { reportedRequestsMax, type ProxyReport } from '#model/monitoring/request-figures.js'
import { reportedTasksMax, type HostUsage, type TaskUsage } from '#model/monitoring/usage.js'
import { skep } from '#wire/gen/skep.js'
import { codec } from '../encoding/codec.js'
import { emptyCodec, serverStream, service, unary } from '../service-table.js'

/** See proto/usage.proto for the fields. */
export interface UsageReport {
  tasks: TaskUsage[]
  proxy?: ProxyReport | undefined
  host?: HostUsage | undefined
  isIdle?: boolean | undefined
}

export interface UsageReportResponse {
  periodMs: number
}

export interface NodeUsage extends UsageReport {
  nodeId: string
}

interface SharedUsage {
  nodes: NodeUsage[]
}

export interface UsageSeries {
  key: string
  stepMs: number
  ageMs: number
  width: number
  values: number[]
}

export interface UsageHistoryChunk {
  scope: string
  series: UsageSeries[]
}

export interface UsageHour {
  number: number
  width: number
  rows: { scope: string; id: string; name: string; stack: string; values: number[] }[]
  isIncomplete: boolean
}

export const usageHourCodec = codec<UsageHour>(skep.v1.UsageHour)

/** A task takes 53 bytes, and the longest route with its load 700. The rest is room for the figures of later releases. */
const reportBytesMax = reportedTasksMax * 100 + reportedRequestsMax * 800

/** Served by every manager itself. */
export const usageService = service('Usage', {
  report: unary(
    codec<UsageReport>(skep.v1.UsageReport, reportBytesMax),
    codec<UsageReportResponse>(skep.v1.UsageReportResponse),
    ['worker', 'manager'],
    { frequent: true },
  ),
  share: unary(codec<SharedUsage>(skep.v1.SharedUsage), emptyCodec, ['manager']),
  readHistory: serverStream(emptyCodec, codec<UsageHistoryChunk>(skep.v1.UsageHistoryChunk), ['manager']),
  readWeek: serverStream(codec<{ firstHour: number }>(skep.v1.UsageWeekRequest), usageHourCodec, ['manager']),
})

export type UsageMethods = typeof usageService.methods
