import { copyEveryMsOf } from '#model/data/copy-labels.js'
import type { CopiedVolume } from '#model/data/volume-standby.js'
import { deepEqual } from '#model/equality.js'
import type { NodeDescription } from '#model/node.js'
import type { AgentHost } from './agent-host.js'

/** Lists in the node's description its volumes whose labels ask for a standby copy. */
export class CopiedVolumes {
  private described: CopiedVolume[] = []
  private onChange: (() => void) | undefined
  private changes: ReturnType<AgentHost['events']['subscribe']> | undefined

  constructor(private readonly deps: Pick<AgentHost, 'volumes' | 'events'>) {}

  list(): CopiedVolume[] {
    return [...this.deps.volumes.listLabels()].flatMap(([name, labels]) => {
      const everyMs = copyEveryMsOf(labels)
      return everyMs === undefined ? [] : { name, everyMs }
    })
  }

  describe(): Pick<NodeDescription, 'copied'> {
    this.described = this.list()
    return this.described.length > 0 ? { copied: { volumes: this.described } } : {}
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
      while (await changes.takeAll()) this.check()
    }
    // The queue has overflowed.
    follow().catch(() => this.changes === changes && (this.begin(onChange), this.check()))
  }

  /** Call it after labels have changed, for which there is no event. */
  check(): void {
    if (!deepEqual(this.list(), this.described)) this.onChange?.()
  }

  end(): void {
    this.changes?.close()
    this.changes = this.onChange = undefined
  }
}
