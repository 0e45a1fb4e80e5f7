import { invalid } from '#base/errors.js'
import type { SavedFile } from '../backups/backup-contents.js'
import type { KeptChunk, KeptChunkRequest, KeptPath } from '../backups/kept-read.js'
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
import { complete, count, flag, fraction, listOf, mapOf, maybe, oneOf, text } from '../schema/json-check.js'
import type { Form } from './question.js'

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
      supersededMs: maybe(fraction),
      roundId: maybe(text),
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

export const keptChunkRequest = complete<KeptChunkRequest>({
  readId: text,
  offset: count,
  heldAs: text,
  source: complete<KeptPath['source']>({ name: text, path: maybe(text) }),
  boundPaths: listOf(text),
  path: text,
  form: oneOf('list', 'content'),
  countMax: maybe(count),
})

/** The first byte is `+` if more follows, and `.` otherwise. */
export const keptChunk: Form<KeptChunk> = {
  encode: ({ data, isLast }) => Buffer.concat([Buffer.from(isLast ? '.' : '+'), data]),
  decode(bytes) {
    const mark = String.fromCharCode(bytes[0] ?? 0)
    if (mark !== '.' && (mark !== '+' || bytes.length === 1)) throw invalid('it is no chunk of files')
    return { data: bytes.subarray(1), isLast: mark === '.' }
  },
}

export const savedFile = complete<SavedFile>({
  Name: text,
  Type: text,
  Mode: count,
  UID: count,
  GID: count,
  Bytes: count,
  Time: text,
})
