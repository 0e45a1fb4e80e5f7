import { listSome } from '#base/list-some.js'
import { isDefaultVolume } from '#model/data/default-volumes.js'
import { volumePolicyOf } from '#model/data/volume-policy.js'
import type { ServiceSpec } from '#model/service.js'
import { isWanted } from '#model/task.js'
import type { ReadTx } from '../store/store.js'

/**
 * The note on volumes that the leader has named under a running task (`adoptVolumes`). That is no change of the file, so
 * a plan has no line for it. The note ends with the tasks that are older than their default volumes.
 */
export function noteAdoptedVolumes(tx: ReadTx, deployed: readonly ServiceSpec[]): string[] {
  const places = deployed.flatMap(({ name }) => {
    const service = tx.byName('service', name)
    if (!service?.spec.defaults || volumePolicyOf(service.spec) === 'fresh') return []
    const older = tx.tasksByService(service.id).find((task) => isWanted(task) && !task.hasDefaults)
    const adopted = older?.spec.container?.mounts.filter((mount) => isDefaultVolume(name, mount)) ?? []
    return adopted.map(({ target }) => `${target} of ${name}`)
  })
  if (places.length === 0) return []
  return [
    `named volumes now keep the data in ${listSome(places)}. Such tasks stay on their nodes, and are updated stop-first by default`,
  ]
}
