import type { AllowedDifference } from './deploy/allowed-differences.js'
import { checkDeployments, type DeployResult } from './deploy/play.js'
import type { RunOptions } from './run-compose.js'

/** The seeds that share a set of hosts. With more, each network that Docker creates takes longer. */
const batchSize = 25

/** Compares `skep deploy`, and prints the results. Returns whether all passed. */
export async function runDeploySeeds({ queue, jobs, isReplay }: RunOptions): Promise<boolean> {
  const results: DeployResult[] = []
  await Promise.all(
    Array.from({ length: jobs }, async () => {
      while (queue.length > 0)
        for (const result of await checkDeployments(queue.splice(0, batchSize))) {
          results.push(result)
          if (isReplay) console.log([...formatFiles(result), ...result.transcript].join('\n'))
          console.log(formatResult(result))
        }
    }),
  )
  const counts = new Map<AllowedDifference, number>()
  for (const excuse of results.flatMap(({ excuses }) => [...excuses])) counts.set(excuse, (counts.get(excuse) ?? 0) + 1)
  for (const [{ skep }, count] of counts) console.log(`${count} seeds differ as allowed: ${skep}`)
  const failed = results.filter(({ failures }) => failures.size > 0).length
  const ended = results.filter(({ endedBy }) => endedBy !== undefined).length
  console.log(`${results.length} seeds, ${ended} ended early by a failure of Docker, ${failed} failed`)
  // A broken oracle must not pass.
  return failed === 0 && ended < results.length / 10
}

function formatFiles({ project }: DeployResult): string[] {
  return project.versions.map((files, index) => `deployment ${index + 1}: ${JSON.stringify(files)}`)
}

export function formatResult({ project: { seed }, failures, endedBy }: DeployResult): string {
  if (failures.size === 0) return `seed ${seed}: ${endedBy === undefined ? 'passed' : `ended in the ${endedBy}`}`
  const lines = [...failures].map(([text, steps]) => `${text} (${steps.join(', ')})`)
  return [`seed ${seed} differs. Replay it with: npm run compose-check -- deploy --seed ${seed}`, ...lines].join('\n  ')
}
