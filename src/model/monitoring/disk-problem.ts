import { asSentence } from '#base/sentence.js'
import { diskHangs } from '../node.js'

/** The texts of the problem `disk-failed`, given a node's `diskProblem`. */
export function explainDiskProblem(problem: string, node = 'NODE'): { message: string; remedy: string } {
  return {
    message: asSentence(problem.replace(/^.*?: /, '')),
    remedy: problem.startsWith(diskHangs)
      ? 'Check the disk with "dmesg". If it stays hung, turn the host off, and fail over as in docs/operate/failover.md.'
      : `Move its tasks and volumes with "skep node update --availability drain ${node}", then repair or replace the disk.`,
  }
}
