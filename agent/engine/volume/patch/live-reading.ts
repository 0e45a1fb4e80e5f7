import type { BigIntStats } from 'node:fs'
import type { ByteString } from '../../snapshot/paths.js'
import type { Visited } from '../capture/listing.js'
import type { FollowedSource, LiveSource } from './live-source.js'

/** Reads the base of one moment from sources that are in use. See `LiveSource`. */
export interface LiveReading {
  /** Whether kept data has to give way to a patch. If not, a patch that does not fit is a `StaleBaseError`. */
  readonly mayDeleteKept: boolean
  /** Is called first, with the names of all sources of the moment. */
  begin(names: readonly string[]): void
  /** Hands over the watch of a source that needs no new base, because an earlier moment serves as one. */
  takeFollowed?(name: string): FollowedSource | undefined
  /** Gets each entry that the first pass finds in a source. */
  onFound(name: string, path: ByteString, visited: Visited): void
  /** Gets each regular file that a later pass finds. `isWritten` says that the kernel has named blocks of it. */
  onChanged(name: string, path: ByteString, stat: BigIntStats, isWritten: boolean): void
  /** Is called after the first passes, unless all sources are copied. */
  read(sources: readonly LiveSource[], call: ReadingCall): Promise<void>
}

export interface ReadingCall {
  /** All sources that the moment will have. */
  names: readonly string[]
  /** How much the patches can take. */
  roomBytes: number
  /** Freezes the writers of these sources for an instant, and syncs. False if they could not be frozen. See `ChangeTracker`. */
  settleWrites(sources: readonly LiveSource[]): Promise<boolean>
  signal: AbortSignal
}
