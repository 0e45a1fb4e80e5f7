import { humanSize } from '#base/byte-size.js'
import { conflict } from '#base/errors.js'
import { asSentence } from '#base/sentence.js'
import type { StackRestoreJson } from '#model/backups/restore-requests.js'
import { describeRevisionMessage, failureOfVerdictJson } from '#model/engine-api/failures.js'
import { nothingChanged } from '#model/stacks/change-plan.js'
import type { ForkPlanJson, ForkRequestJson } from '#model/stacks/stack-fork.js'
import type { Context } from '../context.js'
import { readOutput } from '../progress/failure-report.js'
import { waitUntil } from '../wait-until.js'
import { followRestore, type FollowOptions } from './follow-restore.js'

/** A revision gets its verdict a moment after its services. */
const verdictWaitMs = 10_000

export function describeForkPlan({ Bytes: bytes }: ForkPlanJson, original: string, stack: string): string {
  return `Forks ${original} as ${stack}${bytes > 0 ? `, with ${humanSize(bytes, 3)} of data` : ''}.`
}

/** Returns the fork's restore once that has ended. Throws unless the fork has its services, which may have failed to start. */
export async function makeFork(
  context: Context,
  stack: string,
  request: ForkRequestJson,
  options: FollowOptions,
): Promise<StackRestoreJson> {
  const ended = await followRestore(context, stack, await context.api.restores.startFork(stack, request), options)
  if (ended.Revision > 0) return ended
  throw conflict(
    `Stack ${request.From} was not forked. ${asSentence(ended.Error || 'the fork was cancelled')} ${nothingChanged}`,
  )
}

/** The cause of a revision's failure, with the last lines of the failed task. Undefined if it is not known to have failed. */
export async function explainFailure(context: Context, stack: string, number: number): Promise<string | undefined> {
  const read = () => context.api.stacks.revision(stack, number).catch(() => undefined)
  const listObstacles = async (): Promise<string[]> => ((await read())?.Outcome === 'running' ? ['no verdict'] : [])
  await waitUntil(context, verdictWaitMs, listObstacles).catch(() => undefined)
  const revision = await read()
  if (revision?.Outcome !== 'failed' && revision?.Outcome !== 'rolled_back') return undefined
  return [
    describeRevisionMessage(revision),
    ...(await readOutput(context, stack, failureOfVerdictJson(revision))),
  ].join('\n')
}
