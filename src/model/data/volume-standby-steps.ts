import type { CopyStamp } from './volume-stamp.js'

/**
 * What tells a volume from a later one of its name. A move and a promotion keep the time of creation. A volume that has
 * lost most of its content, or has gone back in time, counts as a later one.
 */
export interface VolumeMark {
  name: string
  createdMs: number
  isEmpty: boolean
}

/**
 * One step on one node. As with `MoveStep`, the node answers when it is done or after `stepAnswerWithinMs`, and the
 * leader asks again until it is done.
 *
 * A round is `prepare`, `capture`, `receive` and `release`. Nodes keep it in memory, and a new round ends an earlier
 * one. So after any failure the leader begins again, with a new id.
 *
 * A node deletes the copy of a volume only if `originals` shows that the primary still has that volume, with content.
 * Otherwise the copy becomes a volume that is kept aside. So the primary first gets the `stamps` of the copies that
 * may go, which show whether they are newer than its volumes.
 */
export type StandbyStep = { standbyId: string } & (
  | /** Standby: notes the time, and gets the spare generation ready. Reports `stamps`. */ {
      step: 'prepare'
      roundId: string
      isDefault?: boolean
    }
  | /** Primary: captures a moment for the target to read. Reports `afterMs`, `details` and `stamp`. */ {
      step: 'capture'
      roundId: string
      volumes: string[]
      targetId: string
      isDefault?: boolean
      stamps?: CopyStamp[]
    }
  | /** Standby: done once the moment is its last good copy, and safe on disk. Reports `kept`. */ {
      step: 'receive'
      roundId: string
      primaryId: string
      afterMs: number
      details: unknown
      originals: VolumeMark[]
      /** A volume that has become empty must not hold up the others. */
      acceptsEmpty?: boolean
    }
  | /**
   * Standby, after `prepare`: in place of `capture`, `receive` and `release`, for a primary that is cut off from the managers.
   * The standby itself asks it for a moment, which it gets once no container uses the volumes. Reports `afterMs` and `stamp`.
   */ { step: 'takeLast'; roundId: string; primaryId: string; volumes: string[]; acceptsEmpty?: boolean }
  | /** Primary: removes the moment. */ { step: 'release'; roundId: string }
  | /** Primary: removes the local copy that it keeps between rounds. */ { step: 'forget' }
  | /** Primary: reports `originals` and `isLabelled` for the volumes that it has. Standby: reports `stamps`. */ {
      step: 'inspect'
      volumes: string[]
      stamps?: CopyStamp[]
    }
  | /** Standby: gives up all that it has for this record. Reports `kept`. */ {
      step: 'discard'
      originals: VolumeMark[]
    }
  | /** Standby: reports `copy`. Throws `notFound` if it has none. */ { step: 'describe' }
  | /**
   * Standby: the last good copy becomes volumes, and volumes of those names are set aside. It may be repeated with the
   * same id, also after a crash. Reports `digests`. Throws `notFound` if there is no copy.
   */ { step: 'adopt'; moveId: string }
)

export interface StandbyReport {
  isDone: boolean
  /** The moment was at least this long after the step `capture` was first asked for. */
  afterMs?: number
  /** How long the step `capture` has frozen the writers in all. */
  pauseMs?: number
  /** The step `capture` reports the load of the primary's CPUs or disk since the previous round, from 0 (idle) to 1. */
  busyShare?: number
  /** How the primary has captured the moment: `snapshot`, `reflink` or `copy`. */
  method?: string
  /** Of `capture` and `receive`: the difference that the node's last full comparison has found and repaired. */
  mismatch?: string
  /** What the standby has to know about the volumes. The leader passes it on unread. */
  details?: unknown
  originals?: VolumeMark[]
  /** Of the moment that was captured. */
  stamp?: string
  /** Of the node's last good copy. */
  stamps?: CopyStamp[]
  /** Whether the labels of one of the volumes ask for a standby copy. */
  isLabelled?: boolean
  /** From `inspect`: for how long a capture may freeze containers. 0 if none runs with the volumes. */
  pauseMaxMs?: number
  /** The volumes that were made of this record's copies, and that nobody has removed yet. */
  kept?: string[]
  /** By volume: the hashes of the small ones that were adopted. */
  digests?: Record<string, string>
  /** The last good copy. It has all writes that are older than `ageMs`, by the standby's own clock. */
  copy?: { volumes: string[]; ageMs: number }
}
