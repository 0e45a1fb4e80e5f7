import type { Clock } from '#base/clock.js'
import { defaults } from '#model/defaults.js'
import { parseJoinToken } from '#pki/join-token.js'
import { rootDigest, splitPem } from '#pki/root-ca.js'
import type { WeightedPeer } from '#wire/services/dispatcher-service.js'
import { ConnectionPool } from '#wire/grpc/grpc-client.js'
import { healthService } from '#wire/services/health-service.js'
import { clientOf } from '#wire/transport.js'
import type { SwarmJoinOptions } from '#api/swarm/backend.js'
import { joinAddress, splitAddress } from './addresses.js'
import { managerAt } from './manager-at.js'
import type { SwarmState } from './state-file.js'
import type { SwarmMembership } from './swarm-membership.js'

const answerTimeoutMs = 5_000

/**
 * The state of a member that `swarm join` tells what it cannot find out: where the managers are, or its own public
 * address. It keeps its certificate, and so its id, role and tasks. Undefined if the command has nothing new for it, or
 * names no manager of its swarm. `choose` returns the addresses for the command's options.
 *
 * Programs repeat the command with a token and count on its failure, as in Docker. So with a token it changes only a
 * member that has lost its managers, and only if the token is of its swarm.
 */
export async function stateAfterJoiningAgain(
  { state, session, identity }: Pick<SwarmMembership, 'state' | 'session' | 'identity'>,
  options: SwarmJoinOptions,
  choose: (advertiseAddr: string) => SwarmState,
  clock: Clock,
): Promise<SwarmState | undefined> {
  const hasToken = options.joinToken !== ''
  if (hasToken && !isTokenOf(identity.current().rootsPem, options.joinToken)) return undefined
  const hasManager = await session.isAnswered(answerTimeoutMs)
  if (hasToken && hasManager) return undefined
  const namesAddress = options.advertiseAddr !== '' || options.dataPathAddr !== ''
  const chosen = namesAddress ? choose(options.advertiseAddr || state.advertiseAddress) : state
  const isReaddressed =
    chosen.advertiseAddress !== state.advertiseAddress ||
    (options.dataPathAddr !== '' && dataPathOf(chosen) !== dataPathOf(state))
  if (hasManager && !isReaddressed) return undefined
  // The member's own connections may be from an address that it no longer has.
  using connections = new ConnectionPool(identity, clock)
  const managers: WeightedPeer[] = []
  for (const text of options.remoteAddrs) {
    const { host, port } = splitAddress(text, defaults.remoteApiPort)
    const address = joinAddress(host, port)
    const nodeId = await managerAt(address, identity.current(), clock)
    // Managers refuse the calls of a node that was removed.
    const check = () =>
      clientOf(healthService, connections.to(address)).check({ service: '' }, { timeoutMs: answerTimeoutMs })
    // Without a valid certificate, every call is refused until the node has returned.
    if (nodeId !== undefined && (!identity.isValid || (await check().catch(() => undefined))))
      managers.push({ nodeId, address, weight: 1 })
  }
  // Until its first session, a node knows only the addresses of the managers.
  const isKnown = ({ nodeId, address }: WeightedPeer): boolean =>
    state.managers.some((known) => known.address === address && [nodeId, ''].includes(known.nodeId))
  if (managers.length === 0 || (!isReaddressed && managers.every(isKnown))) return undefined
  return { ...(isReaddressed ? chosen : state), managers }
}

function isTokenOf(rootsPem: string, token: string): boolean {
  try {
    return splitPem(rootsPem).map(rootDigest).includes(parseJoinToken(token).rootDigest)
  } catch {
    return false
  }
}

const dataPathOf = (state: SwarmState): string => `${state.dataPathAddress} ${state.publicDataPathAddress ?? ''}`
