import { invalid } from '#base/errors.js'
import type { SkippedSource } from '#model/backups/backup-jobs.js'
import type { KeptSet } from '#model/backups/kept-set.js'
import type { LeftLayer } from '#model/backups/layer-source.js'
import type { SavedSource } from '#model/backups/stack-backup.js'
import { backupSeriesLabel } from '#model/data/volume-backup.js'
import type { TreeSize } from '../tree-size.js'

export interface KeptSource extends Omit<SavedSource, 'series'> {
  labels: Record<string, string>
  /** The identity that a removed or replaced volume had. See `VolumeRecord`. */
  createdMs?: number | undefined
  /** When the data of a removed volume began, and when it was last mounted or written. The measurement adds the writes. */
  use?: { sinceMs: number; untilMs: number } | undefined
  /** Of a removed volume: the `FolderState.id` of its content. */
  folderId?: string | undefined
  /** Of a removed anonymous volume: `CONTAINER:PATH`. */
  origin?: string | undefined
  /** The paths below a bound directory that the set lacks, and that a restore therefore leaves in place. */
  optedOut?: string[] | undefined
  /** A replaced directory or file stays on its own disk, at this path. */
  keptAt?: string | undefined
  /** Data that has come by a rename is measured afterwards. Without a size, `bytes` is an estimate. */
  size?: TreeSize | undefined
  /** Set if it shares blocks with the live data, so that nobody knows how much room its deletion frees. */
  isShared?: boolean | undefined
}

/** What a layer has although no program has written it. All paths are absolute in the container. */
export interface Scaffold {
  /** No copy has these. */
  mountPaths: string[]
  workingDir: string
}

/** The container that has left a layer. */
export interface LayerOrigin extends Pick<LeftLayer, 'containerId' | 'service' | 'slot' | 'image'> {
  chainId?: string | undefined
  scaffold: Scaffold
  startedMs: number
  endedMs: number
}

/** A set as its node stores it. */
export interface KeptRecord extends Omit<KeptSet, 'sources'> {
  sources: KeptSource[]
  /** Set if its one source is the layer of a removed container. */
  layer?: LayerOrigin | undefined
  /** Set if it has the files of a job's run or of a one-off command. They are no volume of their stack. */
  isRun?: boolean | undefined
  /** Set for a snapshot: its `SnapshotCause`. */
  cause?: string | undefined
  /** Set for a snapshot: how it was made, and the share of its disk that was free then. */
  taken?: { pauseMs: number; skipped: SkippedSource[]; freeShare: number }
}

export const sumBytes = (sources: readonly KeptSource[]): number => sources.reduce((sum, { bytes }) => sum + bytes, 0)
export const sizeOfSource = ({ size, bytes }: KeptSource): TreeSize => size ?? { bytes, inodes: 1 }

export function describeKept({ id, stack, kind, timeMs, expiresAtMs, sources }: KeptRecord): KeptSet {
  const described = sources.map((source) => {
    const diskBytes = sizeOfSource(source).bytes
    return { ...describeSource(source), ...(diskBytes < source.bytes && { diskBytes }) }
  })
  return { id, stack, kind, timeMs, expiresAtMs, sources: described }
}

export function describeSource({ name, path, isFile, labels, bytes }: KeptSource): SavedSource {
  if (path === undefined) return { name, series: labels[backupSeriesLabel] ?? '', bytes }
  return { name, path, series: '', bytes, ...(isFile && { isFile }) }
}

/** The id becomes the name of a directory. */
export function checkKeptId(id: string): void {
  if (!/^[\w-]{1,128}$/.test(id))
    throw invalid(`${JSON.stringify(id.slice(0, 130))} cannot name kept data: use up to 128 letters, digits, - and _`)
}
