/*
 * Saves a stack's data from one moment. A backup's moment is the end of its reading, so the nodes read for as long as each
 * needs, and keep up with their writers until all are ready. They then share the last freeze.
 */
import { createHash } from 'node:crypto'
import { messageOf } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import { createLatch } from '#base/latch.js'
import type { OrderOf, ResultOf } from '#model/backups/backup-jobs.js'
import type { SavedGroup } from '#model/backups/stack-backup.js'
import type { BackupProgress } from '#model/data/volume-backup.js'
import { findRole, type Group } from '../rules/groups.js'
import { runBackupJob, whileRepeating } from '../rules/node-jobs.js'
import { describeOrder, describePart, reportSaving } from './orders.js'
import { runOnNode, type Run } from './run.js'

/** A node's answer about a group, and what its member of a cluster was at that moment. */
export interface MadeGroup {
  result: ResultOf<'save'>
  role: SavedGroup['role']
}

export interface SavedTogether {
  /** Lacks the groups that have failed. */
  results: Map<Group, MadeGroup>
  /** Why some groups have no result, or why all results are of different moments. The text completes "because ...". */
  obstacle?: { text: string; concernsAll: boolean }
}

interface NodeJob {
  nodeId: string
  groups: Group[]
  order: OrderOf<'saveTogether'>
  progress: Partial<BackupProgress>
  /** When that was reported, by the monotonic clock. */
  heardAtMs: number
  /** Those of its groups. */
  roles: SavedGroup['role'][]
  /** One of these is set once the job has ended. */
  result?: ResultOf<'saveTogether'>
  failure?: string
}

/** A node that has to read its data again misses the moment. The next attempt is quicker, because the repository has the data. */
const attemptsMax = 3
/** A node that waits says so each second. Nobody freezes for one that has fallen silent. */
const silenceMaxMs = 3_000

export async function saveTogether(run: Run, groups: readonly Group[]): Promise<SavedTogether> {
  for (let attempt = 1; ; attempt++) {
    const jobs = planJobs(run, groups)
    await runJobs(run, jobs)
    const results = new Map<Group, MadeGroup>()
    const freezeIds = new Set<string>()
    for (const { groups: ofNode, roles, result } of jobs)
      for (const [at, group] of ofNode.entries()) {
        const saved = result?.parts[at]?.saved
        if (saved) results.set(group, { result: saved, role: roles[at] })
        if (result && saved?.backup) freezeIds.add(result.freezeId)
      }
    if (freezeIds.size > 1 && attempt < attemptsMax) continue
    if (freezeIds.size > 1)
      return {
        results,
        obstacle: { text: `its nodes have missed each other's freeze ${attempt} times`, concernsAll: true },
      }
    const failed = jobs.find((job) => job.groups.some((group) => !results.has(group)))
    if (!failed) return { results }
    const cause = failed.failure === undefined ? '' : ` (${failed.failure})`
    const text = `${failed.groups[0]?.nodeName} could not save its part with the rest${cause}`
    return { results, obstacle: { text, concernsAll: false } }
  }
}

function planJobs(run: Run, groups: readonly Group[]): NodeJob[] {
  const byNode = groupBy(groups, ({ nodeId }) => nodeId)
  return [...byNode].map(([nodeId, ofNode]) => {
    const order = { ...describeOrder(run), parts: ofNode.map((group) => describePart(run, group)) }
    // A new leader sends the same order, and so joins the job.
    const momentId = createHash('sha256')
      .update(JSON.stringify([order.stack, order.occasion, order.parts]))
      .digest('hex')
    const roles = ofNode.map((group) => findRole(run.deps.store.view(), group))
    return {
      nodeId,
      groups: ofNode,
      roles,
      order: { ...order, ...(byNode.size > 1 && { momentId }) },
      progress: {},
      heardAtMs: 0,
    }
  })
}

/** Resolves when all jobs have ended. Whenever all others wait for the freeze, it orders that. */
async function runJobs(run: Run, jobs: readonly NodeJob[]): Promise<void> {
  const { clock } = run.deps
  const isReady = ({ progress, heardAtMs }: NodeJob): boolean =>
    progress.awaitsFreeze === true && clock.monotonicMs() - heardAtMs < silenceMaxMs
  let changed = createLatch()
  const running = new Set(jobs)
  const runJob = async (job: NodeJob): Promise<void> => {
    const onProgress = (progress: BackupProgress): void => {
      Object.assign(job, { progress, heardAtMs: clock.monotonicMs() })
      const busy = [...running].find((one) => !one.progress.awaitsFreeze) ?? job
      reportSaving(run, busy.groups, busy.progress)
      changed.release()
    }
    try {
      job.result = await runOnNode(run, job.nodeId, 'saveTogether', job.order, onProgress)
    } catch (thrown) {
      job.failure = messageOf(thrown)
    }
    running.delete(job)
    changed.release()
  }
  reportSaving(run, jobs[0]?.groups ?? [], {})
  const ended = Promise.all(jobs.map(runJob))
  while (running.size > 0) {
    changed = createLatch()
    if ([...running].every(isReady)) await freezeAll(run, [...running])
    else await changed.promise
  }
  await ended
  run.signal.throwIfAborted()
}

/**
 * No node thaws before all have frozen, so no part has a write that depends on one that another part lacks. A node that has
 * not confirmed its freeze gets an id of its own, which shows in the end that its moment is another one.
 */
async function freezeAll({ deps, signal }: Run, jobs: readonly NodeJob[]): Promise<void> {
  const orders = new Map(jobs.map(({ nodeId, order }) => [nodeId, { momentId: order.momentId ?? '' }]))
  // The reading may have taken hours, in which a cluster may have got another primary.
  for (const job of jobs) job.roles = job.groups.map((group) => findRole(deps.store.view(), group))
  const answers = await whileRepeating(deps, 'freezeSave', orders, () =>
    Promise.allSettled(
      [...orders].map(([nodeId, order]) => runBackupJob(deps, nodeId, 'freezeSave', order, { signal })),
    ),
  )
  for (const job of jobs) job.progress = {}
  const sharedId = deps.ids.objectId()
  await Promise.allSettled(
    [...orders].map(([nodeId, order], at) => {
      const answer = answers[at]
      const freezeId = answer?.status === 'fulfilled' && answer.value.isFrozen ? sharedId : deps.ids.objectId()
      // Containers that are frozen have to thaw even if the backup was called off.
      return runBackupJob(deps, nodeId, 'thawSave', { ...order, freezeId }, { signal: new AbortController().signal })
    }),
  )
}
