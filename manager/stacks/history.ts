import { notFound } from '#base/errors.js'
import { isUndoActor } from '#model/access/actor.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import type { RevisionSnapshot } from '#model/stacks/revision-snapshot.js'
import type { ServiceSpec } from '#model/service.js'
import { ownVolumesOf, shortName } from '#model/stacks/stack.js'
import type { RevisionChange, RevisionDetails, StackDetails } from '#model/stacks/stack-history.js'
import { withoutValues } from '#model/stacks/stack-inputs.js'
import { decidesCommit, type StoredRevision } from '#model/stacks/stack-record.js'
import { expiryOf } from './lifetime.js'
import { memberKinds, membersOf, stackOf, type MemberKind } from './rules/members.js'
import { describeWait, findStartLimitMs } from './judge.js'
import { judgeAtAGlance, withVerdict } from './revision-verdict.js'
import { foundRevision, obstacleToHistory } from './record.js'
import { lastGoodRevision } from './retention.js'
import { findAftermath, findVerdictAfter } from './rules/aftermath.js'
import { hasDefaults } from './rules/defaults.js'
import { findFailedDeployment } from './rules/failed-deployment.js'
import { holdOf } from './rules/hold.js'
import { inputsOf } from './rules/inputs.js'
import { maintenanceOf } from './rules/maintenance.js'
import { sourceOf } from './rules/source.js'
import { entriesOf, objectsAt } from './rules/stack-entries.js'
import { summarizeSource } from './rules/source-summary.js'
import { routeDifferences } from '#model/services/spec-differences.js'
import { summarizeCopy } from '#model/stacks/copy-summary.js'
import { sitesOf } from '#model/stacks/proof.js'
import type { Steps } from '../store/steps.js'
import type { ReadTx } from '../store/store.js'
import { explainLackOfRoom } from '../stack-copies/rules/snapshot-parts.js'
import { listSnapshots } from '../stack-copies/rules/snapshots.js'
import { sealOf } from './rules/seal.js'

const summaryLengthMax = 100

/** All stacks by name, each with only its newest revision. */
export function* listStacks(tx: ReadTx, nowMs: number): Steps<StackDetails[]> {
  const names = new Set([
    ...[...tx.list('stack'), ...tx.list('stackSource')].map(({ id }) => id),
    ...tx.list('service').flatMap((service) => stackOf(service) ?? []),
  ])
  const stacks: StackDetails[] = []
  for (const name of [...names].sort()) {
    const { inputs, ...stack } = yield* describeStack(tx, name, nowMs)
    stacks.push({ ...stack, ...(inputs && { inputs: withoutValues(inputs) }), revisions: stack.revisions.slice(-1) })
    yield
  }
  return stacks
}

