/** Decides whether `--rehearse` has anything to try, and whether production may follow. */
import { randomBytes } from 'node:crypto'
import { conflict } from '#base/errors.js'
import { nothingChanged } from '#model/stacks/change-plan.js'
import { rehearsalNameOf } from '#model/stacks/stack-seal.js'
import type { Context } from '../../context.js'
import type { WaitFlags } from '../../progress/wait-flags.js'
import { confirm } from '../../stack/consent.js'
import { findStack } from '../../stack/defaults.js'
import type { PlannedDeployment } from '../../stack/deployment/deployment.js'
import { describeForkPlan } from '../../stack/make-fork.js'
import { escapeInLines } from '../../terminal-text.js'
import { Rehearsal } from './rehearsal.js'

interface RehearseFlags extends Omit<WaitFlags, 'detach'> {
  plan: boolean
  yes: boolean
}

/** Returns false if the user declines, and throws unless the rehearsal works. With `--plan`, it only checks that one is possible. */
export async function rehearse(
  context: Context,
  stack: string,
  { changes, isTakeover }: PlannedDeployment,
  { plan: onlyPlans, yes, ...flags }: RehearseFlags,
): Promise<boolean> {
  const { api, stdout } = context
  const before = await findStack(api, stack)
  if (!before?.Services.length) {
    const { Volumes: volumes, Directories: directories } = await api.stacks.listData(stack)
    if (isTakeover || volumes.length + directories.length > 0)
      throw conflict(
        `${stack} has data, but does not run as a stack, so it cannot be forked. Deploy the version that wrote the data first, or leave --rehearse out. ${nothingChanged}`,
      )
    stdout.write(`Stack ${stack} is new, so there is nothing to rehearse on.\n`)
    return true
  }
  const name = rehearsalNameOf(stack, randomBytes(3).toString('hex'))
  const plan = await api.restores.planFork(name, { From: stack })
  const { Concerns: concerns } = plan
  if (onlyPlans) {
    stdout.write(escapeInLines([`It would be rehearsed on a fork of ${stack} first.`, ...concerns, ''].join('\n')))
    return true
  }
  if (concerns.length > 0 && !(await confirm(context, { yes }, concerns.join('\n'), 'Rehearse without it?')))
    return false
  if (!flags.quiet) stdout.write(`${describeForkPlan(plan, stack, name)}\n`)
  await new Rehearsal(context, stack, name, flags).run(changes)
  if ((await api.stacks.inspect(stack)).Revisions.at(-1)?.Number !== before.Revisions.at(-1)?.Number)
    throw conflict(
      `somebody has changed ${stack} during the rehearsal, so this version was not deployed. Run this again`,
    )
  if (!flags.quiet) stdout.write(`Deploying ${stack}\n`)
  return true
}
