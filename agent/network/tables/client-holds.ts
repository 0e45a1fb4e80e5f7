import type { Clock, Timer } from '#base/clock.js'
import { clientsHeldForMs } from '#model/services/readiness.js'
import { emptyTouched, touch, type ClusterTables, type Touched } from './cluster-tables.js'

/**
 * The services whose new TCP connections wait, because they have just lost their last serving task. The kernel drops the
 * first packet of such a connection instead of refusing it, and the client sends it again. The time counts from the loss,
 * so a service that stays broken refuses its clients at once.
 */
export class ClientHolds implements Disposable {
  /** The services that hold their clients and have a serving task, by network and service. */
  private readonly served = new Set<string>()
  private readonly timers = new Map<string, Timer>()

  /** `onEnd` gets the service whose time is over. */
  constructor(
    private readonly tables: ClusterTables,
    private readonly clock: Clock,
    private readonly onEnd: (touched: Touched) => void,
  ) {}

  has(networkId: string, serviceId: string): boolean {
    return this.timers.has(`${networkId}/${serviceId}`)
  }

  /** Call it after each change of the tables, before the kernel gets it. */
  follow({ services }: Touched): void {
    for (const [networkId, serviceIds] of services) for (const id of serviceIds) this.review(networkId, id)
  }

  [Symbol.dispose](): void {
    for (const timer of this.timers.values()) timer.cancel()
    this.timers.clear()
  }

  private review(networkId: string, serviceId: string): void {
    const key = `${networkId}/${serviceId}`
    const holdsClients = this.tables.networks.get(networkId)?.services.get(serviceId)?.holdsClients === true
    const wasServed = this.served.delete(key)
    if (!holdsClients || this.tables.backends(networkId, serviceId).length > 0) {
      if (holdsClients) this.served.add(key)
      this.timers.get(key)?.cancel()
      this.timers.delete(key)
    } else if (wasServed) {
      const end = (): void => {
        this.timers.delete(key)
        const touched = emptyTouched()
        touch(touched, networkId, serviceId)
        this.onEnd(touched)
      }
      this.timers.set(key, this.clock.setTimer(clientsHeldForMs, end))
    }
  }
}
