import { listUnnamedPaths } from '#model/data/default-volumes.js'
import { adoptsVolumes, adoptVolumes, hasUnnamedVolumes } from '../specs/defaults/adopt-volumes.js'
import { batch } from '../store/batch.js'
import type { ReadTx } from '../store/store.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'

/** Names the volumes that the tasks of a stack with the defaults or with `x-failover` have without a name. */
class VolumeAdoption implements LoopHandler {
  readonly name = 'volume adoption'
  private readonly due = new Set<string>()

  constructor(private readonly deps: LoopDeps) {}

  reset(tx: ReadTx): void {
    this.due.clear()
    for (const { id, spec } of tx.list('service')) if (adoptsVolumes(spec)) this.due.add(id)
  }

  observe(change: StoreChange): void {
    if (change.table === 'service') {
      const { id, spec } = change.object
      if (
        adoptsVolumes(spec) &&
        (change.old?.specVersion !== change.object.specVersion || listUnnamedPaths(spec.task).length > 0)
      )
        this.due.add(id)
    } else if (change.table === 'task' && [change.object, change.old].some((task) => task && hasUnnamedVolumes(task)))
      this.due.add(change.object.serviceId)
  }

  async run(): Promise<void> {
    const { store } = this.deps
    const ids = [...this.due].filter((id) => {
      const service = store.view().get('service', id)
      return service && adoptsVolumes(service.spec)
    })
    this.due.clear()
    await batch(store, ids, (tx, id) => {
      const service = tx.get('service', id)
      if (service) adoptVolumes(tx, service)
    })
  }
}

/** The loop that turns anonymous volumes into default volumes. Start it while leading. */
export function volumeAdoptionLoop(deps: LoopDeps): StoreLoop {
  return new StoreLoop(deps, VolumeAdoption)
}
