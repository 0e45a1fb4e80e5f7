import { invalid } from '#base/errors.js'
import { nothingChanged } from '#model/stacks/change-plan.js'
import type { Context } from '../context.js'
import { askYesNo } from '../prune.js'
import { escapeInLines } from '../terminal-text.js'

/**
 * Says what is at stake, and asks whether to go on. `--yes` answers. Without a terminal it throws `invalid`, because a
 * script's input is no answer.
 */
export async function confirm(
  context: Context,
  { yes }: { yes: boolean },
  statement: string,
  question: string,
): Promise<boolean> {
  const { stdin, stdout } = context
  if (!yes && !(stdout.isTTY && stdin.isTTY))
    throw invalid(`${statement}\n${question} To agree without a terminal, add --yes. ${nothingChanged}`)
  stdout.write(escapeInLines(`${statement}\n`))
  return yes || askYesNo(context, question)
}

/** The `--yes` of a script was written before the slip in the file, so only a person who sees the plan can agree. */
export async function confirmEmptyDatabase(
  context: Context,
  { yes }: { yes: boolean },
  statement: string,
): Promise<boolean> {
  if (yes || !(context.stdout.isTTY && context.stdin.isTTY)) throw refuseEmptyDatabase(statement)
  return confirm(context, { yes }, statement, 'Deploy this?')
}

export function refuseEmptyDatabase(statement: string): Error {
  return invalid(
    `${statement}\nA database would start empty, and --yes does not agree to that. If you mean it, run the command with --plan, and then with the --if-plan that it prints. ${nothingChanged}`,
  )
}
