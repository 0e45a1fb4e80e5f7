import type { RequestsJson } from './request-figures.js'

/**
 * What is measured of a task, with its name in the API. The figures of several tasks add up. Managers exchange their
 * history in this order, so a new figure goes last, and into `TaskUsage` of proto/usage.proto.
 */
export const usageFigures = {
  /** The mean since the previous sample. 1 is a whole CPU. */
  cpus: 'CPUs',
  /** Without the file cache that the kernel frees on demand. */
  memoryBytes: 'MemoryBytes',
  receivedBytesPerSecond: 'ReceivedBytesPerSecond',
  sentBytesPerSecond: 'SentBytesPerSecond',
} as const
export type UsageFigure = keyof typeof usageFigures
export const usageFigureNames = Object.keys(usageFigures) as UsageFigure[]

/** A figure that is not known is absent, never 0. */
export type Usage = { [Figure in UsageFigure]?: number }

export interface TaskUsage extends Usage {
  taskId: string
}

/** What is measured of a whole host, including the processes that are no tasks, with its name in the API. */
export const hostFigures = {
  /** How busy all CPUs were since the previous sample, from 0 to 1. */
  cpuShare: 'CPUShare',
  /** The load average of one minute. */
  load: 'Load',
  /** The memory that is not available to new programs. */
  memoryBytes: 'MemoryBytes',
  memoryTotalBytes: 'MemoryTotalBytes',
  /** The disk is the file system of the data directory. */
  diskFreeBytes: 'DiskFreeBytes',
  diskTotalBytes: 'DiskTotalBytes',
} as const
export type HostUsage = Record<keyof typeof hostFigures, number>
export type HostUsageJson = Record<(typeof hostFigures)[keyof HostUsage], number>

/** A node without tasks and routes reports once in this many periods. */
export const idleReportPeriods = 5

/** The most tasks in the report of a node. */
export const reportedTasksMax = 5_000

/** The time between two reports of a node in a small swarm. */
export const usagePeriodMinMs = 2_000

export const usageScopes = ['services', 'tasks', 'nodes'] as const
export type UsageScope = (typeof usageScopes)[number]

export interface UsageQuery {
  scope: UsageScope
  /** Names or ids. Empty for all. `services` does not apply to the scope `nodes`, nor `nodes` to `services`. */
  services: readonly string[]
  nodes: readonly string[]
  history: boolean
}

type FigureJson = (typeof usageFigures)[UsageFigure]

export interface AmountsJson {
  CPUs: number
  MemoryBytes: number
}

/** A list for each figure, oldest point first. A point is the mean of `StepSeconds`, or null if nothing is known. */
export interface UsageHistoryJson extends Record<FigureJson | 'Tasks' | 'MeasuredTasks', (number | null)[]> {
  Start: string
  StepSeconds: number
  /** Only services have these two. They are null without an HTTP route. */
  RequestsPerSecond?: (number | null)[]
  FailedRequestsPerSecond?: (number | null)[]
}

/** A service, task or node. */
export interface UsageItemJson {
  ID: string
  Name: string
  /** Only tasks have these three. */
  ServiceID?: string
  NodeID?: string
  NodeName?: string
  /** The tasks that have started, and those of them with fresh figures. */
  Tasks: number
  MeasuredTasks: number
  /** The sums over the measured tasks. Null if nothing is known. */
  Usage: Record<FigureJson, number | null>
  Reserved: AmountsJson
  /** What a node has, or the sum of the tasks' limits. 0 means no limit. */
  Limit: AmountsJson
  /** Only services with HTTP routes and their tasks have it. Null while no proxy has reported. */
  Requests?: RequestsJson | null
  /** Only nodes have it, and only while their figures are fresh. */
  Host?: HostUsageJson
  History?: UsageHistoryJson | null
}

/** The answer of `GET /skep/v1/stats/SCOPE`. */
export interface UsageJson {
  Read: string
  /** How often the nodes report. */
  PeriodSeconds: number
  Items: UsageItemJson[]
  /** The nodes whose figures the items lack. `Reason` continues a sentence that begins with the node's name. */
  MissingNodes: { ID: string; Name: string; Reason: string }[]
}
