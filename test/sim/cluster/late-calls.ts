import { kindOf } from '#base/errors.js'
import type { StoreEvent } from '#manager/store/store.js'
import type { Control } from '#model/control.js'
import type { Service, ServiceSpec } from '#model/service.js'

const requestLabel = 'request'

/** No request to create a service takes effect twice, and none that was refused takes effect at all. */
export class TakesEffectOnce {
  private count = 0
  private readonly outcomes = new Map<string, 'made' | 'refused'>()

  constructor(private readonly violation: (what: string) => void) {}

  /** The spec gets a label with the number of the request, so that the check does not rely on the managers' own ids. */
  async createService(control: Control, spec: ServiceSpec): Promise<Service> {
    const number = String(++this.count)
    try {
      return await control.createService({ ...spec, labels: { ...spec.labels, [requestLabel]: number } })
    } catch (thrown) {
      const isUnknown = kindOf(thrown) === 'unavailable' || kindOf(thrown) === 'deadline'
      if (!isUnknown) this.record(number, 'refused', spec.name)
      throw thrown
    }
  }

  observe(event: StoreEvent): void {
    if (event.table !== 'service' || event.action !== 'create') return
    const { labels, name } = event.object.spec
    const number = labels[requestLabel]
    if (number !== undefined) this.record(number, 'made', name)
  }

  private record(number: string, outcome: 'made' | 'refused', name: string): void {
    const earlier = this.outcomes.get(number)
    if (earlier) this.violation(`request ${number} to create ${name} was ${earlier}, and then ${outcome}`)
    this.outcomes.set(number, outcome)
  }
}
