import { resolve } from 'node:path'
import { invalid } from '#base/errors.js'
import { csvFields } from '../options/csv.js'
import { CacheFolder } from './cache-folder.js'

/** A cache in the parameters `cachefrom` and `cacheto` of `POST /build`. */
interface CacheEntry {
  Type: string
  Attrs: Record<string, string>
}

/** `--cache-from` and `--cache-to` of a build. */
export interface CacheOptions {
  imports: CacheEntry[]
  exports: CacheEntry[]
  /** The directories that the daemon reads and writes over the session, by the names of their stores. */
  folders: Map<string, CacheFolder>
  /** Names the caches that were written to directories. */
  finish(): Promise<void>
}

/**
 * Parses caches as buildx does: `IMAGE` or `type=registry|local|inline,KEY=VALUE`. A directory without a cache is left
 * out, with a warning. Throws `invalid`.
 */
export function parseCaches(
  from: readonly string[],
  to: readonly string[],
  warn: (text: string) => void,
): CacheOptions {
  const folders = new Map<string, CacheFolder>()
  const folder = (path: string): CacheFolder => {
    const found = folders.get(`local:${path}`) ?? new CacheFolder(path)
    folders.set(`local:${path}`, found)
    return found
  }
  const imports = from.map(parseCache).flatMap(({ Type, Attrs }) => {
    if (Type !== 'local') return [{ Type, Attrs }]
    const { src = '', tag = 'latest', digest } = Attrs
    if (src === '') throw invalid('local cache importer requires src')
    const path = resolve(src)
    const found = digest ?? folder(path).find(tag)
    if (found !== undefined) return [{ Type, Attrs: { src: path, digest: found } }]
    warn(`local cache import at ${src} not found: it has no cache with the tag ${tag}`)
    return []
  })
  const tags = new Map<CacheFolder, string>()
  const exports = to.map(parseCache).map(({ Type, Attrs }) => {
    if (Type !== 'local') return { Type, Attrs }
    const { dest = '', tag = 'latest', ...rest } = Attrs
    if (dest === '') throw invalid('local cache exporter requires dest')
    const path = resolve(dest)
    tags.set(folder(path), tag)
    return { Type, Attrs: { ...rest, dest: path } }
  })
  const finish = async (): Promise<void> => {
    for (const [one, tag] of tags) await one.tag(tag)
  }
  return { imports, exports, folders, finish }
}

function parseCache(item: string): CacheEntry {
  const fields = csvFields(item)
  if (fields.every(({ value }) => value === undefined))
    return { Type: 'registry', Attrs: { ref: fields.map(({ field }) => field).join(',') } }
  const { type = '', ...attributes } = Object.fromEntries(
    fields.map(({ key, value, field }) => {
      if (value === undefined) throw invalid(`invalid value ${field}`)
      return [key, value]
    }),
  )
  if (type === '') throw invalid(`type required form> ${JSON.stringify(item)}`)
  return { Type: type, Attrs: attributes }
}
