import { chmodSync, lstatSync, mkdirSync, utimesSync } from 'node:fs'
import { copyFile, rm } from 'node:fs/promises'
import { join, posix } from 'node:path'
import { invalid } from '#base/errors.js'
import type { BuildLimits } from '#model/engine-api/build.js'
import type { Proxies } from '#registry/proxies.js'
import type { BuildCache } from '../cache/build-cache.js'
import { fetchToFile, type Download } from './fetch-url.js'
import { resolveInRoot } from '../../snapshot/resolve-in-root.js'
import { gitEnvironment, type GitAccess } from './git-access.js'
import { beforeGitVariable, checkOut, resolveCommit, type GitAddress } from '#sys/git-source.js'

/** Larger files need RUN. */
export const downloadBytesMax = 16 * 1024 ** 3

export interface UrlOptions {
  cache: BuildCache
  proxies: Proxies
  limits?: Pick<BuildLimits, 'checkDownload'> | undefined
  /** A new directory for the file. */
  folder: string
  /** The file's name. By default, that from the server. */
  name?: string
  /** `sha256:` with hexadecimal digits. */
  checksum?: string
  signal: AbortSignal
}

/** Downloads a file for ADD, or uses the cached one if the server says that it has not changed. Throws `invalid`. */
export async function fetchUrl(
  url: string,
  { cache, proxies, limits, folder, name, checksum, signal }: UrlOptions,
): Promise<{ folder: string; name: string }> {
  const wanted = checksum === undefined ? undefined : /^sha256:([0-9a-f]{64})$/.exec(checksum)?.[1]
  if (checksum !== undefined && wanted === undefined)
    throw invalid(`invalid checksum ${JSON.stringify(checksum)}: sha256: and 64 hexadecimal digits are expected`)
  // With a checksum, the file may come from the cache without a request.
  limits?.checkDownload(url)
  using _held = cache.hold(url)
  const known = cache.download(url)
  const incoming = cache.newTemporaryPath()
  const validators = known && (known.etag !== undefined || known.lastModified !== undefined) ? known : undefined
  try {
    const same = known !== undefined && wanted !== undefined && known.digest === wanted
    const download: Download | undefined = same
      ? undefined
      : await fetchToFile(url, incoming, {
          bytesMax: downloadBytesMax,
          proxies,
          limits,
          signal,
          ...(validators && { known: validators }),
        })
    let path = known?.path ?? ''
    if (download) {
      if (wanted !== undefined && download.digest !== wanted)
        throw invalid(`digest mismatch: ${url} has sha256:${download.digest}, expected ${checksum ?? ''}`)
      const { digest, bytes, etag, lastModified, fileName } = download
      path = await cache.keepDownload(incoming, {
        url,
        digest,
        bytes,
        ...(etag !== undefined && { etag }),
        ...(lastModified !== undefined && { lastModified }),
        ...(fileName !== undefined && { fileName }),
      })
    } else {
      if (wanted !== undefined && known?.digest !== wanted)
        throw invalid(`digest mismatch: ${url} has sha256:${known?.digest ?? ''}, expected ${checksum ?? ''}`)
      await cache.usedDownload(url)
    }
    // As in Docker, the server's name counts only if the address has none.
    const inAddress = decodeURIComponent(posix.basename(new URL(url).pathname))
    const chosen = name ?? (inAddress || (download?.fileName ?? known?.fileName ?? ''))
    if (chosen === '' || chosen === '.' || chosen === '..' || chosen.includes('/'))
      throw invalid(`cannot determine filename from url: ${url}: name the file in the destination`)
    mkdirSync(folder, { recursive: true, mode: 0o700 })
    const file = join(folder, chosen)
    await copyFile(path, file)
    chmodSync(file, 0o600)
    const modified = Date.parse(download?.lastModified ?? known?.lastModified ?? '')
    const seconds = Number.isNaN(modified) ? 0 : modified / 1000
    utimesSync(file, seconds, seconds)
    return { folder, name: chosen }
  } finally {
    await rm(incoming, { force: true })
  }
}

/**
 * Fetches the current content for a git address into a directory below `folder`. `contextPath` is the requested part:
 * the whole repository, or a directory in it, whose links may lead anywhere in the repository.
 */
export async function fetchGit(
  address: GitAddress,
  keepGitDir: boolean,
  folder: string,
  access: GitAccess,
  signal: AbortSignal,
): Promise<{ commit: string; folder: string; contextPath: string }> {
  const checkRemote = (remote: string): void => access.limits?.checkDownload(remote)
  checkRemote(address.remote)
  await using environment = await gitEnvironment(address.remote, access)
  await using member = await access.builds?.join()
  const variables = { ...environment.variables, [beforeGitVariable]: member?.prepareShell() ?? '' }
  const explain = (thrown: unknown): never => {
    const shortage = signal.aborted ? undefined : member?.findShortage(false)
    throw shortage ? invalid(`git has failed: ${shortage.reason}`, thrown) : thrown
  }
  const commit = await resolveCommit(address, variables, signal).catch(explain)
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  const files = join(folder, 'repository')
  await checkOut(address, commit, files, address.keepGitDir ?? keepGitDir, variables, signal, checkRemote).catch(
    explain,
  )
  const contextPath = resolveInRoot(files, address.folder)
  if (lstatSync(contextPath, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw invalid(`the repository has no directory ${JSON.stringify(address.folder)}`)
  return { commit, folder: files, contextPath }
}
