import { existsSync, lstatSync, realpathSync } from 'node:fs'
import { chmod, mkdir, readdir } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { internal } from '#base/errors.js'
import { removeTree } from '#sys/remove-tree.js'
import { isOnBtrfs, isSubvolume, mayHaveNestedSubvolume } from '../../kernel/btrfs.js'
import { listMounts, mountsBelow } from '../../kernel/mount.js'
import { isInUserNamespace } from '../../kernel/own-users.js'
import { programEnvironment, startProgram, type ProgramEnd } from '../programs.js'
import { NoRoomError } from '../room.js'

/* See btrfs-subvolume(8). Only a subvolume can have snapshots, and only a read-only snapshot can be sent. */

/** Whether this host can make, send and remove subvolumes in an existing directory. */
export function canUseSubvolumes(folder: string, environment: NodeJS.ProcessEnv): boolean {
  if (isInUserNamespace() || !isOnBtrfs(folder)) return false
  return (programEnvironment(environment)['PATH'] ?? '').split(':').some((one) => existsSync(join(one, 'btrfs')))
}

/** Whether a snapshot would have all of a directory. It leaves out nested subvolumes and mounts. */
export function canSnapshot(folder: string, environment: NodeJS.ProcessEnv): boolean {
  return (
    isSubvolume(folder) &&
    canUseSubvolumes(folder, environment) &&
    !mayHaveNestedSubvolume(folder) &&
    mountsBelow(realpathSync(folder)).length === 0
  )
}

/** Makes the directory for a volume's content unless it exists: a subvolume where that is possible. */
export async function makeDataFolder(folder: string, environment: NodeJS.ProcessEnv): Promise<void> {
  if (existsSync(folder)) return
  await mkdir(dirname(folder), { recursive: true, mode: 0o755 })
  if (canUseSubvolumes(dirname(folder), environment))
    // If this fails, a plain directory does too. Only its copies cost more.
    await runBtrfs(['subvolume', 'create', folder], environment).catch(() => undefined)
  await mkdir(folder, { recursive: true, mode: 0o755 })
}

/**
 * Makes the directory into which `btrfs receive` writes. That program looks for a parent
 * snapshot by its path in the subvolume of the mount point. It misses it if only a directory of that subvolume is mounted,
 * as with a bind mount. There, the directory is a subvolume, and stands in for the mount point (`-m` in btrfs-receive(8)).
 */
export async function makeReceivingFolder(folder: string, environment: NodeJS.ProcessEnv): Promise<void> {
  await mkdir(dirname(folder), { recursive: true, mode: 0o700 })
  if (!isSubvolume(folder) && !isSubvolume(mountPointOf(dirname(folder)))) {
    await removeCopies(folder, environment)
    await runBtrfs(['subvolume', 'create', folder], environment)
    await chmod(folder, 0o700)
  }
  await mkdir(folder, { recursive: true, mode: 0o700 })
}

function mountPointOf(folder: string): string {
  const targets = new Set(listMounts().map(({ target }) => target))
  let path = realpathSync(folder)
  while (path !== '/' && !targets.has(path)) path = dirname(path)
  return path
}

/** `target` must not exist. The snapshot is on disk when this resolves. */
export function takeSnapshot(
  source: string,
  target: string,
  access: 'readOnly' | 'writable',
  environment: NodeJS.ProcessEnv,
): Promise<void> {
  return runBtrfs(['subvolume', 'snapshot', ...(access === 'readOnly' ? ['-r'] : []), source, target], environment)
}

/** Removes a directory with copies of volumes. `removeTree` is slow for a subvolume, and fails for a read-only one. */
export async function removeCopies(folder: string, environment: NodeJS.ProcessEnv): Promise<void> {
  if (lstatSync(folder, { throwIfNoEntry: false })?.isDirectory() && canUseSubvolumes(folder, environment)) {
    const isWhole = isSubvolume(folder)
    if (!folder.endsWith('/_data') && (!isWhole || mayHaveNestedSubvolume(folder)))
      for (const name of await readdir(folder))
        if (!isWhole || isSubvolume(join(folder, name))) await removeCopies(join(folder, name), environment)
    if (isWhole) await runBtrfs(['subvolume', 'delete', folder], environment)
  }
  await removeTree(folder)
}

/** Removes all in a directory but these names. */
export async function removeOtherCopies(
  folder: string,
  kept: readonly (string | undefined)[],
  environment: NodeJS.ProcessEnv,
): Promise<void> {
  for (const name of existsSync(folder) ? await readdir(folder) : [])
    if (!kept.includes(name)) await removeCopies(join(folder, name), environment)
}

async function runBtrfs(args: readonly string[], environment: NodeJS.ProcessEnv): Promise<void> {
  const { ended } = startProgram(['btrfs', ...args], {
    descriptors: ['ignore', 'ignore', 'output'],
    env: programEnvironment(environment),
    signal: new AbortController().signal,
  })
  checkBtrfsEnd(await ended)
}

/** Throws `NoRoomError`, and `internal` with the program's messages. */
export function checkBtrfsEnd({ code, messages }: ProgramEnd): void {
  if (code === 0) return
  if (/no space left|quota exceeded/i.test(messages)) throw new NoRoomError('the disk is full')
  throw internal(`btrfs failed: ${messages.replaceAll('\n', '; ') || 'it was killed'}`)
}
