import type { LogLine } from '../log-line.js'

/** The destination of a log. */
export interface LogTarget {
  /** Tells the receiver of the container before there are lines, so that it can refuse. */
  begin?(): Promise<void>
  /** Sends lines in order. Resolves when they were sent. If it rejects, they may be sent again. */
  send(lines: readonly LogLine[], signal: AbortSignal): Promise<void>
  /** Closes connections. Does nothing the second time. */
  close(): void
}
