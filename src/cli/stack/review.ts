import { kindOf } from '#base/errors.js'
import type { Changes } from '#client/plans.js'
import { outdatedPlan, refusedChanges, type ChangePlanJson } from '#model/stacks/change-plan.js'
import { needsConsent, planLines, planText } from '#model/stacks/plan-text.js'
import type { Context, OutputStream } from '../context.js'
import { askYesNo } from '../prune.js'
import { escapeInLines } from '../terminal-text.js'
import { confirm, confirmEmptyDatabase, refuseEmptyDatabase } from './consent.js'
import type { ReplacedProject } from './takeover/project.js'

/** Sentences about a plan. The user has to agree to the concerns. */
export interface Remarks {
  notes: string[]
  concerns: string[]
}

/** Shows each plan in short, also without a terminal, and asks only about the concerns that `examine` finds. */
export interface BriefReview {
  /** Leaves out all but the warnings, unless there is a question. */
  quiet: boolean
  examine(plan: ChangePlanJson, replaced?: ReplacedProject): Remarks
}

export interface ReviewOptions {
  /** Only shows the plan. */
  plan: boolean
  /** The id of the plan that the user has seen. */
  ifPlan: string | undefined
  /** Asks nothing. */
  yes: boolean
  /** Agrees to the plan or not, in place of a person. */
  decide?: (plan: ChangePlanJson) => boolean
  brief?: BriefReview | undefined
}

/** Whether the user gets to see the plan. */
export function showsPlan({ stdin, stdout }: Context, { plan, ifPlan, yes, decide, brief }: ReviewOptions): boolean {
  if (plan || decide || brief) return true
  return !yes && ifPlan === undefined && Boolean(stdout.isTTY && stdin.isTTY)
}

/**
 * Has the managers check the changes, before any is made. On a terminal it shows the plan, and asks if something would be
 * removed or tasks with volumes replaced. Returns the exit code if the command ends here, and else the plan if the daemon
 * makes one. Throws `invalid` with all reasons why the managers would refuse something, and `conflict` if the plan is not
 * the one that the user has seen.
 */
export async function reviewChanges(
  context: Context,
  changes: Changes,
  options: ReviewOptions,
  prefix = '',
  amend = (plan: ChangePlanJson): ChangePlanJson => plan,
): Promise<number | ChangePlanJson | undefined> {
  const { api, stdout } = context
  const { plan: onlyPlan, ifPlan } = options
  let plan: ChangePlanJson
  try {
    plan = amend(await api.plans.make(changes))
  } catch (thrown) {
    // An older daemon deploys without a plan, as it always did.
    if (kindOf(thrown) === 'unsupported' && !onlyPlan && ifPlan === undefined) return undefined
    throw thrown
  }
  if (onlyPlan) {
    const { notes = [], concerns = [] } = options.brief?.examine(plan) ?? {}
    stdout.write(planText({ ...plan, Notes: [...(plan.Notes ?? []), ...notes, ...concerns] }, prefix))
    return plan.Errors.length > 0 ? 1 : plan.Changes.length > 0 ? 2 : 0
  }
  if (plan.Errors.length > 0) throw refusedChanges(plan.Errors)
  if (ifPlan !== undefined && ifPlan !== plan.Id) throw outdatedPlan(ifPlan, plan.Id)
  if (options.decide) return options.decide(plan) ? plan : 1
  if (options.brief) return (await reviewBriefly(context, plan, prefix, options.brief, options)) ? plan : 1
  const emptied = ifPlan === undefined ? plan.Changes.filter(({ EmptiesDatabase }) => EmptiesDatabase) : []
  if (emptied.length > 0 && !showsPlan(context, options))
    throw refuseEmptyDatabase(emptied.flatMap(({ Warnings }) => Warnings).join('\n'))
  if (!showsPlan(context, options) || plan.Changes.length === 0) return plan
  stdout.write(planText(plan, prefix))
  const question = plan.RollbackTo === undefined ? 'Deploy this?' : 'Roll back?'
  return !needsConsent(plan) || (await askYesNo(context, question)) ? plan : 1
}

/** Returns whether to go on. */
async function reviewBriefly(
  context: Context,
  plan: ChangePlanJson,
  prefix: string,
  brief: BriefReview,
  { yes, ifPlan }: ReviewOptions,
): Promise<boolean> {
  const { notes, concerns } = brief.examine(plan)
  // Nobody is surprised by the network of a new stack.
  const changes = plan.Changes.filter(({ Kind, Action }) => Kind !== 'network' || Action !== 'create')
  const lines = [
    ...planLines({ ...plan, Changes: changes }, prefix),
    ...[...(plan.Notes ?? []), ...notes].map((note) => `note: ${note}`),
  ]
  const warnings = [...changes.flatMap(({ Warnings }) => Warnings), ...notes].map((text) => `warning: ${text}`)
  const print = (out: OutputStream, texts: readonly string[]): unknown =>
    out.write(escapeInLines(texts.map((text) => `${text}\n`).join('')))
  if (brief.quiet && concerns.length === 0) print(context.stderr, warnings)
  else print(context.stdout, [...(plan.Changes.length === 0 ? ['Nothing has changed.'] : []), ...lines])
  if (concerns.length === 0) return true
  // With --if-plan, the user has seen the plan and agreed to it.
  if (ifPlan === undefined && changes.some(({ EmptiesDatabase }) => EmptiesDatabase))
    return confirmEmptyDatabase(context, { yes }, concerns.join('\n'))
  return confirm(context, { yes: yes || ifPlan !== undefined }, concerns.join('\n'), 'Deploy this?')
}

/** The review for a command that makes a plan only on request. Returns the exit code if the command ends here. */
export async function reviewOnRequest(
  context: Context,
  changes: Changes,
  { plan, 'if-plan': ifPlan }: { plan: boolean; 'if-plan'?: string | undefined },
): Promise<number | undefined> {
  if (!plan && ifPlan === undefined) return undefined
  const result = await reviewChanges(context, changes, { plan, ifPlan, yes: true })
  return typeof result === 'number' ? result : undefined
}
