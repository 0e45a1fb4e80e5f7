import type { BackupJobKind, JobReport, OrderOf, RestoreTarget, ResultOf } from '../backups/backup-jobs.js'
import type { DataSource, SavedImage, SavedSource } from '../backups/stack-backup.js'
import type { BackupProgress, VolumeBackup } from '../data/volume-backup.js'
import {
  anyObject,
  complete,
  flag,
  fraction,
  listOf,
  mapOf,
  maybe,
  oneOf,
  text,
  type Check,
} from '../schema/json-check.js'

const access = { repository: text, credentials: text }
const sourceFields = { name: text, path: maybe(text) }
const source = complete<DataSource>(sourceFields)
const images = listOf(complete<SavedImage>({ id: text, name: text, platform: text }))
const ofRestore = complete<{ restoreId: string }>({ restoreId: text })
const empty: Check<Record<string, never>> = () => ({})

const volumeBackup = complete<Omit<VolumeBackup, 'Warnings' | 'RepositoryCreated'>>({
  ID: text,
  Time: text,
  Volumes: listOf(complete<VolumeBackup['Volumes'][number]>({ Name: text, Series: text })),
  Bytes: fraction,
  Origin: text,
  Foreign: flag,
  Hostname: text,
  NodeID: text,
  Stamp: maybe(text),
  Scheduled: flag,
})

export const backupJobShapes: {
  [Kind in BackupJobKind]: { order: Check<OrderOf<Kind>>; result: Check<ResultOf<Kind>> }
} = {
  probe: { order: complete<OrderOf<'probe'>>(access), result: complete<ResultOf<'probe'>>({ repositoryId: text }) },
  save: {
    order: complete<OrderOf<'save'>>({
      ...access,
      stack: text,
      sources: listOf(source),
      optedOut: maybe(listOf(text)),
      isScheduled: flag,
      occasion: maybe(text),
      owner: maybe(text),
    }),
    result: complete<ResultOf<'save'>>({
      backup: maybe(volumeBackup),
      sources: listOf(complete<SavedSource>({ ...sourceFields, series: text, bytes: fraction, isFile: maybe(flag) })),
      skipped: listOf(
        complete<ResultOf<'save'>['skipped'][number]>({
          name: text,
          reason: oneOf('opted-out', 'system', 'remote', 'too-large', 'not-permitted'),
        }),
      ),
      pauseMs: fraction,
      heldIds: listOf(text),
    }),
  },
  stage: {
    order: complete<OrderOf<'stage'>>({
      ...access,
      restoreId: text,
      snapshotId: text,
      owner: maybe(text),
      targets: listOf(complete<RestoreTarget>({ from: maybe(text), to: source, labels: maybe(mapOf(text)) })),
    }),
    result: empty,
  },
  checkUnused: { order: complete<OrderOf<'checkUnused'>>({ names: listOf(text) }), result: empty },
  swap: {
    order: ofRestore,
    result: complete<ResultOf<'swap'>>({
      kept: listOf(complete<ResultOf<'swap'>['kept'][number]>({ name: text, keptAs: text })),
    }),
  },
  discard: { order: ofRestore, result: empty },
  check: {
    order: complete<OrderOf<'check'>>({ containerId: text, command: text, timeoutMs: fraction }),
    result: complete<ResultOf<'check'>>({ exitCode: maybe(fraction), output: text }),
  },
  saveImages: { order: complete<OrderOf<'saveImages'>>({ ...access, images }), result: empty },
  loadImages: { order: complete<OrderOf<'loadImages'>>({ ...access, stack: text, images }), result: empty },
}

/** `backupJobShapes` has the checks for the order and the result of each kind. */
export const jobOrder = complete<{ kind: string; order: object }>({ kind: text, order: anyObject })

export const jobReport = complete<JobReport<object>>({
  result: maybe(anyObject),
  progress: maybe(
    complete<BackupProgress>({
      phase: oneOf('opening', 'capturing', 'saving', 'restoring', 'replacing'),
      waitsFor: maybe(text),
      doneBytes: maybe(fraction),
      totalBytes: maybe(fraction),
    }),
  ),
})
