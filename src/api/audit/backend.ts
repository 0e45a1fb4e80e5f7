import type { AuditEntry, AuditLine, AuditQuery } from '#model/access/audit-json.js'

/** Each series has its own size limit, so that requests without an effect cannot push changes out. */
export type AuditSeries = 'changes' | 'refusals'

/** The audit log of this host. Writing neither waits nor throws. */
export interface AuditBackend {
  /** Notes a request that is under way, so that a crash leaves a trace. A later call with its id replaces the note. */
  begin(entry: AuditEntry): void
  end(entry: AuditEntry, series: AuditSeries): void
  /** Batches of lines, not sorted. */
  read(query: AuditQuery): AsyncIterable<AuditLine[]>
}

export interface AuditedObject {
  name: string
  stack: string | undefined
}

/** Finds an object, such as a `service`, by its name or id in this host's memory. Never throws. */
export type FindObject = (kind: string, ref: string) => AuditedObject | undefined
