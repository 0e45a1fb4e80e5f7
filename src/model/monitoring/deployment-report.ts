import type { Meta } from '../object.js'

/**
 * - `completed`: its services run.
 * - `unchanged`: a followed commit was built, and the services were like that already.
 * - `failed`: it has not become a revision, or it has failed and some of it is still in place.
 * - `rolled_back`: it has failed, and nothing of it is in place.
 * - `waiting`: a followed commit needs approval, or the end of a hold. Its deployment gets another report.
 * - `superseded`: another deployment, or the end of the stack, has come before its verdict.
 */
export type DeploymentOutcome = 'completed' | 'unchanged' | 'failed' | 'rolled_back' | 'waiting' | 'superseded'

/** What receivers learn about a deployment. Viewers may read all of it. Texts that are not known are empty. */
export interface DeploymentNews {
  /** Ids sort by the time at which the deployments began. */
  id: string
  stack: string
  revision?: number
  commit: string
  subject: string
  /** Who has asked for it, in the words of `describeActor`. */
  actor: string
  outcome: DeploymentOutcome
  /** Whole sentences. */
  reason: string
  endedAtMs: number
}

/** It is stored from the beginning of a deployment until each of its channels has received it. */
export interface DeploymentReport extends Omit<DeploymentNews, 'outcome' | 'endedAtMs'> {
  meta: Meta
  /** Absent while the deployment or its automatic rollback is under way. */
  end?: Pick<DeploymentNews, 'outcome' | 'endedAtMs'>
  /** When its revision has failed. */
  failedAtMs?: number
  /** The revision with which the swarm takes it back. */
  rollback?: number
  /** The channels that have yet to receive it. */
  channelIds: string[]
}

export const joinSentences = (...texts: (string | false | undefined)[]): string =>
  texts.filter(Boolean).join(' ').replace(/ +/g, ' ').trim()

export function endReport(
  report: DeploymentReport,
  outcome: DeploymentOutcome,
  reason: string,
  endedAtMs: number,
): DeploymentReport {
  return { ...report, reason: joinSentences(report.reason, reason), end: { outcome, endedAtMs } }
}
