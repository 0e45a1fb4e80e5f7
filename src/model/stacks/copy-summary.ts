import { listSome } from '#base/list-some.js'
import type { StackSeal } from './stack-seal.js'
import { shortName } from './stack.js'

/** The facts about a sealed copy that its users may read. The seal itself has the values of variables. */
export interface CopySummary {
  original: string
  project: string
  isFork: boolean
  egress: string[]
}

/** A user who may not see a stack does not get its name. */
export interface CopySummaryJson {
  Original?: string
  /** The stack whose Compose file fits the copy. For a fork of a fork, it is the first original. */
  Project?: string
  IsFork: boolean
  /** The services that have a way out. */
  Egress: string[]
}

export function summarizeCopy(stack: string, { original, lineage, openings }: StackSeal): CopySummary {
  const egress = openings?.egress.map((name) => shortName(stack, name)) ?? []
  return { original, project: lineage?.ancestors[0] ?? original, isFork: openings !== undefined, egress }
}

export function encodeCopySummary({ original, project, isFork, egress }: CopySummary): CopySummaryJson {
  return { Original: original, Project: project, IsFork: isFork, Egress: egress }
}

/** `fork of shop` */
export function describeCopy({ Original: original = 'another stack', IsFork: isFork }: CopySummaryJson): string {
  return `${isFork ? 'fork' : 'sealed copy'} of ${original}`
}

export function describeEgress(services: readonly string[]): string {
  return services.length === 0 ? 'no way out' : `a way out for ${listSome(services)}`
}
