import { createHash, randomBytes } from 'node:crypto'
import { createReadStream, createWriteStream, existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { invalid, messageOf } from '#base/errors.js'
import { writeFileAtomic } from '#sys/atomic-file.js'

const refName = 'org.opencontainers.image.ref.name'
const digestPattern = /^sha256:([0-9a-f]{64})$/

interface Entry {
  mediaType?: string
  digest: string
  size?: number
  annotations?: Record<string, string>
}

/** A directory with caches of builds, as buildx keeps it: an OCI layout whose tags are the names of caches. */
export class CacheFolder {
  private last: Entry | undefined

  constructor(private readonly path: string) {}

  /** The digest of a cache's manifest. Undefined if the directory has none of this name. Throws `invalid`. */
  find(tag: string): string | undefined {
    return this.entries().find(({ annotations }) => annotations?.[refName] === tag)?.digest
  }

  /** Throws if there is no such blob. */
  read(digest: string): Readable {
    return createReadStream(this.blob(digest), { highWaterMark: 1024 * 1024 })
  }

  /** Stores a blob. The last one is the manifest of a new cache. */
  async write(data: AsyncIterable<Buffer>): Promise<void> {
    mkdirSync(join(this.path, 'blobs/sha256'), { recursive: true })
    const partial = join(this.path, `ingest-${randomBytes(8).toString('hex')}`)
    const hash = createHash('sha256')
    let size = 0
    const hashed = async function* (): AsyncGenerator<Buffer, void, undefined> {
      for await (const chunk of data) {
        hash.update(chunk)
        size += chunk.length
        yield chunk
      }
    }
    try {
      await pipeline(Readable.from(hashed(), { objectMode: false }), createWriteStream(partial))
      const digest = `sha256:${hash.digest('hex')}`
      renameSync(partial, this.blob(digest))
      this.last = { digest, size }
    } finally {
      rmSync(partial, { force: true })
    }
  }

  /** Gives the cache that was written a name, which another one loses. */
  async tag(tag: string): Promise<void> {
    const { last } = this
    if (!last) return
    const { mediaType = '' } = JSON.parse(readFileSync(this.blob(last.digest), 'utf8')) as { mediaType?: string }
    const others = this.entries().filter(({ annotations }) => annotations?.[refName] !== tag)
    const manifests = [...others, { mediaType, ...last, annotations: { [refName]: tag } }]
    await writeFileAtomic(join(this.path, 'oci-layout'), JSON.stringify({ imageLayoutVersion: '1.0.0' }))
    await writeFileAtomic(join(this.path, 'index.json'), JSON.stringify({ schemaVersion: 2, manifests }))
  }

  private entries(): Entry[] {
    const path = join(this.path, 'index.json')
    if (!existsSync(path)) return []
    try {
      const { manifests } = JSON.parse(readFileSync(path, 'utf8')) as { manifests?: Entry[] }
      return Array.isArray(manifests) ? manifests.filter(({ digest }) => digestPattern.test(digest)) : []
    } catch (thrown) {
      throw invalid(`the index of the cache ${this.path} is damaged: ${messageOf(thrown)}`, thrown)
    }
  }

  private blob(digest: string): string {
    const hex = digestPattern.exec(digest)?.[1]
    if (hex === undefined) throw invalid(`invalid digest ${JSON.stringify(digest)}`)
    return join(this.path, 'blobs/sha256', hex)
  }
}
