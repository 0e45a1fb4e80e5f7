import { localVolumesOf, type VolumeUser } from '#model/data/local-volumes.js'
import { volumePolicyOf } from '#model/data/volume-policy.js'
import type { MoveDeps } from './move-records.js'

/**
 * Remembers the volumes that have moved away from this node. Managers that were restored from an older backup send
 * their tasks here again, where they would get an empty volume.
 */
export class Departures {
  constructor(private readonly deps: Pick<MoveDeps, 'records' | 'volumes'>) {}

  /** The volumes are on this node again. */
  async forget(names: readonly string[]): Promise<void> {
    const { records } = this.deps
    for (const { key, value } of records.list()) {
      const { departure, ...record } = value
      const volumes = record.volumes.filter((name) => !names.includes(name))
      if (departure && volumes.length < record.volumes.length)
        await records.put(key, volumes.length > 0 ? { ...value, volumes } : record)
    }
  }

  /** Why the task must not start on this node, with the remedy. Undefined if it may. */
  findProblem(task: VolumeUser): string | undefined {
    if (volumePolicyOf(task.serviceAnnotations) === 'fresh') return undefined
    for (const { name } of localVolumesOf(task)) {
      const target = this.deps.volumes.has(name) ? undefined : this.findTarget(name, task)
      if (target === undefined) continue
      return `its volume ${name} was moved from this node to ${target}, which the managers have forgotten, as after a restore from an older backup. Move it back with "skep volume move --from ${target} ${name} NODE", where NODE is this node`
    }
    return undefined
  }

  private findTarget(name: string, task: VolumeUser): string | undefined {
    for (const { value } of this.deps.records.list()) {
      const slots = value.volumes.includes(name) ? (value.departure?.slots ?? []) : []
      if (slots.some(({ serviceId, slot }) => serviceId === task.serviceId && slot === task.slot))
        return value.departure?.targetName
    }
    return undefined
  }
}
