import { delay, type Clock } from '#base/clock.js'
import { kindOf, unavailable } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { CollectionPace } from '#sys/collection-pace.js'
import { freeYoungGeneration } from '#sys/young-generation.js'
import type { IdentitySource } from '#wire/grpc/tls-identity.js'
import { raftService } from '#wire/services/raft-service.js'
import { clientOf } from '#wire/transport.js'
import type { Connections } from './manager-network.js'
import { isAbsentManager } from './role-manager.js'
import { RaftNode } from '../raft/node.js'
import type { RaftNodeOptions } from '../raft/node-types.js'
import { forSwarmOf, raftSettingsDefault, raftSettingsOf } from '../raft/settings.js'
import { grpcDialer } from '../raft/transport/grpc-dialer.js'
import type { JoinResult } from '../raft/transport/service.js'
import type { ReleasedAddress } from '../store/change.js'
import type { MemoryStore } from '../store/memory-store.js'
import type { FoundedCluster } from '../trust/ca/found-cluster.js'
import type { DiskSeal } from '../trust/keys/disk-seal.js'

/** How a manager starts if its directory is empty. */
export type ManagerStart =
  | { kind: 'found'; founded: FoundedCluster }
  /** Asks one of these managers to let this one join the Raft group. */
  | { kind: 'join'; managers: readonly string[] }

export interface OpenRaftOptions {
  /** The directory of the Raft log and its snapshots. */
  dir: string
  identity: IdentitySource
  /** host:port at which the other members reach this one. */
  advertiseAddress: string
  start?: ManagerStart
  forceNewCluster?: boolean
  /** Without it, log and snapshots are not encrypted. */
  seal?: DiskSeal
  /** The machine's own disk, unless a test passes another. */
  storage?: Pick<RaftNodeOptions, 'disk' | 'segmentBytes'>
  /** Applies the committed entries. */
  store: MemoryStore
  /** Kept in snapshots, for a manager that starts with one and leads soon. */
  released: { resting(): readonly ReleasedAddress[] }
  connections: Pick<Connections, 'to' | 'forget'>
  clock: Clock
  rng: Rng
  log: Logger
}

/** The pause between attempts to join while no manager answers. */
const joinRetryMs = 500
const joinTriesMax = 60
/** With this many tasks and nodes, a manager's speed matters more than some tens of megabytes. */
const largeSwarmObjects = 2_000
/** An entry of this size has the steps of some dozen tasks. */
const manyStepsBytes = 4_096

/**
 * Opens the log on disk. Without one, creates the group or joins an existing one. Throws `unavailable` if no manager
 * lets it join, and what `RaftNode.open` throws for a damaged log.
 */
export async function openRaft(options: OpenRaftOptions, signal: AbortSignal): Promise<RaftNode> {
  const pace = new CollectionPace(options.clock)
  const node = await openOrJoin(options, raftNodeOptions(options, pace), signal)
  void node.stopped.then(() => pace[Symbol.dispose]())
  return node
}

async function openOrJoin(options: OpenRaftOptions, raft: RaftNodeOptions, signal: AbortSignal): Promise<RaftNode> {
  const { start } = options
  if (start?.kind === 'found') return RaftNode.open({ ...raft, start: { kind: 'bootstrap' } })
  try {
    return await RaftNode.open(raft)
  } catch (thrown) {
    // Joining twice would create a second member for this node, so only a manager without a log joins.
    if (kindOf(thrown) !== 'invalid' || start === undefined) throw thrown
    return RaftNode.open({ ...raft, start: { kind: 'join', joined: await askToJoin(start.managers, options, signal) } })
  }
}

function raftNodeOptions(options: OpenRaftOptions, pace: CollectionPace): RaftNodeOptions {
  const { store, connections, clock, rng } = options
  let isLarge = false
  return {
    ...options.storage,
    dir: options.dir,
    nodeId: options.identity.current().nodeId,
    address: options.advertiseAddress,
    clock,
    rng,
    log: options.log.child({ part: 'raft' }),
    dialer: (member) =>
      grpcDialer(
        member,
        (address) => connections.to(address),
        (address) => connections.forget(address),
      ),
    stateMachine: {
      apply: (index, _term, data) => {
        if (isLarge && data.length >= manyStepsBytes) pace.allowGrowth()
        else pace.keeps(data)
        store.apply(index, data)
        if (isLarge || store.view().count('task') + store.view().count('node') < largeSwarmObjects) return
        isLarge = true
        freeYoungGeneration()
      },
      snapshot: () => store.snapshot(options.released.resting()),
      restore: (index, chunks) => store.restore(index, chunks),
    },
    settings: () => {
      const view = store.view()
      const [cluster] = view.list('cluster')
      const size = { nodes: view.count('node'), tasks: view.count('task') }
      return cluster ? forSwarmOf(size, raftSettingsOf(cluster.spec)) : raftSettingsDefault
    },
    isAbsent: (nodeId) => isAbsentManager(store.view().get('node', nodeId)),
    ...(options.forceNewCluster && { forceNewCluster: true }),
    ...(options.seal && { dataKeys: options.seal.keys }),
  }
}

async function askToJoin(
  managers: readonly string[],
  { identity, advertiseAddress, connections, clock, log }: OpenRaftOptions,
  signal: AbortSignal,
): Promise<JoinResult> {
  const request = { nodeId: identity.current().nodeId, address: advertiseAddress }
  for (let tries = 0; ; tries++) {
    const address = managers[tries % managers.length]
    if (address === undefined) throw unavailable('cannot join: no other manager is known')
    try {
      return await clientOf(raftService, connections.to(address)).join(request, { signal })
    } catch (thrown) {
      signal.throwIfAborted()
      if (tries + 1 >= joinTriesMax || (kindOf(thrown) !== 'unavailable' && kindOf(thrown) !== 'deadline')) throw thrown
      log.info("cannot join the managers' group yet", { err: thrown, manager: address })
      await delay(clock, joinRetryMs, signal)
    }
  }
}
