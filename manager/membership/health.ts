import type { HealthMethods, HealthCheckResponse } from '#wire/services/health-service.js'
import type { Handlers } from '#wire/service-table.js'

type Status = HealthCheckResponse['status']

/** Whether the parts of this manager are ready to serve. Other managers ask before they rely on it. */
export class Health {
  private readonly parts = new Map<string, Status>()

  /** Sets the status of a part (`raft`, `control`). */
  set(part: string, status: Status): void {
    this.parts.set(part, status)
  }

  /**
   * The status of one part, or of all with an empty name: that is serving when every part is. Unknown parts are
   * `unknown`.
   */
  status(part: string): Status {
    if (part !== '') return this.parts.get(part) ?? 'unknown'
    const all = [...this.parts.values()]
    if (all.length === 0) return 'unknown'
    return all.every((status) => status === 'serving') ? 'serving' : 'notServing'
  }

  readonly handlers: Handlers<HealthMethods> = {
    check: async ({ service }) => ({ status: this.status(service) }),
  }
}
