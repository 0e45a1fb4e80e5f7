import type { Clock } from '#base/clock.js'
import type { Bucket } from '#base/key-value.js'
import type { Logger } from '#base/log.js'
import { withoutBackupLabels } from '#model/data/backup-labels.js'
import { withoutCopyLabels } from '#model/data/copy-labels.js'
import { copySettingsMax, mergeCopySettings, selectCopySettings, type CopySettings } from '#model/data/copy-settings.js'
import { deepEqual } from '#model/schema/equality.js'
import type { AgentHost } from './agent-host.js'

/** Dates the changes of this node's settings for copies, and takes back those that its disk has lost. */
export class NodeCopySettings {
  private readonly bucket: Bucket<CopySettings[]>
  private own: CopySettings[]

  constructor(
    private readonly parts: Pick<AgentHost, 'volumes' | 'events' | 'db'>,
    private readonly clock: Clock,
    private readonly log: Logger,
  ) {
    this.bucket = parts.db.bucket('copy-settings')
    this.own = this.bucket.get('latest') ?? []
  }

  /** Records the labels that have changed since the last call, and returns all settings. */
  refresh(): CopySettings[] {
    const present = this.parts.volumes.listLabels()
    const known = new Map(this.own.map((one) => [one.name, one]))
    const isFull = this.own.filter(({ labels }) => Object.keys(labels).length > 0).length >= copySettingsMax
    const changed = [...new Set([...known.keys(), ...present.keys()])].flatMap((name) => {
      const [old, labels] = [known.get(name), selectCopySettings(present.get(name))]
      // Beyond the limit, volumes would push each other out at every call.
      if (!old && isFull) return []
      const changedMs = Math.max(this.clock.nowMs(), (old?.changedMs ?? 0) + 1)
      return deepEqual(labels, old?.labels ?? {}) ? [] : { name, labels, changedMs }
    })
    if (changed.length > 0) this.record(changed)
    return this.own
  }

  /** Gives volumes the settings from the store that are newer than their own. */
  async restore(stored: readonly CopySettings[]): Promise<void> {
    const { volumes, events } = this.parts
    for (const settings of stored) {
      const { name, changedMs } = settings
      const isNewer = (own: readonly CopySettings[]): boolean =>
        changedMs > (own.find((one) => one.name === name)?.changedMs ?? 0)
      if (!volumes.has(name) || !isNewer(this.own)) continue
      let hasChanged = false
      await volumes.changeLabels(name, (old) => {
        // A user's change may have come first.
        hasChanged = isNewer(this.refresh()) && !deepEqual(selectCopySettings(old), settings.labels)
        return hasChanged ? { ...withoutCopyLabels(withoutBackupLabels(old)), ...settings.labels } : old
      })
      this.record([settings])
      if (!hasChanged) continue
      this.log.warn('a volume had outdated settings for its copies, and has got those of the swarm', { volume: name })
      events.publish('volume', 'update', name, {})
    }
  }

  private record(changed: readonly CopySettings[]): void {
    this.own = mergeCopySettings(this.own, changed)
    this.bucket
      .put('latest', this.own)
      .catch((err: unknown) => this.log.warn('cannot record the settings for copies', { err }))
  }
}
