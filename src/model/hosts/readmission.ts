/** The body of `POST /skep/v1/swarm/readmit`. It has one of the two fields. */
export interface ReadmitRequest {
  /** Names or ids. */
  Nodes?: string[]
  All?: boolean
}

/** Names of nodes. */
export interface ReadmitResult {
  /** Their grace was over, and they may return now. */
  Readmitted: string[]
  /** They were named, but are within their grace. */
  NotNeeded: string[]
}
