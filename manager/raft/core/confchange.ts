import { assert } from '#base/assert.js'
import type { ConfState, PeerId } from './message.js'

/**
 * One step of a membership change. The next step is proposed only after the last one was applied, so two majorities
 * always overlap (Raft thesis, 4.1).
 */
export const ConfChangeKind = { addLearner: 1, addVoter: 2, remove: 3, update: 4 } as const
export type ConfChangeKind = (typeof ConfChangeKind)[keyof typeof ConfChangeKind]

export interface ConfChange {
  readonly kind: ConfChangeKind
  readonly peer: PeerId
  /** Data of the application about the member. The core does not read it. */
  readonly context: Uint8Array
}

const headerBytes = 9
const kinds: readonly number[] = Object.values(ConfChangeKind)

/** As the data of an entry: kind (1 byte), peer (8 bytes, big-endian), then the context. */
export function encodeConfChange(change: ConfChange): Uint8Array {
  const out = new Uint8Array(headerBytes + change.context.length)
  const view = new DataView(out.buffer)
  view.setUint8(0, change.kind)
  view.setBigUint64(1, BigInt(change.peer))
  out.set(change.context, headerBytes)
  return out
}

/** The reverse of `encodeConfChange`. Throws on data that it did not make. */
export function decodeConfChange(data: Uint8Array): ConfChange {
  assert(data.length >= headerBytes, 'a membership change is at least 9 bytes long')
  const view = new DataView(data.buffer, data.byteOffset, data.byteLength)
  const kind = view.getUint8(0)
  assert(kinds.includes(kind), `unknown kind of membership change ${kind}`)
  return { kind: kind as ConfChangeKind, peer: Number(view.getBigUint64(1)), context: data.slice(headerBytes) }
}

/** Why a change is not possible, or undefined. */
export function confChangeRefusal(
  conf: ConfState,
  change: Pick<ConfChange, 'kind' | 'peer'>,
): 'lastVoter' | 'unknownPeer' | undefined {
  const known = conf.voters.includes(change.peer) || conf.learners.includes(change.peer)
  switch (change.kind) {
    case ConfChangeKind.remove:
      if (!known) return 'unknownPeer'
      return conf.voters.length === 1 && conf.voters[0] === change.peer ? 'lastVoter' : undefined
    case ConfChangeKind.update:
      return known ? undefined : 'unknownPeer'
    case ConfChangeKind.addLearner:
      // This demotes a voter. For the last one, that equals its removal.
      return conf.voters.length === 1 && conf.voters[0] === change.peer ? 'lastVoter' : undefined
    case ConfChangeKind.addVoter:
      return undefined
  }
}

/**
 * The configuration after a change, with ids in ascending order. A refused change has no effect: its entry is
 * committed, so each member must reach the same result.
 */
export function changedConf(conf: ConfState, change: Pick<ConfChange, 'kind' | 'peer'>): ConfState {
  if (confChangeRefusal(conf, change) || change.kind === ConfChangeKind.update) return conf
  const withoutPeer = (ids: readonly PeerId[]) => ids.filter((id) => id !== change.peer)
  const withPeer = (ids: readonly PeerId[]) => [...withoutPeer(ids), change.peer].sort((a, b) => a - b)
  return {
    voters: change.kind === ConfChangeKind.addVoter ? withPeer(conf.voters) : withoutPeer(conf.voters),
    learners: change.kind === ConfChangeKind.addLearner ? withPeer(conf.learners) : withoutPeer(conf.learners),
  }
}
