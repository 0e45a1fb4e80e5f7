import type { StoreEvent } from '#manager/store/store.js'
import type { VolumeMove } from '#model/volume-move.js'
import type { SimContainer } from './engine.js'
import type { SimHost } from './host.js'
import { volumesOf } from './one-writer.js'
import { shortName, type Running } from './running-containers.js'

/** The host whose copy of a volume counts, and the writes that containers have made to it. */
interface History {
  host: string
  writes: number[]
}

/**
 * Containers write to their volumes when they start and when they end. A move must bring all these writes to its target,
 * and no container may write on its source any more. Where a task goes without a move is for `StaysWithVolume` to judge.
 */
export class NoWriteIsLost {
  private readonly histories = new Map<string, History>()
  private count = 0

  constructor(
    private readonly deps: {
      violation: (what: string) => void
      log: (line: string) => void
      host: (name: string) => SimHost | undefined
      running: () => readonly Running[]
    },
  ) {}

  /** A change of the cluster's state. */
  observe(event: StoreEvent): void {
    if (event.table !== 'volumeMove' || event.action === 'remove' || event.old?.phase === event.object.phase) return
    const move = event.object
    this.deps.log(`${move.volumes.join(' ')} from ${move.sourceId} to ${move.targetId}: ${move.phase} ${move.error}`)
    if (move.phase === 'done') for (const volume of move.volumes) this.handOver(move, volume)
  }

  started(host: string, container: SimContainer): void {
    for (const volume of volumesOf(container)) {
      const history = this.histories.get(volume)
      if (history?.host === host) this.checkWrites(host, volume, history.writes, `${shortName(container)} starts`)
      else this.histories.set(volume, { host, writes: this.writesOn(host, volume) })
    }
    this.write(host, container)
  }

  write(host: string, container: SimContainer): void {
    for (const volume of volumesOf(container)) {
      this.deps.host(host)?.volumes.write(volume, ++this.count)
      const history = this.histories.get(volume)
      if (history?.host === host) history.writes = [...history.writes, this.count]
    }
  }

  private handOver({ sourceId, targetId }: VolumeMove, volume: string): void {
    const writer = this.deps.running().find((one) => one.host === sourceId && volumesOf(one.container).includes(volume))
    if (writer) this.deps.violation(`${volume} has moved, but ${shortName(writer.container)} writes on ${sourceId}`)
    const writes = this.writesOn(sourceId, volume)
    this.checkWrites(targetId, volume, writes, 'a move is done')
    this.histories.set(volume, { host: targetId, writes })
  }

  private checkWrites(host: string, volume: string, expected: readonly number[], when: string): void {
    const present = new Set(this.writesOn(host, volume))
    const lost = expected.filter((write) => !present.has(write))
    if (lost.length > 0) this.deps.violation(`${when}, but ${volume} on ${host} lacks ${lost.length} writes`)
  }

  private writesOn(host: string, volume: string): number[] {
    return this.deps.host(host)?.volumes.volumes.get(volume) ?? []
  }
}
