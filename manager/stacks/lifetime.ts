import { conflict, StatusError } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import { matchesStack } from '#model/access/user.js'
import {
  formatLifetime,
  readLifetime,
  type Expiry,
  type Lifetime,
  type StackLifetime,
} from '#model/stacks/stack-lifetime.js'
import { isRehearsalName } from '#model/stacks/stack-seal.js'
import { listStacksWithServices } from './rules/members.js'
import { updateStackRow } from './rules/stack-row.js'
import { holdsSchedules } from '../activities/rules/schedule-hold.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { rightsOf } from '../users/rules/rights.js'

/** Undefined for a stack that lives for ever, and for one that has expired. */
export function expiryOf(tx: ReadTx, stack: string): Expiry | undefined {
  const lifetime = tx.get('stackGrants', stack)?.lifetime
  if (!lifetime || lifetime.durationMs === 0 || lifetime.hasEnded) return undefined
  const { durationMs, removesVolumes, expiresAtMs } = lifetime
  return { durationMs, removesVolumes, ...(!isExpirySuspended(tx, stack) && { atMs: expiresAtMs }) }
}

/** A restored swarm does not know the deployments that came after its backup. */
export function isExpirySuspended(tx: ReadTx, stack: string): boolean {
  const row = tx.get('stackGrants', stack)
  return row?.isProtected === true || row?.hold !== undefined || holdsSchedules(tx)
}

/**
 * Begins a stack's lifetime again for a deployment, which may name another one. Throws `forbidden` if a deployer asks for
 * more time than the grant gives.
 */
export function renewLifetime(tx: WriteTx, stack: string, actor: Actor, nowMs: number, asked?: Lifetime): void {
  const old = tx.get('stackGrants', stack)?.lifetime
  const granted = grantedLifetimeOf(tx, stack)
  if (asked && granted && outlives(asked, granted) && rightsOf(tx, actor).role !== 'admin')
    throw new StatusError(
      'forbidden',
      `the grant for stack ${stack} limits its lifetime to ${formatLifetime(granted)}: ask for less, or leave --lifetime out`,
    )
  if (asked && old && isRehearsalName(stack)) throw conflict('a rehearsal keeps its lifetime: use a fork instead')
  const own = asked ?? (old && !old.isFromGrant && !old.hasEnded ? old : undefined)
  const next = own ?? granted
  // A stack needs a record of living for ever only as an exception from a grant.
  if (!next || (next.durationMs === 0 && !granted)) return old && updateStackRow(tx, stack, { lifetime: undefined })
  const { durationMs, removesVolumes } = next
  updateStackRow(tx, stack, {
    lifetime: { durationMs, removesVolumes, isFromGrant: !own, expiresAtMs: nowMs + durationMs, hasEnded: false },
  })
}

/**
 * A stack that follows a repository but has no services gets no deployment that would begin its lifetime. This begins the
 * granted one, and ends it if the stack no longer follows. Volumes of its name are from an earlier stack, and stay.
 */
export function listLifetimeChanges(tx: ReadTx, nowMs: number): [stack: string, lifetime: StackLifetime | undefined][] {
  const deployed = listStacksWithServices(tx)
  const stacks = new Set([...tx.list('stackSource'), ...tx.list('stackGrants')].map(({ id }) => id))
  return [...stacks].flatMap((stack): [string, StackLifetime | undefined][] => {
    if (deployed.has(stack)) return []
    const old = tx.get('stackGrants', stack)?.lifetime
    if (!tx.get('stackSource', stack)) return old && !old.hasEnded ? [[stack, undefined]] : []
    const durationMs = old ? undefined : grantedLifetimeOf(tx, stack)?.durationMs
    if (durationMs === undefined) return []
    const expiresAtMs = nowMs + durationMs
    return [[stack, { durationMs, removesVolumes: false, isFromGrant: true, expiresAtMs, hasEnded: false }]]
  })
}

/** The lifetime that is left when a stack's last service is removed. A rehearsal's volumes go even if its client dies now. */
export function findLifetimeAfterRemoval(tx: ReadTx, stack: string): StackLifetime | undefined {
  const lifetime = tx.get('stackGrants', stack)?.lifetime
  return lifetime && isRehearsalName(stack) ? { ...lifetime, hasEnded: true } : undefined
}

/** After a suspension, the stack gets its whole lifetime again. Volumes that an expiry had yet to remove then stay. */
export function restartLifetime(tx: WriteTx, stack: string, nowMs: number): void {
  const old = tx.get('stackGrants', stack)?.lifetime
  if (!old) return
  updateStackRow(tx, stack, { lifetime: old.hasEnded ? undefined : { ...old, expiresAtMs: nowMs + old.durationMs } })
}

/** A change of grants that spares a stack or its volumes counts at once. A harsher one waits for the next deployment. */
export function relaxLifetimes(tx: WriteTx): void {
  for (const { id, lifetime: old } of tx.list('stackGrants')) {
    if (!old?.isFromGrant) continue
    const granted = grantedLifetimeOf(tx, id)
    if (!granted) {
      updateStackRow(tx, id, { lifetime: undefined })
      continue
    }
    const durationMs = Math.max(old.durationMs, granted.durationMs)
    const removesVolumes = old.removesVolumes && granted.removesVolumes
    const expiresAtMs = old.expiresAtMs + durationMs - old.durationMs
    if (durationMs !== old.durationMs || removesVolumes !== old.removesVolumes)
      updateStackRow(tx, id, { lifetime: { ...old, durationMs, removesVolumes, expiresAtMs } })
  }
}

/** Undefined if the grants let the stack live for ever. Its name beats all patterns, and the longer pattern the shorter. */
export function grantedLifetimeOf(tx: ReadTx, stack: string): Lifetime | undefined {
  const [best] = tx
    .list('stackGrants')
    .flatMap(({ id, grants }) => {
      const grant = grants.find(({ kind }) => kind === 'lifetime')
      return grant && matchesStack(id, stack) ? { id, value: grant.value } : []
    })
    .sort((a, b) => Number(b.id === stack) - Number(a.id === stack) || b.id.length - a.id.length)
  const lifetime = best && readLifetime(best.value)
  return lifetime?.durationMs ? lifetime : undefined
}

function outlives(asked: Lifetime, limit: Lifetime): boolean {
  return asked.durationMs === 0 || asked.durationMs > limit.durationMs
}
