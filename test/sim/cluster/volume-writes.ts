import type { StoreEvent } from '#manager/store/store.js'
import type { Takeover, VolumeMove } from '#model/data/volume-move.js'
import type { SimContainer } from './engine.js'
import type { SimHost } from './host.js'
import { volumesOf } from './one-writer.js'
import { epochMs } from './process.js'
import { shortName, type Running } from './running-containers.js'

/** The host whose copy of a volume counts, and the writes that containers have made to it. */
interface History {
  host: string
  writes: number[]
}

/**
 * Containers write to their volumes when they start and when they end. A move must bring all these writes to its target,
 * and no container may write on its source any more. A promotion must bring those from before its stated moment.
 * Where a task goes without a move is for `StaysWithVolume` to judge.
 */
export class NoWriteIsLost {
  private readonly histories = new Map<string, History>()
  /** When each write was made. Its number is its index plus 1. */
  private readonly timesMs: number[] = []
  /** By the id of a promotion, the writes that it may not lose. */
  private readonly promised = new Map<string, Map<string, number[]>>()

  constructor(
    private readonly deps: {
      violation: (what: string) => void
      log: (line: string) => void
      host: (name: string) => SimHost | undefined
      running: () => readonly Running[]
      nowMs: () => number
    },
  ) {}

  /** A change of the cluster's state. */
  observe(event: StoreEvent): void {
    if (event.table !== 'volumeMove' || event.action === 'remove' || event.old?.phase === event.object.phase) return
    const move = event.object
    this.deps.log(
      `${move.volumes.join(' ')} from ${move.sourceId} to ${move.targetId}: ${move.phase} ${move.takeover ? `(${move.cause}) ` : ''}${move.error}`,
    )
    if (move.takeover && !event.old) this.notePromise(move, move.takeover)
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
      const number = this.timesMs.push(this.deps.nowMs())
      this.deps.host(host)?.volumes.write(volume, number)
      const history = this.histories.get(volume)
      if (history?.host === host) history.writes = [...history.writes, number]
    }
  }

  timeOf(write: number): number {
    return this.timesMs[write - 1] ?? 0
  }

  private notePromise({ id, meta, sourceId, volumes }: VolumeMove, { momentMs }: Takeover): void {
    // The leader's clock may be ahead, and the commit may have taken a while.
    const beforeMs = Math.min(momentMs - epochMs, this.deps.nowMs() - (meta.createdAtMs - momentMs))
    const isPromised = (write: number): boolean => this.timeOf(write) < beforeMs
    this.promised.set(id, new Map(volumes.map((name) => [name, this.writesOn(sourceId, name).filter(isPromised)])))
  }

  private handOver({ id, sourceId, targetId }: VolumeMove, volume: string): void {
    const promised = this.promised.get(id)?.get(volume)
    if (promised) {
      this.checkWrites(targetId, volume, promised, 'a promotion is done')
      this.histories.set(volume, { host: targetId, writes: this.writesOn(targetId, volume) })
      return
    }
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
