import type { Changes } from '#client/plans.js'
import { outdatedPlan, refusedChanges, type ChangePlanJson } from '#model/stacks/change-plan.js'
import { headlineLines, listWarnings, listNews, planLines, planText, withoutRoutine } from '#model/stacks/plan-text.js'
import type { Context, OutputStream } from '../context.js'
import { escapeInLines } from '../terminal-text.js'
import { getConsent, hasTerminal, type ConsentOptions } from './consent.js'
import { joinNewServices } from './short-plan.js'
import type { ReplacedProject } from './takeover/project.js'

/** Sentences about a project. Its concerns go to the managers, and become those of the plan. */
export interface Remarks {
  notes: string[]
  concerns: string[]
}

/** Shows each plan in short, also without a terminal. */
export interface BriefReview {
  /** Leaves out all but the warnings, unless there is a question. */
  quiet: boolean
  /** `changesSomething` is true before the plan is known. */
  examine(changesSomething: boolean, replaced?: ReplacedProject): Remarks
}

export interface ReviewOptions extends ConsentOptions {
  /** Only shows the plan. */
  plan: boolean
  /** Agrees to the plan or not, in place of a person. */
  decide?: (plan: ChangePlanJson) => boolean
  brief?: BriefReview | undefined
}

/** Whether the user gets to see the plan. */
export function showsPlan(context: Context, { plan, ifPlan, yes, decide, brief }: ReviewOptions): boolean {
  if (plan || decide || brief) return true
  return !yes && ifPlan === undefined && hasTerminal(context)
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
  const { notes = [] } = brief?.examine(plan.Changes.length > 0, replaced) ?? {}
  stdout.write(planText({ ...plan, Notes: [...(plan.Notes ?? []), ...notes] }, prefix))
  return plan.Errors.length > 0 ? 1 : plan.Changes.length > 0 ? 2 : 0
}

/**
 * Returns whether to go on. On a terminal it shows the plan, and asks about its concerns. Throws `invalid` with all reasons why
 * the managers would refuse something, or for concerns that nobody can be asked about, and `conflict` if the plan is not the
 * one that the user has seen.
 */
export async function approvePlan(
  context: Context,
  plan: ChangePlanJson,
  options: ReviewOptions,
  scope: PlanScope,
): Promise<boolean> {
  const { ifPlan, brief } = options
  if (plan.Errors.length > 0) throw refusedChanges(plan.Errors)
  if (ifPlan !== undefined && ifPlan !== plan.Id) throw outdatedPlan(ifPlan, plan.Id)
  if (options.decide) return options.decide(plan)
  if (brief) printBriefly(context, plan, scope, brief)
  else if (showsPlan(context, options) && plan.Changes.length > 0) printInFull(context, plan, scope)
  return getConsent(context, plan, options, plan.RollbackTo === undefined ? 'Deploy this?' : 'Roll back?')
}

const print = (out: OutputStream, lines: readonly string[]): unknown =>
  out.write(escapeInLines(lines.map((line) => `${line}\n`).join('')))

function printInFull({ stdout }: Context, plan: ChangePlanJson, { prefix }: PlanScope): void {
  const title = plan.RollbackTo === undefined ? [] : [`Rollback to revision ${plan.RollbackTo}:`]
  const lines = planLines(withoutRoutine(plan), prefix)
  print(stdout, [...title, ...lines, ...listNews(plan).map((note) => `note: ${note}`)])
}

function printBriefly(
  context: Context,
  plan: ChangePlanJson,
  { prefix, replaced }: PlanScope,
  brief: BriefReview,
): void {
  const { notes } = brief.examine(plan.Changes.length > 0, replaced)
  const asks = plan.Concerns.length > 0
  const shown = withoutRoutine(plan)
  const isShort = context.stdout.isTTY && !asks
  const lines = [
    ...planLines(isShort ? { ...shown, Changes: joinNewServices(shown.Changes) } : shown, prefix),
    ...[...listNews(plan), ...notes].map((note) => `note: ${note}`),
  ]
  const warnings = [...listWarnings(shown), ...notes].map((text) => `warning: ${text}`)
  if (brief.quiet && !asks) print(context.stderr, [...headlineLines(plan), ...warnings])
  else print(context.stdout, [...(plan.Changes.length === 0 ? ['Nothing has changed.'] : []), ...lines])
}
