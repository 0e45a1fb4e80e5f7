import type { Service } from '#model/service.js'
import { preStartOwnerOf } from '#model/settings/own-labels.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import type { ReadTx } from '../../store/store.js'
import type { StoreChange } from '../../store/store-loop.js'
import { dependenciesToWake } from '../rules/sleeping-dependencies.js'

const isLive = ({ status, desiredState }: Task): boolean =>
  status.state <= TaskState.running && desiredState < TaskState.shutdown

/** Knows which services depend on others, so that these are awake while they are needed. */
export class Dependents {
  /** The names of its dependencies, by the id of each service that has some. */
  private readonly needs = new Map<string, string[]>()

  reset(tx: ReadTx): void {
    this.needs.clear()
    for (const service of tx.list('service')) this.note(tx, service)
  }

  /** Returns the names of the services that may be needed more, or less, after this change. */
  observe(tx: ReadTx, change: StoreChange): string[] {
    if (change.table === 'task') {
      const names = this.needs.get(change.object.serviceId)
      if (!names || (change.action === 'update' && isLive(change.old) === isLive(change.object))) return []
      return names
    }
    if (change.table !== 'service') return []
    const before = this.needs.get(change.object.id) ?? []
    this.needs.delete(change.object.id)
    return change.action === 'remove' ? before : [...before, ...this.note(tx, change.object)]
  }

  /** The name of a service that depends on this one, and has a task that runs or is about to. */
  findUser(tx: ReadTx, { spec }: Service): string | undefined {
    for (const [id, names] of this.needs) {
      const service = names.includes(spec.name) ? tx.get('service', id) : undefined
      if (service && tx.tasksByService(id).some(isLive))
        return (tx.get('service', preStartOwnerOf(service) ?? id) ?? service).spec.name
    }
    return undefined
  }

  private note(tx: ReadTx, service: Service): string[] {
    const names = dependenciesToWake(tx, service)
    if (names.length > 0) this.needs.set(service.id, names)
    return names
  }
}
