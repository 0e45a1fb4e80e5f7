import type { CatalogListing } from './backup-catalog.js'
import { listLayerSnapshotIds } from './saved-layers.js'
import { listAllGroups, type SavedImage, type StackBackup, type StackDescription } from './stack-backup.js'
import { authorOf, isOfTwin } from './twin-swarms.js'

/** The summary of a stack's backup or of the swarm's state. Repositories store it as JSON, so no field may be renamed. */
export interface CatalogRecord extends StackBackup {
  kind: 'stack' | 'swarm'
  /** The snapshots with its data. */
  snapshotIds: string[]
  imageIds: string[]
}

const listIds = (images: readonly SavedImage[]): string[] => [...new Set(images.map(({ id }) => id))]

export function summarizeStack(description: StackDescription): Omit<CatalogRecord, 'id'> {
  const { stack, clusterId, timeMs, revision, bytes, isScheduled, isIncremental, isPartial, gaps, images } = description
  const snapshotIds = [
    ...listAllGroups(description).map(({ snapshotId }) => snapshotId),
    ...listLayerSnapshotIds(description),
  ]
  const needs = { snapshotIds, imageIds: listIds(images) }
  return {
    kind: 'stack',
    stack,
    clusterId,
    timeMs,
    revision,
    bytes,
    isScheduled,
    ...(isIncremental && { isIncremental }),
    ...(isPartial && { isPartial }),
    ...(gaps && { gaps }),
    ...needs,
  }
}

export function summarizeSwarm(
  clusterId: string,
  timeMs: number,
  images: readonly SavedImage[],
  snapshotIds: readonly string[] = [],
): Omit<CatalogRecord, 'id'> {
  const needs = { snapshotIds: [...snapshotIds], imageIds: listIds(images) }
  return { kind: 'swarm', stack: '', clusterId, timeMs, revision: 0, bytes: 0, isScheduled: true, ...needs }
}

export function toStackBackup({
  id,
  stack,
  clusterId,
  timeMs,
  revision,
  bytes,
  isScheduled,
  isIncremental,
  isPartial,
  gaps,
  ...author
}: CatalogRecord): StackBackup {
  return {
    id,
    stack,
    clusterId,
    timeMs,
    revision,
    bytes,
    isScheduled,
    ...(isIncremental && { isIncremental }),
    ...(isPartial && { isPartial }),
    ...(gaps && { gaps }),
    ...authorOf(author),
  }
}

export function toListing(
  records: readonly CatalogRecord[],
  imageIds: Iterable<string>,
  ownRecoveredAtMs?: number,
): CatalogListing {
  // "restic copy" and "restic tag" can leave a snapshot twice.
  const sorted = [...new Map(records.map((record) => [record.id, record])).values()].sort((a, b) => a.timeMs - b.timeMs)
  const twinIds = sorted.filter((record) => isOfTwin(record, ownRecoveredAtMs)).map(({ id }) => id)
  return {
    stacks: sorted.filter(({ kind }) => kind === 'stack').map(toStackBackup),
    swarms: sorted
      .filter(({ kind }) => kind === 'swarm')
      .map(({ id, timeMs, ...author }) => ({ id, timeMs, ...authorOf(author) })),
    imageIds: [...new Set(imageIds)],
    ...(twinIds.length > 0 && { twinIds }),
  }
}
