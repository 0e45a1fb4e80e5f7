/** Waiting for a deployment that the leader rolls back if it fails. */
import { delay } from '#base/clock.js'
import { describeRevisionMessage } from '#model/engine-api/failures.js'
import { describeLeftBehind, describeVerdict } from '#model/stacks/aftermath.js'
import {
  describeChoices,
  describeLeftServices,
  describeService,
  type FailedDeploymentJson,
} from '#model/stacks/failed-deployment.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import type { Context } from '../context.js'
import { ExitError } from '../errors.js'
import { endingSignals, type WaitOptions } from '../progress/converge.js'
import { readOutput } from '../progress/failure-report.js'
import { escapeInLines, splitIntoRows } from '../terminal-text.js'

const pollPeriodMs = 200
/** A daemon that is silent for longer is not just restarting. */
const silenceMaxMs = 60_000
/** A reader looks for the cause of a failure in so many rows at the end of the screen. */
const lastRows = 15
/** On a terminal, more services than this are named only if they are not as before. */
const listedServicesMax = 2

/**
 * Runs `follow`, which waits for the services of the revision `number`. If that fails, and the leader takes care of the
 * failure, waits for its decision and for the rollback. Then throws an `ExitError` with 1 that says what runs. Without a
 * number, the revision is the one that is under way.
 */
export async function followWithUndo(
  context: Context,
  { stack, number }: { stack: string; number: number | undefined },
  flags: WaitOptions,
  follow: () => Promise<void>,
): Promise<void> {
  const endMs = flags.timeout ? context.clock.monotonicMs() + flags.timeout / 1e6 : Infinity
  const own = number ?? (await findOpenRevision(context, stack))
  try {
    await follow()
  } catch (thrown) {
    if (own === undefined || !(thrown instanceof ExitError) || thrown.code !== 1) throw thrown
    const found = await waitForDecision(context, stack, own, endMs, flags.quiet === true)
    const isShort = flags.isBrief === true && context.stderr.isTTY === true
    // The report on the services advises rollbacks of single services, which is right only if the leader makes none.
    const text = found?.FailedDeployment
      ? escapeInLines((await report(context, found, found.FailedDeployment, isShort)).join('\n'))
      : [thrown.message, ...(found ? [describeAftermath(found)] : [])].join('\n')
    throw new ExitError(1, isShort ? withCauseInSight(text, context.stderr.columns || 80) : text)
  }
}

/** The first line of a report is the cause. A long report repeats it at the end. */
function withCauseInSight(text: string, columns: number): string {
  const lines = text.split('\n')
  return lines.flatMap((line) => splitIntoRows(line, columns)).length > lastRows ? `${text}\n${lines[0]}` : text
}

/** Says whether the stack works after a rollback that the leader has not made, and if not, what helps. */
export function describeAftermath({ Name: stack, Aftermath: aftermath }: StackJson): string {
  const lines = [
    describeVerdict(stack, aftermath),
    describeLeftBehind(aftermath),
    describeChoices(stack, undefined, aftermath),
  ]
  return escapeInLines(lines.filter(Boolean).join('\n'))
}

/** The lines that say what each service runs. */
export function listWhatRuns({ Services: services }: FailedDeploymentJson): string[] {
  return services.length === 0 ? [] : ['What runs now:', ...services.map((one) => `  ${describeService(one)}`)]
}

/** An authorization plugin may refuse the route, and the wait needs nothing else from it. */
async function findOpenRevision({ api }: Context, stack: string): Promise<number | undefined> {
  const found = await api.stacks.inspect(stack).catch(() => undefined)
  const newest = found?.Revisions.at(-1)
  if (found?.FailedDeployment?.Rollback === 'pending') return found.FailedDeployment.Revision
  return newest?.Outcome === 'running' ? newest.Number : undefined
}

/** The stack once the leader is done with the revision, or the wait has to end. Undefined if nothing rolls that back. */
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
    const { FailedDeployment: failed, Revisions: revisions } = read
    const ofServices = revisions.at(-1)?.Number === number ? revisions.at(-1)?.AfterRollback : undefined
    if (failed?.Revision !== number && !ofServices) return undefined
    const isPending = failed?.Rollback === 'pending' || ofServices?.Outcome === 'running'
    if (!isPending || answeredAtMs >= untilMs) return read
    if (!found && !quiet) stdout.write(`Revision ${number} has failed. Waiting for the swarm to roll ${stack} back\n`)
    found = read
  }
}

async function report(
  context: Context,
  found: StackJson,
  failed: FailedDeploymentJson,
  isShort: boolean,
): Promise<string[]> {
  const { Name: stack, Revisions: revisions, Aftermath: aftermath } = found
  const own = revisions.find((one) => one.Number === failed.Revision)
  const undo = revisions.find((one) => one.Number === failed.Revision + 1)
  const isPending = failed.Rollback === 'pending'
  const hasUndoFailed = undo !== undefined && failed.Rollback === 'failed'
  const lines = [
    own && `The deployment of ${stack} failed: ${describeRevisionMessage(own)}`,
    ...(await readOutput(context, stack, own)),
    describeDecision(stack, failed),
    !isPending && describeVerdict(stack, aftermath),
    ...(hasUndoFailed ? await readOutput(context, stack, undo) : []),
    ...(isShort && failed.Services.length > listedServicesMax
      ? [describeLeftServices(failed) || 'All services run as before.']
      : listWhatRuns(failed)),
    !isPending && describeLeftBehind(aftermath, { namesServices: false }),
    describeChoices(stack, failed, aftermath),
  ]
  return lines.flatMap((line) => line || [])
}

function describeDecision(stack: string, { Rollback: rollback, Reason: reason, Target }: FailedDeploymentJson): string {
  if (rollback === 'pending') return `Stopped waiting. The rollback goes on: see "skep stack history ${stack}".`
  if (reason !== '') return `Stack ${stack} was ${rollback === 'none' ? 'not' : 'only partly'} rolled back. ${reason}`
  return `Stack ${stack} was rolled back to revision ${Target}.`
}
