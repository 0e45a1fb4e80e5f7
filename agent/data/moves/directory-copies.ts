import { anySignal } from '#base/abort.js'
import { conflict, invalid, kindOf, notFound } from '#base/errors.js'
import { makeDataFolder } from '#engine/volume/capture/subvolumes.js'
import { watchRoom } from '#engine/volume/room.js'
import { copyTreeToDisk } from '#engine/volume/tree-copy.js'
import { measureTree } from '#engine/volume/tree-size.js'
import { partWithin } from '#model/data/directory-move.js'
import { cleanPath } from '#model/data/task-data.js'
import type { MoveStep } from '#model/data/volume-move-steps.js'
import type { MoveDeps, VolumeDetails } from './move-records.js'

type Step<Name> = Extract<MoveStep, { step: Name }>

/** Reads a directory of this host that becomes a volume. Nothing here writes to that directory. */
export class DirectoryCopies {
  constructor(private readonly deps: MoveDeps) {}

  /** Describes the new volume. Throws if its tasks could not go on with a copy of the directory. */
  async measure(step: Step<'prepareDirectory'>, signal: AbortSignal): Promise<VolumeDetails> {
    const { files, volumes, environment, clock } = this.deps
    const { directory, labels } = step
    const found = await files.find(directory)
    if (!found) throw notFound(`there is no directory ${directory}`)
    if (!found.isFolder) throw invalid(`${directory} is no directory. Name the one that it is in, or make it a config`)
    if (!(await files.isOnOwnDisk(directory)))
      throw invalid(`${directory} is a share or in memory, so it ties no data to this node's disk. Leave it as it is`)
    const [own, root] = [await this.resolve(directory), await this.resolve(volumes.root)]
    if (partWithin(own, root) !== undefined || partWithin(root, own) !== undefined)
      throw invalid(`${directory} overlaps ${volumes.root}, where skep keeps volumes. Name a directory outside that`)
    for (const part of step.parts) await this.checkPart(own, part)
    this.checkUnwritten(directory, ({ isTask }) => !isTask)
    const size = await measureTree(directory, environment, signal)
    return { name: step.volumes[0] ?? '', labels, createdMs: clock.nowMs(), ...size }
  }

  /** Makes `folder` equal to the directory. */
  async copy({ directory, pass }: Step<'copyDirectory'>, folder: string, callerSignal: AbortSignal): Promise<void> {
    const { environment, clock } = this.deps
    const isExact = pass === 'last'
    if (isExact) this.checkUnwritten(directory, () => true)
    await makeDataFolder(folder, environment)
    // The running services may have their data on the same disk.
    using room = await watchRoom(folder, clock)
    using signal = anySignal(callerSignal, room.signal)
    await copyTreeToDisk(directory, { folder, isExact, environment, signal })
    if (isExact) this.checkUnwritten(directory, () => true)
  }

  private async resolve(path: string): Promise<string> {
    const found = await this.deps.files.findBelow('/', path).catch((thrown: unknown) => {
      if (kindOf(thrown) !== 'notFound') throw thrown
      return { path }
    })
    return cleanPath(found.path)
  }

  /** A bind mount follows any link, but a volume's subpath must not lead out of the volume. */
  private async checkPart(directory: string, part: string): Promise<void> {
    try {
      await this.deps.files.findBelow('/', directory, part)
    } catch (thrown) {
      if (!['notFound', 'invalid'].includes(kindOf(thrown))) throw thrown
      throw invalid(
        `a service binds ${directory}/${part}, which is missing or leads out of ${directory}. Create it, or bind what it leads to`,
      )
    }
  }

  private checkUnwritten(directory: string, counts: (writer: { isTask: boolean }) => boolean): void {
    const names = this.deps
      .directoryWriters(directory)
      .filter(counts)
      .map(({ name }) => name)
    if (names.length > 0) throw conflict(`the container ${names.join(', ')} can write to ${directory}. Stop it first`)
  }
}
