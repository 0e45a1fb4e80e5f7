import { kindOf } from '#base/errors.js'
import type { ReadTx, StoreEvent } from '#manager/store/store.js'
import type { Control } from '#model/control.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { stackName } from './features.js'
import { isUsersService, withLabels } from './specs.js'

const requestLabel = 'request'

/** Whether a request that ends with this error may have taken effect. */
export const hasUnknownOutcome = (thrown: unknown): boolean =>
  kindOf(thrown) === 'unavailable' || kindOf(thrown) === 'deadline'

/** No creation of a service and no deployment takes effect twice, and none that was refused takes effect at all. */
export class TakesEffectOnce {
  private count = 0
  private readonly outcomes = new Map<string, 'made' | 'refused'>()

  constructor(private readonly violation: (what: string) => void) {}

  /** The spec gets a label with the number of the request, so that the check does not rely on the managers' own ids. */
  async createService(control: Control, spec: ServiceSpec): Promise<Service> {
    const number = String(++this.count)
    try {
      return await control.createService(withLabels(spec, { [requestLabel]: number }))
    } catch (thrown) {
      if (!hasUnknownOutcome(thrown)) this.record(`request ${number} to create ${spec.name}`, 'refused')
      throw thrown
    }
  }

  observe(event: StoreEvent, view: ReadTx): void {
    if (event.table !== 'service' || event.action !== 'create' || !isUsersService(event.object.spec)) return
    // The rollback of a stack brings a removed service back with its labels.
    const stack = view.get('stack', stackName)
    if (stack?.meta.version === event.object.meta.version && stack.revisions.at(-1)?.cause === 'rollback') return
    const { labels, name } = event.object.spec
    const number = labels[requestLabel]
    if (number !== undefined) this.record(`request ${number} to create ${name}`, 'made')
  }

  record(request: string, outcome: 'made' | 'refused'): void {
    const earlier = this.outcomes.get(request)
    if (earlier) this.violation(`${request} was ${earlier}, and then ${outcome}`)
    this.outcomes.set(request, outcome)
  }
}
