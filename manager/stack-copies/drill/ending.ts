import type { DrillResult } from '#model/backups/backup-drill.js'

/** Why a drill ends. */
export interface Ending extends Pick<DrillResult, 'outcome' | 'message'> {
  output?: string | undefined
  /** The task whose log is to be added to the output. */
  taskId?: string | undefined
}

export const failed = (message: string): Ending => ({ outcome: 'failed', message })
