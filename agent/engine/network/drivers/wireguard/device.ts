/** The configuration of a WireGuard interface, of the kernel or of a program. */
export interface DeviceSettings {
  privateKey: string
  /** UDP port on all of the host's addresses. 0 is any free port. */
  port: number
}

/** A remote node, by its public key. */
export interface Peer {
  publicKey: string
  /** Where to send packets until the peer is heard from another address. */
  address: string
  port: number
  /**
   * The peer's only address in the tunnel: `fd00::1/128`. Packets to it go to the peer, and packets from the peer must
   * have it.
   */
  allowedIp: string
  /** Whether the peer should start the handshake. */
  quiet?: boolean
}

/** A peer in the interface's current state. */
export interface PeerState {
  publicKey: string
  endpoint: { address: string; port: number } | undefined
  /** `fd00::1/128` */
  allowedIps: readonly string[]
  keepaliveSeconds: number
  /** Seconds since the Unix epoch. 0 if there was none yet. */
  lastHandshakeSeconds: number
  receivedBytes: number
}

/** The current state of an interface. */
export interface DeviceState {
  /** Empty before it is set. */
  publicKey: string
  port: number
  peers: readonly PeerState[]
}

/** A change of an interface. Missing values stay. */
export interface DeviceChange {
  settings?: DeviceSettings
  /** Public keys of peers to remove, before others are added. */
  removed?: readonly string[]
  /** Peers that are new, or whose endpoint or address changed. */
  set?: readonly Peer[]
}

/** A WireGuard interface whose state can be read and changed. */
export interface TunnelDevice {
  read(): Promise<DeviceState>
  /** Rejects with the reason if the change was not applied completely. */
  configure(change: DeviceChange): Promise<void>
  /** Closes sockets. The interface stays. */
  close(): void
}

/**
 * How often peers get a keepalive packet, as WireGuard's authors recommend. It keeps paths through firewalls open, and
 * the first packet of a flow finds a session.
 */
export const keepaliveSeconds = 25

/**
 * The change from an interface's current peers to the wanted ones. Unchanged peers are not touched, so that their
 * sessions continue. With `keepStale`, none is removed.
 */
export function peerChanges(state: DeviceState, wanted: readonly Peer[], keepStale: boolean): DeviceChange {
  const present = new Map(state.peers.map((peer) => [peer.publicKey, peer]))
  const names = new Set(wanted.map(({ publicKey }) => publicKey))
  const foreign = wanted.filter(({ publicKey, allowedIp }) =>
    present.get(publicKey)?.allowedIps.some((one) => one !== allowedIp),
  )
  const removed = [
    ...(keepStale ? [] : [...present.keys()].filter((publicKey) => !names.has(publicKey))),
    ...foreign.map(({ publicKey }) => publicKey),
  ]
  const set = wanted.filter(({ publicKey, address, port }) => {
    const is = present.get(publicKey)
    const same =
      is?.endpoint?.port === port &&
      is.endpoint.address === address &&
      is.allowedIps.length === 1 &&
      is.keepaliveSeconds === keepaliveSeconds
    return !same || removed.includes(publicKey)
  })
  return { ...(removed.length > 0 && { removed }), ...(set.length > 0 && { set }) }
}

export function isEmpty({ settings, removed, set }: DeviceChange): boolean {
  return settings === undefined && (removed?.length ?? 0) === 0 && (set?.length ?? 0) === 0
}
