import { chownSync, lstatSync, mkdirSync, utimesSync } from 'node:fs'
import { posix } from 'node:path'
import { invalid } from '#base/errors.js'
import { resolveInRoot } from '../../snapshot/resolve-in-root.js'
import { ownerIn, type Owner } from '../copy/owner.js'
import type { StageBuilder } from './stage-builder.js'

/** WORKDIR: the directory is created if the image does not have it. */
export async function workingFolderInstruction(stage: StageBuilder, given: string): Promise<void> {
  const folder = posix.join(stage.toAbsolutePath(given), '.').replace(/(?<=.)\/$/, '')
  // BuildKit keeps an absolute path as it is written.
  const written = stage.isBuildKit && given.startsWith('/') ? given : folder
  stage.config.WorkingDir = written
  // The classic builder gives new directories to root.
  const user = stage.isBuildKit ? (stage.config.User ?? '') : ''
  const { epochMs } = stage.around.args
  const inputs = { folder, user, epochMs }
  const line = { classic: `/bin/sh -c #(nop) WORKDIR ${folder}`, words: `WORKDIR ${written}`, inputs }
  if (written === '/') return stage.commit(line)
  if (await stage.useCached(line)) return
  await stage.commitChanged(line, (root) => {
    const made = makeFolder(resolveInRoot(root, folder), ownerIn(root, user), epochMs)
    if (!made) throw invalid(`Cannot mkdir: ${folder} is not a directory`)
    return Promise.resolve()
  })
}

/**
 * Creates a directory and its missing parents. As in BuildKit, they all belong to the owner. Returns false if a file is
 * in the way.
 */
function makeFolder(path: string, owner: Owner, modifiedMs: number | undefined): boolean {
  const present = lstatSync(path, { throwIfNoEntry: false })
  if (present) return present.isDirectory()
  if (!makeFolder(posix.dirname(path), owner, modifiedMs)) return false
  mkdirSync(path, { mode: 0o755 })
  chownSync(path, owner.uid, owner.gid)
  if (modifiedMs !== undefined) utimesSync(path, modifiedMs / 1000, modifiedMs / 1000)
  return true
}

/** Throws `invalid` for a volume over a file, because no container could start from the image. */
export async function requireVolumeFolders(stage: StageBuilder, volumes: readonly string[]): Promise<void> {
  await stage.withFiles({}, (root) => {
    for (const volume of volumes) {
      const stat = lstatSync(resolveInRoot(root, volume), { throwIfNoEntry: false })
      if (stat && !stat.isDirectory()) throw invalid(`cannot mount volume over existing file, file exists ${volume}`)
    }
    return Promise.resolve()
  })
}
