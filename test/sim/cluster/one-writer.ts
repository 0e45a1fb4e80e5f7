import { TaskLabel } from '#agent/executor/container-spec.js'
import { mayOverlap } from '#manager/orchestrator/overlap.js'
import type { ReadTx, StoreEvent } from '#manager/store/store.js'
import { stopOnDisconnectLabel } from '#model/services/stop-on-disconnect.js'
import { isUnreachable } from '#model/hosts/unreachable-host.js'
import type { SimContainer } from './engine.js'
import { shortName, slotOf, type Running } from './running-containers.js'
import { sharedVolume } from './specs.js'

/**
 * Under stop-first, no container starts in a slot or on a volume while another one still runs there. Across hosts that
 * ends where the managers have given a node up, unless its task has `--stop-on-disconnect`.
 */
export class OneWriter {
  /** The volumes that several services are meant to use at once. */
  readonly sharedVolumes = new Set([sharedVolume])
  /** The ids of services that have ever asked for start-first. */
  private readonly overlapping = new Set<string>()
  /** The ids of the new tasks of moves, which start beside the old ones. */
  private readonly movedTo = new Set<string>()
  /** The ids of the tasks that nodes had when they were found down or were removed, or without data when unreachable. */
  private readonly givenUp = new Set<string>()

  constructor(private readonly violation: (what: string) => void) {}

  /** A change of the cluster's state. */
  observe(event: StoreEvent, view: ReadTx): void {
    if (event.table === 'service' && event.object.move) this.movedTo.add(event.object.move.newTaskId)
    if (event.table === 'service' && mayOverlap(event.object)) this.overlapping.add(event.object.id)
    if (event.table === 'node' && (event.action === 'remove' || event.object.status.state === 'down'))
      for (const { id } of view.tasksByNode(event.object.id)) this.givenUp.add(id)
    else if (event.table === 'node' && isUnreachable(event.object))
      for (const { id, spec, jobIteration } of view.tasksByNode(event.object.id)) {
        const { mounts = [], labels = {} } = spec.container ?? {}
        const hasData = mounts.some(({ type, readOnly }) => type !== 'bind' || !readOnly)
        if (!hasData && jobIteration === undefined && !labels[stopOnDisconnectLabel]) this.givenUp.add(id)
      }
  }

  started(young: Running, others: readonly Running[]): void {
    for (const old of others) {
      const what = this.conflict(old, young)
      if (what === undefined) continue
      this.violation(
        `${shortName(young.container)} starts on ${young.host} while ${shortName(old.container)} on ${old.host} has ${what}`,
      )
    }
  }

  private conflict(old: Running, young: Running): string | undefined {
    if (this.movedTo.has(young.container.body.Labels?.[TaskLabel.taskId] ?? '')) return undefined
    const service = serviceOf(young.container)
    if (this.overlapping.has(service) && service === serviceOf(old.container)) return undefined
    const isSameSlot = slotOf(old.container) === slotOf(young.container)
    if (old.host !== young.host)
      return isSameSlot && ![old, young].some((one) => this.isOutOfReach(one)) ? 'its slot' : undefined
    const volume = volumesOf(old.container).find((name) => volumesOf(young.container).includes(name))
    if (volume !== undefined && !this.sharedVolumes.has(volume)) return `the volume ${volume}`
    return isSameSlot ? 'its slot' : undefined
  }

  private isOutOfReach({ container }: Running): boolean {
    const labels = container.body.Labels ?? {}
    if (!this.givenUp.has(labels[TaskLabel.taskId] ?? '')) return false
    return labels[stopOnDisconnectLabel] === undefined
  }
}

const serviceOf = ({ body }: SimContainer): string => body.Labels?.[TaskLabel.serviceId] ?? ''

/** The names of a container's volumes. */
export function volumesOf({ body }: SimContainer): string[] {
  return (body.HostConfig?.Mounts ?? []).flatMap(({ Type, Source }) => (Type === 'volume' && Source ? Source : []))
}
