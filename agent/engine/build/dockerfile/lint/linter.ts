import { invalid } from '#base/errors.js'
import { parseBool } from '#base/values.js'
import type { BuildWarning } from '#model/builds/build-warning.js'
import type { LineRange } from '#model/builds/dockerfile-error.js'
import { pageOf, type Rule } from './rules.js'

const warningsMax = 1000

/** Which rules count: `skip=RULE,RULE;experimental=RULE;error=true`. `all` means every rule. */
export interface CheckOptions {
  skip: readonly string[]
  experimental: readonly string[]
  /** Warnings fail the build. */
  error: boolean
}

/** Throws `invalid` with BuildKit's text. */
export function parseCheckOptions(text: string): CheckOptions {
  const options = { skip: [] as string[], experimental: [] as string[], error: false }
  for (const part of text.trim() === '' ? [] : text.trim().split(';')) {
    const equals = part.indexOf('=')
    if (equals < 0) throw invalid(`invalid check option ${JSON.stringify(part)}`)
    const [name, value] = [part.slice(0, equals).trim(), part.slice(equals + 1).trim()]
    if (name === 'skip' || name === 'experimental') options[name] = value.split(',').map((one) => one.trim())
    else if (name === 'error') {
      const given = parseBool(value)
      if (given === undefined)
        throw invalid(`failed to parse check option ${JSON.stringify(part)}: true or false expected`)
      options.error = given
    } else throw invalid(`invalid check option ${JSON.stringify(name)}`)
  }
  return options
}

/** Collects warnings, except for rules that are switched off. */
export class Linter {
  constructor(
    private readonly options: CheckOptions,
    readonly found: BuildWarning[] = [],
  ) {}

  /** Whether warnings are errors. */
  get isStrict(): boolean {
    return this.options.error
  }

  /** Whether a warning of this rule would be kept. */
  wants(rule: Pick<Rule<never>, 'name' | 'isExperimental'>): boolean {
    const { skip, experimental } = this.options
    const isListedIn = (list: readonly string[]): boolean => list.includes(rule.name) || (list[0] === 'all' && !list[1])
    return this.found.length < warningsMax && (rule.isExperimental ? isListedIn(experimental) : !isListedIn(skip))
  }

  report<Words extends string[]>(rule: Rule<Words>, lines: LineRange, ...words: Words): void {
    if (!this.wants(rule)) return
    const { name, description } = rule
    const { first, last } = lines
    this.found.push({ rule: name, description, url: pageOf(rule), text: rule.text(...words), lines: { first, last } })
  }

  /** A copy of this linter that also has the options in the comments above an instruction: `# check=skip=RULE`. */
  withCheckComments(comments: readonly string[]): Linter {
    const given = comments.map((one) => /^check\s*=\s*(\S+)/i.exec(one)?.[1]).find((one) => one !== undefined)
    if (given === undefined) return this
    let more: CheckOptions
    try {
      more = parseCheckOptions(given)
    } catch {
      // A comment may say anything.
      return this
    }
    const mergeLists = (a: readonly string[], b: readonly string[]): readonly string[] =>
      [a, b].find((list) => list[0] === 'all' && !list[1]) ?? [...a, ...b]
    const { skip, experimental, error } = this.options
    const options = {
      error,
      skip: mergeLists(skip, more.skip),
      experimental: mergeLists(experimental, more.experimental),
    }
    return new Linter(options, this.found)
  }

  /** Throws `invalid` if there are warnings and the options say that they fail the build. */
  requireNone(): void {
    if (!this.isStrict || this.found.length === 0) return
    const rules = new Set(this.found.map(({ rule }) => rule))
    throw invalid(`lint violation found for rules: ${[...rules].join(', ')}`)
  }
}
