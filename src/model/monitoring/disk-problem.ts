import { asSentence } from '#base/sentence.js'
import type { DiskFault } from '../node.js'

/** The texts of the problem `disk-failed`, given the fault of a node's disk. */
export function explainDiskProblem({ kind, detail }: DiskFault, node = 'NODE'): { message: string; remedy: string } {
  return {
    message: asSentence(detail),
    remedy:
      kind === 'disk-hangs'
        ? 'Check the disk with "dmesg". If it stays hung, turn the host off, and fail over as in docs/reference/failover.md.'
        : `Move its tasks and volumes with "skep node update --availability drain ${node}", then repair or replace the disk.`,
  }
}
