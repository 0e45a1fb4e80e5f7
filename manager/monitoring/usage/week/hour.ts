import { invalid } from '#base/errors.js'
import { weekScopes, type WeekScope } from '#model/monitoring/usage-week.js'
import type { UsageHour } from '#wire/services/usage-service.js'
import { addPeriod, completePeriod, createPeriod, periodWidth, type Period } from './period.js'

export const hourMs = 3_600_000
export const stepMs = 300_000
export const stepsInHour = hourMs / stepMs

/** The most services, and the most nodes, in one hour. */
export const subjectsMax = 2_000

export const hourOf = (timeMs: number): number => Math.floor(timeMs / hourMs)

/** A service or node. `stack` is empty for what belongs to none. */
export interface Subject {
  scope: WeekScope
  id: string
  name: string
  stack: string
}

/** A service goes by its name, so its past outlives `stack rm` and a new deployment. */
export const keyOf = ({ scope, id, name, stack }: Subject): string => (scope === 'nodes' ? id : `${name}/${stack}`)

const emptyValues = Float32Array.from(Array.from({ length: stepsInHour }, () => createPeriod()).flat())

export class Row {
  readonly values = emptyValues.slice()

  constructor(public subject: Subject) {}

  /** A view: changing it changes the row. */
  periodAt(step: number): Period {
    return this.values.subarray(step * periodWidth, (step + 1) * periodWidth)
  }
}

/** The usage of all services and nodes in one hour of the wall clock, in steps of five minutes. */
export class Hour {
  /** Whether a service or node has found no room. */
  isIncomplete = false
  private readonly scopes: Record<WeekScope, Map<string, Row>> = { services: new Map(), nodes: new Map() }
  /** Spares making a key for each reading. */
  private readonly added = new WeakMap<Subject, Row>()

  /** `number` counts the hours since 1970. */
  constructor(readonly number: number) {}

  /** Throws `invalid` if the rows have another form, or impossible numbers. Figures of later releases are left out. */
  static decode({ number, width, rows, isIncomplete }: UsageHour): Hour {
    const hour = new Hour(number)
    hour.isIncomplete = isIncomplete
    for (const { scope: text, values, ...names } of rows) {
      if (values.length !== width * stepsInHour || values.some((value) => value < 0 || value === Infinity))
        throw invalid('the usage of an hour is damaged')
      const scope = weekScopes.find((one) => one === text)
      const row = scope && hour.openRow({ scope, ...names })
      for (let at = 0; row && at < values.length; at++)
        if (at % width < periodWidth) row.values[Math.floor(at / width) * periodWidth + (at % width)] = values[at] ?? 0
    }
    return hour
  }

  encode(): UsageHour {
    const rows = this.listRows().map(({ subject, values }) => ({ ...subject, values: Array.from(values) }))
    return { number: this.number, width: periodWidth, rows, isIncomplete: this.isIncomplete }
  }

  listRows(scopes: readonly WeekScope[] = weekScopes): Row[] {
    return scopes.flatMap((scope) => [...this.scopes[scope].values()])
  }

  add(subject: Subject, step: number, period: Period): void {
    const row = this.added.get(subject) ?? this.openRow(subject)
    if (!row) return
    this.added.set(subject, row)
    row.subject = subject
    addPeriod(row.periodAt(step), period)
  }

  /** Adds what was measured later in the same hour. */
  addHour(later: Hour): void {
    this.isIncomplete ||= later.isIncomplete
    for (const row of later.listRows())
      for (let step = 0; step < stepsInHour; step++) this.add(row.subject, step, row.periodAt(step))
  }

  /** Improves the steps that have ended before `untilMs` by another manager's. Returns whether any was news. */
  complete(other: Hour, untilMs: number): boolean {
    const steps = Math.min(stepsInHour, Math.floor((untilMs - this.number * hourMs) / stepMs))
    let isChanged = other.isIncomplete && !this.isIncomplete
    this.isIncomplete ||= other.isIncomplete
    for (const theirs of other.listRows()) {
      const row = this.openRow(theirs.subject)
      for (let step = 0; row && step < steps; step++)
        if (completePeriod(row.periodAt(step), theirs.periodAt(step))) isChanged = true
    }
    return isChanged
  }

  /** Undefined if the hour is full. */
  private openRow(subject: Subject): Row | undefined {
    const rows = this.scopes[subject.scope]
    const key = keyOf(subject)
    if (!rows.has(key) && rows.size < subjectsMax) rows.set(key, new Row(subject))
    this.isIncomplete ||= !rows.has(key)
    return rows.get(key)
  }
}