/** Throws `notFound` for a stack that has no services, history or source. */
export function* describeStack(tx: ReadTx, name: string, nowMs: number): Steps<StackDetails> {
  const revisions = storedRevisions(tx, name)
  const last = revisions.at(-1)
  if (last?.outcome === 'running') {
    const verdict = yield* judgeAtAGlance(tx, name, last, nowMs)
    // The store has no message that changes with each task, and no verdict on a history that has not begun.
    const { proof: _, ...open } = last
    const judged = tx.get('stack', name) ? open : withVerdict(last, verdict, nowMs, [])
    const sites = last.findings ? sitesOf(last.findings) : []
    const awaited = sites.find(({ State, Cause }) => State === 'fails' || State === 'pending' || Cause)
    const message = awaited
      ? describeWait(name, awaited, findStartLimitMs(tx, name, sites, last.faultsBefore))
      : verdict.message
    revisions[revisions.length - 1] = judged.outcome === 'running' ? { ...judged, message } : judged
  }
  const changes = changesByRevision(tx, name)
  const snapshots = new Map(listSnapshots(tx, name).map((one) => [one.beforeRevision, summarizeSnapshot(one)]))
  const namesOf = (kind: MemberKind): string[] =>
    membersOf(tx, name, kind)
      .map(({ spec }) => spec.name)
      .sort()
  const volumes = new Set(membersOf(tx, name, 'service').flatMap(({ spec }) => ownVolumesOf(spec)))
  const rollbackTo = lastGoodRevision(revisions)?.number
  const whyNoHistory = last ? undefined : explainNoHistory(tx, name)
  const [source, hold, expiry] = [sourceOf(tx, name), holdOf(tx, name), expiryOf(tx, name)]
  const maintenance = maintenanceOf(tx, name)
  const failedDeployment = findFailedDeployment(tx, name)
  const aftermath = findAftermath(tx, name)
  const seal = sealOf(tx, name)
  const { origin, reading } = tx.get('stack', name) ?? {}
  const inputs = inputsOf(tx, name)
  const { commit } = revisions.findLast(decidesCommit) ?? source?.applied ?? {}
  return {
    name,
    services: namesOf('service'),
    networks: namesOf('network'),
    secrets: namesOf('secret'),
    configs: namesOf('config'),
    volumes: [...volumes].sort(),
    ...(source && { source: summarizeSource(tx, source) }),
    ...(commit !== undefined && { commit }),
    ...(hold && { hold }),
    ...(maintenance && { maintenance }),
    ...(expiry && { expiry }),
    ...(hasDefaults(tx, name) && { hasDefaults: true }),
    ...(seal && { copy: summarizeCopy(name, seal) }),
    ...(origin && { origin }),
    ...(reading && { reading }),
    ...(inputs && { inputs }),
    ...(failedDeployment && { failedDeployment }),
    ...(aftermath && { aftermath }),
    revisions: revisions.map(
      ({
        isScaling: _,
        isUntried: _untried,
        undoesFailure: _own,
        faultsBefore: _before,
        answersBefore: _answers,
        ...revision
      }) => {
        const undo = revisions.find(({ number, actor }) => number === revision.number + 1 && isUndoActor(actor))
        const afterRollback = findVerdictAfter(revision, undo, revision.number === last?.number)
        const summary = summarize(name, changes.get(revision.number)) || 'no changes'
        const ofReturn = describeReturn(revision.rollbackTo, revision.restoredTimeMs)
        const snapshot = snapshots.get(revision.number)
        return {
          ...revision,
          ...(snapshot && { snapshot }),
          ...(afterRollback && { afterRollback }),
          summary: ofReturn === undefined ? summary : `${ofReturn}: ${summary}`,
        }
      },
    ),
    ...(rollbackTo !== undefined && { rollbackTo }),
    ...(whyNoHistory !== undefined && { whyNoHistory }),
  }
}

/** Several moments may have the code of one revision, so only the time says which was restored. */
function describeReturn(rollbackTo: number | undefined, restoredTimeMs: number | undefined): string | undefined {
  const ofCode = rollbackTo === undefined ? undefined : `rollback to ${rollbackTo}`
  if (restoredTimeMs === undefined) return ofCode
  const time = new Date(restoredTimeMs).toISOString().slice(0, 19).replace('T', ' ')
  return `${ofCode ?? 'restore'} with the data of ${time} UTC`
}

/** The description has the contents of secrets, so no answer may have it. */
function summarizeSnapshot({ state, error, expiresAtMs, pauseMs, description }: StackSnapshot): RevisionSnapshot {
  const ofRoom = explainLackOfRoom(description)
  return { state, error: error || ofRoom, expiresAtMs, pauseMs, timeMs: description.timeMs, bytes: description.bytes }
}

