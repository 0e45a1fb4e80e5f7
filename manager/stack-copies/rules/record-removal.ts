/*
 * Clients remove a stack object by object, and no request says that others will follow. So the first step records the
 * whole stack as a draft. The removal of the last service turns the draft into the stack's snapshot, and a deployment or
 * a pause ends it.
 */
import { groupBy } from '#base/group.js'
import type { Actor } from '#model/access/actor.js'
import { coversStack } from '#model/access/user.js'
import type { StackDescription } from '#model/backups/stack-backup.js'
import type { StackRemoval, StackSnapshot } from '#model/backups/stack-snapshot.js'
import type { Meta } from '#model/object.js'
import type { StackSource } from '#model/stacks/stack-source.js'
import { isStackName } from '#model/stacks/stack.js'
import { listSavedServices } from './policy.js'
import {
  earlierRemovalPrefixOf,
  findDeployedSinceMs,
  listReturningDeployers,
  mayUseFormer,
  removalIdOf,
} from './removed-stacks.js'
import { describeEndingLayers, describeWithAllData } from './snapshot-contents.js'
import { dropSnapshot, explainTooLarge, findAwaitedSnapshot, startSnapshot } from './snapshots.js'
import { isThrowawayCopy } from '../../stacks/rules/seal.js'
import { listFailedDigests, sourceOf } from '../../stacks/rules/source.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

/**
 * The steps of one removal may be this far apart, which allows for a reboot. A service too many can be removed again, but
 * the variables and secrets that a partial record lacks are lost.
 */
export const removalPauseMaxMs = 15 * 60_000
/** Each may have a megabyte, in the memory of every manager. */
export const removedStacksMax = 50

const draftIdOf = (stack: string): string => `removing-${stack}`
const unfollowedIdOf = (stack: string): string => `unfollowed-${stack}`

type Contents = Pick<StackSnapshot, 'state' | 'error' | 'description' | 'removal'>

/** Call it in a transaction that has removed services of the stack, or its source. */
export function recordRemovalStep(tx: WriteTx, stack: string, { actor, nowMs }: { actor: Actor; nowMs: number }): void {
  if (!mayKeep(tx.base, stack)) return
  const stored = tx.get('stackSnapshot', draftIdOf(stack))
  const draft = stored && stored.expiresAtMs > nowMs ? stored : undefined
  const isLast = listSavedServices(tx, stack).length === 0
  // A draft lasts for two pauses, so that most steps need not write it again.
  if (!isLast && draft && draft.expiresAtMs - nowMs >= removalPauseMaxMs) return
  const { state, error, description, removal } = draft ?? describeContents(tx.base, stack)
  const row = isLast ? { id: removalIdOf(stack) } : { id: draftIdOf(stack), expiresAtMs: nowMs + 2 * removalPauseMaxMs }
  dropRemovalDraft(tx, stack)
  if (isLast) keepEarlierRemoval(tx, stack)
  dropSnapshot(tx, row.id)
  makeRoom(tx, isLast ? removalIdOf('') : draftIdOf(''))
  const contents = {
    state,
    error,
    description,
    ...(removal && { removal: withPresentSettings(tx.base, stack, removal) }),
  }
  startSnapshot(tx, { ...row, ...contents, stack, actor, cause: 'removal', beforeRevision: 0 }, nowMs)
}

/** The volumes of the last removal may still be in the bin, so it stays a moment until it expires. */
function keepEarlierRemoval(tx: WriteTx, stack: string): void {
  const last = tx.get('stackSnapshot', removalIdOf(stack))
  if (last?.state !== 'kept' || !last.removal || last.removal.settings?.seal || last.description.data.length === 0)
    return
  const { meta, ...row } = last
  const removal = { ...last.removal, deployers: listReturningDeployers(tx, last) }
  tx.create('stackSnapshot', { ...row, id: earlierRemovalPrefixOf(stack) + meta.version, removal })
}

/** Keeps the source of a stack that was never deployed, because nobody can read its variables back. */
export function recordUnfollowed(
  tx: WriteTx,
  source: StackSource,
  { actor, nowMs }: { actor: Actor; nowMs: number },
): void {
  const { id: stack } = source
  const id = unfollowedIdOf(stack)
  dropSnapshot(tx, id)
  makeRoom(tx, unfollowedIdOf(''))
  const removal = { sinceMs: nowMs, deployers: listDeployers(tx, stack), source: asStored(withoutHistory(tx, source)) }
  const description = describeRemoved(tx, stack)
  startSnapshot(
    tx,
    { id, stack, actor, cause: 'removal', state: 'kept', beforeRevision: 0, description, removal },
    nowMs,
  )
}

