import { boundedMessageOf } from '#base/bounded-text.js'
import { TimeLimit } from '#base/clock.js'
import type { Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { OrderOf, ResultOf } from '#model/backups/backup-jobs.js'
import { runScript, type TaskExecs } from './hooks.js'

/** A shell exits with this code if it cannot run a command. */
const cannotRun = 126

/** Runs a service's `x-backup-check`, or the check of a known database, in a container of a copy. A command that hangs ends with that container. */
export async function runBackupCheck(
  { execs, clock }: { execs: TaskExecs; clock: Clock },
  { containerId, command, timeoutMs }: OrderOf<'check'>,
  signal: AbortSignal,
): Promise<ResultOf<'check'>> {
  using limit = new TimeLimit(clock, timeoutMs, () => unavailable('the check does not end'), signal)
  try {
    const { code, output } = await runScript(execs, containerId, command, limit.signal)
    return { exitCode: code ?? cannotRun, output }
  } catch (thrown) {
    signal.throwIfAborted()
    return limit.signal.aborted ? { output: '' } : { exitCode: cannotRun, output: boundedMessageOf(thrown) }
  }
}
