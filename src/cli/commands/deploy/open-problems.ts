import { TimeLimit } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import type { ProblemCode } from '#model/monitoring/problem-codes.js'
import type { Context } from '../../context.js'
import { escapeInLines } from '../../terminal-text.js'

const shownMax = 3
/** A node that does not answer must not hold up the command. */
const answerMaxMs = 10_000

/** These keep the tasks of any stack apart, or let others read them, and show in none of its services. */
const betweenHosts: readonly string[] = ['tunnel-down', 'network-unencrypted'] satisfies ProblemCode[]

/** Any other problem of a host that harms the stack shows in its services or its data too. */
const isOfStacks = ({ Level, Subject, Code = '' }: Pick<Finding, 'Level' | 'Subject'> & { Code?: string }): boolean =>
  Level === 'problem' && (betweenHosts.includes(Code) || (Subject !== undefined && Subject.Kind !== 'node'))

/** Names the problems that the stack has although it serves, such as failing backups. It never throws, so the exit code stays. */
export async function warnOfOpenProblems({ api, clock, signal, stderr }: Context, stack: string): Promise<void> {
  // The stored problems cost nothing to read, but they are of all stacks, and this deployment may just have ended some.
  const stored = await api.system.problems(signal).catch(() => undefined)
  if (!stored?.Problems.some((one) => one.EndedAt === undefined && isOfStacks(one))) return
  using limit = new TimeLimit(clock, answerMaxMs, () => unavailable('no answer'), signal)
  const report = await api.system.status({ stack }, limit.signal).catch(() => undefined)
  if (!report) return void stderr.write(`WARNING: the swarm has open problems. See "skep status ${stack}".\n`)
  // A finding without `Since` is not a recorded problem yet, and may only mean that a task is still starting.
  const open = report.Findings.filter((one) => one.Since !== undefined && isOfStacks(one))
  const lines = open.slice(0, shownMax).map(({ Message }) => `PROBLEM: ${Message}`)
  const more = open.length > shownMax ? `${open.length - shownMax} more, and ` : ''
  if (open.length > 0)
    stderr.write(escapeInLines([...lines, `"skep status ${stack}" shows ${more}what to do.\n`].join('\n')))
}
