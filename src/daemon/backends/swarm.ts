import { lockoutText } from '#agent/identity/lockout.js'
import type { SwarmBackend } from '#api/swarm/backend.js'
import { encodeClusterInfo } from '#api/swarm/encode.js'
import { managerNeeded } from '#api/swarm/manager-needed.js'
import { must } from '#base/assert.js'
import type { Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { planDrainedTasks } from '#manager/data/moves/drained-tasks.js'
import { describeDataBeside, findLeftData } from '#manager/data/moves/left-data.js'
import { describeNodeMembers, warnOfMove } from '#manager/data/moves/member-warnings.js'
import { checkDrainMoves } from '#manager/data/moves/node-checks.js'
import type { Manager } from '#manager/manager.js'
import { managerUnlockKey, parseUnlockKey, printUnlockKey } from '#manager/trust/keys/unlock-key.js'
import { defaults } from '#model/defaults.js'
import type { SwarmInfo } from '#model/engine-api/swarm.js'
import { nodeName } from '#model/node.js'
import { releaseMinOf } from '#model/release.js'
import { splitAddress } from '#node/addresses.js'
import type { SwarmNode } from '#node/swarm-node.js'
import { explainOlderManagers } from '#manager/store/releases.js'
import { watchSwarm } from './swarm-watch.js'

/** This host's part in a swarm, for the API. */
export function swarmBackend(node: SwarmNode, needs: SwarmBackend['needs'], clock: Clock): SwarmBackend {
  const requireManager = (): Manager => {
    // This throws the reason if the node is no manager.
    node.control()
    return must(node.membership?.manager, 'a node with the control API has a manager')
  }
  return {
    needs,
    init: (options) => node.init(options),
    join: (options) => node.join(options),
    leave: (force) => node.leave(force),
    unlock: async (key) => node.unlock(parseUnlockKey(key)),
    unlockKey: async () => {
      const cluster = await node.control().getCluster()
      const key = managerUnlockKey(cluster)
      return key ? printUnlockKey(key) : ''
    },
    readmit: (options) => node.readmit(options),
    localInfo: () => localInfo(node),
    explainOlderManagers() {
      const manager = node.locked ? undefined : node.membership?.manager
      return manager && explainOlderManagers(manager.store.view())
    },
    info: () => swarmInfo(node),
    control: () => node.control(),
    usage: async (query) => requireManager().usage.describe(query),
    usageWeek: async (query) => requireManager().usage.describeWeek(query),
    planDrainedTasks: (nodeId) => planDrainedTasks(requireManager().store.view(), nodeId),
    checkDrainMoves: (moves, signal) =>
      checkDrainMoves({ askNode: node.control().askNode, clock }, requireManager().store.view(), moves, signal),
    describeNodeMembers: (nodeId) => describeNodeMembers(requireManager().store.view(), nodeId),
    warnOfMove: (move) => warnOfMove(requireManager().store.view(), move),
    findLeftData: (nodeId) =>
      findLeftData({ store: requireManager().store, askNode: node.control().askNode, clock }, nodeId),
    describeDataBeside: (nodeId, volumes) => describeDataBeside(requireManager().store.view(), nodeId, volumes),
    watch(signal) {
      const manager = requireManager()
      const hasLeader = (): boolean => {
        if (requireManager() !== manager) throw unavailable('the manager was restarted')
        return manager.hasLeader
      }
      const confirmRead = (): Promise<void> => manager.raft.confirmRead()
      return watchSwarm({ store: manager.store, hasLeader, confirmRead, clock }, signal)
    },
  }
}

/** Everything that does not need the store. */
function localInfo(node: SwarmNode): SwarmInfo {
  const { membership, locked, portsBesideDocker } = node
  if (locked) {
    const NodeAddr = splitAddress(locked.advertiseAddress, defaults.remoteApiPort).host
    return {
      NodeID: '',
      NodeAddr,
      LocalNodeState: 'locked',
      ControlAvailable: false,
      Error: managerNeeded.locked().message,
      RemoteManagers: null,
    }
  }
  if (!membership) {
    return node.error === ''
      ? {
          NodeID: '',
          NodeAddr: '',
          LocalNodeState: 'inactive',
          ControlAvailable: false,
          Error: '',
          RemoteManagers: null,
        }
      : {
          NodeID: '',
          NodeAddr: '',
          LocalNodeState: 'error',
          ControlAvailable: false,
          Error: node.error,
          RemoteManagers: null,
        }
  }
  const { identity, state, managers, manager, managerFailure, session } = membership
  const connection = session.state
  const isActive = session.isActive || manager !== undefined
  const { lockout } = membership.wayBack
  return {
    NodeID: identity.nodeId,
    NodeAddr: splitAddress(state.advertiseAddress, defaults.remoteApiPort).host,
    LocalNodeState: isActive ? 'active' : 'pending',
    ControlAvailable: manager !== undefined,
    Error: managerFailure !== '' || isActive || connection.connected ? managerFailure : connection.error,
    RemoteManagers: managers.known.map(({ nodeId, address }) => ({ NodeID: nodeId, Addr: address })),
    ...(lockout &&
      !connection.connected && {
        LocalNodeState: lockout.needsAdmin ? 'error' : 'pending',
        Error: lockoutText(lockout),
      }),
    ...(portsBesideDocker && { Skep: { Ports: portsBesideDocker } }),
  }
}

async function swarmInfo(node: SwarmNode): Promise<SwarmInfo> {
  await node.waitUntilSettled()
  const info = localInfo(node)
  const manager = node.locked ? undefined : node.membership?.manager
  if (!manager) return info
  const view = manager.store.view()
  const cluster = view.list('cluster')[0]
  const nodes = view.list('node')
  info.Nodes = nodes.length
  info.Managers = nodes.filter((one) => one.spec.role === 'manager').length
  if (cluster) {
    info.Cluster = encodeClusterInfo(cluster)
    info.Skep = { ...info.Skep, OldestRelease: { Release: releaseMinOf(cluster) } }
  }
  const others = manager.raft.members().flatMap(({ nodeId, address }) => {
    const other = view.get('node', nodeId)
    return nodeId === info.NodeID ? [] : { NodeID: nodeId, Hostname: other ? nodeName(other) : nodeId, Addr: address }
  })
  if (others.length > 0) info.Skep = { ...info.Skep, OtherManagers: others }
  return info
}
