import type { RemovedVolume } from '../data/removed-volume.js'
import type { RepositoryAccess } from '../data/volume-backup.js'
import type {
  BackupsQuestion,
  CopyRestoreOrder,
  EmptyRestoreOrder,
  HeldCopies,
  HeldCopy,
  ListedBackup,
} from '../data/volume-copy.js'
import type { HeldStamp } from '../data/volume-stamp.js'
import { complete, flag, fraction, listOf, mapOf, maybe, oneOf, text } from '../schema/json-check.js'

/* The checks of the questions about the copies of a volume. The types explain the fields. */

export const removedVolume = complete<RemovedVolume>({
  id: text,
  name: text,
  stack: text,
  path: text,
  timeMs: fraction,
  ageMs: fraction,
  bytes: maybe(fraction),
})

export const heldCopies = complete<HeldCopies>({
  copies: listOf(
    complete<HeldCopy>({
      kind: oneOf('volume', 'standby', 'kept'),
      id: text,
      path: maybe(text),
      timeMs: maybe(fraction),
      bytes: maybe(fraction),
      createdMs: maybe(fraction),
      series: maybe(text),
      momentId: maybe(text),
      hasDroppedWrites: maybe(flag),
      untilMs: maybe(fraction),
    }),
  ),
  removed: maybe(listOf(removedVolume)),
  movedTo: maybe(text),
  repository: maybe(text),
  labels: maybe(mapOf(text)),
})

export const heldStamp = complete<HeldStamp>({ volume: text, stamp: text, createdMs: fraction, standbyId: maybe(text) })

export const backupsQuestion = complete<BackupsQuestion>({
  volume: text,
  access: maybe(complete<RepositoryAccess>({ repository: text, credentials: text })),
})

export const listedBackup = complete<ListedBackup>({
  ID: text,
  Time: text,
  Volumes: listOf(complete<ListedBackup['Volumes'][number]>({ Name: text, Series: text })),
  Bytes: fraction,
  Foreign: flag,
  Hostname: text,
  NodeID: text,
})

export const copyRestoreOrder = complete<CopyRestoreOrder>({
  volume: text,
  id: text,
  beside: listOf(text),
  labels: mapOf(text),
  besideLabels: maybe(mapOf(mapOf(text))),
  isDryRun: flag,
})

export const emptyRestoreOrder = complete<EmptyRestoreOrder>({
  id: text,
  volumes: listOf(complete<EmptyRestoreOrder['volumes'][number]>({ name: text, labels: mapOf(text) })),
})

export const restoredVolume = complete<{ Name: string; KeptAs?: string }>({ Name: text, KeptAs: maybe(text) })
