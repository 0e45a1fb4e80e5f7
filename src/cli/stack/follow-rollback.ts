import { listSome } from '#base/list-some.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { StartCondition } from '#model/service.js'
import type { AppliedChangesJson } from '#model/stacks/change-plan.js'
import type { Context } from '../context.js'
import { ExitError } from '../errors.js'
import { isJob } from '../progress/task-states.js'
import type { WaitFlags } from '../progress/wait-flags.js'
import { followApplied, followStack } from './apply.js'
import { describeWayOut } from './follow-undo.js'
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
  if (!flags.detach) {
    try {
      await followApplied(context, deployed, flags)
      await checkNoneIsDown(context, stack)
    } catch (thrown) {
      if (!(thrown instanceof ExitError) || thrown.code !== 1) throw thrown
      throw new ExitError(1, `${thrown.message}\n${describeWayOut(stack)}`)
    }
  }
  return followStack(context, deployed, { ...flags, detach: true })
}

/** A service that the rollback has not changed keeps its verdict, although it may have failed since. */
async function checkNoneIsDown({ api }: Context, stack: string): Promise<void> {
  const isDown = (service: SwarmService): boolean => {
    const { RunningTasks: running = 0, DesiredTasks: desired = 0 } = service.ServiceStatus ?? {}
    const mayEnd = (service.Spec?.TaskTemplate?.RestartPolicy?.Condition ?? 'any') !== 'any'
    return desired > 0 && running === 0 && !mayEnd && !isJob(service) && !service.Skep?.Schedule
  }
  const down = (await listStackServices(api, stack, true)).filter(isDown).map(nameOf)
  if (down.length > 0)
    throw new ExitError(1, `No task of ${listSome(down)} runs. Use \`skep service ps ${down[0]}\` to see why.`)
}

const nameOf = ({ Spec: spec }: SwarmService): string => spec?.Name ?? ''

export function awaitedNamesOf({ Spec: spec }: SwarmService): string[] {
  return (spec?.Skep?.DependsOn ?? []).flatMap(({ Service: name = '', Condition: condition }) =>
    condition === StartCondition.completed ? name : [],
  )
}
