import { invalid } from '#base/errors.js'
import { goDuration } from '#base/human-duration.js'
import { canarySettingsOf, hasCanaryFailed } from '#model/services/canary.js'
import { UpdateState, type Service, type UpdateStatus } from '#model/service.js'
import { recordDecision } from '../../activities/rules/decisions.js'
import type { WriteTx } from '../../store/store.js'

/** Pauses an update whose canary has started. Docker's clients stop waiting at `paused`, and print the message. */
export function awaitDecision(tx: WriteTx, service: Service, nowMs: number): void {
  const { canary, spec } = service
  if (!canary) return
  const limits = canarySettingsOf(spec)?.limits
  const commands = `"skep service promote ${spec.name}" or "skep service rollback ${spec.name}"`
  const reason = limits
    ? `the canary is promoted after ${goDuration(limits.timeMs * 1e6)} unless more than ${limits.maxFailures}% of its requests fail; ${commands} decides sooner`
    : `the canary waits for ${commands}`
  const updateStatus = { ...service.updateStatus, state: UpdateState.paused, message: reason }
  tx.update('service', { ...service, canary: { ...canary, isWaiting: true }, updateStatus })
  recordDecision(tx, service.id, { timeMs: nowMs, kind: 'canary', reason })
}

/** Lets a waiting canary get more slots: it has lost one, or its number was raised. */
export function resumeCanary(tx: WriteTx, service: Service): void {
  const { canary } = service
  if (canary)
    tx.update('service', { ...service, canary: { ...canary, isWaiting: false }, updateStatus: inProgress(service) })
}

/** Ends the canary, so that the update goes on to all slots. Throws `invalid` if there is none to promote. */
export function promoteCanary(tx: WriteTx, service: Service, nowMs: number, cause: string): void {
  const { canary, ...promoted } = service
  const { name } = service.spec
  if (!canary) throw invalid(`service ${name} has no canary to promote: an update with --update-canary 1 starts one`)
  if (hasCanaryFailed(service))
    throw invalid(
      `the canary of service ${name} has failed: "skep service update ${name}" tries it again, and "skep service rollback ${name}" ends it`,
    )
  tx.update('service', { ...promoted, updateStatus: inProgress(service) })
  recordDecision(tx, service.id, { timeMs: nowMs, kind: 'canary-promoted', reason: `promoted the canary: ${cause}` })
}

function inProgress({ updateStatus }: Service): UpdateStatus {
  const { failure: _, ...status } = updateStatus ?? {}
  return { ...status, state: UpdateState.updating, message: 'update in progress' }
}
