import { messageOf, unavailable } from '#base/errors.js'
import { Semaphore } from '#base/semaphore.js'
import { vanishedRemedy } from '#engine/volume/volume-contents.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'
import { needsExistingVolume } from '#model/data/external-volumes.js'
import { localVolumesOf, type VolumeUser } from '#model/data/local-volumes.js'
import type { KnownVolume, MissingVolume, VolumeQuery, VolumeReport } from '#model/data/volume-location.js'
import { volumePolicyOf } from '#model/data/volume-policy.js'
import type { Failure } from '#model/monitoring/failure.js'

interface VolumeGuardDeps {
  volumes: VolumeStore
  /** Tells the managers, who answer with what they know of the volume. */
  reportMissing(missing: MissingVolume): Promise<KnownVolume>
}

const measuredAtOnce = 4

/** Keeps tasks from starting without the data of their local volumes, and tells the leader what those hold. */
export class VolumeGuard implements Disposable {
  private readonly stopping = new AbortController()
  private readonly turns = new Semaphore(measuredAtOnce)

  constructor(private readonly deps: VolumeGuardDeps) {}

  /** Why the task has to wait, with the remedy. Undefined if it may start. */
  async findObstacle(task: VolumeUser): Promise<Failure | undefined> {
    const { contents } = this.deps.volumes
    const isFresh = volumePolicyOf(task.serviceAnnotations) === 'fresh'
    for (const { name } of localVolumesOf(task)) {
      const obstacle = isFresh ? undefined : await this.examine(name, needsExistingVolume(task, name))
      if (obstacle !== undefined) return obstacle
      // A volume that is measured is more than a cache: another service keeps data in it, or it has copies.
      if (isFresh && !contents.isMeasured(name) && (await contents.hasVanished(name))) await contents.confirm(name)
    }
    return undefined
  }

  /** Answers `questions.volumeContents`. */
  report(queries: readonly VolumeQuery[]): Promise<VolumeReport[]> {
    const { volumes } = this.deps
    const reportOne = async ({ name, createdMs, stamps = [] }: VolumeQuery): Promise<VolumeReport> => {
      // A disk that refuses this must not keep the other volumes from being reported.
      await volumes.stamps.check(name, stamps).catch(() => undefined)
      if (!(await volumes.contents.hasVanished(name))) await volumes.contents.refresh(name, this.stopping.signal)
      if (!volumes.has(name)) return { kind: 'missing', wasRemoved: volumes.contents.wasRemoved(name, createdMs) }
      const data = volumes.contents.dataOf(name)
      return data ? { kind: 'local', data } : { kind: 'mounted' }
    }
    return Promise.all(queries.map((query) => this.turns.run(() => reportOne(query), this.stopping.signal)))
  }

  [Symbol.dispose](): void {
    this.stopping.abort(unavailable('the daemon is stopping'))
  }

  private async examine(name: string, isExternal: boolean): Promise<Failure | undefined> {
    const { volumes, reportMissing } = this.deps
    const { contents } = volumes
    if (!volumes.has(name) && !volumes.lockOf(name)) {
      try {
        const { data, shareNode } = await reportMissing({ volume: name })
        if (data) await contents.expect(name, data)
        else if (shareNode !== undefined)
          return {
            kind: 'obstacle',
            detail: `its volume ${name} is a share on ${shareNode}, and this node lacks it`,
            remedy: `Run "skep volume create ${name}" on this node, with the driver and options that it has there`,
          }
        else if (isExternal)
          return {
            kind: 'obstacle',
            detail: `its volume ${name} is external, and this node lacks it`,
            remedy: `Run "skep volume create ${name}" on this node, or constrain the service to a node that has it`,
          }
      } catch (thrown) {
        return {
          kind: 'obstacle',
          detail: `waiting for the managers to say whether volume ${name} is new: ${messageOf(thrown)}`,
        }
      }
    }
    const hasVanished = await contents.hasVanished(name)
    const lock = volumes.lockOf(name)
    if (lock) return { kind: 'obstacle', detail: `volume ${name} ${lock.reason}` }
    const data = contents.dataOf(name)
    if (hasVanished && data) {
      const known = await reportMissing({ volume: name, data }).catch(() => undefined)
      return {
        kind: 'obstacle',
        detail: `its ${contents.describeVanished(name)}`,
        remedy: vanishedRemedy(name, known?.copies),
      }
    }
    // A database fills an emptied volume again at its start, which would hide the loss.
    await contents.noteIfEmptied(name, this.stopping.signal)
    return undefined
  }
}
