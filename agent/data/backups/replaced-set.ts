import { exists, isFolder, type SwapPlan } from '#engine/volume/directory-swap.js'
import type { KeptRecord, KeptSource } from '#engine/volume/kept/kept-record.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'
import type { KeepAs } from '#model/backups/kept-set.js'
import type { StagedData } from './stager.js'

/** Describes the data that a swap is about to replace. It walks through nothing, because the stack is stopped meanwhile. */
export function describeReplaced(
  volumes: VolumeStore,
  staged: StagedData,
  plan: SwapPlan,
  { keptId: id, stack, keepForMs }: KeepAs,
  timeMs: number,
): KeptRecord {
  const describe = (name: string): KeptSource => ({
    name,
    labels: volumes.has(name) ? volumes.labelsOf(name) : {},
    bytes: volumes.contents.dataOf(name)?.bytes ?? 0,
  })
  const present = staged.volumes.filter(({ name }) => volumes.has(name) && exists(volumes.folder(name)))
  const directories = staged.directories.flatMap(({ name, realPath, path = realPath, excluded }) => {
    const keptAt = plan.kept.find((one) => one.name === name)?.keptAs
    return keptAt === undefined
      ? []
      : { ...describe(name), path, keptAt, isFile: !isFolder(realPath), optedOut: excluded }
  })
  const sources = [
    ...present.map(({ name }) => ({ ...describe(name), createdMs: volumes.createdMsOf(name) })),
    ...directories,
  ]
  return { id, stack, kind: 'replaced', timeMs, expiresAtMs: timeMs + keepForMs, sources }
}
