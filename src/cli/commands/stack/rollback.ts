import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { parseRevision } from '#client/stacks.js'
import { checkStackName } from '#model/stacks/stack.js'
import { verb } from '../../command.js'
import { isJob } from '../../progress/task-states.js'
import { applyChanges, applyFlags, followStack, isDetached, printChanges } from '../../stack/apply.js'
import { ofStack, scopedName } from '../../stack/names.js'
import { reviewChanges, showsPlan } from '../../stack/review.js'
import { inStartOrder } from '../../stack/service-order.js'

export const rollback = verb({
  name: 'rollback',
  summary: 'Roll a stack back to an earlier revision, with its images, configs and secrets',
  usage: 'STACK',
  minArgs: 1,
  // A revision in the place where `history` takes it gets a better error than one about the count.
  maxArgs: 2,
  flags: {
    ...applyFlags,
    to: flag.string('Revision to roll back to (default: the latest earlier revision that worked)', {
      valueName: 'revision',
    }),
  },
  async run({ context, args: [stack = '', misplaced], flags, given }) {
    checkStackName(stack)
    if (misplaced !== undefined)
      throw invalid(`'skep stack rollback' takes one stack: to name a revision, write --to ${misplaced}`)
    const { api, stdout } = context
    const changes = await api.stacks.prepareRollback(
      stack,
      flags.to === undefined ? undefined : parseRevision(flags.to),
    )
    const options = { plan: flags.plan, ifPlan: flags['if-plan'], yes: flags.yes }
    const shown = showsPlan(context, options)
      ? await reviewChanges(context, changes, options, scopedName(stack, ''))
      : undefined
    if (typeof shown === 'number') return shown
    const applied = await applyChanges(context, changes, shown, options)
    stdout.write(`Rolling back stack ${stack} to revision ${applied.RollbackTo}\n`)
    printChanges(context, applied)
    const services = await api.services.list({ filters: ofStack(stack) })
    // A rollback runs no job, so it does not depend on how the last run has ended.
    const specs = services.flatMap((service) => (isJob(service) ? [] : (service.Spec ?? [])))
    // A service that has failed once may have recovered, which only its tasks show.
    const rollouts = new Map(
      services.map(({ Spec, Skep }) => {
        const last = Skep?.Rollouts?.at(-1)
        return [Spec?.Name ?? '', last?.Outcome === 'failed' ? undefined : last?.ID] as const
      }),
    )
    const deployed = { stack, specs: inStartOrder(specs, new Map()), applied, rollouts }
    return followStack(context, deployed, { ...flags, detach: isDetached(flags, given) })
  },
})
