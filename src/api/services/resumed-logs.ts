import { kindOf } from '#base/errors.js'
import type { LogMessage, LogOptions } from '#model/control.js'
import { LogPositions } from '#model/monitoring/log-positions.js'

/** The batches that `request` gives. A follower continues with the next leader when the leader changes. */
export async function* resumeAtNextLeader<Batch extends LogMessage[] | { messages: LogMessage[] }>(
  request: (options: LogOptions) => AsyncIterable<Batch>,
  options: LogOptions,
  signal: AbortSignal,
): AsyncGenerator<Batch, void, undefined> {
  const read = new LogPositions()
  for (;;) {
    let accepted = false
    const positions = read.list()
    try {
      for await (const batch of request(positions.length === 0 ? options : { ...options, positions })) {
        accepted = true
        for (const message of Array.isArray(batch) ? batch : batch.messages) read.recordLine(message)
        yield batch
      }
      return
    } catch (thrown) {
      if (!options.follow || !accepted || signal.aborted || kindOf(thrown) !== 'unavailable') throw thrown
    }
  }
}
