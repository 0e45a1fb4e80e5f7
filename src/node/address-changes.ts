import { isIP } from 'node:net'
import { defaults } from '#model/defaults.js'
import { interfaceWith, joinAddress, outsideAddresses, splitAddress, type Interfaces } from './addresses.js'
import type { ChosenState, FollowedAddress, SwarmState } from './state-file.js'

/** An address that a node has in its swarm, while its host lacks it. */
export interface MissingAddress {
  address: string
  /** The interface that had it. Empty if unknown. */
  device: string
  /** Whether the node advertises it or listens on it. Otherwise only overlay networks use it. */
  isForManagement: boolean
}

const hostOf = (address: string): string => splitAddress(address, defaults.remoteApiPort).host

/** The host's own addresses among the addresses of a node, with what is needed to recognise their successors. */
export function addressesToFollow(state: ChosenState, interfaces: Interfaces): FollowedAddress[] {
  const advertised = hostOf(state.advertiseAddress)
  const own = new Set([state.dataPathAddress, hostOf(state.listenAddress)])
  // Otherwise a router translates it.
  if (interfaceWith(advertised, interfaces) !== undefined) own.add(advertised)
  return [...own]
    .filter((address) => address !== '0.0.0.0' && address !== '::')
    .map((address) => {
      const device = interfaceWith(address, interfaces) ?? ''
      // An interface of the other family shows that this one is not the host's only way out, and may be a VPN.
      const elsewhere = outsideAddresses(interfaces).filter(
        (one) => one.name !== device && isIP(one.address) !== isIP(address),
      )
      const all = device === '' ? [] : [...candidates(address, interfaces), ...elsewhere].map((one) => one.address)
      return { current: address, first: address, device, others: all.filter((one) => one !== address) }
    })
}

/** The state with the addresses that the host has now. Undefined if none has changed. */
export function withChangedAddresses(
  state: SwarmState,
  nodeId: string,
  interfaces: Interfaces,
): SwarmState | undefined {
  const before = state.followed
  const changes = new Map(before.map((one) => [one.current, successorOf(one, interfaces)]))
  if ([...changes].every(([old, next]) => old === next)) return undefined
  const now = (address: string): string => changes.get(address) ?? address
  const withPort = (address: string): string => {
    const { host, port } = splitAddress(address, defaults.remoteApiPort)
    return joinAddress(now(host), port)
  }
  const advertiseAddress = withPort(state.advertiseAddress)
  return {
    ...state,
    listenAddress: withPort(state.listenAddress),
    advertiseAddress,
    dataPathAddress: now(state.dataPathAddress),
    followed: before.map((one) =>
      now(one.current) === one.current ? one : { ...one, current: now(one.current), moved: true },
    ),
    managers: state.managers.map((one) => (one.nodeId === nodeId ? { ...one, address: advertiseAddress } : one)),
  }
}

export function listMissingAddresses(state: SwarmState, interfaces: Interfaces): MissingAddress[] {
  const forManagement = [state.advertiseAddress, state.listenAddress].map(hostOf)
  return state.followed
    .filter(({ current }) => interfaceWith(current, interfaces) === undefined)
    .map(({ current, device }) => ({ address: current, device, isForManagement: forManagement.includes(current) }))
}

/**
 * Whether this very daemon has had the address, which may have a port. It then goes on working without it. A daemon with
 * a backup of another's state does not, because the other may be running the same tasks.
 */
export function hasHadAddress(state: SwarmState, engineId: string, address: string): boolean {
  const isSeen = ({ current, device }: FollowedAddress): boolean => current === hostOf(address) && device !== ''
  return state.engineId === engineId && state.followed.some(isSeen)
}

/** Whether a manager listens at the advertised address and port itself, so that nothing has to translate them. */
export function listensAsAdvertised({ advertiseAddress, listenAddress, followed }: SwarmState): boolean {
  const advertised = splitAddress(advertiseAddress, defaults.remoteApiPort)
  const listened = splitAddress(listenAddress, defaults.remoteApiPort)
  const anyAddress = isIP(advertised.host) === 4 ? ['0.0.0.0', '::'] : ['::']
  return (
    listened.port === advertised.port &&
    [advertised.host, ...anyAddress].includes(listened.host) &&
    followed.some(({ current }) => current === advertised.host)
  )
}

/** Whether the node has taken its advertised address by itself, in place of another. */
export function hasMoved({ advertiseAddress, followed }: SwarmState): boolean {
  const host = hostOf(advertiseAddress)
  return followed.some(({ current, moved }) => current === host && moved)
}

/**
 * The first address whenever the host has it, else the one that has replaced it on its interface. A host's other
 * addresses are never taken: while a VPN is down, the swarm must not move to the public interface.
 */
function successorOf({ current, first, device, others }: FollowedAddress, interfaces: Interfaces): string {
  if (interfaceWith(first, interfaces) !== undefined) return first
  const fresh = candidates(first, interfaces).filter(({ address }) => !others.includes(address))
  const only = (found: typeof fresh): string | undefined => (found.length === 1 ? found[0]?.address : undefined)
  // A host with a single address may have another name for its interface after a move.
  return only(fresh.filter(({ name }) => name === device)) ?? (others.length === 0 ? only(fresh) : undefined) ?? current
}

/** The host's addresses of the same family, without those that it gives itself when DHCP fails (RFC 3927). */
function candidates(like: string, interfaces: Interfaces): { name: string; address: string }[] {
  return outsideAddresses(interfaces).filter(
    ({ address }) => isIP(address) === isIP(like) && !address.startsWith('169.254.'),
  )
}
