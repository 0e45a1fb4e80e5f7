/** What services and nodes have used in the last seven days. */

export const weekMs = 7 * 24 * 3_600_000

export const weekScopes = ['services', 'nodes'] as const
export type WeekScope = (typeof weekScopes)[number]

export interface WeekQuery {
  scope: WeekScope
  /** Names or ids, also of what has been removed. Empty for all. */
  names: readonly string[]
  /** Without these, the period is the whole week. */
  sinceMs?: number | undefined
  untilMs?: number | undefined
  history: boolean
  /** The daemon sets it for a user with limited rights. Other services count neither for the answer nor for its limits. */
  seesStack?: (stack: string) => boolean
}

/** The figures of a period. Means and peaks are null if nothing was measured. Those of a node add up its tasks. */
export interface PeriodUsageJson {
  /** A second in which half of the tasks were measured counts half. */
  MeasuredSeconds: number
  CPUs: number | null
  PeakCPUs: number | null
  MemoryBytes: number | null
  PeakMemoryBytes: number | null
  /** Tasks that have ended by themselves, and were replaced. */
  Restarts: number
  /** Tasks that the kernel has killed for lack of memory, often before a reading has seen their peak. */
  OutOfMemoryKills: number
  /** A node counts those that its proxy has taken. */
  Requests: number
  FailedRequests: number
  /** Only nodes have a number here, which includes the processes that are no tasks. */
  PeakHostMemoryBytes: number | null
}

export interface WeekItemJson extends PeriodUsageJson {
  /** Services that have had the same name in the same stack are one item, with the id of the last. */
  ID: string
  Name: string
  Stack?: string
  /** The start of the five minutes with `PeakMemoryBytes`. Null if no use of memory was seen. */
  PeakMemoryAt: string | null
  /** When a service was created, or its settings were changed. Scaling does not count. */
  Deployments: string[]
  /** One for each `StepSeconds` from `Since` on. Null where nothing is known. */
  History?: (PeriodUsageJson | null)[]
}

/** The answer of `GET /skep/v1/stats/SCOPE/week`. */
export interface WeekJson {
  /** The period that was asked for, cut to the last week and widened to whole steps of five minutes. */
  Since: string
  Until: string
  StepSeconds: number
  Items: WeekItemJson[]
  /** Whether some hour had more services or nodes than are kept. */
  IsIncomplete: boolean
}
