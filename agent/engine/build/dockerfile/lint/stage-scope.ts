import type { LineRange } from '#model/builds/dockerfile-error.js'
import { expand, type ExpansionBudget, type LookUp } from '../../../image/words.js'

/** A word with its variables replaced. */
export interface ExpandedWord {
  value: string
  /** The variables in it that have a value. */
  found: ReadonlySet<string>
  missing: ReadonlySet<string>
}

/** Expands a word, and notes its variables. Throws `invalid`. */
export function expandWord(word: string, lookUp: LookUp, escape: string, budget?: ExpansionBudget): ExpandedWord {
  const found = new Set<string>()
  const missing = new Set<string>()
  const lookUpAndRecord: LookUp = (name) => {
    const value = lookUp(name)
    ;(value === undefined ? missing : found).add(name)
    return value
  }
  return { value: expand(word, lookUpAndRecord, escape, budget), found, missing }
}

/** An ARG, or a secret or ssh agent that a RUN mounts. */
export interface StageNeed {
  lines: LineRange
  value?: string
  description?: string
  required?: boolean
}

/** The settings of a stage that its instructions depend on, while a Dockerfile is read without building it. */
export class StageScope {
  /** ARGs without a value too. */
  private readonly declared: Set<string>
  private readonly values: Map<string, string>
  hasShell: boolean
  /** Whether the Dockerfile sets a working directory, here or in a stage below. */
  hasWorkingFolder: boolean
  /** The last instruction of each kind that counts only once. */
  readonly last = new Map<string, { line: number; lastLine: number }>()
  /** ARGs that the stage declares itself. Those that only repeat a global one are undefined. */
  readonly args = new Map<string, StageNeed | undefined>()
  readonly secrets = new Map<string, StageNeed>()
  readonly agents = new Map<string, StageNeed>()

  constructor(
    base: StageScope | undefined,
    /** Whether all variables are known: the variables of a missing image are not. */
    readonly isComplete: boolean,
  ) {
    this.declared = new Set(base?.declared)
    this.values = new Map(base?.values)
    this.hasShell = base?.hasShell ?? false
    this.hasWorkingFolder = base?.hasWorkingFolder ?? false
  }

  readonly lookUp: LookUp = (name) => this.values.get(name)

  get names(): string[] {
    return [...this.values.keys()]
  }

  set(name: string, value: string): void {
    this.values.set(name, value)
  }

  unset(name: string): void {
    this.values.delete(name)
    this.declared.delete(name)
  }

  declare(name: string, value: string | undefined): void {
    this.declared.add(name)
    if (value !== undefined) this.set(name, value)
  }

  isDeclared(name: string): boolean {
    return this.declared.has(name)
  }
}
