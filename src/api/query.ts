import { invalid } from '#base/errors.js'
import { Filters, type Pattern } from './filters.js'
import type { Check } from '#model/schema/json-check.js'
import { checkReviewedJson, notWithPlugins } from './unambiguous-request.js'

/** Reads the query string of a request by Docker's rules. Each method throws `invalid` with the parameter's name. */
export class Query {
  private isChanged = false
  private patterns: Map<string, Pattern> | undefined

  /** `isReviewed`: an authorization plugin has read it too, and may have taken another of several values. */
  constructor(
    private readonly params: URLSearchParams,
    private readonly isReviewed = false,
  ) {}

  /** Empty counts as missing. */
  text(name: string): string | undefined {
    const value = this.first(name)
    return value === null || value === '' ? undefined : value
  }

  has(name: string): boolean {
    return this.params.has(name)
  }

  /** Repeated parameters: `names=a&names=b`. */
  all(name: string): string[] {
    return this.params.getAll(name).filter((value) => value !== '')
  }

  /** Makes handlers, and the node that the request is forwarded to, read other values for a parameter. */
  replace(name: string, values: readonly string[]): void {
    this.isChanged = true
    this.params.delete(name)
    for (const value of values) this.params.append(name, value)
  }

  /** The query with its `?` after `replace`. Undefined while it is what the client has sent. */
  get changedSearch(): string | undefined {
    return this.isChanged ? `?${this.params.toString()}` : undefined
  }

  /** Makes the filters match a regular expression with `pattern`, and not with JavaScript's engine. */
  usePattern(text: string, pattern: Pattern): void {
    this.patterns ??= new Map()
    this.patterns.set(text, pattern)
  }

  /** As in Docker, everything but empty, `0`, `no`, `false` and `none` is true. */
  flag(name: string, whenAbsent = false): boolean {
    const value = this.first(name)
    if (value === null) return whenAbsent
    return !['', '0', 'no', 'false', 'none'].includes(value.trim().toLowerCase())
  }

  /** A whole number. */
  wholeNumber(name: string): number | undefined {
    const value = this.text(name)
    if (value === undefined) return undefined
    const number = Number(value)
    if (!/^[+-]?\d+$/.test(value) || !Number.isSafeInteger(number)) {
      throw invalid(`invalid value for query parameter ${name}: '${value}' is not a whole number`)
    }
    return number
  }

  /** A required whole number. */
  wholeNeeded(name: string, what: string): number {
    const value = this.wholeNumber(name)
    if (value === undefined) throw invalid(`invalid ${what} '': the query parameter ${name} is needed`)
    return value
  }

  /** Milliseconds since the epoch, from `seconds[.nanoseconds]` or a time in RFC 3339. 0 counts as missing. */
  timeMs(name: string): number | undefined {
    const value = this.text(name)
    if (value === undefined || value === '0') return undefined
    if (/^-?\d+(\.\d*)?$/.test(value)) {
      const [seconds = '0', fraction = ''] = value.split('.')
      return Number(seconds) * 1000 + Number(fraction.padEnd(9, '0').slice(0, 9)) / 1e6
    }
    const parsed = Date.parse(value)
    if (Number.isNaN(parsed)) throw invalid(`invalid value for query parameter ${name}: '${value}' is not a time`)
    return parsed
  }

  filters(allowed: readonly string[] | 'any'): Filters {
    return Filters.parse(this.text('filters'), allowed, this.patterns)
  }

  /** A parameter in JSON. Undefined also for `null`, which Docker's SDK for Go sends for missing values. */
  json<T>(name: string, check: Check<T>): T | undefined {
    const text = this.text(name) ?? 'null'
    let parsed: unknown
    try {
      parsed = JSON.parse(text)
    } catch (cause) {
      throw invalid(`invalid value for ${name}: it is not JSON`, cause)
    }
    if (parsed === null) return undefined
    return this.isReviewed ? checkReviewedJson(text, parsed, (value) => check(value, name)) : check(parsed, name)
  }

  private first(name: string): string | null {
    if (this.isReviewed && new Set(this.params.getAll(name)).size > 1)
      throw invalid(`the query parameter ${name} has several values, ${notWithPlugins}`)
    return this.params.get(name)
  }
}
