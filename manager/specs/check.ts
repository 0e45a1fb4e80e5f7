import { invalid, StatusError } from '#base/errors.js'
import type { ServiceId } from '#model/ids.js'
import type { Service, ServiceSpec } from '#model/service.js'
import type { ReadTx } from '../store/store.js'

/** The store, the time and the service against which a spec is checked. */
export interface CheckContext {
  tx: ReadTx
  nowMs: number
  id: ServiceId
  /** The service that is to get the spec. Absent for a new one. */
  present?: Service | undefined
  isRollback: boolean
  /** The specs that services get in the same transaction, by name. One may take a port or route that another gives up. */
  alongside?: ReadonlyMap<string, ServiceSpec> | undefined
  /** The nodes on which the services take the place of containers, and so their names. */
  takenOverNodes?: readonly string[] | undefined
}

/** The spec that a service has at the end of the transaction. */
export function finalSpecOf({ spec }: Service, { alongside }: Pick<CheckContext, 'alongside'>): ServiceSpec {
  return alongside?.get(spec.name) ?? spec
}

/**
 * Finds faults of a spec. It goes on after the first, because a fault that the stored spec has too is let through, and
 * must not hide a new one. Two faults are the same if their messages are.
 */
export type Check<Context = CheckContext> = (spec: ServiceSpec, context: Context) => Iterable<StatusError>

/** A check that needs nothing but the spec. */
export type FormCheck = Check<unknown>

/** A check from a function that throws the fault. */
export function once<Context = unknown>(check: (spec: ServiceSpec, context: Context) => unknown): Check<Context> {
  return (spec, context) => faultOf(() => check(spec, context))
}

/** A check from a function that throws the fault of one part, such as a port or a mount. */
export function forEach<Part, Context = unknown>(
  partsOf: (spec: ServiceSpec) => readonly Part[] | undefined,
  check: (part: Part, spec: ServiceSpec, context: Context) => unknown,
): Check<Context> {
  return (spec, context) => partsOf(spec)?.flatMap((part) => faultOf(() => check(part, spec, context))) ?? []
}

/** A check from a function that lists its reasons. */
export function listing(find: (spec: ServiceSpec, context: CheckContext) => Iterable<string>): Check {
  return function* (spec, context) {
    for (const reason of find(spec, context)) yield invalid(reason)
  }
}

function faultOf(check: () => unknown): StatusError[] {
  try {
    check()
    return []
  } catch (thrown) {
    if (thrown instanceof StatusError) return [thrown]
    throw thrown
  }
}
