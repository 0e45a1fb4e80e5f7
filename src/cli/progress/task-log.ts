import { anySignal } from '#base/abort.js'
import { messageOf } from '#base/errors.js'
import type { SwarmTask } from '#model/engine-api/extensions.js'
import { excerptLog, lastLinesMax, LogEnd } from '#model/monitoring/log-excerpt.js'
import type { Context } from '../context.js'

/** More of a log's end would push the rest of a report off the screen. */
const bytesMax = 16 * 1024
/** A node that is away must not hold up the answer. */
const timeoutMs = 10_000

const query = { stdout: true, stderr: true, tail: String(lastLinesMax) }
const hasTty = (task: SwarmTask): boolean => task.Spec?.ContainerSpec?.TTY ?? false

/** The end of a task's log with any errors among its last `count` lines, or a line that says why it cannot be read. */
export async function readLastLines(context: Context, task: SwarmTask, count = lastLinesMax): Promise<string[]> {
  using signal = anySignal(context.signal, AbortSignal.timeout(timeoutMs))
  const end = new LogEnd()
  try {
    const chunks = await context.api.tasks.logs(task.ID ?? '', hasTty(task), { ...query, tail: String(count) }, signal)
    for await (const { data } of chunks) end.add(data)
  } catch (thrown) {
    if (end.lines.length === 0) return [`(cannot read the log: ${messageOf(thrown)})`]
  }
  return excerptLog(end.lines.slice(-count), bytesMax)
}

/** The end of a task's log, and then each line as it comes. A progress bar that returns to its line's start makes lines too. */
export async function* followLines({ api }: Context, task: SwarmTask, signal: AbortSignal): AsyncGenerator<string> {
  const decoder = new TextDecoder()
  let rest = ''
  for await (const { data } of await api.tasks.logs(task.ID ?? '', hasTty(task), { ...query, follow: true }, signal)) {
    const lines = (rest + decoder.decode(data, { stream: true })).split(/[\r\n]+/)
    rest = (lines.pop() ?? '').slice(0, bytesMax)
    yield* lines.filter((line) => line !== '')
  }
  if (rest !== '') yield rest
}
