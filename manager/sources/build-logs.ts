import { mkdir, readdir, readFile, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import type { Timer } from '#base/clock.js'
import { errnoOf } from '#base/errors.js'
import { Sequencer } from '#base/sequencer.js'
import type { BuildLogPart } from '#model/stacks/source-build.js'
import { writeFileAtomic } from '#sys/atomic-file.js'
import { BoundedLog } from './bounded-log.js'
import type { LoopDeps } from '../store/store-loop.js'

/** A crash loses at most the output of this last period. */
const saveDelayMs = 2_000
const allBytesMax = 256 * 1024 ** 2

export interface BuildLogWriter extends Disposable {
  /** Takes whole lines without secrets. */
  append(lines: string): void
  setMessage(message: string): void
}

/** A file is named `INDEX-ID`, after the store's index at which its build was listed. */
interface LogFile {
  name: string
  index: number
  id: string
}

/** The logs of the builds that this manager has run, a file for each. A disk that fails does not fail a build. */
export class BuildLogs implements AsyncDisposable {
  /** The logs that are still being written, by the id of their build. */
  private readonly inMemory = new Map<string, BoundedLog>()
  private readonly disk = new Sequencer()

  constructor(
    private readonly deps: Pick<LoopDeps, 'store' | 'clock' | 'log'>,
    readonly nodeId: string,
    private readonly folder: string,
    private readonly bytesMax = allBytesMax,
  ) {}

  /** Call it once the store lists the build. */
  open(id: string): BuildLogWriter {
    const { store, clock } = this.deps
    const path = join(this.folder, `${store.view().index}-${id}`)
    const log = new BoundedLog()
    this.inMemory.set(id, log)
    const save = async (): Promise<void> => {
      await mkdir(this.folder, { recursive: true, mode: 0o700 })
      await writeFileAtomic(path, log.encode())
    }
    let timer: Timer | undefined
    void this.useDisk(save)
    return {
      append: (lines) => {
        log.append(lines)
        timer ??= clock.setTimer(saveDelayMs, () => void this.useDisk(save).then(() => (timer = undefined)))
      },
      setMessage: (message) => void (log.message = message),
      [Symbol.dispose]: () => {
        timer?.cancel()
        void this.useDisk(async () => {
          await save().finally(() => this.inMemory.delete(id))
          await this.removeUnlisted()
          await this.removeOldest()
        })
      },
    }
  }

  /** Null if this manager does not have the log. */
  async read(id: string, offset: number): Promise<BuildLogPart | null> {
    const log =
      this.inMemory.get(id) ??
      (await this.disk.run(async () => {
        const file = (await this.listFiles()).find((one) => one.id === id)
        return file && BoundedLog.decode(await readFile(join(this.folder, file.name), 'utf8'))
      }))
    return log?.read(offset) ?? null
  }

  /** Deletes the logs of builds that no source lists. */
  prune(): Promise<void> {
    return this.useDisk(() => this.removeUnlisted())
  }

  /** Waits for the last writes. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.disk.run(() => undefined)
  }

  private async removeUnlisted(): Promise<void> {
    const files = await this.listFiles()
    const tx = this.deps.store.view()
    const listed = new Set(tx.list('stackSource').flatMap(({ builds = [] }) => builds.map(({ id }) => id)))
    // After a restart, the store may not have reached a build yet.
    for (const { name, index, id } of files) if (index <= tx.index && !listed.has(id)) await rm(join(this.folder, name))
  }

  private async removeOldest(): Promise<void> {
    let bytes = 0
    for (const { name } of (await this.listFiles()).sort((a, b) => b.index - a.index)) {
      const path = join(this.folder, name)
      bytes += (await stat(path)).size
      if (bytes > this.bytesMax) await rm(path)
    }
  }

  /** A temporary file that a crash has left counts as the log of no build. */
  private async listFiles(): Promise<LogFile[]> {
    const names = await readdir(this.folder).catch((thrown: unknown) => {
      if (errnoOf(thrown) !== 'ENOENT') throw thrown
      return []
    })
    return names.map((name) => {
      const [, index = 0, id = ''] = /^(\d+)-(\w+)$/.exec(name) ?? []
      return { name, index: Number(index), id }
    })
  }

  private useDisk(work: () => Promise<void>): Promise<void> {
    return this.disk.run(work).catch((err: unknown) => this.deps.log.warn('cannot save or delete a build log', { err }))
  }
}
