import { errorCodeOf, invalid, kindOf, messageOf } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
import { Semaphore } from '#base/semaphore.js'
import type { BackupCatalog, DeleteRight, OpenCatalog } from '#model/backups/backup-catalog.js'
import type { BackupPlace } from '#model/backups/backup-place.js'
import type { PlaceTestJson } from '#model/backups/backup-runs.js'
import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import { nodeName, type Node } from '#model/node.js'
import { ask, canAnswer, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { hasOwnPassword } from './own-password.js'
import { scheduleHoldRemedy, scheduleHoldText } from '../../activities/rules/schedule-hold.js'
import type { ReadTx } from '../../store/store.js'
import { holdsBackup } from '../rules/backup-hold.js'
import { runBackupJob } from '../rules/node-jobs.js'
import { checkOwnPlace, findBackupPlace } from '../rules/place.js'
import { groupSavedServices } from '../rules/policy.js'
import { planRetention, undeletableRemedy } from '../rules/retention.js'
import { listStackData } from '../rules/stack-data.js'

export interface PlaceTestDeps extends AskDeps {
  openCatalog: OpenCatalog
  /** The manager on which this runs. */
  ownNodeId: string
}

const askedAtOnce = 16
const sharedRemedy =
  'All nodes need the same repository: use s3: or sftp:, or a network share that each has at this path'

const deleteWarnings: Record<DeleteRight, string | undefined> = {
  all: undefined,
  locks: `the credentials may delete only locks, so no backup can expire or be removed. ${undeletableRemedy}`,
  none: 'the credentials may not delete, so each backup is slow and leaves its locks behind, and none can expire or be removed. Allow them to delete, at least in locks/',
  untried:
    'not all rights of the credentials were tried, because the repository is in use. Run the command again later',
}

/**
 * Creates the repository if there is none, tries the rights of the credentials, and opens it from every node. Throws if a
 * manager or a node with data cannot use it. `keep` is the change of the retention that comes with the place.
 */
export async function testPlace(
  deps: PlaceTestDeps,
  view: ReadTx,
  place: BackupPlace,
  signal: AbortSignal,
  keep?: string,
): Promise<PlaceTestJson> {
  checkOwnPlace(view, place)
  const retention = planRetention(view, keep)
  const { repository, credentials } = place
  const catalog = deps.openCatalog(place, signal)
  await catalog.ensureRepository()
  const deleteRight = await catalog.tryRights()
  const keyWarning = deleteRight === 'all' && hasOwnPassword(place) && (await tryCheapKey(catalog, signal))
  const probe = async (nodeId: string): Promise<string> =>
    (await runBackupJob(deps, nodeId, 'probe', { repository, credentials }, { signal })).repositoryId
  const repositoryId = await probe(deps.ownNodeId)
  const findFault = async (node: Node): Promise<string | undefined> => {
    try {
      if (node.id === deps.ownNodeId || (await probe(node.id)) === repositoryId) return undefined
      return `${nodeName(node)} finds another repository at ${repository}. ${sharedRemedy}`
    } catch (thrown) {
      signal.throwIfAborted()
      if (kindOf(thrown) === 'notFound' || errorCodeOf(thrown) === 'repository-gone')
        return `${nodeName(node)} finds no repository at ${repository}. ${sharedRemedy}`
      return `${nodeName(node)} cannot use the repository: ${messageOf(thrown)}`
    }
  }
  const limit = new Semaphore(askedAtOnce)
  const nodes = view.list('node').filter((node) => canAnswer(node))
  const results = await Promise.all(
    nodes.map((node) =>
      limit.run(async () => {
        const fault = await findFault(node)
        const where = await ask(deps, node.id, questions.repositoryPlace, repository, signal).catch(() => undefined)
        return { node, fault, isOnDisk: fault === undefined && where === 'disk' }
      }, signal),
    ),
  )
  const data = [...groupSavedServices(view)].flatMap((entry) => listStackData(view, ...entry).included)
  for (const { node, fault } of results)
    if (fault !== undefined && (node.managerStatus || data.some(({ nodeId }) => nodeId === node.id)))
      throw invalid(fault)
  const holders = results.flatMap(({ node, isOnDisk }) => (isOnDisk ? nodeName(node) : [])).sort()
  const untested = view.list('node').flatMap((node) => (nodes.includes(node) ? [] : nodeName(node)))
  const warnings = [
    holders.length > 0 &&
      `the repository is on a local disk of ${listSome(holders)}, so the backups are lost with that host. Use s3:, sftp: or a network share`,
    untested.length > 0 &&
      `the repository was not tested from ${listSome(untested)}. Bring that back, because its data gets no backup until then`,
    ...results.map(({ fault }) => fault),
    (deleteRight !== 'locks' || retention !== 'all') && deleteWarnings[deleteRight],
    keyWarning,
    describeChange(view, place, repositoryId),
    describeSilence(view),
    holdsBackup(view, wholeSwarm) && `${scheduleHoldText}: ${scheduleHoldRemedy}`,
  ]
  const tested = results.filter(({ fault }) => fault === undefined).map(({ node }) => nodeName(node))
  const former = findBackupPlace(view)?.repository ?? repository
  return {
    RepositoryID: repositoryId,
    ...(former !== repository && { FormerRepository: former }),
    Nodes: tested.sort(),
    Warnings: warnings.filter((one) => typeof one === 'string'),
  }
}

/** Returns a warning if it fails. Backups work with restic's usual key too. */
async function tryCheapKey(catalog: BackupCatalog, signal: AbortSignal): Promise<string | undefined> {
  try {
    await catalog.useCheapKey()
    return undefined
  } catch (thrown) {
    signal.throwIfAborted()
    return `backups take a few seconds longer, because the repository's key could not be replaced with a faster one (${messageOf(thrown)}). Run the command again to retry`
  }
}

/** Why nobody would hear that the backups have stopped. A heartbeat says only that the swarm has a leader. */
function describeSilence(view: ReadTx): string | undefined {
  const channels = view.list('alertChannel').filter(({ isHeartbeat }) => !isHeartbeat)
  const lead = 'nobody will be told if the backups stop, because'
  if (channels.length === 0) return `${lead} the swarm has no alert channel. Add one with "skep alert add NAME URL"`
  return channels.every(({ error }) => error) ? `${lead} every alert channel fails. See "skep alert ls"` : undefined
}

/** What the change means for earlier backups and recovery files. */
function describeChange(view: ReadTx, place: BackupPlace, repositoryId: string): string | undefined {
  const old = findBackupPlace(view)
  if (!old) return undefined
  const isSame = (view.list('cluster')[0]?.backups?.repositoryId ?? repositoryId) === repositoryId
  const replace = 'Replace every copy with the new file'
  if (old.repository !== place.repository)
    return `earlier recovery files lead to ${old.repository}, which gets no more backups. ${isSame ? replace : 'Keep one for the backups there, and the new file for all later ones'}`
  const sentences = [
    ...(isSame ? [] : ['the repository is a new one, so the earlier backups are gone']),
    ...(old.credentials === place.credentials
      ? []
      : [`earlier recovery files stop working when the former credentials do. ${replace}`]),
  ]
  return sentences.join(', and ') || undefined
}