/** Returns the variables that `recordUnfollowed` has kept, if they are the actor's, and deletes them there. */
export function takeUnfollowedVariables(tx: WriteTx, stack: string, actor: Actor): Record<string, string> {
  const kept = tx.get('stackSnapshot', unfollowedIdOf(stack))
  if (!kept || !mayUseFormer(tx, kept, actor)) return {}
  dropSnapshot(tx, kept.id)
  return kept.removal?.source?.settings.variables ?? {}
}

/** Call it when a change shows that the stack stays. */
export function dropRemovalDraft(tx: WriteTx, stack: string): void {
  dropSnapshot(tx, draftIdOf(stack))
}

/** A hold or a maintenance page may have come or gone during a pause. */
function withPresentSettings(tx: ReadTx, stack: string, { settings: _, ...removal }: StackRemoval): StackRemoval {
  const settings = tx.get('stackGrants', stack)
  return { ...removal, ...(settings && { settings: asStored(settings) }) }
}

/** A row whose write is under way has a negative version, which cannot be stored inside another row. */
function asStored<Row extends { meta: Meta }>(row: Row): Row {
  return { ...row, meta: { ...row.meta, version: Math.max(0, row.meta.version) } }
}

function mayKeep(tx: ReadTx, stack: string): boolean {
  if (!isStackName(stack) || isThrowawayCopy(tx, stack)) return false
  return listSavedServices(tx, stack).length > 0
}

/**
 * At the limit, drops a removal of the user who has the most, so that previews do not push out production. That is the
 * shortest-lived of those whose name was removed again, or else the oldest.
 */
function makeRoom(tx: WriteTx, idPrefix: string): void {
  const oldestFirst = tx
    .byIdPrefix('stackSnapshot', idPrefix, Infinity)
    .toSorted((a, b) => a.meta.version - b.meta.version)
  if (oldestFirst.length < removedStacksMax) return
  const byActor = [...groupBy(oldestFirst, ({ actor }) => JSON.stringify(actor)).values()]
  const own = byActor.sort((a, b) => b.length - a.length)[0] ?? []
  const lifeMsOf = ({ description, removal }: StackSnapshot): number => description.timeMs - (removal?.sinceMs ?? 0)
  const earlier = own.filter(({ id, stack }) => id.startsWith(earlierRemovalPrefixOf(stack)))
  const [first] = earlier.length > 0 ? earlier.sort((a, b) => lifeMsOf(a) - lifeMsOf(b)) : own
  if (first) dropSnapshot(tx, first.id)
}

/** A stack that is too large gets a row too. Otherwise a later step would keep the part that is left, as if it were all. */
function describeContents(tx: ReadTx, stack: string): Contents {
  const description = describeRemoved(tx, stack)
  const owners = { sinceMs: findDeployedSinceMs(tx, stack), deployers: listDeployers(tx, stack) }
  const error = explainTooLarge(description)
  if (error === undefined)
    return { state: 'kept', error: '', description, removal: { ...owners, ...listRows(tx, stack) } }
  const objects = {
    services: [],
    secrets: [],
    configs: [],
    networks: [],
    external: [],
    completed: [],
    hasDefaults: false,
  }
  const empty = { ...description, objects, data: [], layers: [], images: [], leftOut: [] }
  return { state: 'failed', error, description: empty, removal: owners }
}

function listDeployers(tx: ReadTx, stack: string): string[] {
  return tx.list('user').flatMap((user) => (user.role !== 'viewer' && coversStack(user, stack) ? user.id : []))
}

function describeRemoved(tx: ReadTx, stack: string): StackDescription {
  const description = describeWithAllData(tx, stack)
  // A revision that still waits for its snapshot has never run, and must not come back without one.
  const awaited = findAwaitedSnapshot(tx, stack)
  const { objects, images } = awaited?.description ?? description
  // External secrets stay in the swarm, and one that a user removes must not live on here.
  const isOwn = ({ name }: { name: string }): boolean => !objects.external.includes(name)
  const files = { secrets: objects.secrets.filter(isOwn), configs: objects.configs.filter(isOwn) }
  return { ...description, objects: { ...objects, ...files }, images, layers: describeEndingLayers(tx, stack) }
}

function listRows(tx: ReadTx, stack: string): Pick<StackRemoval, 'record' | 'source'> {
  const [record, source] = [tx.get('stack', stack), sourceOf(tx, stack)]
  return {
    // The description has the last inputs.
    ...(record && { record: { ...asStored(record), revisions: [], inputs: { entries: [] } } }),
    ...(source && { source: asStored(withoutHistory(tx, source)) }),
  }
}

/** The digests stay, so that the stack's return deploys neither the same commit again, nor one that has failed. */
function withoutHistory(tx: ReadTx, source: StackSource): StackSource {
  const { id, meta, settings, applied } = source
  const last = applied && { applied: { commit: applied.commit, digest: applied.digest } }
  return {
    id,
    meta,
    settings,
    request: 1,
    answered: 0,
    error: '',
    failedDigests: listFailedDigests(tx, source),
    ...last,
  }
}
