import { createHash } from 'node:crypto'
import { posix } from 'node:path'
import { endOfArchive, encodeHeader, entryName, paddingFor, tarEntry } from '#base/tar/writer.js'
import type { BuiltFile } from '#model/builds/built-file.js'
import type { ImageFiles } from '../output/image-files.js'
import type { ResultFiles } from '../output/platform-files.js'
import { statementData, type Predicate, type Subject } from './provenance.js'

const mode = 0o600

/** Names of the files, by the predicates' types without a version. */
const fileNames: readonly [RegExp, string][] = [
  [/^https:\/\/slsa\.dev\/provenance\//, 'provenance.json'],
  [/^https:\/\/spdx\.dev\/Document$/, 'sbom.spdx.json'],
]

/** Where the files of statements are. */
export interface StatementLocation {
  /** The directory of the platform, or ''. */
  folder: string
  /** Stands before each name (BuildKit's attribute `attestation-prefix`). */
  prefix: string
  /** The platform, if the names need it because several platforms share a directory. */
  platform?: string
  modifiedMs: number
}

/**
 * Statements about the files of a result, for exports without an image: `provenance.json` and `sbom.spdx.json`, as
 * BuildKit writes them (github.com/moby/buildkit, exporter/local/fs.go).
 */
export class StatementFiles implements ResultFiles {
  private constructor(
    private readonly files: ReadonlyMap<string, Buffer>,
    private readonly modifiedMs: number,
  ) {}

  /** `image` has the files that the statements are about. */
  static async of(
    image: ImageFiles,
    predicates: readonly Predicate[],
    fileLocation: StatementLocation,
  ): Promise<StatementFiles> {
    const subjects = predicates.length === 0 ? [] : await subjectsOf(image, fileLocation.folder)
    const files = new Map<string, Buffer>()
    for (const predicate of predicates) {
      const [, plain = 'statement.json'] = fileNames.find(([type]) => type.test(predicate.type)) ?? []
      const named =
        fileLocation.platform === undefined ? plain : plain.replace(/(?=\.json$)/, `.${fileLocation.platform}`)
      let path = posix.join(fileLocation.folder, fileLocation.prefix + named)
      // A scanner may write several.
      for (let n = 1; files.has(path); n++)
        path = posix.join(fileLocation.folder, fileLocation.prefix + named.replace(/(?=\.)/, `-${n}`))
      files.set(path, statementData(predicate, subjects))
    }
    return new StatementFiles(new Map([...files].sort(([a], [b]) => (a < b ? -1 : 1))), fileLocation.modifiedMs)
  }

  async *entries(): AsyncGenerator<BuiltFile, void, undefined> {
    const { modifiedMs } = this
    const none = { uid: 0, gid: 0, target: '', device: { major: 0, minor: 0 }, xattrs: new Map<string, Buffer>() }
    for (const [path, data] of this.files)
      yield await Promise.resolve({ ...none, path, kind: 'file' as const, mode, size: data.length, modifiedMs })
  }

  async *read(path: string): AsyncGenerator<Uint8Array, void, undefined> {
    yield await Promise.resolve(this.files.get(path) ?? Buffer.alloc(0))
  }

  hasFile(path: string): boolean {
    return this.files.has(path)
  }

  async *archive(): AsyncGenerator<Uint8Array, void, undefined> {
    for (const [path, data] of this.files) {
      const mtimeSeconds = Math.floor(this.modifiedMs / 1000)
      yield encodeHeader(tarEntry({ name: entryName(path), mode, size: data.length, mtimeSeconds }))
      yield data
      yield paddingFor(data.length)
    }
    yield await Promise.resolve(endOfArchive())
  }

  [Symbol.asyncDispose](): Promise<void> {
    return Promise.resolve()
  }
}

/** The digests of all files, by their paths within the platform's own tree. */
async function subjectsOf(image: ImageFiles, folder: string): Promise<Subject[]> {
  const subjects = new Map<string, Subject>()
  for await (const { path, kind, target } of image.entries()) {
    if (kind !== 'file' && kind !== 'hardlink') continue
    const name = folder === '' ? path : path.slice(folder.length + 1)
    const known = kind === 'hardlink' ? subjects.get(target) : undefined
    if (known) {
      subjects.set(path, { ...known, name })
      continue
    }
    const hash = createHash('sha256')
    for await (const chunk of image.read(path)) hash.update(chunk)
    subjects.set(path, { name, digest: { sha256: hash.digest('hex') } })
  }
  return [...subjects.values()]
}
