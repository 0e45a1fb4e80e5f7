import type { StoreEvent } from '#manager/store/store.js'
import { hasEnded, type VolumeMove } from '#model/data/volume-move.js'
import type { SimCluster } from './cluster.js'
import type { SimHost } from './host.js'
import { volumesOf } from './one-writer.js'
import { shortName, type Running } from './running-containers.js'
import type { Users } from './users.js'
import type { SimClock } from '../sim-clock.js'

/** Enough for a node that has returned to connect again, and to stop a container. */
const returnMs = 60_000
const checkPeriodMs = 1_000

/** The node of a volume with a standby copy loses power or its network. Then a user promotes the copy, or waits. */
export async function losePrimary(cluster: SimCluster, users: Users): Promise<void> {
  const { rng, wire, log } = cluster
  const standby = cluster.pick(cluster.leader?.store.view().list('volumeStandby') ?? [])
  const host = cluster.members.find(({ name }) => name === standby?.primaryId)
  if (!standby?.last || !host || host.manager?.isLeader) return
  if (rng.below(3) === 0) host.kill(true)
  else {
    log.add(`${host.name}: is cut off from the others`)
    for (const { name } of cluster.members) {
      wire.cut(host.name, name)
      wire.cut(name, host.name)
    }
  }
  const isPatient = rng.below(3) === 0
  await cluster.run(isPatient ? 45_000 + rng.below(20_000) : 12_000 + rng.below(10_000))
  for (let times = isPatient ? 0 : 1 + rng.below(2); times > 0; times--) users.promote(standby.volumes[0] ?? '')
  if (rng.below(2) > 0) return
  // It returns just before, during or after the promotion.
  await cluster.run(rng.below(300))
  log.add('the network works again')
  wire.heal()
  if (!host.process) host.start()
}

/**
 * After a promotion, a volume has two writers only while its first node is out of reach, and never after an automatic one.
 * That node keeps all its writes aside.
 */
export class PromotionsAreSafe {
  constructor(
    private readonly deps: {
      clock: SimClock
      violation: (what: string) => void
      host: (name: string) => SimHost | undefined
      running: () => readonly Running[]
      isReachable: (host: string) => boolean
    },
  ) {}

  /** The promotions whose first node has not set its data aside, with the writes that it had then. */
  private readonly open = new Map<string, number[]>()

  /** A change of the cluster's state. */
  observe(event: StoreEvent): void {
    if (event.table !== 'volumeMove' || event.action === 'remove' || !event.object.takeover) return
    const { old, object: move } = event
    const source = this.deps.host(move.sourceId)
    if (!source) return
    if (!old) {
      const writer = this.findWriter(move)
      if (writer && move.cause === 'auto-promote')
        this.deps.violation(
          `a copy is promoted by itself while ${shortName(writer.container)} writes on ${source.name}`,
        )
      this.open.set(
        move.id,
        move.volumes.flatMap((name) => source.volumes.volumes.get(name) ?? []),
      )
      this.expectStop(move, source, 0)
    } else if (move.takeover?.isSetAside && !old.takeover?.isSetAside) {
      const kept = new Set(source.volumes.keptAside.flat())
      if (this.findWriter(move) || this.open.get(move.id)?.some((write) => !kept.has(write)))
        this.deps.violation(`${source.name} has not stopped its task and kept ${move.volumes.join(' ')} aside`)
      this.open.delete(move.id)
    } else if (hasEnded(move) && move.phase !== 'done') this.open.delete(move.id)
  }

  private expectStop(move: VolumeMove, source: SimHost, inReachMs: number): void {
    const { clock, isReachable, violation } = this.deps
    clock.setTimer(checkPeriodMs, () => {
      if (!this.open.has(move.id) || source.gone || source.stranded) return
      const writer = this.findWriter(move)
      if (writer && inReachMs > returnMs)
        return violation(
          `${shortName(writer.container)} writes on ${source.name}, which is in reach, after a promotion`,
        )
      this.expectStop(
        move,
        source,
        writer && isReachable(source.name) && source.isPunctual ? inReachMs + checkPeriodMs : 0,
      )
    })
  }

  private findWriter({ sourceId, volumes }: VolumeMove): Running | undefined {
    const writes = ({ container }: Running): boolean => volumesOf(container).some((name) => volumes.includes(name))
    return this.deps.running().find((one) => one.host === sourceId && writes(one))
  }
}
