import { delay, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { isServerError, isStartingStatus, type PortReply } from '#model/monitoring/site.js'
import { serviceSettings } from '#model/settings/service-settings.js'
import type { AnsweredPages, Task } from '#model/task.js'
import { patience } from './awaited-port.js'
import { askPage, type Page } from './pages.js'
import { explainAfterMs, lateAfterMs, laterLooksMs, type PortReadinessDeps, type PortWait } from './port-readiness.js'

/** This is enough for a database to restart beside the task. */
const errorsMaxMs = 20_000
/** Each request may write a stack trace to the log, so they soon become rare. */
const pauseMinMs = 100
const pauseMaxMs = 2_000
const pauseShare = 0.25

const isBad = (reply: PortReply | undefined): boolean => isServerError(reply?.status) || reply?.flaw !== undefined

/** Continues "it". */
function describeReply({ status, flaw }: PortReply): string {
  if (flaw === 'empty') return 'closes the connection without an answer'
  return flaw ? 'redirects in a loop' : `answers with status ${status}`
}

/**
 * Waits until the task answers the pages that the version before has answered, if the managers ask for that. Returns what
 * is known of this version's pages. A server error, a redirect loop or an empty answer that stays makes the task late. A page that gives no answer may only be slow, and passes.
 */
export async function waitForPages(
  { clock }: PortReadinessDeps,
  task: Task,
  listPages: () => Page[],
  { inspect, onProblem, signal }: PortWait,
): Promise<AnsweredPages | undefined> {
  const before = task.listenedBefore?.pages
  if (!before?.areAwaited) return before ?? (listPages().length > 0 ? { names: [] } : undefined)
  let container = await inspect()
  const netns = container.NetworkSettings?.SandboxKey ?? ''
  const startMs = clock.monotonicMs()
  const replies = new Map<string, PortReply>()
  const hasAnswered = (name: string): boolean => replies.has(name) && !isBad(replies.get(name))
  const ask = async (page: Page): Promise<void> => {
    const reply = await askPage(clock, netns, page, signal)
    if (reply) replies.set(page.name, reply)
  }
  for (; container.State?.Running; container = await inspect()) {
    const asked = listPages().filter(({ name }) => before.names.includes(name) && !hasAnswered(name))
    await Promise.all(asked.map(ask))
    const failing = asked.find(({ name }) => isBad(replies.get(name)))
    const reply = failing && replies.get(failing.name)
    if (!failing || !reply) return { names: before.names.filter(hasAnswered) }
    const limitMs =
      isStartingStatus(reply.status) || reply.flaw === 'empty' ? lateAfterMs(task, patience.update) : errorsMaxMs
    const waitedMs = clock.monotonicMs() - startMs
    if (waitedMs >= limitMs)
      onProblem(
        `${failing.title} still ${describeReply(reply)} after ${limitMs / 1e3} s, unlike the version before. ` +
          `If that is intended, set the label ${serviceSettings.expectsErrors.label}=true`,
        true,
      )
    else if (waitedMs >= explainAfterMs) onProblem(`waiting for ${failing.title}: it ${describeReply(reply)}`)
    await delay(clock, Math.min(Math.max(waitedMs * pauseShare, pauseMinMs), pauseMaxMs), signal)
  }
  throw unavailable('the program has ended before it answered a request')
}

/**
 * Asks a task that is ready for the pages that it has not answered yet, during a minute, so that the next version can be
 * compared with it. Calls `onChange` with all that it has answered. Rejects if aborted.
 */
export async function watchLaterPages(
  clock: Clock,
  netns: string,
  { known, listPages }: { known: AnsweredPages; listPages: () => Page[] },
  onChange: (pages: AnsweredPages) => void,
  signal: AbortSignal,
): Promise<void> {
  const names = new Set(known.names)
  const ask = async (page: Page): Promise<void> => {
    const reply = await askPage(clock, netns, page, signal)
    if (reply && !isBad(reply)) names.add(page.name)
  }
  for (const pauseMs of [0, ...laterLooksMs]) {
    await delay(clock, pauseMs, signal)
    const count = names.size
    const unanswered = listPages().filter(({ name }) => !names.has(name))
    await Promise.all(unanswered.map(ask))
    if (names.size > count) onChange({ names: [...names] })
  }
}
