import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { parseRevision } from '#client/stacks.js'
import type { AppliedChangesJson, ChangePlanJson } from '#model/stacks/change-plan.js'
import { changeLine, listNews, listWarnings, stripPrefix, withoutRoutine } from '#model/stacks/plan-text.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import type { WaitFlags } from '../../progress/wait-flags.js'
import { applyChanges, applyFlags } from '../../stack/apply.js'
import { findStack } from '../../stack/defaults.js'
import { followRollback } from '../../stack/follow-rollback.js'
import { scopedName } from '../../stack/names.js'
import { reviewChanges, showsPlan, type ReviewOptions } from '../../stack/review.js'
import { escapeInLines } from '../../terminal-text.js'
import { warnOfUnreachableSites } from '../../unreachable-sites.js'
import { stackAndDetailOf } from '../../stack/own-stack/argument.js'
import { returnToMoment } from '../../stack/return-to-moment.js'

export const rollback = verb({
  name: 'rollback',
  topLevel: 'rollback',
  summary: 'Roll a stack back to an earlier revision, with its images, configs and secrets',
  details:
    'On a stack of "skep deploy", the command waits until the stack works again, and exits with 1 if it does not. On other stacks it waits only with --detach=false or --timeout.\n\nWith --data, it runs "skep restore" for the moment at which the stack left that revision, so the volumes and bound directories go back too. It then waits unless --detach is given. Without --data, a stack that was removed in the last two days comes back, with its removed volumes.',
  usage: '[STACK]',
  // A revision in the place where `history` takes it gets a better error than one about the count.
  maxArgs: 2,
  flags: {
    ...applyFlags,
    detach: flag.bool('Return at once. It is the default only for stacks that "skep deploy" has never deployed', {
      short: 'd',
    }),
    yes: flag.bool('With --data, do not ask before data is replaced', { short: 'y' }),
    data: flag.bool('Also roll back the data, from the snapshot before the next revision'),
    to: flag.string('Revision to roll back to (default: the latest earlier revision that worked)', {
      valueName: 'revision',
    }),
  },
  async run({ context, args, flags, given }) {
    const [stack, misplaced] = await stackAndDetailOf(context, args, /^\d+$/)
    if (misplaced !== undefined)
      throw invalid(`'skep stack rollback' takes one stack: to name a revision, write --to ${misplaced}`)
    const revision = flags.to === undefined ? undefined : parseRevision(flags.to)
    if (flags.data) return returnToMoment(context, { original: stack, choice: { RollbackTo: revision ?? 0 } }, flags)
    return rollBackCode(context, stack, revision, { ...flags, ifPlan: flags['if-plan'] }, given.has('detach'))
  },
})

/** Also brings back a removed stack. Returns the exit code. */
async function rollBackCode(
  context: Context,
  stack: string,
  revision: number | undefined,
  options: ReviewOptions & WaitFlags,
  isDetachGiven: boolean,
): Promise<number> {
  const { api, stdout } = context
  const changes = await api.stacks.prepareRollback(stack, revision)
  const commandFor = ({ Id, RollbackTo }: ChangePlanJson): string =>
    `skep stack rollback --to ${RollbackTo} --if-plan ${Id} ${stack}`
  const shown = await reviewChanges(context, changes, { ...options, commandFor }, scopedName(stack, ''))
  if (typeof shown === 'number') return shown
  const applied = await applyChanges(context, changes, shown, options)
  stdout.write(`Rolling back stack ${stack} to revision ${applied.RollbackTo}\n`)
  printRollback(context, { shown, applied }, { isShown: showsPlan(context, options), prefix: scopedName(stack, '') })
  // A removed stack has its defaults only once it is back.
  const waits = options.timeout !== undefined || (await findStack(api, stack))?.Defaults === true
  const detach = isDetachGiven ? options.detach : !waits
  const code = await followRollback(context, stack, applied, { ...options, detach })
  if (!detach) await warnOfUnreachableSites(context, stack)
  if (detach && !isDetachGiven)
    context.stderr.write(
      `The rollback goes on in the background, so it is not known yet whether ${stack} works. See "skep stack history ${stack}".\n`,
    )
  return code
}

/** Prints the plan unless the review has shown it, and each warning and note once. */
function printRollback(
  { stdout, stderr }: Context,
  { shown, applied }: { shown: ChangePlanJson; applied: AppliedChangesJson },
  { isShown, prefix }: { isShown: boolean; prefix: string },
): void {
  const { Changes: changes } = withoutRoutine(shown)
  const lines = isShown ? [] : changes.map((change) => changeLine(change, (text) => stripPrefix(text, prefix)))
  const known = isShown ? [...listWarnings(shown), ...listNews(shown)] : []
  // The warnings of the applied changes would repeat the plan's lines about images.
  const remarks = [...listWarnings(shown), ...listNews(applied)]
  for (const line of lines) stdout.write(escapeInLines(`${line}\n`))
  for (const text of new Set(remarks)) if (!known.includes(text)) stderr.write(escapeInLines(`${text}\n`))
}
