/** A request that has ended. The texts are printable ASCII: other bytes of a client's are escaped. */
export interface HttpLogEntry {
  /** When it ended, by the clock of the proxy's node. */
  Time: string
  Client: string
  Method: string
  Host: string
  /** Without the query, which may hold secrets. */
  Path: string
  /** 499 if the client left before the answer. */
  Status: number
  /** The time until the answer began, and until the request ended. */
  LatencyMs: number
  DurationMs: number
  ReceivedBytes: number
  SentBytes: number
  /** Each of these three is empty if the request had none. */
  Route: string
  ServiceID: string
  TaskID: string
  /** The tasks that had their turn before, and did not accept the request or gave no answer. */
  FailedTaskIDs?: string[]
  /** The first two letters of HAProxy's "session state at disconnection": `--` for a normal end. */
  Termination: string
  /** Present if the maintenance page has answered. The metrics do not count such a request. */
  Maintenance?: true
}

export interface HttpLogQuery {
  serviceId?: string | undefined
  /** The name that the client asked for, or a route's name with or without its path. */
  name?: string | undefined
  sinceMs?: number | undefined
  untilMs?: number | undefined
  /** The `Next` of the page before. Without it, the page begins with the oldest entry, or `tail` entries before the end. */
  from?: number | undefined
  tail?: number | undefined
  /** The ids of the services whose entries count for `tail`, with commas between them. By default, all entries count. */
  counted?: string | undefined
}

/** The answer of `GET /skep/v1/http/logs`. */
export interface HttpLogPage {
  Entries: HttpLogEntry[]
  /** A sentence for each gap in the log. */
  Warnings: string[]
  /** The position after this page, and the position at which the log ends now. */
  Next: number
  End: number
}
