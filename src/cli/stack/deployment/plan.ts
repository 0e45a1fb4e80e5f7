/** The steps of a deployment that concern its plan. None changes the stack. */
import type { Changes } from '#client/plans.js'
import type { ChangePlanJson } from '#model/stacks/change-plan.js'
import { headlineLines } from '#model/stacks/plan-text.js'
import { escapeInLines } from '../../terminal-text.js'
import { describeUnreadPasswords } from '../first-start-passwords.js'
import { scopedName } from '../names.js'
import type { PreparedStack } from '../prepare.js'
import { approvePlan, printPlan, showsPlan, type PlanScope } from '../review.js'
import type { Deployment } from './deployment.js'
import { withoutLeftNetworks } from './left-networks.js'

/** The plan is absent if none was needed. */
export interface Review {
  isApproved: boolean
  plan: ChangePlanJson | undefined
}

/** All of `--plan`. Returns the exit code. */
export async function showPlan(deployment: Deployment): Promise<number> {
  const { context, options, builds } = deployment
  const plan = await amendPlan(deployment, await context.api.plans.make(changesToPlan(deployment)))
  const code = printPlan(context, plan, options, scopeOf(deployment))
  if (plan.Changes.length > 0 && plan.Errors.length === 0) {
    await rehearseIfAsked(deployment, plan)
    await builds.keepForPlan(plan.Id)
  }
  return code
}

export async function reviewIfNeeded(deployment: Deployment): Promise<Review> {
  const { context, options, builds, takeover, prepared } = deployment
  const isNeeded =
    showsPlan(context, options) ||
    (options.ifPlan !== undefined && builds.awaitApproval) ||
    takeover !== undefined ||
    prepared.paths.needsPlan ||
    hasData(prepared)
  return isNeeded ? review(deployment) : { isApproved: true, plan: undefined }
}

/** Throws as `approvePlan` does. */
export async function review(deployment: Deployment): Promise<Review> {
  const { context, options } = deployment
  const plan = await amendPlan(deployment, await context.api.plans.make(changesToPlan(deployment)))
  return { isApproved: await approvePlan(context, plan, options, scopeOf(deployment)), plan }
}

/** A plan that was shown has these notes already. */
export function printUnseenNotes({ context, options, prepared }: Deployment): void {
  if (showsPlan(context, options)) return
  for (const line of headlineLines({ Headlines: prepared.headlines })) context.stderr.write(escapeInLines(`${line}\n`))
  for (const note of [...prepared.paths.listNotes(), ...prepared.notes])
    context.stderr.write(escapeInLines(`note: ${note}\n`))
}

/** Returns whether to go on. */
export async function rehearseIfAsked(
  { options, changes, takeover }: Deployment,
  plan: ChangePlanJson | undefined,
): Promise<boolean> {
  if (!options.rehearse || !plan?.Changes.length) return true
  return options.rehearse({ changes, isTakeover: takeover !== undefined })
}

function changesToPlan({ prepared, takeover, changes, concerns }: Deployment): Changes {
  return { ...(takeover?.toPlan(changes) ?? changes), ...concerns, ...prepared.paths.toPlan() }
}

/** Adds to the managers' plan what only the command knows. */
async function amendPlan(deployment: Deployment, made: ChangePlanJson): Promise<ChangePlanJson> {
  const { stack, file, options, prepared, takeover, leftNetworks } = deployment
  const plan = prepared.paths.amend(takeover?.amend(made) ?? withoutLeftNetworks(made, leftNetworks), options)
  const newerImages = options.plan || plan.Changes.length === 0 ? options.newerImages : undefined
  const ofImages = (await newerImages?.awaitNotes(prepared.targets, options.plan ? 'only-plan' : 'unchanged')) ?? []
  const headlines = [...describeUnreadPasswords(stack, prepared.targets, made), ...prepared.headlines]
  const Notes = [...(plan.Notes ?? []), ...prepared.notes, ...ofImages]
  const Errors = [...plan.Errors, ...(plan.Changes.length > 0 ? (file.losses ?? []) : [])]
  return { ...plan, Errors, Notes, ...(headlines.length > 0 && { Headlines: headlines }) }
}

function scopeOf({ stack, prepared }: Deployment): PlanScope {
  return { prefix: scopedName(stack, ''), replaced: prepared.project }
}

/** Only a plan asks the nodes whether a snapshot fits. A script whose stack has no data is spared that request. */
function hasData({ targets, leftOut }: PreparedStack): boolean {
  return leftOut.length > 0 || targets.some(({ present }) => present?.Spec?.TaskTemplate?.ContainerSpec?.Mounts?.length)
}
