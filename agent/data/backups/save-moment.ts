import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { LiveSource } from '#engine/volume/patch/live-source.js'
import { applyScript } from '#engine/volume/patch/patch-format.js'
import type { Moment } from '#engine/volume/volume-moments.js'
import type { SavedLink } from './backup-chains.js'
import type { BackupRun, SaveDeps } from './backup-run.js'
import { checkLinkTargets } from './link-targets.js'
import { encodeManifest } from './manifest.js'
import type { MomentPart } from './part-readers.js'
import { manifestFile, patchesFolder, type Manifest, type ManifestVolume } from './snapshots.js'

/**
 * Writes a moment to the repository as a complete backup. The run has already saved the base of the `live` sources. Without any,
 * the copies are its data.
 */
export async function saveMoment(deps: SaveDeps, { run, moment, live }: MomentPart): Promise<SavedLink> {
  const { signal, timeMs } = moment
  const { paths } = run.request
  const copies = moment.volumes.filter(({ name }) => !live.some((one) => one.name === name))
  for (const copy of copies) await checkLinkTargets(copy, run.repository.resticVersion, deps.environment, signal)
  const manifest: Manifest = { engineId: (await deps.identity()).engineId, volumes: [] }
  for (const { name } of moment.volumes) {
    const described = await describeSource(deps, moment, name, !paths?.has(name))
    manifest.volumes.push({ ...described, ...paths?.get(name), ...describePlace(described, live) })
  }
  const names = manifest.volumes.map(({ name }) => name)
  const stamp = await deps.volumes.stamps.issue(names.filter((name) => !paths?.has(name)))
  const bytes = manifest.volumes.reduce((total, { apparentBytes }) => total + apparentBytes, 0)
  const backup = await run.describe(names, timeMs, bytes, stamp, manifest.volumes)
  // The labels have the series by now.
  for (const volume of manifest.volumes)
    if (deps.volumes.has(volume.name)) volume.labels = deps.volumes.labelsOf(volume.name)
  // All files of a copy are new. A snapshot has the stamps of the live files, which a write through mmap may keep.
  if (live.length === 0) run.checkEnd(await run.saveData(copies, ['--force'], { signal }))
  const saved = { backup, manifest, baseManifestId: '' }
  const lastSteps = await Promise.allSettled([
    saveManifest(run, moment, manifest, live.length === 0 ? [] : copies, live).then(
      (id) => (saved.baseManifestId = id),
    ),
    run.findWholeId().then((id) => (backup.ID = id)),
  ])
  for (const step of lastSteps) if (step.status === 'rejected') throw step.reason
  return saved
}

async function saveManifest(
  run: BackupRun,
  moment: Moment,
  manifest: Manifest,
  copies: Moment['volumes'],
  live: readonly LiveSource[],
): Promise<string> {
  const [patches, { signal }] = [listPatchFolders(live), moment]
  const beside = [await addManifest(moment, manifest), ...copies]
  const paths = beside.map(({ name }) => name)
  if (patches.length === 0) return run.saveManifest(beside, paths, signal)
  const script = await addFile(moment, `${patchesFolder}/.apply`, '.script', applyScript)
  return run.saveManifest([...beside, ...patches, script], [...paths, patchesFolder], signal)
}

export const listPatchFolders = (live: readonly LiveSource[]): Moment['volumes'] =>
  live.flatMap(({ name, patch }) => (patch ? { name: `${patchesFolder}/${name}`, folder: patch.folder } : []))

export const addManifest = (moment: Moment, manifest: Manifest): Promise<Moment['volumes'][number]> =>
  addFile(moment, manifestFile, '.manifest', encodeManifest(manifest))

async function addFile(
  { folder }: Moment,
  name: string,
  file: string,
  content: string,
): Promise<Moment['volumes'][number]> {
  await writeFile(join(folder, file), content, { mode: 0o600 })
  return { name, folder: join(folder, file) }
}

function describePlace({ name, bytes }: ManifestVolume, live: readonly LiveSource[]): Partial<ManifestVolume> {
  const source = live.find((one) => one.name === name)
  if (!source) return live.length > 0 ? { isBesideManifest: true } : {}
  // The base may have files that the patch removes.
  return source.patch ? { patchBytes: source.patch.bytes + Math.max(0, source.firstSurvey.size.bytes - bytes) } : {}
}

/** The sizes are for the manifest, and show whether a volume has lost its content. */
export async function describeSource(
  { volumes }: SaveDeps,
  moment: Moment,
  name: string,
  isVolume: boolean,
): Promise<ManifestVolume> {
  const { signal, timeMs } = moment
  const { size, apparentBytes, contentBytes } = await moment.survey(name, signal)
  const sizes = { ...size, apparentBytes }
  if (!isVolume && !volumes.has(name)) return { name, labels: {}, driver: 'local', options: {}, ...sizes }
  if (isVolume) {
    const isEmpty = size.inodes === 1
    const sample = { atMs: timeMs, bytes: isEmpty ? 0 : contentBytes, isEmpty }
    // A restore may have replaced the volume since the moment.
    await volumes.contents.measure(name, signal, volumes.createdMsOf(name) < timeMs ? sample : undefined)
  }
  const { Driver: driver = 'local', Options: options = {} } = await volumes.inspect(name)
  return { name, labels: volumes.labelsOf(name), driver, options, ...sizes }
}
