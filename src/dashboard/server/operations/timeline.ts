import { delay } from '#base/clock.js'
import { kindOf, messageOf, StatusError, unavailable } from '#base/errors.js'
import { defineStream } from '../operation.js'
import { timelineEntryOf, type TimelineEntry } from '../timeline-entry.js'

const roundMs = 250
/** More than the swarm's whole history. */
const waitingMax = 40_000

export const timelineOperations = {
  /** The swarm's past events and then its new ones, oldest first. Only the first batch may be empty. */
  'timeline.watch': defineStream('read', async function* ({ api, clock, signal }): AsyncGenerator<TimelineEntry[]> {
    const events = await api.system.events({ since: '1', filters: { scope: ['swarm'] } }, signal)
    const waiting: TimelineEntry[] = []
    let failure: Error | undefined
    const readEvents = async (): Promise<void> => {
      for await (const event of events) {
        const entry = timelineEntryOf(event)
        if (entry && waiting.push(entry) > waitingMax) throw unavailable('the page is too far behind the events')
      }
      throw unavailable('the daemon closed the event stream')
    }
    readEvents().catch((thrown: unknown) => (failure = new StatusError(kindOf(thrown), messageOf(thrown))))
    for (let isFirst = true; ; isFirst = false) {
      await delay(clock, roundMs, signal)
      if (failure) throw failure
      if (isFirst || waiting.length > 0) yield waiting.splice(0)
    }
  }),
}
