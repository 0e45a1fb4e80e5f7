/*
 * Each restic takes memory, so the backups of a host take turns. But a backup waits only for those of its own order of
 * magnitude, so that no small stack is unsaved for the hours that a large one may take.
 */
import { quickInodesMax, surveyTree } from '#engine/volume/tree-size.js'
import type { SaveDeps } from './backup-run.js'
import type { SortedSources } from './stack-sources.js'

/** The end of the first class. Each further one ends at ten times as much. */
const smallBytesMax = 100e6

/** It walks only briefly. A source that cannot be measured counts as empty, and its capture reports the fault. */
export async function findSizeClass(
  { volumes, environment }: Pick<SaveDeps, 'volumes' | 'environment'>,
  { names, bound }: Pick<SortedSources, 'names' | 'bound'>,
  signal: AbortSignal,
): Promise<number> {
  const plain = names.filter((name) => volumes.isPlainFolder(name))
  let bytes = 0
  for (const [name, source] of [...plain.map((one) => [one, { folder: volumes.folder(one) }] as const), ...bound]) {
    const survey = await surveyTree(source.folder, environment, signal, {
      ...source,
      isEnough: ({ size }) => size.inodes >= quickInodesMax,
    }).catch(() => undefined)
    const { size, apparentBytes = 0 } = survey ?? {}
    const isCut = size !== undefined && size.inodes >= quickInodesMax
    bytes += isCut ? Math.max(apparentBytes, volumes.contents.dataOf(name)?.bytes ?? 0, smallBytesMax) : apparentBytes
  }
  signal.throwIfAborted()
  return Math.max(0, Math.floor(Math.log10(bytes / smallBytesMax)) + 1)
}
