import { answerWithinMs } from '#agent/network/ask-port.js'
import { isServerError, type PortReply, type SiteVerdict } from '#model/monitoring/site.js'

export interface Verdict extends SiteVerdict {
  /** It fails because every task that was asked has refused the connection. */
  isClosed?: boolean
}

export const fails = (Detail: string): SiteVerdict => ({ State: 'fails', Detail })
export const unchecked = (Detail: string): SiteVerdict => ({ State: 'unchecked', Detail })

/** With `expectsErrors`, the user has said that failures are intended. */
export function judgeReply({ result, status, flaw }: PortReply, expectsErrors: boolean): Verdict {
  const Status = status === undefined ? {} : { Status: status }
  // A program that speaks another protocol may do that too.
  if (flaw === 'empty') return unchecked('it closes the connection without an answer')
  if (result === 'accepted' || (result === 'answered' && !isServerError(status) && !flaw))
    return { State: 'answers', ...Status, Detail: status !== undefined && status >= 400 ? `status ${status}` : '' }
  const cause = {
    answered: flaw ? 'a redirect loop' : `status ${status}`,
    refused: 'the port is closed',
    silent: `timeout after ${answerWithinMs / 1000} s`,
  }[result]
  if (expectsErrors) return { ...unchecked(`${cause}, as its label expects`), ...Status }
  return {
    ...fails(cause),
    ...Status,
    ...(result === 'refused' && { isClosed: true }),
    ...(result === 'silent' && { IsSilent: true }),
  }
}

/** The program may be fine, but this host does not let visitors reach it. */
export const failsAtHost = (detail: string): SiteVerdict => ({ ...fails(detail), Cause: 'host' })
