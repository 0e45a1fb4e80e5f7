import { deviceResource, isPartOf } from '#model/containers/device-resource.js'
import type { GenericResource } from '#model/services/resources.js'

/** Free generic resources of a node: counts, and named units. */
export class GenericPool {
  private readonly counts = new Map<string, number>()
  private readonly namedUnits = new Map<string, Set<string>>()

  /** `resources`: all of the node's. */
  constructor(private readonly resources: readonly GenericResource[]) {
    for (const { kind, value, count } of resources) {
      if (value === undefined) this.counts.set(kind, (this.counts.get(kind) ?? 0) + (count ?? 0))
      else this.namedUnitsOf(kind).add(value)
    }
  }

  /** The free number of a kind. Kinds are case-sensitive. */
  free(kind: string): number {
    return this.namedUnits.get(kind)?.size ?? this.counts.get(kind) ?? 0
  }

  /** Whether no task has a device that is reserved by its name. */
  isFree(reserved: GenericResource): boolean {
    return this.named(reserved).every((value) => this.namedUnits.get(reserved.kind)?.has(value) === true)
  }

  /**
   * Takes what a task reserves: first devices by their names, then other units in the order of their names. There must
   * be enough.
   */
  claim(reserved: readonly GenericResource[]): GenericResource[] {
    const taken: GenericResource[] = []
    const counted: GenericResource[] = []
    for (const one of reserved) {
      const named = this.named(one).map((value) => ({ kind: one.kind, value }))
      if (named.length === 0) counted.push(one)
      this.take(named)
      taken.push(...named)
    }
    for (const { kind, count = 1 } of counted) {
      const units = this.namedUnits.get(kind)
      if (!units) {
        this.counts.set(kind, this.free(kind) - count)
        taken.push({ kind, count })
        continue
      }
      for (const value of [...units].sort().slice(0, count)) {
        units.delete(value)
        taken.push({ kind, value })
      }
    }
    return taken
  }

  /** Takes the units that a task already has. */
  take(held: readonly GenericResource[]): void {
    for (const { kind, value, count } of held) {
      if (value === undefined) this.counts.set(kind, (this.counts.get(kind) ?? 0) - (count ?? 0))
      else this.namedUnits.get(kind)?.delete(value)
    }
  }

  /** The units, free or not, that a reservation names. Empty if any unit of its kind will do. */
  private named({ kind, value = '' }: GenericResource): string[] {
    const device = deviceResource(value)
    if (device?.kind !== kind) return []
    return this.resources.flatMap((unit) => (isPartOf(unit, device) ? (unit.value ?? []) : []))
  }

  private namedUnitsOf(kind: string): Set<string> {
    let units = this.namedUnits.get(kind)
    if (!units) this.namedUnits.set(kind, (units = new Set()))
    return units
  }
}
