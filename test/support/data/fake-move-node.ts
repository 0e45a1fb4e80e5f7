import { conflict, notFound, unavailable } from '#base/errors.js'
import { asideName, type KeptVolume } from '#model/data/kept-volume.js'
import type { MoveStep, StepReport } from '#model/data/volume-move-steps.js'

interface FakeMoveNodeDeps {
  /** Another node, if this one reaches it. */
  peer(nodeId: string): FakeMoveNode | undefined
  /** Whether a container runs with the volume. */
  isInUse(volume: string): boolean
}

/** A node's part in a move, as it is on disk. */
interface MoveOnDisk {
  locked: string[]
  incoming: Map<string, number[]>
  hasEnded: boolean
  keptAside?: KeptVolume[]
}

/**
 * The volumes of a node, and its side of `MoveStep`. A volume is a list of writes. A pass takes two answers, and leaves
 * half a copy in between.
 */
export class FakeMoveNode {
  readonly volumes = new Map<string, number[]>()
  readonly keptAside: number[][] = []
  hasRoom = true
  private readonly moves = new Map<string, MoveOnDisk>()
  private readonly offers = new Set<string>()
  private readonly passes = new Map<string, 'running' | 'done'>()

  constructor(private readonly deps: FakeMoveNodeDeps) {}

  /** The volumes with which no container can start, as incoming or as held ones. */
  get locked(): string[] {
    return [...this.moves.values()].flatMap(({ locked }) => locked)
  }

  /** The daemon ends, and forgets what is not on disk. */
  restart(): void {
    this.offers.clear()
    this.passes.clear()
  }

  write(volume: string, number: number): void {
    this.volumes.set(volume, [...(this.volumes.get(volume) ?? []), number])
  }

  answer(question: MoveStep): StepReport {
    const { moveId, volumes, step } = question
    const move = this.moves.get(moveId) ?? { locked: [], incoming: new Map(), hasEnded: false }
    this.moves.set(moveId, move)
    if (step === 'adopt' || step === 'setAside' || step === 'release' || step === 'discard') {
      if (!move.hasEnded) this.end(step, move)
      this.offers.delete(moveId)
      return { isDone: true }
    }
    if (step === 'supersede') return this.supersede(question, move)
    if (move.hasEnded) throw conflict('the move has ended')
    if (question.step === 'copy') return this.copy(question, move)
    if (step === 'measure') {
      const missing = volumes.find((name) => !this.volumes.has(name))
      if (missing !== undefined) throw notFound(`there is no volume ${missing}`)
      return { isDone: true, totalBytes: 1_000 }
    }
    if (step === 'prepare') {
      if (!this.hasRoom) throw conflict('there is no room. Free some')
      if (volumes.some((name) => this.volumes.has(name))) throw conflict('it has a volume of that name')
    }
    if (step === 'hold' && volumes.some((name) => this.deps.isInUse(name))) return { isDone: false }
    if (step === 'offer') this.offers.add(moveId)
    else move.locked = volumes
    return { isDone: true }
  }

  private copy({ moveId, volumes, sourceId, pass }: MoveStep & { step: 'copy' }, move: MoveOnDisk): StepReport {
    const key = `${moveId} ${pass}`
    const state = this.passes.get(key)
    if (state === 'done') return { isDone: true }
    const source = this.deps.peer(sourceId)
    this.passes.delete(key)
    if (!source?.offers.has(moveId)) throw unavailable('the source does not answer')
    const isDone = state === 'running'
    for (const name of volumes) {
      const writes = source.volumes.get(name) ?? []
      move.incoming.set(name, isDone ? writes : writes.slice(0, writes.length / 2))
    }
    this.passes.set(key, isDone ? 'done' : 'running')
    return { isDone, copiedBytes: isDone ? 1_000 : 500 }
  }

  private supersede({ moveId, volumes }: MoveStep, move: MoveOnDisk): StepReport {
    if (!move.hasEnded) {
      move.locked = volumes.filter((name) => this.volumes.has(name))
      if (volumes.some((name) => this.deps.isInUse(name))) return { isDone: false }
      move.keptAside = move.locked.map((name) => ({ name: asideName(name, moveId), hasChanged: true }))
      this.end('setAside', move)
    }
    return { isDone: true, keptAside: move.keptAside ?? [] }
  }

  /** It does what it is told, so that a wrong order of the leader shows as lost writes. */
  private end(step: MoveStep['step'], move: MoveOnDisk): void {
    if (step === 'adopt') for (const [name, writes] of move.incoming) this.volumes.set(name, writes)
    if (step === 'setAside')
      for (const name of move.locked) {
        this.keptAside.push(this.volumes.get(name) ?? [])
        this.volumes.delete(name)
      }
    Object.assign(move, { locked: [], incoming: new Map(), hasEnded: true })
  }
}
