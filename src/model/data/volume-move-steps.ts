import type { DroppedMoment, KeptVolume } from './kept-volume.js'
import type { ContainerSpec } from '../containers/container-spec.js'
import type { CopyStamp } from './volume-stamp.js'

/** A node answers when the step is done, or after this time with its progress. The leader then asks again. */
export const stepAnswerWithinMs = 1_000

/**
 * One step of a move on one node. Each can be repeated, by any leader and after a restart of the node: asking starts the
 * work unless it is running or done. A step that fails throws an error with the remedy, and asking again starts it anew.
 * The leader retries after `unavailable` and `deadline`, and gives the move up after any other kind.
 *
 * `release`, `setAside`, `adopt` and `discard` end the move on a node, and succeed for a move that has ended in that way.
 * `release` and `discard` also succeed for an unknown move. After the end the node refuses the earlier steps, because
 * the question of a former leader may arrive late.
 */
export type MoveStep = { moveId: string; volumes: string[] } & (
  | /** Source: checks rsync and the volumes, and reports `totalBytes` and `details`. Changes no data. */ {
      step: 'measure'
      stamps?: CopyStamp[]
    }
  | /** Target: checks rsync, the room, and that the names are free. */ {
      step: 'prepare'
      sourceId: string
      totalBytes: number
      details: unknown
    }
  | /** Target of a plan: the checks of `prepare`, with `takenBytes` less room. Changes nothing. */ {
      step: 'check'
      details: unknown
      takenBytes: number
    }
  | /** Instead of `measure` and `prepare`, if the volume is made from a directory. `parts` must be found in that. */ {
      step: 'prepareDirectory'
      directory: string
      parts: string[]
      labels: Record<string, string>
    }
  | /** Instead of `copy`. The last pass fails if a container can write to the directory. */ {
      step: 'copyDirectory'
      directory: string
      pass: 'first' | 'last'
    }
  | /** Source: lets the target read the volumes, until the move ends. */ { step: 'offer'; targetId: string }
  | /** Target: one pass. The last one compares contents, and is done once the copy is safe on disk. */ {
      step: 'copy'
      sourceId: string
      pass: 'first' | 'last'
    }
  | /** Source: done once no container has the volumes and none can start with them, also after a restart. */ {
      step: 'hold'
    }
  | /** Target, after the switch: the copies become volumes. */ { step: 'adopt' }
  | /** Source, after `adopt`: the volumes become copies that are kept aside. */ {
      step: 'setAside'
      departure?: Departure
    }
  | /**
   * Source of a takeover, as its only step: once no container has the volumes, they are kept aside. The copy that went
   * on has the writes that are older than `ageMs`. See `Takeover` for the other fields. Reports `keptAside`.
   */ {
      step: 'supersede'
      ageMs: number
      departure?: Departure
      isLossless?: boolean
      startsEmpty?: boolean
      isUndoable?: boolean
      digests?: Record<string, string>
      moment?: DroppedMoment
    }
  | /** Source, if the move broke off: the volumes can be used again. */ { step: 'release' }
  | /** Target, if the move broke off: stops copying and deletes the incoming copies. */ { step: 'discard' }
)

/** Where the volumes went, and the slots that went with them. The source gives their tasks no empty volume. */
export interface Departure {
  targetName: string
  slots: { serviceId: string; slot: number }[]
}

export interface StepReport {
  isDone: boolean
  /** Of `measure`: the disk space that the volumes take. */
  totalBytes?: number
  /** Of `measure`: what the target has to know about the volumes, such as labels. The leader passes it on unread. */
  details?: unknown
  /** Of `copy`: how far the pass is. */
  copiedBytes?: number
  /** Of `supersede`. */
  keptAside?: KeptVolume[]
}

/** The image that the target gets before the pause. */
export type MoveImage = Pick<ContainerSpec, 'image' | 'fixedImage' | 'registryAuth' | 'pullPolicy'>
