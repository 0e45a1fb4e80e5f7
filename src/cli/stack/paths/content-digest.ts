/*
 * Tells whether a directory has the files that it had in some clone. A digest has two parts. That of the files' status is quick,
 * and matches only in the same clone. That of their contents matches in any.
 */
import { createHash } from 'node:crypto'
import { createReadStream, type Stats } from 'node:fs'
import { lstat, opendir, readlink } from 'node:fs/promises'
import { join } from 'node:path'
import { errnoOf } from '#base/errors.js'
import { shippedLimits } from '#model/images/shipped-image.js'
import type { BoundPath } from './project-path.js'

interface Entry {
  name: string
  stat: Stats
}

const partLength = 16

/** Undefined for what the user cannot read, or is too large, because that cannot be shipped anyway. */
export function digestContents(path: BoundPath): Promise<string | undefined> {
  return withFiles(path, async (files) => digestStatus(files) + (await digestBytes(path.real, files)))
}

/** False for a directory that has no digest. */
export async function differsFromDigest(path: BoundPath, digest: string): Promise<boolean> {
  const differs = async (files: Entry[]): Promise<boolean> =>
    !digest.startsWith(digestStatus(files)) && !digest.endsWith(await digestBytes(path.real, files))
  return (await withFiles(path, differs)) ?? false
}

function digestStatus(files: readonly Entry[]): string {
  const status = files.map(({ name, stat }) => [name, stat.ino, stat.size, stat.ctimeMs])
  return createHash('sha256').update(JSON.stringify(status)).digest('hex').slice(0, partLength)
}

async function digestBytes(directory: string, files: readonly Entry[]): Promise<string> {
  const digest = createHash('sha256')
  for (const { name, stat } of files) {
    const content = createHash('sha256')
    if (stat.isSymbolicLink()) content.update(await readlink(join(directory, name)))
    else for await (const chunk of createReadStream(join(directory, name))) content.update(chunk as Buffer)
    digest.update(`${name}\0`).update(content.digest())
  }
  return digest.digest('hex').slice(0, partLength)
}

async function withFiles<T>(
  { real, contents }: BoundPath,
  read: (files: Entry[]) => Promise<T>,
): Promise<T | undefined> {
  try {
    const files = contents === 'files' ? await listFiles(real) : []
    return files && (await read(files))
  } catch (thrown) {
    if (errnoOf(thrown) === undefined) throw thrown
    return undefined
  }
}

/** The files and links, sorted by their paths. Undefined beyond the limits of shipped files. */
async function listFiles(directory: string): Promise<Entry[] | undefined> {
  const [folders, files]: [string[], Entry[]] = [['.'], []]
  let bytes = 0
  for (const folder of folders)
    for await (const entry of await opendir(join(directory, folder))) {
      const name = `${folder}/${entry.name}`
      const stat = await lstat(join(directory, name))
      if (stat.isDirectory()) folders.push(name)
      else if (stat.isFile() || stat.isSymbolicLink()) files.push({ name, stat })
      if (stat.isFile()) bytes += stat.size
      if (folders.length + files.length > shippedLimits.files || bytes > shippedLimits.bytes) return undefined
    }
  return files.sort((a, b) => (a.name < b.name ? -1 : 1))
}
