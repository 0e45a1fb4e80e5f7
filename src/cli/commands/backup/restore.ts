import { must } from '#base/assert.js'
import { delay } from '#base/clock.js'
import { conflict, invalid, kindOf, unavailable } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { normalizeBackupChoice } from '#model/backups/backup-choice.js'
import type { StackRestoreJson } from '#model/backups/restore-requests.js'
import { hasRestoreEnded } from '#model/backups/stack-restore.js'
import { nothingChanged } from '#model/stacks/change-plan.js'
import { checkStackName } from '#model/stacks/stack.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { errorText } from '../../errors.js'
import { endingSignals } from '../../progress/converge.js'
import { confirm } from '../../stack/consent.js'
import { escapeInLines } from '../../terminal-text.js'
import { waitUntil } from '../../wait-until.js'
import { readGivenPlace, recoveryFileFlags } from './recovery-file.js'
import { describeFailure, describeKept, describePlan, describeProgress } from './restore-text.js'

const pollMs = 100
/** A daemon may restart, or the managers may elect another leader. */
const silenceMaxMs = 120_000
const goesOn = 'The restore goes on. Run this command again to follow it.'

export const restore = verb({
  name: 'restore',
  summary: 'Restore a stack with its data from a backup',
  details:
    'It shows its plan, and asks before it replaces anything. The stack keeps serving while the data is downloaded, and until then Ctrl-C cancels the restore. The replaced data is kept. It exits with 0 only if the restored stack runs.',
  usage: 'STACK',
  minArgs: 1,
  maxArgs: 1,
  flags: {
    at: flag.string('Use the last backup up to this time or age, or the one with this id'),
    as: flag.string('Restore a copy under this name, and leave the original as it is'),
    yes: flag.bool('Do not ask before data is replaced', { short: 'y' }),
    ...recoveryFileFlags,
  },
  async run({ context, args: [original = ''], flags }) {
    const { api, clock, stdout } = context
    const stack = flags.as ?? original
    for (const name of [original, stack]) checkStackName(name)
    if (flags.as === original)
      throw invalid(`--as needs another name than ${original}. Leave it out to replace that stack`)
    const place = readGivenPlace(flags)
    const at = flags.at === undefined ? '' : normalizeBackupChoice(flags.at, clock.nowMs())
    const plan = await api.restores.plan(stack, { From: original, At: at }, place)
    const statement = describePlan(plan, { stack, original }, clock.nowMs())
    if (!(await confirm(context, { yes: flags.yes || !plan.Replaces }, statement, 'Restore it?'))) {
      stdout.write(`${nothingChanged}\n`)
      return 1
    }
    const started = plan.IsRunning
      ? await api.restores.inspect(stack)
      : await api.restores.start(stack, { From: original, At: plan.BackupID }, place)
    const ended = await followRestore(context, stack, started)
    stdout.write(escapeInLines(describeKept(ended, stack)))
    if (ended.Phase !== 'done') throw conflict(describeFailure(ended, stack))
    stdout.write(`Stack ${stack} is restored, and runs as revision ${ended.Revision}.\n`)
    return 0
  },
})

/** Ctrl-C cancels a restore that has changed nothing yet. Other signals only end the command, as a lost connection does. */
async function followRestore(context: Context, stack: string, started: StackRestoreJson): Promise<StackRestoreJson> {
  const received: NodeJS.Signals[] = []
  using signals = context.takeSignals((signal) => {
    if (!endingSignals.includes(signal)) return
    received.push(signal)
    signals[Symbol.dispose]()
  })
  let [present, shown] = [started, '']
  while (!hasRestoreEnded(present.Phase)) {
    const line = describeProgress(present)
    if (line !== shown && line !== '') context.stdout.write(escapeInLines(`${line}\n`))
    shown = line
    await delay(context.clock, pollMs, context.signal)
    const signal = received.pop()
    if (signal && !(signal === 'SIGINT' && (await tryToCancel(context, stack))))
      throw unavailable(`Interrupted. ${goesOn}`)
    present = await readRestore(context, stack)
    if (present.ID !== started.ID) throw conflict(`another restore of ${stack} has replaced this one`)
  }
  return present
}

async function tryToCancel({ api }: Context, stack: string): Promise<boolean> {
  try {
    await api.restores.cancel(stack)
    return true
  } catch (thrown) {
    if (kindOf(thrown) === 'conflict') return false
    throw thrown
  }
}

async function readRestore(context: Context, stack: string): Promise<StackRestoreJson> {
  let answer: StackRestoreJson | undefined
  const read = async (): Promise<string[]> => {
    answer = await context.api.restores.inspect(stack)
    return []
  }
  const onWait = (why: string): void => void context.stderr.write(escapeInLines(`Waiting for the managers: ${why}\n`))
  await waitUntil(context, silenceMaxMs, read, { onWait }).catch((thrown: unknown) => {
    throw unavailable(`${errorText(thrown)}\n${goesOn}`, thrown)
  })
  return must(answer, 'the wait has ended with an answer')
}
