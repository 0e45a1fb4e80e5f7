import { groupBy } from '#base/group.js'
import type { Finding } from './doctor-report.js'

/**
 * The effects of each finding that has some. An effect whose cause is not among the findings, because its reader may not
 * see that, is in no list, and so counts as a finding of its own.
 */
export function groupEffects<T extends Finding>(findings: readonly T[]): Map<T, T[]> {
  const incidents = groupBy(
    findings.filter(({ Incident }) => Incident !== undefined),
    ({ Incident }) => Incident,
  )
  return new Map(
    [...incidents.values()].flatMap((same): [T, T[]][] => {
      const cause = same.find(({ IsEffect }) => !IsEffect)
      return cause ? [[cause, same.filter(({ IsEffect }) => IsEffect)]] : []
    }),
  )
}

/** The findings that no other one among them explains. One cause counts as one problem. */
export function withoutEffects<T extends Finding>(findings: readonly T[]): T[] {
  const effects = new Set([...groupEffects(findings).values()].flat())
  return findings.filter((one) => !effects.has(one))
}
