import type { Bucket, KeyValueStore } from '#base/key-value.js'
import type { Logger } from '#base/log.js'

/** The swarm's `--cleanup`, as this node last heard it. It is on disk for the tasks that start while no manager answers. */
export class CleanupSwitch {
  private readonly saved: Bucket<boolean>
  private current: boolean

  constructor(
    db: KeyValueStore,
    private readonly log: Logger,
  ) {
    this.saved = db.bucket('swarm-settings')
    this.current = this.saved.get('cleanup') ?? false
  }

  get isOn(): boolean {
    return this.current
  }

  set(isOn: boolean): void {
    if (isOn === this.current) return
    this.current = isOn
    this.saved.put('cleanup', isOn).catch((err: unknown) => this.log.warn('cannot save the cleanup setting', { err }))
  }
}
