/* What a followed stack runs now: its services are compared with the revision that a commit has made. */
import { withReplacedDirectories } from '#model/data/directory-move.js'
import { deploysNewImages, followedTagOf, isImageFollower, withImage } from '#model/images/followed-image.js'
import { isJobMode, type ServiceSpec } from '#model/service.js'
import type { RunningCommit, ServiceDifference } from '#model/stacks/running-commit.js'
import { mayReturnTo, type StackEntry, type StoredRevision } from '#model/stacks/stack-record.js'
import { isGitFollower, type StackSource } from '#model/stacks/stack-source.js'
import { isSameRevision, membersOf, toComparable } from './members.js'
import { isFromStackFile } from './file-objects.js'
import { objectsAt } from './stack-entries.js'
import { specDifferences } from '#model/services/spec-differences.js'
import type { ReadTx } from '../../store/store.js'

/** Undefined until a deployment of the stack has worked. */
export function findRunning(tx: ReadTx, source: StackSource): RunningCommit | undefined {
  const revisions = listKnownRevisions(tx, source)
  const base = findBase(revisions, Infinity)
  if (!base) return undefined
  const { applied, head } = source
  const commit = base.commit ?? (applied && (applied.revision ?? 0) < base.number ? applied.commit : '')
  const subject = base.subject ?? (head?.commit === commit ? head.subject : '')
  return { commit, subject, differences: listDifferences(tx, source.id, base, revisions) }
}

/** Oldest first, with those that have left the history but are still a base. */
export function listKnownRevisions(tx: ReadTx, { id, dropped }: StackSource): StoredRevision[] {
  return [...(dropped?.revisions ?? []), ...(tx.get('stack', id)?.revisions ?? [])].sort((a, b) => a.number - b.number)
}

/**
 * The base of the revision `number` is the last commit's revision that has worked, and that no rollback has undone. If
 * c1 made revision 1, c2 made revision 2, revision 3 rolled back to 1 and revision 4 is a hotfix, the base of 4 is 1.
 */
export function findBase(revisions: readonly StoredRevision[], number: number): StoredRevision | undefined {
  const line: StoredRevision[] = []
  let newest = number
  for (const revision of revisions.toReversed()) {
    if (revision.number > newest) continue
    newest = revision.rollbackTo ?? newest
    // The changes of a superseded revision run once a later revision has worked.
    if (mayReturnTo(revision) || (revision.outcome === 'superseded' && line.length > 0)) line.push(revision)
  }
  const isWhole = ({ cause, actor }: StoredRevision): boolean =>
    cause === 'found' || (cause === 'deploy' && !isImageFollower(actor))
  return line.find(({ actor }) => isGitFollower(actor)) ?? line.find(isWhole)
}

function listDifferences(
  tx: ReadTx,
  stack: string,
  base: StoredRevision,
  revisions: readonly StoredRevision[],
): ServiceDifference[] {
  const wanted = objectsAt(tx, stack, 'service', base.number)
  const present = new Map(membersOf(tx, stack, 'service').map(({ spec }) => [spec.name, spec]))
  const names = [...new Set([...wanted.keys(), ...present.keys()])].sort()
  const differing = names.filter((name) => !isAsRecorded(tx, wanted.get(name), present.get(name)))
  if (differing.length === 0) return []
  const others = revisions
    .filter((revision) => revision !== base && isGitFollower(revision.actor))
    .map(({ number, commit }) => ({ number, commit, entries: objectsAt(tx, stack, 'service', number) }))
  return differing.flatMap((service) => {
    const [entry, spec] = [wanted.get(service), present.get(service)]
    // A service that an earlier commit did not have yet was not removed by that commit.
    const commit = others.findLast(
      ({ number, entries }) => (spec || number > base.number) && isAsRecorded(tx, entries.get(service), spec),
    )?.commit
    // A rollback leaves a job as it is, because it would run again. Nothing of it runs any more.
    if (commit !== undefined && spec && isJobMode(spec.mode) && !tx.byName('service', service)?.runs) return []
    const details =
      entry?.service && spec ? specDifferences(...align(tx, entry, entry.service, spec), String, true) : []
    const kind = !spec ? 'removed' : entry ? 'changed' : 'added'
    return { service, kind, details, ...(commit !== undefined && { commit }) }
  })
}

export function isAsRecorded(tx: ReadTx, entry: StackEntry | undefined, spec: ServiceSpec | undefined): boolean {
  if (isSameRevision(entry?.service, spec)) return true
  return entry?.service !== undefined && spec !== undefined && isSameRevision(...align(tx, entry, entry.service, spec))
}

/**
 * Returns both specs without what a commit does not decide: the digest of a followed image, the ids of networks, the
 * content of external secrets and configs, and whether a directory has been turned into a volume.
 */
function align(tx: ReadTx, entry: StackEntry, recorded: ServiceSpec, present: ServiceSpec): [ServiceSpec, ServiceSpec] {
  const tag = deploysNewImages(recorded) ? followedTagOf(recorded) : undefined
  const strip = (given: ServiceSpec): ServiceSpec => {
    const spec = toComparable(tag !== undefined && followedTagOf(given) === tag ? withImage(given, tag) : given)
    const { container } = spec.task
    const networks = spec.task.networks.map((attachment) => {
      const { target } = attachment
      return { ...attachment, target: entry.networkNames[target] ?? tx.get('network', target)?.spec.name ?? target }
    })
    const filesOf = (table: 'secret' | 'config') =>
      (container?.[`${table}s`] ?? []).map((reference) => {
        const file = tx.byName(table, reference.name)
        return file && isFromStackFile(tx, table, file) ? reference : { ...reference, id: '' }
      })
    const files = container && { container: { ...container, secrets: filesOf('secret'), configs: filesOf('config') } }
    return { ...spec, task: { ...spec.task, networks, ...files } }
  }
  return [strip({ ...recorded, task: withReplacedDirectories(recorded.task, present.task) }), strip(present)]
}
