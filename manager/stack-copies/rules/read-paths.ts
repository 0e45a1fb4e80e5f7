/* Brings bound paths to the nodes that lack them, and replaces nothing. It is the only way back for those that are only read. */
import { boundedMessageOf } from '#base/bounded-text.js'
import { directoryNameOf } from '#model/backups/directory-name.js'
import type { DataSource, SavedGroup } from '#model/backups/stack-backup.js'
import type { RestorePart } from '#model/backups/stack-restore.js'
import { boundPathOfMount } from '#model/data/bound-paths.js'
import { isWithin } from '#model/data/directory-move.js'
import { cleanPath } from '#model/data/task-data.js'
import type { RepositoryAccess } from '#model/data/volume-backup.js'
import { nodeName, type Node } from '#model/node.js'
import { canAnswer, type AskDeps } from '#model/questions/question.js'
import type { ServiceSpec } from '#model/service.js'
import { isPassingFailure, runBackupJob } from './node-jobs.js'
import { matchesPlacement } from '../../orchestrator/rules/placement.js'
import type { ReadTx, Store } from '../../store/store.js'

interface Supply {
  groups: readonly SavedGroup[]
  specs: readonly ServiceSpec[]
  /** Where the written data goes. */
  parts: readonly Pick<RestorePart, 'nodeId' | 'names' | 'users'>[]
}

export function listSavedPaths(groups: readonly Pick<SavedGroup, 'sources'>[] = []): string[] {
  return [...new Set(groups.flatMap(({ sources }) => sources.flatMap(({ path }) => path ?? [])))]
}

/** Returns notes. A path that cannot be restored is one, because it must not keep the other services from their data. */
export async function supplyReadPaths(
  deps: AskDeps & { store: Pick<Store, 'view'> },
  access: RepositoryAccess,
  supply: Supply,
  signal: AbortSignal,
): Promise<string[]> {
  const view = deps.store.view()
  const backups = view.list('stackBackup').flatMap(({ last, pending }) => pending ?? last ?? [])
  const data = backups
    .flatMap((one) => one.data)
    .filter((one) => !supply.groups.some(({ snapshotId }) => snapshotId === one.snapshotId))
  const written = [...listSavedPaths(data), ...supply.parts.flatMap(({ names }) => names)]
  const read = listSavedPaths([...supply.groups, ...backups.flatMap(({ readOnlyData }) => readOnlyData)])
  const jobs = supply.groups.flatMap((group) => chooseNodes(view, group, supply).map((node) => ({ group, node })))
  const isAtHome = ({ group, node }: (typeof jobs)[number]): boolean => group.nodeId === node.id
  const notes: string[] = []
  for (const job of jobs.sort((a, b) => Number(isAtHome(b)) - Number(isAtHome(a)))) {
    const { group, node } = job
    // The first backup of the stack that writes a path may have come after this one.
    const outer = listSavedPaths(data.filter(({ nodeId }) => nodeId === group.nodeId))
    const sources = group.sources.filter(
      (source) => isBound(source, supply.specs) && !outer.some((one) => isWithin(one, source.path ?? '')),
    )
    const paths = sources.flatMap(({ path }) => path ?? [])
    const inside = (all: string[]): string[] => all.filter((one) => paths.some((path) => isWithin(path, one)))
    const order = { ...access, snapshotId: group.snapshotId, sources, written: inside(written), read: inside(read) }
    try {
      const { present } = await runBackupJob(deps, node.id, 'supply', order, { signal })
      for (const path of paths)
        if (present.includes(path) && !isAtHome(job))
          notes.push(`${nodeName(node)} has ${path} already, and does not get that of ${group.nodeName}`)
    } catch (thrown) {
      signal.throwIfAborted()
      if (isPassingFailure(thrown)) throw thrown
      notes.push(`${paths.join(', ')} could not be restored on ${nodeName(node)} (${boundedMessageOf(thrown)})`)
    }
  }
  return notes
}

/** Only its node has said which directory a volume binds, and a worker must not choose what a manager gets. */
function isBound({ name, path }: DataSource, specs: readonly ServiceSpec[]): boolean {
  if (path === undefined) return false
  const bound = specs.flatMap(({ task }) => task.container?.mounts.flatMap((one) => boundPathOfMount(one) ?? []) ?? [])
  return name === directoryNameOf(path) || bound.map(cleanPath).includes(cleanPath(path))
}

/** The node that had the paths, and those with the data of their readers. Failing both, one on which a reader may run. */
function chooseNodes(tx: ReadTx, { nodeId, users }: SavedGroup, { specs, parts }: Supply): Node[] {
  const rankOf = ({ id, managerStatus }: Node): number =>
    parts.some((part) => part.nodeId === id) ? 2 : Number(Boolean(managerStatus))
  const ready = tx
    .list('node')
    .filter((node) => canAnswer(node))
    .sort((a, b) => rankOf(b) - rankOf(a))
  const chosen = users.flatMap(({ service, slot }) => {
    const spec = specs.find(({ name }) => name === service)
    if (!spec) return []
    const ofData = parts.filter((part) => part.users.some((user) => user.service === service && user.slot === slot))
    const tied = ready.filter(({ id }) => id === nodeId || ofData.some((part) => part.nodeId === id))
    if (tied.length > 0) return tied
    return ready.find((node) => matchesPlacement(spec.task.placement, node)) ?? ready.slice(0, 1)
  })
  return [...new Set(chosen)]
}
