import { networkInterfaces } from 'node:os'
import { RouteChanges } from '#engine/kernel/route-changes.js'
import type { Interfaces } from './addresses.js'

/** Keeps this host's interfaces until the kernel reports a change, because reading them lists every container's link. */
export class KnownInterfaces implements Disposable {
  private readonly changes = new RouteChanges(['links', 'addresses'])
  private known: Interfaces | undefined

  read(): Interfaces {
    if (this.changes.poll()) this.known = undefined
    return (this.known ??= networkInterfaces())
  }

  [Symbol.dispose](): void {
    this.changes.close()
  }
}
