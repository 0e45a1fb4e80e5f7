import { humanSize } from '#base/byte-size.js'
import { conflict } from '#base/errors.js'
import { asSentence } from '#base/sentence.js'
import type { StackRestoreJson } from '#model/backups/restore-requests.js'
import { nothingChanged } from '#model/stacks/change-plan.js'
import type { ForkPlanJson, ForkRequestJson } from '#model/stacks/stack-fork.js'
import type { Context } from '../context.js'
import { followRestore, type FollowOptions } from './follow-restore.js'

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
