import { conflict, invalid, notFound, StatusError, unavailable } from '#base/errors.js'
import type { StandbyReport, StandbyStep, VolumeMark } from '#model/data/volume-standby-steps.js'

export interface FakeStandbyNodeDeps {
  /** The node's volumes and those that it has kept aside. A volume is a list of writes, as in `FakeMoveNode`. */
  disk: { volumes: Map<string, number[]>; keptAside: number[][]; hasRoom: boolean }
  /** Another node, if this one reaches it. */
  peer(nodeId: string): FakeStandbyNode | undefined
  nowMs(): number
  /** Without it, the node hands no last copy over. */
  isInUse?(volume: string): boolean
}

interface Copy {
  volumes: Map<string, number[]>
  momentMs: number
}

/** A node's side of `StandbyStep`. A volume's first write stands for its time of creation. A pass takes two answers. */
export class FakeStandbyNode {
  /** The last good copies, by the id of the record. */
  readonly copies = new Map<string, Copy>()
  /** The moments that the node holds as a primary, by the id of the record. */
  readonly moments = new Map<string, { roundId: string; volumes: Map<string, number[]> }>()
  /** The volumes whose own labels ask for copies. */
  readonly labelled = new Set<string>()
  /** How long a capture freezes, and may freeze. */
  pauseMs = 0
  pauseMaxMs = 30_000
  busyShare = 1
  mismatch: string | undefined
  private readonly adoptions = new Set<string>()
  private readonly rounds = new Map<string, { roundId: string; timeMs: number; afterMs: number; hasBegun: boolean }>()

  constructor(private readonly deps: FakeStandbyNodeDeps) {}

  /** The daemon ends, and forgets what is not on disk. */
  restart(): void {
    this.moments.clear()
    this.rounds.clear()
  }

  answer(step: StandbyStep): StandbyReport {
    const { standbyId: id } = step
    const { disk } = this.deps
    const copy = this.copies.get(id)
    switch (step.step) {
      case 'prepare':
        this.rounds.set(id, { roundId: step.roundId, timeMs: this.deps.nowMs(), afterMs: 0, hasBegun: false })
        return { isDone: true }
      case 'capture': {
        const missing = step.volumes.find((name) => !disk.volumes.has(name))
        if (missing !== undefined) throw notFound(`volume ${missing} no longer exists`)
        if (this.pauseMs > this.pauseMaxMs)
          throw new StatusError('conflict', 'the copy was given up after a pause of 30s', { errorCode: 'pause-limit' })
        const volumes = new Map([...disk.volumes].filter(([name]) => step.volumes.includes(name)))
        this.moments.set(id, { roundId: step.roundId, volumes })
        const { pauseMs, busyShare, mismatch } = this
        return { isDone: true, afterMs: 0, pauseMs, busyShare, ...(mismatch && { mismatch }) }
      }
      case 'receive':
        return this.receive(step)
      case 'takeLast':
        return this.takeLast(step)
      case 'release':
        if (this.moments.get(id)?.roundId === step.roundId) this.moments.delete(id)
        return { isDone: true }
      case 'forget':
        return { isDone: true }
      case 'inspect': {
        const present = [...disk.volumes].filter(([name]) => step.volumes.includes(name))
        return {
          isDone: true,
          originals: present.map(markOf),
          pauseMaxMs: this.pauseMaxMs,
          isLabelled: present.some(([name]) => this.labelled.has(name)),
        }
      }
      case 'discard':
        this.rounds.delete(id)
        return { isDone: true, kept: this.dropCopy(id, step.originals) }
      case 'describe':
        if (!copy) throw notFound('it has no standby copy of the volume')
        return { isDone: true, copy: { volumes: [...copy.volumes.keys()], ageMs: this.deps.nowMs() - copy.momentMs } }
      case 'adopt':
        if (this.adoptions.has(step.moveId)) return { isDone: true }
        if (!copy) throw notFound('it has no standby copy of the volume')
        for (const [name, writes] of copy.volumes) {
          const present = disk.volumes.get(name)
          if (present) disk.keptAside.push(present)
          disk.volumes.set(name, writes)
        }
        this.adoptions.add(step.moveId)
        this.copies.delete(id)
        this.rounds.delete(id)
        return { isDone: true }
    }
  }

  private takeLast({ standbyId, roundId, primaryId, volumes }: StandbyStep & { step: 'takeLast' }): StandbyReport {
    const [primary, round] = [this.deps.peer(primaryId), this.rounds.get(standbyId)]
    if (!primary?.deps.isInUse || !round) throw unavailable('the primary does not answer')
    if (primary.moments.get(standbyId)?.roundId !== roundId) {
      if (volumes.some((name) => primary.deps.isInUse?.(name))) return { isDone: false }
      primary.answer({ step: 'capture', standbyId, roundId, volumes, targetId: '' })
      round.afterMs = this.deps.nowMs() - round.timeMs
    }
    const { afterMs } = round
    const report = this.receive({ step: 'receive', standbyId, roundId, primaryId, afterMs, details: {}, originals: [] })
    return { ...report, afterMs }
  }

  private receive({ standbyId: id, roundId, primaryId, originals }: StandbyStep & { step: 'receive' }): StandbyReport {
    const round = this.rounds.get(id)
    const moment = this.deps.peer(primaryId)?.moments.get(id)
    if (round?.roundId !== roundId || moment?.roundId !== roundId) throw unavailable('the round was broken off')
    if (!this.deps.disk.hasRoom) throw conflict('there is no room. Free some')
    for (const [name, writes] of moment.volumes)
      if (writes.length === 0 && this.copies.get(id)?.volumes.get(name)?.length)
        throw invalid(`volume ${name} has become empty`)
    if (!round.hasBegun) {
      round.hasBegun = true
      return { isDone: false }
    }
    const others = originals.filter(({ name }) => !moment.volumes.has(name))
    const kept = this.dropCopy(id, [...[...moment.volumes].map(markOf), ...others])
    this.copies.set(id, { volumes: moment.volumes, momentMs: round.timeMs + round.afterMs })
    this.rounds.delete(id)
    return { isDone: true, kept }
  }

  private dropCopy(id: string, originals: readonly VolumeMark[]): string[] {
    const only = [...(this.copies.get(id)?.volumes ?? [])].filter(
      ([name, [first]]) =>
        first !== undefined && !originals.some((one) => one.name === name && one.createdMs === first && !one.isEmpty),
    )
    this.deps.disk.keptAside.push(...only.map(([, writes]) => writes))
    this.copies.delete(id)
    return only.map(([name]) => `${name}.old`)
  }
}

function markOf([name, [first]]: [string, readonly number[]]): VolumeMark {
  return { name, createdMs: first ?? 0, isEmpty: first === undefined }
}
