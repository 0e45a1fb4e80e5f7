/* Says why the services of a restore, a fork or a rehearsal do not run. */
import { describeRevisionMessage, failureOfVerdictJson } from '#model/engine-api/failures.js'
import { hasKind, type Failure } from '#model/monitoring/failure.js'
import type { RevisionJson } from '#model/stacks/stack-history.js'
import type { Context } from '../context.js'
import { readOutput } from '../progress/failure-report.js'
import { waitUntil } from '../wait-until.js'
import { findStack } from './defaults.js'

/** A revision gets its verdict a moment after its services. */
const verdictWaitMs = 10_000

export interface Explanation {
  cause: string
  /** The last lines of the failed task, and a word on the seal of a copy. */
  evidence: string[]
}

/** Undefined if the revision is not known to have failed. */
export async function explainFailure(
  context: Context,
  stack: string,
  number: number,
): Promise<Explanation | undefined> {
  const read = (): Promise<RevisionJson | undefined> =>
    context.api.stacks.revision(stack, number).catch(() => undefined)
  const listObstacles = async (): Promise<string[]> => ((await read())?.Outcome === 'running' ? ['no verdict'] : [])
  await waitUntil(context, verdictWaitMs, listObstacles).catch(() => undefined)
  const revision = await read()
  const failure = revision && failureOfVerdictJson(revision)
  if (!revision || !failure) return undefined
  return {
    cause: describeRevisionMessage(revision),
    evidence: [...(await readOutput(context, stack, revision)), ...(await describeSeal(context, stack, failure))],
  }
}

/** A seal cannot explain a missing image or node, because the nodes themselves are not sealed. */
async function describeSeal({ api }: Context, stack: string, failure: Failure): Promise<string[]> {
  if (!hasKind(failure, 'exited', 'unhealthy', 'not-ready', 'site-fails')) return []
  const { Copy: copy } = (await findStack(api, stack).catch(() => undefined)) ?? {}
  if (!copy || copy.Egress.includes(failure.service ?? '')) return []
  const opening = copy.IsFork ? ', or give a fork a way out with --egress' : ''
  return [
    `Stack ${stack} is sealed, so it cannot reach the internet or other stacks. If a program downloads something at its start, put that into its image${opening}.`,
  ]
}
