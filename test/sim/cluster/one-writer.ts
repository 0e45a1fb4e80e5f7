import { TaskLabel } from '#agent/executor/container-spec.js'
import { mayOverlap } from '#manager/orchestrator/overlap.js'
import type { StoreEvent } from '#manager/store/store.js'
import type { SimContainer } from './engine.js'
import { shortName, slotOf, type Running } from './running-containers.js'
import { sharedVolume } from './specs.js'

/** Under stop-first, no container starts in a slot or on a volume while another one still runs there. */
export class OneWriter {
  /** The ids of services that have ever asked for start-first. */
  private readonly overlapping = new Set<string>()

  constructor(private readonly violation: (what: string) => void) {}

  /** A change of the cluster's state. */
  observe(event: StoreEvent): void {
    if (event.table === 'service' && mayOverlap(event.object)) this.overlapping.add(event.object.id)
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
    const service = serviceOf(young.container)
    if (this.overlapping.has(service) && service === serviceOf(old.container)) return undefined
    if (old.host !== young.host) return undefined
    const volume = volumesOf(old.container).find((name) => volumesOf(young.container).includes(name))
    if (volume !== undefined && volume !== sharedVolume) return `the volume ${volume}`
    return slotOf(old.container) === slotOf(young.container) ? 'its slot' : undefined
  }
}

const serviceOf = ({ body }: SimContainer): string => body.Labels?.[TaskLabel.serviceId] ?? ''

/** The names of a container's volumes. */
export function volumesOf({ body }: SimContainer): string[] {
  return (body.HostConfig?.Mounts ?? []).flatMap(({ Type, Source }) => (Type === 'volume' && Source ? Source : []))
}
