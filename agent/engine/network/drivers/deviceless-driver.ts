import { StatusError } from '#base/errors.js'
import type { NetworkDriver } from '../driver.js'

/**
 * The driver of `host`, where a container shares the daemon's namespace, and of `none`, where its own namespace has
 * only `lo` (Docker's name for that driver is `null`). It creates nothing, and users cannot add networks of it.
 */
export class DevicelessDriver implements NetworkDriver {
  readonly hasAddresses = false

  constructor(readonly name: 'host' | 'null') {}

  validate(): void {
    throw new StatusError('forbidden', `only one instance of "${this.name}" network is allowed`)
  }
  createNetwork(): void {}
  async removeNetwork(): Promise<void> {}
  join(): void {}
  async leave(): Promise<void> {}
  deviceNames(): { containerPrefix: string; host: string } {
    return { containerPrefix: '', host: '' }
  }
}
