import type { SourceDetails } from '#model/stacks/source-requests.js'
import { problemKindOf, type ProblemCode } from '#model/monitoring/problem-codes.js'
import { publicText } from '#model/monitoring/public-text.js'
import { judgeService } from '../monitoring/problems/judge.js'
import { membersOf } from '../stacks/rules/members.js'
import type { ReadTx } from '../store/store.js'

const outageCodes: readonly ProblemCode[] = ['service-down', 'service-restarting']

/**
 * Adds the services that are down although the newest commit has worked. They are judged now, because the stored problems
 * are some seconds behind, and would fail the commit that has just fixed them.
 */
export function withOutages(tx: ReadTx, stack: string, source: SourceDetails, nowMs: number): SourceDetails {
  if (source.summary.state !== 'up to date') return source
  const nodes = tx.list('node')
  const outages = membersOf(tx, stack, 'service')
    .flatMap((service) => judgeService(tx, nodes, service, nowMs))
    .filter(({ code, level }) => level === 'problem' && outageCodes.includes(code))
    .map(({ code, message, remedy = problemKindOf(code).remedy }) => ({
      message: publicText(message),
      remedy: publicText(remedy),
    }))
  return { ...source, outages }
}
