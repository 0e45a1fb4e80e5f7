/** Waiting for a deployment that the leader rolls back if it fails. */
import { delay } from '#base/clock.js'
import { failureOfRevisionJson, describeRevisionMessage } from '#model/monitoring/failure-of-json.js'
import { describeChoices, describeService, type FailedDeploymentJson } from '#model/stacks/failed-deployment.js'
import type { RevisionJson, StackJson } from '#model/stacks/stack-history.js'
import type { Context } from '../context.js'
import { ExitError } from '../errors.js'
import { endingSignals } from '../progress/converge.js'
import { readOutput } from '../progress/failure-report.js'
import type { WaitFlags } from '../progress/wait-flags.js'
import { escapeInLines } from '../terminal-text.js'

const pollPeriodMs = 200
/** A daemon that is silent for longer is not just restarting. */
const silenceMaxMs = 60_000

/**
 * Runs `follow`, which waits for the services of the revision `number`. If that fails, and the leader takes care of the
 * failure, waits for its decision and for the rollback. Then throws an `ExitError` with 1 that says what runs. Without a
 * number, the revision is the one that is under way.
 */
export async function followWithUndo(
  context: Context,
  { stack, number }: { stack: string; number: number | undefined },
  flags: Omit<WaitFlags, 'detach'>,
  follow: () => Promise<void>,
): Promise<void> {
  const endMs = flags.timeout ? context.clock.monotonicMs() + flags.timeout / 1e6 : Infinity
  const own = number ?? (await findOpenRevision(context, stack))
  try {
    await follow()
  } catch (thrown) {
    if (own === undefined || !(thrown instanceof ExitError) || thrown.code !== 1) throw thrown
    const found = await waitForDecision(context, stack, own, endMs, flags.quiet === true)
    // The report on the services advises rollbacks of single services, which is right only if the leader makes none.
    if (!found?.FailedDeployment) throw thrown
    throw new ExitError(1, escapeInLines((await report(context, found, found.FailedDeployment)).join('\n')))
  }
}

/** The lines that say what each service runs. */
export function listWhatRuns({ Services: services }: FailedDeploymentJson): string[] {
  return services.length === 0 ? [] : ['What runs now:', ...services.map((one) => `  ${describeService(one)}`)]
}

/** An old daemon or an authorization plugin may not know the route, and the wait needs nothing else from it. */
async function findOpenRevision({ api }: Context, stack: string): Promise<number | undefined> {
  const found = await api.stacks.inspect(stack).catch(() => undefined)
  const newest = found?.Revisions.at(-1)
  if (found?.FailedDeployment?.Rollback === 'pending') return found.FailedDeployment.Revision
  return newest?.Outcome === 'running' ? newest.Number : undefined
}

/** The stack once the leader is done with the revision, or the wait has to end. Undefined if it does not roll that back. */
async function waitForDecision(
  context: Context,
  stack: string,
  number: number,
  endMs: number,
  quiet: boolean,
): Promise<StackJson | undefined> {
  const { api, clock, stdout } = context
  let found: StackJson | undefined
  let untilMs = endMs
  // An interrupted command still says why the deployment has failed.
  using _signals = context.takeSignals((signal) => {
    if (endingSignals.includes(signal)) untilMs = 0
  })
  for (let answeredAtMs = clock.monotonicMs(); ; await delay(clock, pollPeriodMs, context.signal)) {
    const read = await api.stacks.inspect(stack).catch(() => undefined)
    if (!read) {
      // A rollback that is known to be under way outlasts a change of leader.
      if (!found || clock.monotonicMs() >= Math.min(untilMs, answeredAtMs + silenceMaxMs)) return found
      continue
    }
    answeredAtMs = clock.monotonicMs()
    if (read.FailedDeployment?.Revision !== number) return undefined
    if (read.FailedDeployment.Rollback !== 'pending' || answeredAtMs >= untilMs) return read
    if (!found && !quiet) stdout.write(`Revision ${number} has failed. Waiting for the swarm to roll ${stack} back\n`)
    found = read
  }
}

async function report(context: Context, found: StackJson, failed: FailedDeploymentJson): Promise<string[]> {
  const { Name: stack, Revisions: revisions } = found
  const explain = async (headline: string, revision: RevisionJson | undefined): Promise<string[]> =>
    revision
      ? [
          `${headline}: ${describeRevisionMessage(revision)}`,
          ...(await readOutput(context, failureOfRevisionJson(revision))),
        ]
      : []
  const own = revisions.find((one) => one.Number === failed.Revision)
  const undo = revisions.find((one) => one.Number === failed.Revision + 1)
  const lines = [
    ...(await explain(`The deployment of ${stack} failed`, own)),
    ...(failed.Rollback === 'failed' ? await explain('Its rollback failed too', undo) : []),
    describeDecision(stack, failed),
    ...listWhatRuns(failed),
    failed.Rollback === 'failed' ? describeWayOut(stack) : '',
    failed.Rollback !== 'failed' || failed.DataTarget !== undefined ? describeChoices(stack, failed) : '',
  ]
  return lines.filter(Boolean)
}

function describeDecision(stack: string, { Rollback: rollback, Reason: reason, Target }: FailedDeploymentJson): string {
  if (rollback === 'pending') return `Stopped waiting. The rollback goes on: see "skep stack history ${stack}".`
  if (reason !== '') return `Stack ${stack} was ${rollback === 'none' ? 'not' : 'only partly'} rolled back. ${reason}`
  return rollback === 'failed' ? '' : `Stack ${stack} was rolled back to revision ${Target}.`
}

export function describeWayOut(stack: string): string {
  return [
    `Stack ${stack} is not known to work after the rollback, which undoes no changes to data.`,
    `If the earlier version cannot use the data, deploy a corrected version or restore a backup. For other revisions, see \`skep stack history ${stack}\`.`,
  ].join('\n')
}
