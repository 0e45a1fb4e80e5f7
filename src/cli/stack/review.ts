import type { Changes } from '#client/plans.js'
import { outdatedPlan, refusedChanges, type ChangePlanJson } from '#model/stacks/change-plan.js'
import { headlineLines, needsConsent, planLines, planText } from '#model/stacks/plan-text.js'
import type { Context, OutputStream } from '../context.js'
import { askYesNo } from '../prune.js'
import { escapeInLines } from '../terminal-text.js'
import { confirm, confirmEmptyDatabase, refuseEmptyDatabase } from './consent.js'
import { joinNewServices } from './short-plan.js'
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

/** What a plan is about. */
export interface PlanScope {
  /** The beginning of the names that the plan shortens. */
  prefix: string
  /** The project whose place the stack takes. */
  replaced?: ReplacedProject | undefined
}

/**
 * Has the managers check the changes, before any is made. Returns the exit code if the command ends here, and else the plan.
 * Throws as `approvePlan` does.
 */
export async function reviewChanges(
  context: Context,
  changes: Changes,
  options: ReviewOptions,
  prefix = '',
): Promise<number | ChangePlanJson> {
  const plan = await context.api.plans.make(changes)
  if (options.plan) return printPlan(context, plan, options, { prefix })
  return (await approvePlan(context, plan, options, { prefix })) ? plan : 1
}

/** Returns the exit code of `--plan`. */
export function printPlan(
  { stdout }: Context,
  plan: ChangePlanJson,
  { brief }: ReviewOptions,
  { prefix, replaced }: PlanScope,
): number {
  const { notes = [], concerns = [] } = brief?.examine(plan, replaced) ?? {}
  stdout.write(planText({ ...plan, Notes: [...(plan.Notes ?? []), ...notes, ...concerns] }, prefix))
  return plan.Errors.length > 0 ? 1 : plan.Changes.length > 0 ? 2 : 0
}

/**
 * Returns whether to go on. On a terminal it shows the plan, and asks if something would be removed or tasks with volumes
 * replaced. Throws `invalid` with all reasons why the managers would refuse something, and `conflict` if the plan is not
 * the one that the user has seen.
 */
export async function approvePlan(
  context: Context,
  plan: ChangePlanJson,
  options: ReviewOptions,
  scope: PlanScope,
): Promise<boolean> {
  const { ifPlan } = options
  if (plan.Errors.length > 0) throw refusedChanges(plan.Errors)
  if (ifPlan !== undefined && ifPlan !== plan.Id) throw outdatedPlan(ifPlan, plan.Id)
  if (options.decide) return options.decide(plan)
  if (options.brief) return reviewBriefly(context, plan, scope, options.brief, options)
  const emptied = ifPlan === undefined ? plan.Changes.filter(({ EmptiesDatabase }) => EmptiesDatabase) : []
  if (emptied.length > 0 && !showsPlan(context, options))
    throw refuseEmptyDatabase(emptied.flatMap(({ Warnings }) => Warnings).join('\n'))
  if (!showsPlan(context, options) || plan.Changes.length === 0) return true
  context.stdout.write(planText(plan, scope.prefix))
  const question = plan.RollbackTo === undefined ? 'Deploy this?' : 'Roll back?'
  return !needsConsent(plan) || askYesNo(context, question)
}

/** Returns whether to go on. */
async function reviewBriefly(
  context: Context,
  plan: ChangePlanJson,
  { prefix, replaced }: PlanScope,
  brief: BriefReview,
  { yes, ifPlan }: ReviewOptions,
): Promise<boolean> {
  const { notes, concerns } = brief.examine(plan, replaced)
  // Nobody is surprised by the network of a new stack.
  const changes = plan.Changes.filter(({ Kind, Action }) => Kind !== 'network' || Action !== 'create')
  const isShort = context.stdout.isTTY && concerns.length === 0
  const lines = [
    ...planLines({ ...plan, Changes: isShort ? joinNewServices(changes) : changes }, prefix),
    ...[...(plan.Notes ?? []), ...notes].map((note) => `note: ${note}`),
  ]
  const warnings = [...changes.flatMap(({ Warnings }) => Warnings), ...notes].map((text) => `warning: ${text}`)
  const print = (out: OutputStream, texts: readonly string[]): unknown =>
    out.write(escapeInLines(texts.map((text) => `${text}\n`).join('')))
  if (brief.quiet && concerns.length === 0) print(context.stderr, [...headlineLines(plan), ...warnings])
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
