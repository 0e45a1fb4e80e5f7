import type { DockerfileSource, LineRange } from './dockerfile-error.js'

/** Something in a Dockerfile that breaks a rule of BuildKit's linter. */
export interface BuildWarning {
  /** The name of the rule: `StageNameCasing` */
  rule: string
  description: string
  /** A page about the rule. '' if there is none. */
  url: string
  text: string
  lines: LineRange
}

/** The warnings of a build, with the Dockerfile that they are about. */
export interface BuildWarnings {
  source: DockerfileSource
  found: readonly BuildWarning[]
}

/** One line, as BuildKit writes it: `StageNameCasing: Stage name 'A' should be lowercase (line 3)` */
export function shortWarning({ rule, text, lines }: BuildWarning): string {
  return `${rule}: ${text} (line ${lines.first})`
}
