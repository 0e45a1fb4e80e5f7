/** The last steps of both a deployment and a rollback. */
import { errorCodeOf, kindOf, messageOf, StatusError } from '#base/errors.js'
import { flag } from '#base/flags.js'
import type { Changes } from '#client/plans.js'
import { nothingChanged, type AppliedChangesJson, type ChangePlanJson } from '#model/stacks/change-plan.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { listNews } from '#model/stacks/plan-text.js'
import type { Context } from '../context.js'
import { planFlags } from '../plan-flags.js'
import { followChanges, type WaitOptions } from '../progress/converge.js'
import { waitFlags, type WaitFlags } from '../progress/wait-flags.js'
import { routeLines } from '../route-urls.js'
import { lacksConsent } from './consent.js'
import { followWithUndo } from './follow-undo.js'
import type { ReviewOptions } from './review.js'

export const applyFlags = {
  detach: flag.bool('Return at once, while the deployment continues in the background', {
    short: 'd',
    default: true,
  }),
  ...planFlags,
  quiet: flag.bool('Show no progress', { short: 'q' }),
  ...waitFlags,
}

/** Has the managers make all of the changes or none. `shown` is the plan whose concerns, if it has any, the user has agreed to. */
export async function applyChanges(
  context: Context,
  changes: Changes,
  shown: ChangePlanJson | undefined,
  { ifPlan }: Pick<ReviewOptions, 'ifPlan'>,
): Promise<AppliedChangesJson> {
  try {
    // A user who was asked has agreed to that plan, and to no other.
    return await context.api.plans.apply(changes, shown?.Concerns.length ? shown.Id : ifPlan)
  } catch (thrown) {
    // A refusal reads the same as after a plan, without a word on who has found it.
    if (errorCodeOf(thrown) === 'changes-refused')
      throw new StatusError(kindOf(thrown), messageOf(thrown), { cause: thrown })
    if (shown && lacksConsent(thrown)) {
      const concerns = messageOf(thrown).split('\n').slice(0, -1)
      const remedy = `That is new since the plan, so repeat the command. ${nothingChanged}`
      throw new StatusError('conflict', [...concerns, remedy].join('\n'), { cause: thrown })
    }
    throw thrown
  }
}

/** `unpinned` has further warnings about the images of services, by their names. */
export function printChanges(
  { stdout, stderr }: Context,
  applied: AppliedChangesJson,
  unpinned: ReadonlyMap<string, string[]> = new Map(),
): void {
  for (const { Kind: kind, Name: name, Id: id, Action: action, Warnings: warnings } of applied.Changes) {
    const isService = kind === 'service'
    if (action === 'remove') stderr.write(`Removing ${kind} ${name}\n`)
    else if (action === 'create') stdout.write(`Creating ${kind} ${name}\n`)
    else if (action === 'update') stdout.write(`Updating ${kind} ${name}${isService ? ` (id: ${id})` : ''}\n`)
    else if (isService) stdout.write(`Service ${name} is unchanged\n`)
    const ofImage = isService && action !== 'unchanged' ? (unpinned.get(name) ?? []) : []
    for (const warning of [...warnings, ...ofImage]) stderr.write(`${warning}\n`)
  }
  for (const note of listNews(applied)) stderr.write(`${note}\n`)
}

/** What a deployment or rollback has left to wait for. */
export interface Deployed {
  stack: string
  /** In the order in which they start. */
  specs: readonly ServiceSpec[]
  applied: AppliedChangesJson
  /** The ids of the changes that `applied` does not name, by the names of their services. */
  rollouts?: ReadonlyMap<string, number | undefined>
  /** The names of the services that are unchanged, and whose last change has completed. */
  settled?: ReadonlySet<string>
}

/** Whether the command returns at once. A timeout asks for waiting, unless `--detach` is given too. */
export function isDetached({ detach, timeout }: WaitFlags, given: ReadonlySet<string>): boolean {
  return detach && (given.has('detach') || timeout === undefined)
}

/** Waits for the services unless `detach`, and then names their routes. Throws as `followChanges` does. */
export async function followStack(context: Context, deployed: Deployed, flags: WaitFlags): Promise<number> {
  if (!flags.detach) await followApplied(context, deployed, flags)
  context.stdout.write(await routeLines(context.api, deployed.specs, flags))
  return 0
}

/** Waits for the verdicts on the services and the revision, and for the leader's rollback after a failure. */
export async function followApplied(context: Context, deployed: Deployed, options: WaitOptions): Promise<void> {
  const { stack, specs, applied, rollouts: others = [] } = deployed
  const written = applied.Changes.filter(({ Kind, Action }) => Kind === 'service' && Action !== 'remove')
  const rollouts = new Map([...others, ...written.map(({ Name, Rollout }) => [Name, Rollout] as const)])
  const changes = specs.map(({ Name: ref = '' }) => ({ ref, rollout: rollouts.get(ref) }))
  const revision = applied.Revision === undefined ? {} : { revision: { stack, number: applied.Revision } }
  const follow = (): Promise<void> => followChanges(context, changes, { ...options, ...revision, isSummary: true })
  if (options.isUndone || applied.Revision === undefined) return follow()
  await followWithUndo(context, { stack, number: applied.Revision }, options, follow)
}
