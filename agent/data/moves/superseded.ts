import { programEnvironment } from '#engine/volume/programs.js'
import { changedLaterLabel, supersededLabel, type KeptVolume } from '#model/data/kept-volume.js'
import { exec } from '#sys/exec.js'
import type { MoveDeps } from './move-records.js'

/** Labels a volume that was set aside after a takeover, so that `doctor` names it for as long as it exists. */
export async function markSuperseded(
  { volumes, environment }: Pick<MoveDeps, 'volumes' | 'environment'>,
  name: string,
  momentMs: number,
  signal: AbortSignal,
): Promise<KeptVolume> {
  // The time of a status change cannot be set back, and a removed file shows in its directory. Some file systems keep
  // whole seconds only.
  const args = [volumes.folder(name), '-newerct', `@${Math.max(0, Math.floor(momentMs / 1000) - 1)}`, '-print', '-quit']
  const { stdout, code } = await exec('find', args, { env: programEnvironment(environment), signal })
  const hasChanged = stdout !== '' || code !== 0
  const marks = { [supersededLabel]: new Date(momentMs).toISOString(), [changedLaterLabel]: String(hasChanged) }
  await volumes.changeLabels(name, (labels) => ({ ...labels, ...marks }))
  return { name, hasChanged }
}
