import { anySignal } from '#base/abort.js'
import { messageOf } from '#base/errors.js'
import type { SwarmTask } from '#model/engine-api/extensions.js'
import type { Context } from '../context.js'

/** How many lines from the end of a task's log are shown, and how much of them is kept. */
const linesMax = 10
const bytesMax = 16 * 1024
/** A node that is away must not hold up the answer. */
const timeoutMs = 10_000

const query = { stdout: true, stderr: true, tail: String(linesMax) }
const hasTty = (task: SwarmTask): boolean => task.Spec?.ContainerSpec?.TTY ?? false

/** The end of a task's log, or a line that says why it cannot be read. */
export async function readLastLines(context: Context, task: SwarmTask): Promise<string[]> {
  using signal = anySignal(context.signal, AbortSignal.timeout(timeoutMs))
  let text = Buffer.alloc(0)
  try {
    for await (const { data } of await context.api.tasks.logs(task.ID ?? '', hasTty(task), query, signal))
      text = Buffer.concat([text, data]).subarray(-bytesMax)
  } catch (thrown) {
    if (text.length === 0) return [`(cannot read the log: ${messageOf(thrown)})`]
  }
  const end = text.toString('utf8').trimEnd()
  return end === '' ? [] : end.split(/\r?\n/).slice(-linesMax)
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
