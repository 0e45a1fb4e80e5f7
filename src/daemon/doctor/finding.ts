import type { Finding } from '#model/monitoring/doctor-report.js'
import type { ProblemCode } from '#model/monitoring/problem-codes.js'

export const ok = (Check: string, Message: string): Finding => ({ Check, Level: 'ok', Message })

export function problem(Check: string, Message: string, Remedy?: string): Finding {
  return { Check, Level: 'problem', Message, ...(Remedy !== undefined && { Remedy }) }
}

/** Gives a finding the code of its problem, unless all is well. */
export function withCode(Code: ProblemCode, finding: Finding, Key?: string): Finding {
  return finding.Level === 'ok' ? finding : { ...finding, Code, ...(Key !== undefined && { Key }) }
}
