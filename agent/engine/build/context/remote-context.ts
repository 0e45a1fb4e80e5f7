import { createReadStream } from 'node:fs'
import { mkdir, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { invalid } from '#base/errors.js'
import { detectCompression } from '../../image/compression.js'
import { HeldFolder, resolveInTree } from '../../snapshot/held-folder.js'
import { packResolvedPath } from '../../snapshot/pack.js'
import { byteString } from '../../snapshot/paths.js'
import { tarEntry, encodeHeader, endOfArchive, paddingFor } from '#base/tar/writer.js'
import type { Emit } from '../build-options.js'
import { fetchToFile } from './fetch-url.js'
import type { GitAccess } from './git-access.js'
import { gitAddress } from '#sys/git-source.js'
import { downloadBytesMax, fetchGit } from './remote-sources.js'

const dockerfileBytesMax = 4 * 1024 * 1024
const tarMagicAt = 257

export interface RemoteOptions extends GitAccess {
  /** Repositories include their `.git`. */
  keepGitDir: boolean
}

/**
 * Downloads a context: a git repository, an archive, or only a Dockerfile. Returns its archive, and the path of the
 * Dockerfile in it. Throws `invalid`.
 */
export async function remoteContext(
  remote: string,
  dockerfile: string,
  folder: string,
  options: RemoteOptions,
  emit: Emit,
  signal: AbortSignal,
): Promise<{ archive: AsyncIterable<Uint8Array>; dockerfile: string }> {
  const git = gitAddress(remote)
  if (git) {
    const { contextPath: resolved } = await fetchGit(git, options.keepGitDir, folder, options, signal)
    return { archive: packFolder(resolved), dockerfile }
  }
  if (!/^https?:\/\//.test(remote))
    throw invalid(
      `cannot build from ${JSON.stringify(remote)}: the URL of a git repository, of an archive or of a Dockerfile is expected`,
    )
  await mkdir(folder, { recursive: true, mode: 0o700 })
  const path = join(folder, 'download')
  // Only now, so that a refusal of the server is an answer with a status, not the last line of a build.
  const announceDownload = (): Promise<void> =>
    emit({ stream: `Downloading build context from remote url: ${remote}\n` })
  await fetchToFile(remote, path, {
    bytesMax: downloadBytesMax,
    proxies: options.proxies,
    limits: options.limits,
    begun: announceDownload,
    signal,
  })
  if (await isArchive(path)) return { archive: createReadStream(path, { highWaterMark: 1024 * 1024 }), dockerfile }
  const { size } = await stat(path)
  if (size > dockerfileBytesMax) throw invalid(`${remote} is neither an archive nor a Dockerfile: it has ${size} bytes`)
  return { archive: packSingleFile('Dockerfile', await readFile(path)), dockerfile: 'Dockerfile' }
}

async function* packFolder(folder: string): AsyncGenerator<Uint8Array, void, undefined> {
  using root = HeldFolder.open(folder)
  using resolved = resolveInTree({ root, covers: new Map() }, byteString('/'), true)
  yield* packResolvedPath({ root, covers: new Map() }, resolved, '')
}

async function* packSingleFile(name: string, content: Buffer): AsyncGenerator<Uint8Array, void, undefined> {
  yield await Promise.resolve(encodeHeader(tarEntry({ name, size: content.length, mode: 0o644 })))
  yield content
  yield paddingFor(content.length)
  yield endOfArchive()
}

async function isArchive(path: string): Promise<boolean> {
  const head = Buffer.alloc(tarMagicAt + 5)
  const chunks = createReadStream(path, { end: head.length - 1 })
  let at = 0
  for await (const chunk of chunks as AsyncIterable<Buffer>) at += chunk.copy(head, at)
  return detectCompression(head.subarray(0, at)) !== 'none' || head.subarray(tarMagicAt).toString('latin1') === 'ustar'
}
