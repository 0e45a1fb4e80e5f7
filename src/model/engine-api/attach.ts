/** Requests for the streams of containers and execs, and their results, as the API and the engine exchange them. */

/** The event that a client waits for. */
export type WaitCondition = 'not-running' | 'next-exit' | 'removed'

/** The selected lines of a container's log. */
export interface LogsOptions {
  stdout: boolean
  stderr: boolean
  follow: boolean
  /** Whether a follower continues when the container is restarted. */
  restarts?: boolean
  timestamps: boolean
  /** Prefix each line with the attributes that the log options select. */
  details?: boolean
  /** The number of lines from the end. Undefined is all. */
  tail?: number
  /** Milliseconds since the epoch, with fractions for nanoseconds. */
  sinceMs?: number
  untilMs?: number
  /** With `frames`, available lines of one stream share a frame. Otherwise each has its own. */
  joinLines?: boolean
  /** With `chunks`, called whenever the reader has taken all that was written so far. */
  onCaughtUp?: () => void
  /** With `chunks`, called where lines are missing, because they were rotated away before the follower read them. */
  onSkipped?: () => void
}

/** Output that one stream produced at once. */
export interface OutputChunk {
  stream: 'stdout' | 'stderr'
  data: Uint8Array
}

/** The streams to attach to. */
export interface AttachOptions {
  stdin: boolean
  stdout: boolean
  stderr: boolean
  /** Whether to send earlier output. */
  logs: boolean
  /** Whether to stay attached for new output. */
  stream: boolean
  /** Default `ctrl-p,ctrl-q`. */
  detachKeys?: string
}

/** Receives standard input: a writable stream of Node.js. `write` returns false until `drain`. */
export interface InputSink {
  write(chunk: Uint8Array): boolean
  end(): unknown
  once(event: 'drain' | 'error', listener: () => void): unknown
}

/** An attachment, which the API connects to the client. */
export interface AttachSession {
  tty: boolean
  /** The output, until the container ends or `close` is called. */
  output: AsyncIterable<OutputChunk>
  /** The container's standard input. Absent unless requested and open. Ending it closes stdin with `StdinOnce`. */
  input?: InputSink
  /** Detaches. The container keeps running. */
  close(): void
}
