import { constants } from 'node:fs'
import { copyFile, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { internal } from '#base/errors.js'
import { exec } from '#sys/exec.js'
import { programEnvironment } from './rsync.js'

/** Whether files of `source` can be reflinked into the directory `scratch`, in which this leaves two small files. */
export async function canClone(source: string, scratch: string): Promise<boolean> {
  if ((await stat(source)).dev !== (await stat(scratch)).dev) return false
  const probe = join(scratch, '.probe')
  await writeFile(probe, 'x')
  return copyFile(probe, `${probe}-clone`, constants.COPYFILE_FICLONE_FORCE).then(
    () => true,
    () => false,
  )
}

/** A file cannot be reflinked: on btrfs, one with `chattr +C`. */
export class CloneError extends Error {}

/**
 * Copies a directory that nobody changes to a new path with reflinks, which share the blocks of the files. The kernel
 * first writes a file's dirty pages, including those of mmap (`generic_remap_file_range_prep` in fs/remap_range.c).
 */
export async function cloneTree(
  source: string,
  target: string,
  environment: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<void> {
  // `--archive` would hide that an attribute is lost.
  const flags = ['-RPT', '--preserve=mode,ownership,timestamps,links,xattr', '--reflink=always']
  const { code, stderr } = await exec('setpriv', ['--pdeathsig', 'KILL', 'cp', ...flags, source, target], {
    env: programEnvironment(environment),
    outputBytesMax: 2000,
    signal,
  })
  if (code === 0) return
  const message = stderr.split('\n', 1)[0] ?? ''
  throw /no space left/i.test(message) ? internal(message) : new CloneError(message)
}
