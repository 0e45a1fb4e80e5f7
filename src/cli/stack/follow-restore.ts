import { onAbort } from '#base/abort.js'
import { must } from '#base/assert.js'
import { TransferMeter } from '#base/byte-progress.js'
import { delay } from '#base/clock.js'
import { conflict, kindOf, unavailable } from '#base/errors.js'
import { describeRestoreProgress } from '#model/backups/restore-progress.js'
import type { StackRestoreJson } from '#model/backups/restore-requests.js'
import { hasRestoreEnded } from '#model/backups/stack-restore.js'
import type { Context } from '../context.js'
import { errorText } from '../errors.js'
import { openBriefLines } from '../progress/brief-lines.js'
import { endingSignals } from '../progress/converge.js'
import { escapeInLines } from '../terminal-text.js'
import { waitUntil } from '../wait-until.js'

const pollMs = 100
/** A daemon may restart, or the managers may elect another leader. */
const silenceMaxMs = 120_000

export interface FollowOptions {
  /** Tells the user what happens if the command ends before the restore. */
  goesOn: string
  quiet?: boolean | undefined
}

/** Ctrl-C cancels a restore that has changed nothing yet. Other signals only end the command, as a lost connection does. */
export async function followRestore(
  outer: Context,
  stack: string,
  started: StackRestoreJson,
  { goesOn, quiet }: FollowOptions,
): Promise<StackRestoreJson> {
  const { lines, context } = openBriefLines(outer, quiet)
  // A command that stops waiting aborts the signal, and prints its reason at once.
  using _onAbort = onAbort(context.signal, () => lines.fold())
  using _progress = { [Symbol.dispose]: () => lines.fold() }
  const received: NodeJS.Signals[] = []
  using signals = context.takeSignals((signal) => {
    if (!endingSignals.includes(signal)) return
    received.push(signal)
    signals[Symbol.dispose]()
  })
  const obstacles = new Set<string>()
  const meter = new TransferMeter()
  let present = started
  while (!hasRestoreEnded(present.Phase)) {
    const text = describeRestoreProgress(present, (counts) => meter.describe(counts, context.clock.monotonicMs()))
    // An obstacle may need the user, so it stays on the screen, and comes at once.
    if (present.Error !== '' && !obstacles.has(text)) lines.show({ text })
    if (present.Error !== '') obstacles.add(text)
    if (text !== '') lines.show({ id: stack, text })
    lines.endRound()
    await delay(context.clock, pollMs, context.signal)
    const signal = received.pop()
    if (signal && !(signal === 'SIGINT' && (await tryToCancel(context, stack))))
      throw unavailable(`Interrupted. ${goesOn}`)
    present = await readRestore(context, stack, goesOn)
    if (present.ID !== started.ID) throw conflict(`another restore or rollback of ${stack} has replaced this one`)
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

async function readRestore(context: Context, stack: string, goesOn: string): Promise<StackRestoreJson> {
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
