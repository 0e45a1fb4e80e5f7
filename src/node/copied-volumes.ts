import type { Clock } from '#base/clock.js'
import type { Bucket } from '#base/key-value.js'
import type { Logger } from '#base/log.js'
import type { CopySettings } from '#model/data/copy-settings.js'
import { copyEveryMsOf } from '#model/data/copy-labels.js'
import { listReportedMoments, type ReportedMoment } from '#model/data/kept-volume.js'
import { restoredVolumesMax, type CopiedVolume, type RestoredVolume } from '#model/data/volume-standby.js'
import { deepEqual } from '#model/schema/equality.js'
import type { NodeDescription } from '#model/node.js'
import type { AgentHost } from './agent-host.js'
import { NodeCopySettings } from './copy-settings.js'

/** Lists in the node's description its volumes whose labels ask for a standby copy, those that were restored, and old copies. */
export class CopiedVolumes {
  private described: CopiedVolume[] = []
  private describedSettings: CopySettings[] = []
  private describedMoments: ReportedMoment[] = []
  private storedSettings: readonly CopySettings[] = []
  private readonly settings: NodeCopySettings
  private onChange: (() => void) | undefined
  private changes: ReturnType<AgentHost['events']['subscribe']> | undefined
  private readonly restores: Bucket<RestoredVolume[]>

  constructor(
    private readonly deps: Pick<AgentHost, 'volumes' | 'events' | 'db'>,
    private readonly clock: Clock,
    private readonly log: Logger,
  ) {
    this.settings = new NodeCopySettings(deps, clock, log)
    this.restores = deps.db.bucket('restored-volumes')
  }

  list(): CopiedVolume[] {
    return [...this.deps.volumes.listLabels()].flatMap(([name, labels]) => {
      const everyMs = copyEveryMsOf(labels)
      return everyMs === undefined ? [] : { name, everyMs }
    })
  }

  describe(): Pick<NodeDescription, 'copied' | 'copySettings' | 'restored' | 'dropped'> {
    this.describedSettings = this.settings.refresh()
    this.described = this.list()
    this.describedMoments = this.listMoments()
    const restored = this.restores.get('latest')
    return {
      ...(this.described.length > 0 && { copied: { volumes: this.described } }),
      ...(this.describedSettings.length > 0 && { copySettings: { volumes: this.describedSettings } }),
      ...(this.describedMoments.length > 0 && { dropped: { moments: this.describedMoments } }),
      ...(restored && { restored: { volumes: restored } }),
    }
  }

  /** Has the leader renew the standby copy of these volumes at once, wherever the restore was asked for. */
  async noteRestored(names: readonly string[]): Promise<void> {
    const others = (this.restores.get('latest') ?? []).filter(({ name }) => !names.includes(name))
    const latest = [...others, ...names.map((name) => ({ name, atMs: this.clock.nowMs() }))]
    await this.restores.put('latest', latest.slice(-restoredVolumesMax))
    this.onChange?.()
  }

  /** Calls `onChange` from now on when the description is out of date. */
  begin(onChange: () => void): void {
    this.end()
    this.onChange = onChange
    const changes = this.deps.events.subscribe(
      ({ Type, Action }) => Type === 'volume' && (Action === 'create' || Action === 'destroy'),
    )
    this.changes = changes
    const follow = async (): Promise<void> => {
      while (await changes.takeAll()) await this.restoreSettings(this.storedSettings)
    }
    // The queue has overflowed.
    follow().catch(() => this.changes === changes && (this.begin(onChange), this.check()))
  }

  /** Call it after labels have changed, for which there is no event. */
  check(): void {
    const described = [this.described, this.describedSettings, this.describedMoments]
    if (!deepEqual([this.list(), this.settings.refresh(), this.listMoments()], described)) this.onChange?.()
  }

  /** Applies the settings that the store has for this node. A missing volume gets its own when it is back. Never rejects. */
  async restoreSettings(stored: readonly CopySettings[]): Promise<void> {
    this.storedSettings = stored
    await this.settings
      .restore(stored)
      .catch((err: unknown) => this.log.error('cannot restore the settings for copies', { err }))
    this.check()
  }

  end(): void {
    this.storedSettings = []
    this.changes?.close()
    this.changes = this.onChange = undefined
  }

  private listMoments(): ReportedMoment[] {
    return listReportedMoments(this.deps.volumes.listLabels())
  }
}
