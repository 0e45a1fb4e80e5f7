import { invalid } from '#base/errors.js'
import { autoscaleOf, withReplicas } from '#model/services/autoscale.js'
import {
  canaryLabel,
  canarySettingsOf,
  hasCanaryFailed,
  parseCanary,
  replicasBesideCanary,
  type Canary,
} from '#model/services/canary.js'
import { deepEqual } from '#model/schema/equality.js'
import { httpRoutesOf } from '#model/http/http-route.js'
import { UpdateState, type Service, type ServiceSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import type { ReadTx } from '../store/store.js'
import { once, type FormCheck } from './check.js'
import { makesSameTasks } from './worked.js'

/** The service can have the canary that its label asks for. */
export const checkCanary: FormCheck = once((spec) => {
  const text = spec.labels[canaryLabel]
  if (text === undefined) return
  const { weight, limits } = parseCanary(text)
  if (spec.mode.kind !== 'replicated' && spec.mode.kind !== 'global')
    throw invalid(`job ${spec.name} cannot have a canary, because updating a job runs it again. Remove --update-canary`)
  if ((weight !== undefined || limits) && httpRoutesOf(spec.labels).length === 0)
    throw invalid(
      `the canary of service ${spec.name} needs an HTTP route for ${limits ? 'max-failures' : 'weight'}. Add one, such as --http app.example.com=3000, or give only the number of tasks, as in --update-canary 1`,
    )
})

/** Gives `next`, which is `old` after an update, the canary that the update begins, replaces or keeps. */
export function withCanary(tx: ReadTx, old: Service, next: Service, nowMs: number): Service {
  const { canary: present, ...plain } = next
  const stable = next.previousSpec
  if (!stable || old.runs || !canarySettingsOf(next.spec) || makesSameTasks(stable, next.spec)) return plain
  const updateStatus = { state: UpdateState.updating, startedAtMs: nowMs, message: 'update in progress' }
  const isSameVersion = makesSameTasks(old.spec, next.spec)
  if (present && isSameVersion) {
    // Scaling is not part of the trial, so a rollback does not undo it.
    const previousSpec = deepEqual(old.spec.mode, next.spec.mode) ? stable : { ...stable, mode: next.spec.mode }
    if (hasCanaryFailed(old)) return { ...next, previousSpec, updateStatus, canary: { ...present, obstacle: '' } }
    return { ...next, previousSpec, updateStatus: old.updateStatus ?? updateStatus }
  }
  if (present) return { ...plain, updateStatus, canary: newCanary(present.firstVersion, next.specVersion) }
  // An update that is under way or was promoted goes on. One that has failed can be tried again with a canary.
  const isRetried = old.updateStatus?.state === UpdateState.paused && !canarySettingsOf(old.spec)
  if ((isSameVersion && !isRetried) || !keepsTasks(tx, next)) return plain
  const version = isSameVersion ? old.specVersion : next.specVersion
  return { ...plain, spec: withStableReplica(next.spec), updateStatus, canary: newCanary(version, version) }
}

function newCanary(firstVersion: number, version: number): Canary {
  return { firstVersion, version, isWaiting: false, obstacle: '', requests: 0, failures: 0, watchedMs: 0 }
}

/** A service that scales by itself may have so few replicas just now that the canary would get all requests. */
function withStableReplica(spec: ServiceSpec): ServiceSpec {
  const autoscale = autoscaleOf(spec)
  if (!autoscale || spec.mode.kind !== 'replicated') return spec
  return withReplicas(spec, Math.max(spec.mode.replicas, replicasBesideCanary(spec, autoscale)))
}

function keepsTasks(tx: ReadTx, { id, spec: { mode } }: Service): boolean {
  if (mode.kind === 'replicated' && mode.replicas === 0) return false
  return tx.tasksByService(id).some(({ desiredState }) => desiredState <= TaskState.running)
}
