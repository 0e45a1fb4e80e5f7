import { withoutBackupLabels } from '../data/backup-labels.js'
import { withoutCopyLabels } from '../data/copy-labels.js'
import { withLatestTag } from '../images/image-reference.js'
import { withoutTagTime } from '../images/pinned-image.js'
import type { TaskSpec } from '../service.js'
import type { Task, TaskStatus } from '../task.js'

/**
 * Structural equality of model values. Undefined equals absent, and the order of properties does not matter. So a spec
 * equals itself after encoding, or if a client omits defaults.
 */
export function deepEqual(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false
  if (a instanceof Uint8Array || b instanceof Uint8Array) {
    return (
      a instanceof Uint8Array &&
      b instanceof Uint8Array &&
      a.length === b.length &&
      a.every((byte, at) => byte === b[at])
    )
  }
  if (Array.isArray(a) || Array.isArray(b)) {
    return (
      Array.isArray(a) && Array.isArray(b) && a.length === b.length && a.every((item, at) => deepEqual(item, b[at]))
    )
  }
  return fieldsEqual(a as Record<string, unknown>, b as Record<string, unknown>)
}

function fieldsEqual(a: Record<string, unknown>, b: Record<string, unknown>): boolean {
  for (const key of Object.keys(a)) if (!deepEqual(a[key], b[key])) return false
  for (const key of Object.keys(b)) if (a[key] === undefined && b[key] !== undefined) return false
  return true
}

/**
 * Whether the specs lead to the same container. Placement is ignored, because it says where a task may run, so a task
 * that still meets it need not be replaced. So are credentials: they are for the next pull.
 */
export function taskSpecsEqual(a: TaskSpec, b: TaskSpec): boolean {
  if (a === b) return true
  if (lastCompared?.a !== a || lastCompared.b !== b)
    lastCompared = { a, b, areEqual: deepEqual(toComparable(a), toComparable(b)) }
  return lastCompared.areEqual
}

/** The thousands of tasks of a service share their spec, and are compared one after the other. */
let lastCompared: { a: TaskSpec; b: TaskSpec; areEqual: boolean } | undefined
/** Loops compare the same few specs in every round. */
const comparables = new WeakMap<TaskSpec, object>()

function toComparable(spec: TaskSpec): object {
  const comparable = comparables.get(spec) ?? {
    ...withoutVolumeSchedules(withoutTagTime(withoutCredentials(withImageTag(spec)))),
    placement: undefined,
  }
  comparables.set(spec, comparable)
  return comparable
}

/** Docker's client adds `:latest` in every update, also in one that only scales. */
function withImageTag(spec: TaskSpec): TaskSpec {
  const { container } = spec
  return container ? { ...spec, container: { ...container, image: withLatestTag(container.image) } } : spec
}

/** Backups and standby copies follow the service's spec, so their labels are no reason to replace a task. */
function withoutVolumeSchedules(spec: TaskSpec): TaskSpec {
  if (!spec.container?.mounts.length) return spec
  const mounts = spec.container.mounts.map((mount) => ({
    ...mount,
    volume: {
      noCopy: false,
      subpath: '',
      ...mount.volume,
      labels: withoutCopyLabels(withoutBackupLabels(mount.volume?.labels)),
    },
  }))
  return { ...spec, container: { ...spec.container, mounts } }
}

/** The spec without the credentials for pulling its image. */
export function withoutCredentials(spec: TaskSpec): TaskSpec {
  if (spec.container?.registryAuth === undefined) return spec
  const { registryAuth: _, ...container } = spec.container
  return { ...spec, container }
}

/**
 * Whether the tasks are the same for the agent that runs them. Its own reports (status) and the store's data (meta) are
 * ignored.
 */
export function tasksEqualStable(a: Task, b: Task): boolean {
  return equalExcept(a, b, unstableFields)
}

/** Whether a node reported the same, whichever manager has recorded it and when. */
export function reportsEqual(a: TaskStatus, b: TaskStatus): boolean {
  return a.state === b.state && equalExcept(a, b, leaderFields)
}

const unstableFields: (keyof Task)[] = ['meta', 'status']
const leaderFields: (keyof TaskStatus)[] = [
  'appliedBy',
  'appliedAtMs',
  'primaryClaim',
  'awaySinceMs',
  'isPassive',
  'startingSinceMs',
  'wasNeverReady',
]

function equalExcept<T extends object>(a: T, b: T, ignored: readonly (keyof T)[]): boolean {
  for (const key in a) if (!ignored.includes(key) && !deepEqual(a[key], b[key])) return false
  for (const key in b) if (b[key] !== undefined && a[key] === undefined && !ignored.includes(key)) return false
  return true
}
