import { delay, rfc3339 } from '#base/clock.js'
import { invalid, kindOf, messageOf } from '#base/errors.js'
import { Backlog, type LogBatch, type StreamPosition } from '../logs/backlog.js'
import { openChunks, type LogSource } from '../logs/chunks.js'
import { LineJoiner, type JoinedLine, type LogLine } from '../logs/line-joiner.js'
import { defineCall, defineStream, type OperationContext } from '../operation.js'

export interface FollowQuery {
  source: LogSource
  /** Plain text, or empty. */
  search: string
  /** How many old lines of each task are read, before the search selects among them. */
  tail: number
  /** From the batches of earlier runs. No line up to them is sent again. */
  positions: StreamPosition[]
  /**
   * Whether removed tasks are read too, also those of the services that a restore has replaced. Only for a first run: the
   * page forgets their positions, so a later run would repeat their lines.
   */
  removed?: boolean
}

export interface MomentQuery extends Pick<FollowQuery, 'source' | 'search'> {
  /** RFC 3339. */
  at: string
}

export interface Moment {
  before: LogLine[]
  /** Begins with the first line at or after the moment. */
  after: LogLine[]
  hasEarlier: boolean
  /** The time of the first line beyond `after`. */
  laterAt?: string
  warnings: string[]
}

const roundMs = 250
/** A line without an end is shown after this many rounds. */
const stalledRounds = 4
/** A later run reads this many lines of each task at most, to find the positions. */
const resumedTailMin = 10_000
/** A task without a position may be on a node whose clock is behind. */
const clockSkewMs = 60_000
/** The lines on each side of a moment. */
export const momentLines = 200
/** Lines that were written at once have the same time. A moment has all of them, since a link may mean any one. */
const sameTimeLinesMax = 10_000
/** The API cannot read backwards, so ever longer times before a moment are read until they have enough lines. */
const lookBackMs = [2_000, 60_000, 3_600_000, 86_400_000, Infinity]

export const logOperations = {
  /** Reads at the daemon's pace, whatever the page's is. Ends with the container, or with the last of the named tasks. */
  'logs.follow': defineStream('read', followLog),
  'logs.moment': defineCall('read', async (context, query: MomentQuery): Promise<Moment> => {
    const atMs = Date.parse(query.at)
    if (Number.isNaN(atMs)) throw invalid(`${JSON.stringify(query.at)} is not a time: write it as 2026-01-31T23:59:00Z`)
    const at = /^[\d-]{10}T[\d:]{8}\.\d{9}Z$/.test(query.at) ? query.at : rfc3339(atMs)
    for (let step = 0; ; step++) {
      const sinceMs = atMs - (lookBackMs[step] ?? Infinity)
      const moment = await readMoment(context, { ...query, at }, sinceMs)
      if (moment.hasEarlier || sinceMs <= 0) return moment
    }
  }),
}

async function* followLog({ api, clock, signal }: OperationContext, query: FollowQuery): AsyncGenerator<LogBatch> {
  const { source, search, tail, positions, removed = false } = query
  const oldestMs = positions.reduce((least, { time }) => Math.min(least, Date.parse(time)), Infinity)
  const range =
    positions.length === 0
      ? { tail: String(tail) }
      : { tail: String(Math.max(tail, resumedTailMin)), since: rfc3339(oldestMs - clockSkewMs) }
  const chunks = await openChunks(api, source, { ...range, search, follow: true, removed }, signal)
  const joiner = new LineJoiner(search)
  const backlog = new Backlog(positions)
  let hasEnded = false
  const readChunks = async (): Promise<void> => {
    for await (const chunk of chunks) {
      if (typeof chunk === 'string') backlog.addWarning(chunk)
      else {
        const joined = joiner.add(chunk)
        if (joined) backlog.add(joined)
      }
    }
    // After a failure, the next run reads the unfinished lines again.
    for (const joined of joiner.takeStalled(0)) backlog.add(joined)
  }
  // A stream that follows does not say when it has passed the old lines. One that does not follow ends there.
  const awaitPast = async (): Promise<void> => {
    try {
      for await (const _ of await openChunks(api, source, { ...range, search, removed }, signal)) if (hasSent) return
      await delay(clock, stalledRounds * roundMs, signal)
    } catch {
      // The stream that follows reports the same failure.
    }
  }
  const reading = readChunks()
  reading.finally(() => (hasEnded = true)).catch(() => undefined)
  let hasSent = false
  let isPastRead = false
  for (let round = 0, isLast = false; !isLast; round++) {
    await delay(clock, roundMs, signal)
    isLast = hasEnded
    if (!isLast) for (const joined of joiner.takeStalled(stalledRounds)) backlog.add(joined)
    const batch = backlog.take()
    // One batch is sent even if it is empty, so that the page can say that there are no lines.
    if (batch.entries.length + batch.positions.length > 0 || (isPastRead && !hasSent) || isLast) {
      hasSent = true
      yield batch
    } else if (!hasSent && round === stalledRounds) void awaitPast().then(() => (isPastRead = true))
  }
  await reading
}

async function readMoment(context: OperationContext, query: MomentQuery, sinceMs: number): Promise<Moment> {
  const { source, search, at } = query
  const moment: Moment = { before: [], after: [], hasEarlier: false, warnings: [] }
  const joiner = new LineJoiner(search)
  let sameTimeLines = 0
  const addLine = ({ line, isMatch }: JoinedLine): void => {
    if (!isMatch) return
    if (line.time >= at) {
      if (line.time === at && sameTimeLines < sameTimeLinesMax) sameTimeLines++
      if (moment.after.length < sameTimeLines + momentLines) moment.after.push(line)
      else moment.laterAt ??= line.time
    } else if (moment.before.push(line) > momentLines) {
      moment.before.shift()
      moment.hasEarlier = true
    }
  }
  const range = sinceMs > 0 ? { since: rfc3339(sinceMs) } : {}
  const chunks = await openChunks(context.api, source, { ...range, search, removed: true }, context.signal)
  try {
    for await (const chunk of chunks) {
      if (typeof chunk === 'string') moment.warnings.push(chunk)
      else {
        const joined = joiner.add(chunk)
        if (joined) addLine(joined)
      }
      if (moment.laterAt) return moment
    }
  } catch (thrown) {
    // The lines of the other nodes are still worth showing.
    if (kindOf(thrown) !== 'unavailable') throw thrown
    if (moment.warnings.length === 0) moment.warnings.push(messageOf(thrown))
  }
  joiner.takeStalled(0).forEach(addLine)
  return moment
}
