import type { Clock } from '#base/clock.js'
import { defaults } from '#model/defaults.js'
import type { WeightedPeer } from '#wire/dispatcher-service.js'
import { ConnectionPool } from '#wire/grpc-client.js'
import { healthService } from '#wire/health-service.js'
import { clientOf } from '#wire/transport.js'
import type { SwarmJoinOptions } from '#api/swarm/backend.js'
import { joinAddress, splitAddress } from './addresses.js'
import { managerAt } from './manager-at.js'
import type { SwarmState } from './state-file.js'
import type { SwarmMembership } from './swarm-membership.js'

const answerMs = 5_000

/**
 * The state of a member that `swarm join` tells what it cannot find out: where the managers are, or its own public
 * address. It keeps its certificate, and so its id, role and tasks. Undefined if the command has nothing new for it, or
 * names no manager of its swarm. `choose` returns the addresses for the command's options.
 */
export async function stateAfterJoiningAgain(
  { state, session, identity }: Pick<SwarmMembership, 'state' | 'session' | 'identity'>,
  options: SwarmJoinOptions,
  choose: (advertiseAddr: string) => SwarmState,
  clock: Clock,
): Promise<SwarmState | undefined> {
  const namesAddress = options.advertiseAddr !== '' || options.dataPathAddr !== ''
  const chosen = namesAddress ? choose(options.advertiseAddr || state.advertiseAddress) : state
  const isReaddressed =
    chosen.advertiseAddress !== state.advertiseAddress ||
    (options.dataPathAddr !== '' && dataPathOf(chosen) !== dataPathOf(state))
  if (session.state.connected && !isReaddressed) return undefined
  // The member's own connections may be from an address that it no longer has.
  using connections = new ConnectionPool(identity, clock)
  const managers: WeightedPeer[] = []
  for (const text of options.remoteAddrs) {
    const { host, port } = splitAddress(text, defaults.remoteApiPort)
    const address = joinAddress(host, port)
    const nodeId = await managerAt(address, identity.current(), clock)
    // Managers refuse the calls of a node that was removed.
    const check = () => clientOf(healthService, connections.to(address)).check({ service: '' }, { timeoutMs: answerMs })
    if (nodeId !== undefined && (await check().catch(() => undefined))) managers.push({ nodeId, address, weight: 1 })
  }
  return managers.length === 0 ? undefined : { ...(isReaddressed ? chosen : state), managers }
}

const dataPathOf = (state: SwarmState): string => `${state.dataPathAddress} ${state.publicDataPathAddress ?? ''}`
