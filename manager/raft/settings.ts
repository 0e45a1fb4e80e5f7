import type { ClusterSpec } from '#model/cluster.js'
import { defaultClusterSpec } from '#model/defaults.js'

/**
 * A cluster's settings for its Raft group. Members read them from the replicated state each time that they need them.
 */
export interface RaftSettings {
  /** Ticks between a leader's heartbeats. */
  readonly heartbeatTicks: number
  /** A follower without a leader campaigns after this many ticks, plus up to as many again at random. */
  readonly electionTicks: number
  /** A snapshot is taken after this many entries. */
  readonly entriesPerSnapshot: number
  /** Snapshots to keep besides the newest. One is always kept, in case the newest is damaged. */
  readonly olderSnapshots: number
  /** Entries to keep after a snapshot, so that followers that lag a little need no snapshot. */
  readonly entriesBehindSnapshot: number
}

export const raftSettingsOf = ({ raft }: ClusterSpec): RaftSettings => ({
  heartbeatTicks: raft.heartbeatTick,
  electionTicks: raft.electionTick,
  entriesPerSnapshot: raft.snapshotInterval,
  olderSnapshots: raft.keepOldSnapshots,
  entriesBehindSnapshot: raft.logEntriesForSlowFollowers,
})

/** Five seconds. */
const largeElectionTicksMax = 55
/** 18 seconds, reached at a million tasks. Managers of that size have stalled for 8 s on an overloaded host. */
const manyTasksElectionTicksMax = 200

/**
 * The settings with a longer election timeout for a large swarm: a tick for every 50 nodes or 5,000 tasks. Its managers
 * pause longer to collect garbage, and a needless election makes all nodes start their sessions again.
 */
export function forSwarmOf({ nodes, tasks }: { nodes: number; tasks: number }, settings: RaftSettings): RaftSettings {
  const taskTicks = Math.min(manyTasksElectionTicksMax, tasks / 5_000)
  const electionTicks = Math.floor(Math.max(taskTicks, Math.min(largeElectionTicksMax, nodes / 50 + taskTicks)))
  return electionTicks > settings.electionTicks ? { ...settings, electionTicks } : settings
}

export const raftSettingsDefault: RaftSettings = raftSettingsOf(defaultClusterSpec())

/** With the default election timeout of ten ticks, a dead leader is replaced in less than 2 s. */
export const tickMsDefault = 90

/** A leader without other members sends no heartbeats, so it wakes only this often. */
export const loneLeaderPeriodMs = 2_000
