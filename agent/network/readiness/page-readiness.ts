import { delay, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { ContainerInspectResponse } from '#model/engine-api/container.js'
import { classOf, isServerError, isStartingStatus, isWorse, type PortReply } from '#model/monitoring/site.js'
import { serviceSettings } from '#model/settings/service-settings.js'
import { valueOf } from '#model/settings/setting.js'
import type { AnsweredPages, Task } from '#model/task.js'
import { patience } from './awaited-port.js'
import { askPage, type Page } from './pages.js'
import { explainAfterMs, lateAfterMs, laterLooksMs, type PortReadinessDeps, type PortWait } from './port-readiness.js'

/** This is enough for a database to restart beside the task. */
const errorsMaxMs = 20_000
/**
 * After this time, wrong answers are no slow start, even in a stack with data. A 404 has all of it in any stack, because
 * application servers answer so until they have loaded the application.
 */
const wrongAnswersMaxMs = 60_000
/** Each request may write a stack trace to the log, so they soon become rare. */
const pauseMinMs = 100
const pauseMaxMs = 2_000
const pauseShare = 0.25

const isError = ({ status, flaw }: PortReply): boolean => isServerError(status) || flaw !== undefined
const isStarting = ({ status, flaw }: PortReply): boolean => isStartingStatus(status) || flaw === 'empty'
const isPage = (reply: PortReply): boolean => !isError(reply) && classOf(reply.status ?? 0) === 'page'

/** Continues "it". */
function describeReply({ status, flaw }: PortReply): string {
  if (flaw === 'empty') return 'closes the connection without an answer'
  return flaw ? 'redirects in a loop' : `answers with status ${status}`
}

/** Which answers keep a task from being ready. */
interface Demand {
  isAsked(page: Page, container: ContainerInspectResponse): boolean
  isBad(page: Page, reply: PortReply): boolean
  /** Ends the sentence about a bad answer. */
  remark: string
}

/**
 * Waits until the task answers its pages as well as the version before, if the managers ask for that. Returns what is known
 * of this version's pages. A bad answer that stays makes the task late. A page that gives no answer may only be slow, and passes.
 */
export async function waitForPages(
  deps: PortReadinessDeps,
  task: Task,
  listPages: () => Page[],
  wait: PortWait,
): Promise<AnsweredPages | undefined> {
  const before = task.listenedBefore?.pages
  if (!before?.areAwaited) {
    if (before || listPages().length === 0) return before
    const expectsErrors = valueOf(serviceSettings.expectsErrors, task.serviceAnnotations.labels) === true
    if (!task.listenedBefore && !expectsErrors) await askUntilGood(deps, task, listPages, whileUnhealthy, wait)
    return { names: [], served: [] }
  }
  const asBefore: Demand = {
    isAsked: ({ name }) => before.names.includes(name),
    isBad: ({ name }, reply) => isError(reply) || (before.served.includes(name) && isWorse(reply.status ?? 0, 200)),
    remark: ', unlike the version before',
  }
  const good = await askUntilGood(deps, task, listPages, asBefore, wait)
  if (!good) throw unavailable('the program has ended before it answered a request')
  const names = before.names.filter((name) => good.has(name))
  return { names, served: [...good].flatMap(([name, reply]) => (isPage(reply) ? name : [])) }
}

/** A first task that fails its health check is not ready anyway. Only its pages tell a broken program from a slow one. */
const whileUnhealthy: Demand = {
  isAsked: (_, { State: state }) => state?.Health?.Status === 'unhealthy',
  isBad: (_, reply) => isError(reply) && !isStarting(reply),
  remark: ', and the health check fails',
}

/** Returns the good answers by the names of their pages, or undefined if the program has ended. */
async function askUntilGood(
  { clock }: PortReadinessDeps,
  task: Task,
  listPages: () => Page[],
  { isAsked, isBad, remark }: Demand,
  { inspect, onProblem, signal }: PortWait,
): Promise<Map<string, PortReply> | undefined> {
  let container = await inspect()
  const netns = container.NetworkSettings?.SandboxKey ?? ''
  const startMs = clock.monotonicMs()
  let wrongSinceMs: number | undefined
  const [good, bad] = [new Map<string, PortReply>(), new Map<string, PortReply>()]
  const ask = async (page: Page): Promise<{ page: Page; reply: PortReply }[]> => {
    const reply = (await askPage(clock, netns, page, signal)) ?? bad.get(page.name)
    if (!reply) return []
    if (!isBad(page, reply)) good.set(page.name, reply)
    else bad.set(page.name, reply)
    return good.has(page.name) ? [] : [{ page, reply }]
  }
  for (; container.State?.Running; container = await inspect()) {
    const askedAtMs = clock.monotonicMs()
    const asked = listPages().filter((page) => isAsked(page, container) && !good.has(page.name))
    const failing = (await Promise.all(asked.map(ask))).flat()
    const wrong = failing.find(({ reply }) => !isStarting(reply))
    const worst = wrong ?? failing[0]
    if (!worst) return good
    const { page, reply } = worst
    const nowMs = clock.monotonicMs()
    // Somebody may be migrating the database by hand, with one command after the other.
    if (task.hasDefaults && container.ExecIDs?.length) wrongSinceMs = undefined
    if (wrong) wrongSinceMs ??= askedAtMs
    const waitedMs = nowMs - startMs
    const isOver = wrong !== undefined && nowMs - (wrongSinceMs ?? nowMs) >= wrongAnswersMaxMs
    const lateMs = !wrong ? lateAfterMs(task, patience.update) : isError(reply) ? errorsMaxMs : wrongAnswersMaxMs
    if (waitedMs >= lateMs)
      onProblem(
        `${page.title} still ${describeReply(reply)} after ${(isOver ? wrongAnswersMaxMs : lateMs) / 1e3} s${remark}`,
        true,
        {
          remedy: `If that is intended, set the label ${serviceSettings.expectsErrors.label}=true`,
          ...(isOver && { name: page.name }),
        },
      )
    else if (waitedMs >= explainAfterMs) onProblem(`waiting for ${page.title}: it ${describeReply(reply)}`)
    await delay(clock, Math.min(Math.max(waitedMs * pauseShare, pauseMinMs), pauseMaxMs), signal)
  }
  return undefined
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
  const [names, served] = [new Set(known.names), new Set(known.served)]
  const ask = async (page: Page): Promise<void> => {
    const reply = await askPage(clock, netns, page, signal)
    if (reply && !isError(reply)) names.add(page.name)
    if (reply && isPage(reply)) served.add(page.name)
  }
  for (const pauseMs of [0, ...laterLooksMs]) {
    await delay(clock, pauseMs, signal)
    const count = names.size
    const unanswered = listPages().filter(({ name }) => !names.has(name))
    await Promise.all(unanswered.map(ask))
    if (names.size > count) onChange({ names: [...names], served: [...served] })
  }
}
