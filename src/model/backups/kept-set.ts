import type { SavedSource } from './stack-backup.js'

/**
 * A `snapshot` is a copy. The other two are the data itself, which a rollback has `replaced` or a user has `removed`, so a
 * node that needs room deletes them last.
 */
export type KeptKind = 'snapshot' | 'replaced' | 'removed'

/** Data of one moment that a node keeps for a while, hidden from Docker's clients. It is there as a whole or not at all. */
export interface KeptSet {
  /** Has up to 128 letters, digits, `-` and `_`. */
  id: string
  stack: string
  kind: KeptKind
  /** Both times are by the node's clock. */
  timeMs: number
  expiresAtMs: number
  /** `diskBytes` is the room of a copy, if that is less than `bytes`, as with sparse files. */
  sources: (SavedSource & { diskBytes?: number | undefined })[]
}

/** Names a set that a node is to make. The lifetime is a duration, because the node's clock may differ from the leader's. */
export interface KeepAs {
  keptId: string
  stack: string
  keepForMs: number
}

export const heldInVolume = (name: string): string => `volume:${name}`
export const heldAtPath = (path: string): string => `path:${path}`
export const heldInLayer = (containerId: string): string => `layer:${containerId}`
export const heldInStandby = (standbyId: string, roundId: string): string => `standby:${standbyId}/${roundId}`

const holderKinds = ['volume', 'path', 'layer', 'standby'] as const

/**
 * Data that is no set is held in a volume, such as an old copy, at a path of the node, in the layer of an ended container, or
 * in one round of a standby copy. Anything else is a set's id.
 */
export function parseHeld(heldAs: string): { kind: 'set' | (typeof holderKinds)[number]; name: string } {
  const kind = holderKinds.find((one) => heldAs.startsWith(`${one}:`))
  return kind ? { kind, name: heldAs.slice(kind.length + 1) } : { kind: 'set', name: heldAs }
}

/** Undefined unless `heldInStandby` has made the text. */
export function parseHeldStandby(heldAs = ''): { standbyId: string; roundId: string } | undefined {
  const { kind, name } = parseHeld(heldAs)
  const [standbyId = '', roundId = ''] = name.split('/')
  return kind === 'standby' ? { standbyId, roundId } : undefined
}

/** A set as `GET /system/df` lists it. */
export interface KeptDataUsage {
  Stack: string
  Kind: KeptKind
  /** The names of its volumes, and the paths of its directories. */
  Names: string[]
  /** Of a removed anonymous volume: the container that had it, and its path in there, as `CONTAINER:PATH`. */
  Origin?: string
  /** The size of its files, which may share their blocks with the live data. Blocks that an earlier set has do not count. */
  Size: number
  InUse: boolean
  ExpiresAt: string
}