/** `isHeld` tells whether some node has the image with a digest. */
export function* describeRevision(
  tx: ReadTx,
  name: string,
  number: number,
  { nowMs, isHeld }: { nowMs: number; isHeld: (digest: string) => boolean },
): Steps<RevisionDetails> {
  const { revisions } = yield* describeStack(tx, name, nowMs)
  const revision = findRevision(tx, name, revisions, number)
  const specs = tx.get('stack', name)
    ? [...objectsAt(tx, name, 'service', number).values()].flatMap(({ service }) => service ?? [])
    : membersOf(tx, name, 'service').map(({ spec }) => spec)
  const imageOf = (spec: ServiceSpec | undefined): string => spec?.task.container?.image ?? ''
  const needsPull = (spec: ServiceSpec): boolean => {
    const [, digest] = imageOf(spec).split('@')
    return digest !== undefined && imageOf(tx.byName('service', spec.name)?.spec) !== imageOf(spec) && !isHeld(digest)
  }
  return {
    revision,
    changes: changesByRevision(tx, name).get(number) ?? [],
    images: Object.fromEntries(specs.map((spec) => [spec.name, imageOf(spec)])),
    servicesToPull: specs.filter(needsPull).map((spec) => spec.name),
  }
}

/** The revisions as the store has them, or will have. Throws `notFound` as `describeStack` does. */
export function storedRevisions(tx: ReadTx, name: string): StoredRevision[] {
  const stored = tx.get('stack', name)
  if (stored) return [...stored.revisions]
  const services = membersOf(tx, name, 'service')
  if (services.length === 0 && !sourceOf(tx, name)) throw notFound(`stack ${name} not found`)
  return services.length > 0 && obstacleToHistory(tx, name) === undefined ? [foundRevision(services)] : []
}

function explainNoHistory(tx: ReadTx, stack: string): string {
  return obstacleToHistory(tx, stack) ?? 'no commit of its repository was deployed yet'
}

/** Throws `notFound` with the numbers that there are. */
export function findRevision<R extends StoredRevision>(tx: ReadTx, name: string, revisions: R[], number: number): R {
  const found = revisions.find((revision) => revision.number === number)
  if (found) return found
  const kept = revisions.map((revision) => revision.number).join(', ')
  throw notFound(`stack ${name} has no revision ${number}: ${kept ? `it has ${kept}` : explainNoHistory(tx, name)}`)
}

function changesByRevision(tx: ReadTx, stack: string): Map<number, RevisionChange[]> {
  if (!tx.get('stack', stack)) {
    const found = memberKinds.flatMap((kind) =>
      membersOf(tx, stack, kind)
        .map(({ spec }): RevisionChange => {
          const differences = 'task' in spec ? routeDifferences(undefined, spec) : []
          return { kind, name: spec.name, action: 'create', differences }
        })
        .sort((a, b) => (a.name < b.name ? -1 : 1)),
    )
    return new Map([[1, found]])
  }
  const changes = new Map<number, RevisionChange[]>()
  for (const { revision, kind, name, action, differences } of memberKinds.flatMap((one) => entriesOf(tx, stack, one))) {
    if (action === 'unchanged') continue
    if (!changes.has(revision)) changes.set(revision, [])
    changes.get(revision)?.push({ kind, name, action, differences })
  }
  return changes
}

/** `web: image web:1 → web:2; worker: new; 3 more`. Services come first. */
function summarize(stack: string, changes: readonly RevisionChange[] = []): string {
  const ofServices = changes.filter(({ kind }) => kind === 'service')
  const parts = (ofServices.length > 0 ? ofServices : changes).map(({ kind, name, action, differences }) => {
    const what = action === 'update' ? differences.join(', ') || 'changed' : action === 'create' ? 'new' : 'removed'
    return `${kind === 'service' ? '' : `${kind} `}${shortName(stack, name)}: ${what.replaceAll(` ${stack}_`, ' ')}`
  })
  const [first = '', ...others] = parts
  let text = first.length > summaryLengthMax ? `${first.slice(0, summaryLengthMax - 1)}…` : first
  for (const [at, part] of others.entries()) {
    if (text.length + part.length > summaryLengthMax) return `${text}; ${others.length - at} more`
    text += `; ${part}`
  }
  return text
}
