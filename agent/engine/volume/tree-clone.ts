import { constants } from 'node:fs'
import { copyFile, mkdir, rename, stat, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { isSubvolume } from '../kernel/btrfs.js'
import { canSnapshot, canUseSubvolumes, makeDataFolder, takeSnapshot } from './capture/subvolumes.js'
import { runCp } from './tree-links.js'

/** Whether files of `source` can be reflinked into the directory `scratch`, in which this leaves two small files. */
export async function canClone(source: string, scratch: string): Promise<boolean> {
  // Each subvolume has a device number of its own.
  if ((await stat(isSubvolume(source) ? dirname(source) : source)).dev !== (await stat(scratch)).dev) return false
  const probe = join(scratch, '.probe')
  await writeFile(probe, 'x')
  return copyFile(probe, `${probe}-clone`, constants.COPYFILE_FICLONE_FORCE).then(
    () => true,
    () => false,
  )
}

/** Copies a volume's directory that nobody changes to a new path. They share blocks if they can. Throws `NoRoomError`. */
export async function cloneTree(
  source: string,
  target: string,
  environment: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<void> {
  await mkdir(dirname(target), { recursive: true, mode: 0o755 })
  if (canSnapshot(source, environment)) return takeSnapshot(source, target, 'writable', environment)
  await makeDataFolder(target, environment)
  await runCp(['--reflink=auto', '--preserve=links', source, target], environment, signal)
}

/** Makes a volume's directory of a plain one. A subvolume can only get reflinks, so the caller removes `source`. */
export function moveToDataFolder(
  source: string,
  target: string,
  environment: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<void> {
  return canUseSubvolumes(source, environment) ? cloneTree(source, target, environment, signal) : rename(source, target)
}
