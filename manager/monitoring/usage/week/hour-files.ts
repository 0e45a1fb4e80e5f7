import { mkdir, readdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { gunzip, gzip } from 'node:zlib'
import { errnoOf, invalid, messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { weekMs } from '#model/monitoring/usage-week.js'
import { writeFileAtomic } from '#sys/atomic-file.js'
import { messageBytesMax } from '#wire/encoding/codec.js'
import { usageHourCodec } from '#wire/services/usage-service.js'
import { Hour, hourMs } from './hour.js'

/** A week touches 169 hours. */
const filesMax = weekMs / hourMs + 1
const namePattern = /^(\d+)\.gz$/

/** A file for each hour, with its number as the name. It has a compressed `UsageHour` of proto/usage.proto. */
export class HourFiles {
  constructor(
    private readonly directory: string,
    private readonly log: Logger,
  ) {}

  /** The numbers of the hours, the oldest first. */
  async list(): Promise<number[]> {
    const numbers = (await this.listNames()).flatMap((name) => namePattern.exec(name)?.[1] ?? []).map(Number)
    return numbers.sort((a, b) => a - b)
  }

  /** A missing or damaged file gives an empty hour. Throws if the disk fails. */
  async read(number: number): Promise<Hour> {
    const path = this.pathOf(number)
    const bytes = await readFile(path).catch(ignore('ENOENT'))
    if (!bytes) return new Hour(number)
    try {
      const message = usageHourCodec.decode(await promisify(gunzip)(bytes, { maxOutputLength: messageBytesMax }))
      if (message.number !== number) throw invalid('it has another hour')
      return Hour.decode(message)
    } catch (thrown) {
      this.log.warn(`the usage in ${path} is left out: ${messageOf(thrown)}`)
      return new Hour(number)
    }
  }

  async write(hour: Hour): Promise<void> {
    // The parent is the directory of the Raft log, which must not come back after its removal.
    await mkdir(this.directory, { mode: 0o700 }).catch(ignore('EEXIST'))
    await writeFileAtomic(this.pathOf(hour.number), await promisify(gzip)(usageHourCodec.encode(hour.encode())))
  }

  /**
   * Keeps the files that are nearest to this hour, and removes what a crash has left. Going by their age, a clock that is
   * set wrong for a minute would remove them all.
   */
  async prune(current: number): Promise<void> {
    const nearest = (await this.list()).sort((a, b) => Math.abs(a - current) - Math.abs(b - current))
    const kept = new Set(nearest.slice(0, filesMax).map((number) => this.pathOf(number)))
    for (const name of await this.listNames()) {
      const path = join(this.directory, name)
      if (!kept.has(path)) await rm(path, { recursive: true, force: true })
    }
  }

  private async listNames(): Promise<string[]> {
    return (await readdir(this.directory).catch(ignore('ENOENT'))) ?? []
  }

  private pathOf(number: number): string {
    return join(this.directory, `${number}.gz`)
  }
}

const ignore =
  (errno: string) =>
  (thrown: unknown): undefined => {
    if (errnoOf(thrown) !== errno) throw thrown
  }
