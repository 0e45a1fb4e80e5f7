import type { EncryptionKey } from '#model/networks/network-table.js'

/**
 * Moves traffic from old keys to new ones without losing a packet. Each key of a node has its own interface and
 * address, and both exist while a node changes its key. A sender uses one of them, and the receiver accepts both. Each
 * end switches after a handshake with the new key, because the other end must then have it too.
 */

/** Another node, from the managers' data. */
export interface EncryptedNode {
  nodeId: string
  /** Where it receives packets of the data path. */
  address: string
  /** Oldest first. */
  keys: readonly EncryptionKey[]
}

/** The paths to other nodes. */
export interface Paths {
  /** The key that packets to a node are sent to. */
  keys: ReadonlyMap<string, string>
  /** The tunnel, by its own public key, for packets to each key. */
  tunnels: ReadonlyMap<string, string>
}

/** The time of a tunnel's last handshake with a peer's key, in seconds since the Unix epoch. 0 for none. */
export type Handshakes = (tunnel: string, peerKey: string) => number

/**
 * Chooses the paths from the public keys of this node's tunnels, oldest first. A working path stays until a newer one
 * is known to work.
 */
export function choosePaths(
  tunnels: readonly string[],
  nodes: readonly EncryptedNode[],
  handshakes: Handshakes,
  before: Paths,
): Paths {
  const keys = new Map<string, string>()
  const tunnelByKey = new Map<string, string>()
  for (const { nodeId, keys: offered } of nodes) {
    for (const { publicKey } of offered) {
      const tunnel =
        tunnels.findLast((one) => handshakes(one, publicKey) > 0) ??
        keepIfAmong(before.tunnels.get(publicKey), tunnels) ??
        tunnels[0]
      if (tunnel !== undefined) tunnelByKey.set(publicKey, tunnel)
    }
    const names = offered.map(({ publicKey }) => publicKey)
    // A newer tunnel counts more than a newer key: the older tunnel may be withdrawn, and the node then soon refuses it.
    const key =
      tunnels.flatMap((tunnel) => names.filter((one) => handshakes(tunnel, one) > 0)).at(-1) ??
      keepIfAmong(before.keys.get(nodeId), names) ??
      names[0]
    if (key !== undefined && tunnelByKey.has(key)) keys.set(nodeId, key)
  }
  return { keys, tunnels: tunnelByKey }
}

/** Whether some path is not the newest yet. */
export function isUnderWay(tunnels: readonly string[], nodes: readonly EncryptedNode[], paths: Paths): boolean {
  return nodes.some(
    ({ nodeId, keys }) =>
      paths.keys.get(nodeId) !== keys.at(-1)?.publicKey ||
      keys.some(({ publicKey }) => paths.tunnels.get(publicKey) !== tunnels.at(-1)),
  )
}

/** The keys of the nodes whose packets have no other path while they wait for a handshake. */
export function findUrgentKeys(
  tunnels: readonly string[],
  nodes: readonly EncryptedNode[],
  handshakes: Handshakes,
): Set<string> {
  const hasOtherPath = ({ keys }: EncryptedNode): boolean =>
    (tunnels.length > 1 || keys.length > 1) &&
    keys.some(({ publicKey }) => tunnels.some((tunnel) => handshakes(tunnel, publicKey) > 0))
  return new Set(nodes.flatMap((node) => (hasOtherPath(node) ? [] : node.keys.map(({ publicKey }) => publicKey))))
}

/** WireGuard ends a session after 180 seconds without a handshake. */
const sessionSeconds = 185

/**
 * Nodes with a handshake on the old tunnel whose same key has none on the new one yet: without the old tunnel, packets
 * to that key would be lost.
 */
export function findDependents(
  old: string,
  current: string,
  nodes: readonly EncryptedNode[],
  handshakes: Handshakes,
  nowMs: number,
): string[] {
  const depends = (key: string): boolean =>
    handshakes(old, key) * 1000 > nowMs - sessionSeconds * 1000 && handshakes(current, key) === 0
  return nodes.filter(({ keys }) => keys.some(({ publicKey }) => depends(publicKey))).map(({ nodeId }) => nodeId)
}

/** The progress of a key change. */
export interface Rotation {
  /** When the newest key was created. All times are monotonic. */
  createdAtMs: number
  /** Whether an older key exists beside the newest. */
  overlap: boolean
  /** Whether the managers have sent exactly the announced keys to every node. */
  announced: boolean
  /** Whether no node needs the older key. */
  independent: boolean
  /** Since when the two above have been true. Undefined while they are not. */
  settledAtMs: number | undefined
  /** Whether the older key is no longer announced. */
  withdrawn: boolean
}

export interface RotationTimes {
  /** How long a key is used. */
  periodMs: number
  /** How long nodes that learn a change late have to follow. */
  graceMs: number
}

export type RotationStep =
  /** Create a new key and announce it beside the current one. */
  | { step: 'begin' }
  /** Stop announcing the older key. */
  | { step: 'withdraw' }
  /** Remove the older key and its interface. */
  | { step: 'finish' }
  | { step: 'wait'; forMs: number }

const rotationCheckPeriodMs = 500

/** The next step of a key change. */
export function nextStep(rotation: Rotation, { periodMs, graceMs }: RotationTimes, nowMs: number): RotationStep {
  const { createdAtMs, overlap, announced, independent, settledAtMs, withdrawn } = rotation
  if (!overlap) {
    const leftMs = createdAtMs + periodMs - nowMs
    return leftMs <= 0 ? { step: 'begin' } : { step: 'wait', forMs: leftMs }
  }
  if (!announced || !(independent || withdrawn) || settledAtMs === undefined)
    return { step: 'wait', forMs: rotationCheckPeriodMs }
  const leftMs = settledAtMs + graceMs - nowMs
  if (leftMs > 0) return { step: 'wait', forMs: Math.min(leftMs, rotationCheckPeriodMs) }
  return { step: withdrawn ? 'finish' : 'withdraw' }
}

function keepIfAmong(one: string | undefined, among: readonly string[]): string | undefined {
  return one !== undefined && among.includes(one) ? one : undefined
}
