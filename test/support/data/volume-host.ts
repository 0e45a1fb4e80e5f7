import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Restorer } from '#agent/data/backups/restorer.js'
import { HostCopies } from '#agent/data/copies/host-copies.js'
import { VolumeGuard } from '#agent/data/volume-guard.js'
import type { Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import { VolumeStore } from '#engine/volume/volume-store.js'
import { Answers } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { stackLabel } from '#model/stacks/stack.js'
import { listStackVolumes } from '#node/stack-volumes.js'
import { MemoryKeyValue } from '../cluster/memory-key-value.js'

/** The real volumes of one host in a directory, with its answers about them. Each volume holds one word. */
export class VolumeHost {
  readonly volumes: VolumeStore
  readonly copies: HostCopies
  readonly answers = new Answers(() => Promise.reject(unavailable('it does not answer')))
  readonly users = new Map<string, string[]>()

  constructor(
    root: string,
    { ids, clock }: { ids: IdSource; clock: Clock },
    readonly db = new MemoryKeyValue(),
  ) {
    const volumes = new VolumeStore(root, db, ids, clock, { users: () => this.users })
    const runningUsers = (name: string): string[] => this.users.get(name) ?? []
    const restorer = new Restorer({ volumes, restores: db.bucket('restores'), clock, runningUsers })
    const guard = new VolumeGuard({ volumes, reportMissing: async () => ({ copies: '' }) })
    this.volumes = volumes
    this.copies = new HostCopies({
      volumes,
      standbys: db.bucket('standbys'),
      moves: db.bucket('moves'),
      backups: { list: async () => [], restoreKept: (kept) => restorer.restoreKept(ids.hexId(), kept) },
      findAccess: async () => undefined,
      environment: process.env,
      clock,
    })
    this.answers
      .set(questions.removedVolumes, (stack) => volumes.removed.list({ stack }))
      .set(questions.stackVolumes, (stack) => listStackVolumes(volumes, stack))
      .set(questions.volumeContents, (queries) => guard.report(queries))
      .set(questions.volumeCopies, (volume) => this.copies.list(volume))
      .set(questions.copyRestore, (order) => this.copies.restore(order))
      .set(questions.pathStates, (paths) => paths.map((path) => (existsSync(path) ? 'directory' : 'missing')))
  }

  /** An empty word leaves the volume empty, and an empty stack leaves it without a label. */
  async write(name: string, word: string, stack = 'shop'): Promise<void> {
    const { mountpoint } = await this.volumes.ensure({ name, labels: stack ? { [stackLabel]: stack } : {} })
    if (word !== '') writeFileSync(join(mountpoint, 'word'), word)
  }

  read(name: string): string {
    return this.volumes.has(name) ? readFileSync(join(this.volumes.folder(name), 'word'), 'utf8') : 'missing'
  }
}
