import type {
  BackupJobKind,
  JobReport,
  HeldSource,
  OrderOf,
  RestoreTarget,
  ResultOf,
  SavedPart,
  SavePart,
  SkippedSource,
} from '../backups/backup-jobs.js'
import type { KeepAs, KeptSet } from '../backups/kept-set.js'
import type { LeftLayer } from '../backups/layer-source.js'
import type { DataSource, SavedImage, SavedSource } from '../backups/stack-backup.js'
import type { BackupProgress, VolumeBackup } from '../data/volume-backup.js'
import {
  anyObject,
  complete,
  count,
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
const source = complete<DataSource>({ ...sourceFields, containerId: maybe(text) })
const images = listOf(
  complete<SavedImage>({ id: text, name: text, platform: text, service: maybe(text), digest: maybe(text) }),
)
const selection = { sources: listOf(source), optedOut: maybe(listOf(text)), owner: maybe(text) }
const savedFields = { ...sourceFields, series: text, bytes: fraction, isFile: maybe(flag), hasLostContent: maybe(flag) }
const savedSources = listOf(complete<Omit<SavedSource, 'heldAs'>>(savedFields))
const skipped = listOf(
  complete<SkippedSource>({
    name: text,
    reason: oneOf('opted-out', 'system', 'remote', 'too-large', 'not-permitted', 'unused', 'no-room', 'read-only'),
  }),
)
const targets = listOf(
  complete<RestoreTarget>({
    from: maybe(text),
    to: source,
    labels: maybe(mapOf(text)),
    layer: maybe(complete<{ filesFrom: string; stack: string }>({ filesFrom: text, stack: text })),
  }),
)
const keepSelection = {
  ...selection,
  expendableIds: maybe(listOf(text)),
  mayPack: maybe(flag),
  optionalGroups: maybe(listOf(listOf(text))),
}
const keepAs = { keptId: text, stack: text, keepForMs: fraction }
const ofKept = complete<{ keptId: string }>({ keptId: text })
const keptSet = complete<KeptSet>({
  id: text,
  stack: text,
  kind: oneOf('snapshot', 'replaced', 'removed'),
  timeMs: fraction,
  expiresAtMs: fraction,
  sources: listOf(complete<Omit<KeptSet['sources'][number], 'heldAs'>>({ ...savedFields, diskBytes: maybe(fraction) })),
})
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

const saveOrder = {
  ...access,
  stack: text,
  isScheduled: flag,
  occasion: maybe(text),
  mayPatch: maybe(flag),
  units: maybe(listOf(listOf(text))),
  isIncremental: maybe(flag),
}
const savePart = { ...selection, unasked: maybe(listOf(text)), mayVanish: maybe(flag), isFollowed: maybe(flag) }
const savedPart = complete<SavedPart>({
  backup: maybe(volumeBackup),
  sources: savedSources,
  skipped,
  pauseMs: fraction,
  heldIds: listOf(text),
  inChain: maybe(oneOf('base', 'increment')),
})

export const backupJobShapes: {
  [Kind in BackupJobKind]: { order: Check<OrderOf<Kind>>; result: Check<ResultOf<Kind>> }
} = {
  probe: { order: complete<OrderOf<'probe'>>(access), result: complete<ResultOf<'probe'>>({ repositoryId: text }) },
  save: { order: complete<OrderOf<'save'>>({ ...saveOrder, ...savePart }), result: savedPart },
  saveTogether: {
    order: complete<OrderOf<'saveTogether'>>({
      ...saveOrder,
      parts: listOf(complete<SavePart>(savePart)),
      momentId: maybe(text),
    }),
    result: complete<ResultOf<'saveTogether'>>({
      parts: listOf(complete<ResultOf<'saveTogether'>['parts'][number]>({ saved: maybe(savedPart) })),
      freezeId: text,
    }),
  },
  compareSaved: {
    order: complete<OrderOf<'compareSaved'>>({
      repository: text,
      stack: text,
      parts: listOf(complete<SavePart>(savePart)),
      savedIds: listOf(text),
    }),
    result: complete<ResultOf<'compareSaved'>>({ hasChanged: flag }),
  },
  freezeSave: {
    order: complete<OrderOf<'freezeSave'>>({ momentId: text }),
    result: complete<ResultOf<'freezeSave'>>({ isFrozen: flag }),
  },
  thawSave: { order: complete<OrderOf<'thawSave'>>({ momentId: text, freezeId: text }), result: empty },
  stage: {
    order: complete<OrderOf<'stage'>>({
      ...access,
      restoreId: text,
      snapshotId: text,
      owner: maybe(text),
      targets,
    }),
    result: empty,
  },
  supply: {
    order: complete<OrderOf<'supply'>>({
      ...access,
      snapshotId: text,
      sources: listOf(source),
      written: listOf(text),
      read: listOf(text),
    }),
    result: complete<ResultOf<'supply'>>({ present: listOf(text) }),
  },
  checkKeep: {
    order: complete<OrderOf<'checkKeep'>>(keepSelection),
    result: complete<ResultOf<'checkKeep'>>({ bytes: fraction, copiedBytes: fraction, skipped }),
  },
  prepareKeep: {
    order: complete<OrderOf<'prepareKeep'>>({ ...keepSelection, ...keepAs, sameAs: maybe(text), cause: maybe(text) }),
    result: complete<ResultOf<'prepareKeep'>>({ isEmpty: maybe(flag) }),
  },
  freezeKeep: { order: ofKept, result: empty },
  finishKeep: {
    order: ofKept,
    result: complete<ResultOf<'finishKeep'>>({
      timeMs: fraction,
      sources: savedSources,
      skipped,
      pauseMs: fraction,
      copiedBytes: fraction,
    }),
  },
  compareKept: {
    order: complete<OrderOf<'compareKept'>>({ ...selection, keptId: text, isForCopy: maybe(flag) }),
    result: complete<ResultOf<'compareKept'>>({ hasChanged: flag }),
  },
  forecastKeep: {
    order: complete<OrderOf<'forecastKeep'>>({ ...selection, keptId: text }),
    result: complete<ResultOf<'forecastKeep'>>({ slowBecause: maybe(text) }),
  },
  listKept: {
    order: complete<OrderOf<'listKept'>>({ stack: maybe(text) }),
    result: complete<ResultOf<'listKept'>>({ sets: listOf(keptSet), roomBytes: maybe(fraction) }),
  },
  listLeftLayers: {
    order: complete<OrderOf<'listLeftLayers'>>({ stack: text, optedOut: mapOf(listOf(text)) }),
    result: complete<ResultOf<'listLeftLayers'>>({
      layers: listOf(
        complete<LeftLayer>({
          containerId: text,
          service: text,
          slot: count,
          image: text,
          ageMs: fraction,
          writtenAgeMs: fraction,
          bytes: fraction,
          leftMs: maybe(fraction),
        }),
      ),
    }),
  },
  dropKept: { order: complete<OrderOf<'dropKept'>>({ keptIds: listOf(text) }), result: empty },
  stageKept: {
    order: complete<OrderOf<'stageKept'>>({
      restoreId: text,
      keptId: text,
      targets,
      owner: maybe(text),
      consumes: maybe(flag),
      held: maybe(complete<HeldSource>({ labels: mapOf(text), optedOut: listOf(text) })),
    }),
    result: empty,
  },
  readThrough: { order: complete<OrderOf<'readThrough'>>({ ...access, snapshotId: text }), result: empty },
  checkUnused: {
    order: complete<OrderOf<'checkUnused'>>({
      names: listOf(text),
      since: maybe(
        complete<NonNullable<OrderOf<'checkUnused'>['since']>>({ ageMs: fraction, serviceIds: listOf(text) }),
      ),
    }),
    result: empty,
  },
  swap: {
    order: complete<OrderOf<'swap'>>({ restoreId: text, keepAs: maybe(complete<KeepAs>(keepAs)) }),
    result: complete<ResultOf<'swap'>>({
      kept: listOf(complete<ResultOf<'swap'>['kept'][number]>({ name: text, keptAs: text })),
      replaced: maybe(keptSet),
    }),
  },
  discard: { order: complete<OrderOf<'discard'>>({ restoreId: text }), result: empty },
  check: {
    order: complete<OrderOf<'check'>>({ containerId: text, command: text, timeoutMs: fraction }),
    result: complete<ResultOf<'check'>>({ exitCode: maybe(fraction), output: text }),
  },
  saveImages: { order: complete<OrderOf<'saveImages'>>({ ...access, images }), result: empty },
  loadImages: {
    order: complete<OrderOf<'loadImages'>>({
      ...access,
      stack: text,
      images,
      isTest: maybe(flag),
      storesNothing: maybe(flag),
    }),
    result: empty,
  },
}

/** `backupJobShapes` has the checks for the order and the result of each kind. */
export const jobOrder = complete<{ kind: string; order: object }>({ kind: text, order: anyObject })

export const jobReport = complete<JobReport<object>>({
  result: maybe(anyObject),
  progress: maybe(
    complete<BackupProgress>({
      phase: oneOf('opening', 'capturing', 'saving', 'restoring', 'replacing'),
      waitsFor: maybe(text),
      awaitsFreeze: maybe(flag),
      doneBytes: maybe(fraction),
      totalBytes: maybe(fraction),
    }),
  ),
})
