import type { SwarmService } from '#model/engine-api/extensions.js'
import { decodeFailure } from '#model/monitoring/failure-json.js'
import { describeRevisionFailure } from '#model/monitoring/failure-text.js'
import { StartCondition } from '#model/service.js'
import type { AppliedChangesJson } from '#model/stacks/change-plan.js'
import { adviseEarlierData } from '#model/stacks/failed-deployment.js'
import type { ProofJson } from '#model/stacks/proof.js'
import type { Context } from '../context.js'
import { ExitError } from '../errors.js'
import { isJob } from '../progress/task-states.js'
import type { WaitFlags } from '../progress/wait-flags.js'
import { routeLines } from '../route-urls.js'
import { escapeInLines } from '../terminal-text.js'
import { followApplied, followStack } from './apply.js'
import { findStack } from './defaults.js'
import { describeAftermath } from './follow-undo.js'
import { listStackServices } from './names.js'
import { inStartOrder } from './service-order.js'

/** Waits for a stack's rollback unless `detach`. Throws an `ExitError` with 1 and a remedy if the stack does not work after it. */
export async function followRollback(
  context: Context,
  stack: string,
  applied: AppliedChangesJson,
  flags: WaitFlags,
): Promise<number> {
  const services = await listStackServices(context.api, stack)
  const written = new Set(applied.Changes.map(({ Name }) => Name))
  const migrations = new Set(services.flatMap(awaitedNamesOf))
  // A rollback runs no job and no migration, so it does not depend on how the last run has ended.
  const isLeft = (service: SwarmService): boolean =>
    isJob(service) || (migrations.has(nameOf(service)) && !written.has(nameOf(service)))
  const specs = services.flatMap((service) => (isLeft(service) ? [] : (service.Spec ?? [])))
  // A service that has failed once may have recovered, which only its tasks show.
  const rollouts = new Map(
    services.map((service) => {
      const last = service.Skep?.Rollouts?.at(-1)
      return [nameOf(service), last?.Outcome === 'failed' ? undefined : last?.ID] as const
    }),
  )
  const deployed = { stack, specs: inStartOrder(specs, new Map()), applied, rollouts }
  if (flags.detach) return followStack(context, deployed, flags)
  try {
    await followApplied(context, deployed, { ...flags, isBrief: true })
    const proof = await readProof(context, stack, applied.Revision)
    if (proof && !flags.quiet) context.stdout.write(`After the rollback, ${stack} has ${proof.Text}.\n`)
  } catch (thrown) {
    if (!(thrown instanceof ExitError) || thrown.code !== 1) throw thrown
    throw new ExitError(1, [thrown.message, await describeWayOut(context, stack, applied)].filter(Boolean).join('\n'))
  }
  context.stdout.write(await routeLines(context.api, deployed.specs, flags))
  return 0
}

/** A rollback that finds nothing to change has no revision, so the judge is asked. */
async function readProof(context: Context, stack: string, number: number | undefined): Promise<ProofJson | undefined> {
  const { stacks } = context.api
  const own = (await findStack(context.api, stack))?.Revisions.find((one) => one.Number === number)
  if (own?.Proof) return own.Proof
  // It waits at a canary.
  if (own?.Outcome === 'running') return undefined
  const { Proof: proof, Failure: failure, Message: message } = await stacks.verdict(stack, { isPatient: false })
  if (proof) return proof
  const reason = failure ? describeRevisionFailure(decodeFailure(failure)) : message
  throw new ExitError(1, escapeInLines(`Stack ${stack} does not work: ${reason}`))
}

async function describeWayOut(context: Context, stack: string, applied: AppliedChangesJson): Promise<string> {
  const found = await findStack(context.api, stack).catch(() => undefined)
  const newest = found?.Revisions.at(-1)
  const isOwn = newest?.Number === (applied.Revision ?? newest?.Number)
  // The wait has reported on a rollback that the services have taken back by their own failure action.
  if (isOwn && newest?.Outcome === 'rolled_back' && newest.AfterRollback) return ''
  if (isOwn && found?.Aftermath?.Verdict?.Outcome === 'failed') return describeAftermath(found)
  return [
    `Stack ${stack} is not known to work after the rollback, which undoes no changes to data.`,
    `${adviseEarlierData(stack)} For other revisions, see \`skep stack history ${stack}\`.`,
  ].join('\n')
}

const nameOf = ({ Spec: spec }: SwarmService): string => spec?.Name ?? ''

export function awaitedNamesOf({ Spec: spec }: SwarmService): string[] {
  return (spec?.Skep?.DependsOn ?? []).flatMap(({ Service: name = '', Condition: condition }) =>
    condition === StartCondition.completed ? name : [],
  )
}
