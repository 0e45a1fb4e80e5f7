import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { Sequencer } from '#base/sequencer.js'
import type { UserFiles } from '#engine/containers/files/user-files.js'
import { isEmptyFolder } from '#engine/volume/tree-size.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'
import { asideName, keptUntilLabel } from '#model/data/kept-volume.js'
import { imageVolumesMax } from '#model/data/task-data.js'
import type { ContainerInspectResponse } from '#model/engine-api/container.js'
import { fillIn, taskTemplateValues, type TemplateNode } from '#model/services/task-template-values.js'
import type { ContainerData, Task } from '#model/task.js'
import { stackLabel } from '#model/stacks/stack.js'
import { isAnonymousName } from '#model/stacks/takeover.js'
import { TaskLabel } from './container-spec.js'
import { findImageVolumes } from './image-volumes.js'
import { hasRun } from './task-engine.js'

const keepMs = 7 * 24 * 3_600_000
/** How many of the newest volumes stay for each service and path. The largest stays too. */
const newestKeptMax = 3

interface KeeperDeps {
  volumes: VolumeStore
  files: Pick<UserFiles, 'isOnOwnDisk' | 'diskUsage'>
  clock: Clock
  log: Logger
}

/** Finds the data that a task's spec does not show, and keeps the image's volumes when the container goes. */
export class ContainerDataKeeper {
  /** The tasks of a removed service go at once, and each counts the volumes of the others. */
  private readonly changes = new Sequencer()

  constructor(private readonly deps: KeeperDeps) {}

  /** Undefined if the spec tells everything. Throws `deadline` if a file server does not answer. */
  async examine(
    task: Omit<Task, 'meta'>,
    node: TemplateNode,
    container: ContainerInspectResponse,
  ): Promise<ContainerData | undefined> {
    const imageVolumes = findImageVolumes(container).map(({ path }) => path)
    const directoryMounts: number[] = []
    let hasPaths = false
    const values = taskTemplateValues(task, node)
    for (const [index, { type, source, readOnly }] of (task.spec.container?.mounts ?? []).entries()) {
      const path = readOnly ? undefined : this.findBoundPath(type, fillIn(source, values))
      if (path === undefined) continue
      hasPaths = true
      if (await this.deps.files.isOnOwnDisk(path)) directoryMounts.push(index)
    }
    if (!hasPaths && imageVolumes.length === 0) return undefined
    return { imageVolumes: imageVolumes.slice(0, imageVolumesMax), directoryMounts }
  }

  /** Sets the image's volumes aside unless they are empty. Call it before removing the container. May be repeated. */
  async keepImageVolumes(container: ContainerInspectResponse): Promise<void> {
    const { volumes, clock, log } = this.deps
    const { [TaskLabel.serviceName]: service = 'task', [stackLabel]: stack = '' } = container.Config?.Labels ?? {}
    for (const { name, path } of hasRun(container) ? findImageVolumes(container) : [])
      await this.changes.run(async () => {
        if (!isAnonymousName(name) || !volumes.isPlainFolder(name) || (await isEmptyFolder(volumes.folder(name))))
          return
        // It would vanish under another container that has it, and is not removed with this one anyway.
        if ((await volumes.users()).get(name)?.some((id) => id !== container.Id)) return
        const former = { name: `${service}${path}`.replace(/[^\w.-]/g, '-'), createdMs: volumes.createdMsOf(name) }
        const keptAs = asideName(former.name, name)
        await volumes.setAside(name, keptAs, clock.nowMs() + keepMs, { ...former, ...(stack && { stack }) })
        log.info("kept the image's volume of a removed task aside", { service, path, volume: keptAs })
        await this.removeSurplus(former.name).catch((err: unknown) =>
          log.warn('cannot remove older volumes that were kept aside', { service, path, err }),
        )
      })
  }

  /** The largest volume stays, so that the nearly empty ones of a crash loop do not push out the one with the data. */
  private async removeSurplus(formerName: string): Promise<void> {
    const { volumes, files } = this.deps
    const names = [...volumes.listLabels().keys()].filter((name) => name.startsWith(asideName(formerName, '')))
    if (names.length <= newestKeptMax) return
    const users = await volumes.users()
    const kept: { name: string; bytes: number }[] = []
    for (const name of names.sort((a, b) => volumes.createdMsOf(a) - volumes.createdMsOf(b))) {
      // A volume that somebody has mounted no longer expires.
      const expires = (await volumes.inspect(name)).Labels?.[keptUntilLabel] !== undefined
      if (expires && !users.get(name)?.length) kept.push({ name, bytes: await files.diskUsage(volumes.folder(name)) })
    }
    const [largest] = kept.toSorted((a, b) => b.bytes - a.bytes)
    for (const old of kept.slice(0, -newestKeptMax)) if (old !== largest) await volumes.remove(old.name, true, true)
  }

  /** The host's path behind a bind mount, or behind a volume with the option `o=bind`. */
  private findBoundPath(type: string, source: string): string | undefined {
    if (type === 'bind') return source
    return type === 'volume' ? this.deps.volumes.boundPathOf(source) : undefined
  }
}
