import { listSome } from '#base/list-some.js'
import { encodeProof, noDataChecked, type ProofJson } from '../stacks/proof.js'
import type { BackupDrill, DrillPhase, DrillResult } from './backup-drill.js'
import type { ImageProgressJson } from './restore-requests.js'

/** The answer of `/skep/v1/stacks/NAME/backup-test`. */
export interface DrillJson {
  /** The test that is under way. `Copy` is the name of its stack, and identifies the test. */
  Run?: { Copy: string; Phase: DrillPhase; DoneBytes?: number; TotalBytes?: number; Images?: ImageProgressJson }
  /** The last test that has passed or failed, and a later one that could not be finished. */
  Results: DrillResultJson[]
}

export interface DrillResultJson {
  Copy: string
  Outcome: DrillResult['outcome']
  Time: string
  Seconds: number
  /** Absent if the repository could not be read. */
  Backup?: { ID: string; Time: string }
  /** What a test that has passed has proved. */
  Proof?: ProofJson
  Message: string
  Output: string
  Notes: string[]
  /** Whether a node has yet to remove volumes of the copy. */
  HasLeftovers: boolean
}

function describeChecks({ checked, read }: DrillResult): string {
  const parts = [
    ...(checked.length > 0 ? [`the x-backup-check of ${listSome(checked)} has passed`] : []),
    ...(read.length > 0 ? [`the data of ${listSome(read)} was read`] : []),
  ]
  return parts.join(', and ') || noDataChecked
}

export function encodeDrill({ run, last, postponed, leftovers }: BackupDrill): DrillJson {
  const encodeResult = (result: DrillResult): DrillResultJson => ({
    Copy: result.copy,
    Outcome: result.outcome,
    Time: new Date(result.timeMs).toISOString(),
    Seconds: Math.round(result.durationMs / 1000),
    ...(result.backupId !== '' && {
      Backup: { ID: result.backupId, Time: new Date(result.backupTimeMs).toISOString() },
    }),
    ...(result.proof && {
      Proof: encodeProof(result.proof, describeChecks(result)),
    }),
    Message: result.message,
    Output: result.output,
    Notes: result.notes,
    HasLeftovers: leftovers.some(({ copy }) => copy === result.copy),
  })
  return {
    ...(run && { Run: { Copy: run.copy, Phase: run.phase } }),
    Results: [last, postponed].filter((result) => result !== undefined).map(encodeResult),
  }
}
