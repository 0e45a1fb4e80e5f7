import { cpSync } from 'node:fs'
import { join } from 'node:path'
import type { Duplex } from 'node:stream'
import { NodeMoves } from '#agent/data/moves/node-moves.js'
import { NodeStandbys } from '#agent/data/standby/node-standbys.js'
import type { Clock } from '#base/clock.js'
import { connectedStreams } from '#sys/connected-streams.js'
import { unavailable } from '#base/errors.js'
import { idSource } from '#base/id.js'
import { WriteRefusedError, type Bucket, type KeyValueStore } from '#base/key-value.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { userFilesHere } from '#engine/containers/files/user-files.js'
import { VolumeMoments } from '#engine/volume/volume-moments.js'
import type { RunningUser } from '#engine/volume/volume-record.js'
import { VolumeStore } from '#engine/volume/volume-store.js'
import { KernelWatches } from '#engine/volume/watch/kernel-watches.js'
import type { MoveStep, StepReport } from '#model/data/volume-move-steps.js'
import type { StandbyReport, StandbyStep } from '#model/data/volume-standby-steps.js'
import type { Question } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { systemClock } from '#sys/system-clock.js'
import { systemRng } from '#sys/system-rng.js'
import { HostPeers, type PeerRequest } from '#wire/peer/peers.js'
import { noAnswers } from '../cluster/asked-nodes.js'
import { MemoryKeyValue } from '../cluster/memory-key-value.js'

/** A store whose daemon can be made to die just before or after a write. */
export class MortalStore implements KeyValueStore {
  /** Each write has two moments at which it can die. */
  momentsLeft = Infinity
  isReadOnly = false
  private readonly store = new MemoryKeyValue()
  private readonly names = new Set<string>()

  async copyTo(other: KeyValueStore): Promise<void> {
    for (const name of this.names)
      for (const { key, value } of this.store.bucket(name).list()) await other.bucket(name).put(key, value)
  }

  bucket<T>(name: string): Bucket<T> {
    this.names.add(name)
    const bucket = this.store.bucket<T>(name)
    const write = async (act: () => Promise<void>): Promise<void> => {
      if (this.isReadOnly) throw new WriteRefusedError('read-only file system')
      if (this.momentsLeft-- <= 0) throw new Error('the daemon died')
      await act()
      if (this.momentsLeft-- <= 0) throw new Error('the daemon died')
    }
    return {
      ...bucket,
      put: (key, value) => write(() => bucket.put(key, value)),
      delete: (key) => write(() => bucket.delete(key)),
    }
  }
}

/** The parts of a node that take part in a move or a standby copy, with real volumes and the real rsync. */
export class MoveNode {
  readonly store = new MortalStore()
  /** The containers that run, by volume or directory. */
  readonly running = new Map<string, RunningUser[]>()
  /** These two apply from the next start. */
  environment = process.env
  keepMs = 3600_000
  isCutOff = false
  /** Called with the size of each chunk that this node gets from another. */
  onReceived: (bytes: number) => void = () => undefined
  /** Each fall back to rsync logs one. */
  readonly warnings: unknown[] = []
  /** The forms in which copies have been sent to this node. */
  readonly forms: string[] = []
  private isWatched = false
  watches: KernelWatches | undefined
  moments!: VolumeMoments
  volumes!: VolumeStore
  moves!: NodeMoves
  standbys!: NodeStandbys
  peers!: HostPeers

  constructor(
    readonly id: string,
    readonly root: string,
    private readonly swarm: Map<string, MoveNode>,
    private readonly clock: Clock = systemClock,
  ) {
    swarm.set(id, this)
  }

  /** From the next start on, the kernel watches its volumes. The test has to call `end`. */
  watched(): this {
    this.isWatched = true
    return this
  }

  async end(): Promise<void> {
    await Promise.all([this.moves.end(), this.standbys.end()])
    this.watches?.[Symbol.dispose]()
  }

  /** Starts its daemon, or the next one. */
  async start(): Promise<this> {
    await (this.moves as NodeMoves | undefined)?.end()
    await (this.standbys as NodeStandbys | undefined)?.end()
    const { store, clock, environment, keepMs } = this
    store.momentsLeft = Infinity
    this.volumes = new VolumeStore(this.root, store, idSource(seededRng(1)), clock, { users: () => new Map() })
    await this.volumes.recover()
    this.peers = new HostPeers()
    this.peers.useClient({ open: (request) => this.open(request) })
    const log = { ...nullLogger, warn: (...line: unknown[]) => void this.warnings.push(line) }
    this.watches?.[Symbol.dispose]()
    this.watches = this.isWatched ? new KernelWatches({ clock, log }, join(this.root, '.watches')) : undefined
    const moments = new VolumeMoments({
      watches: this.watches,
      volumes: this.volumes,
      environment,
      clock,
      ids: idSource(systemRng),
      log,
      engine: {
        findVolumesBeside: (name) => [name],
        whileWritersFrozen: (_names, _signal, work) => work({ containerCount: 0, waitedMs: 0 }),
      },
    })
    await moments.recover()
    this.moments = moments
    this.moves = new NodeMoves({
      moments,
      volumes: this.volumes,
      peers: this.peers,
      keepMs,
      environment,
      clock,
      log,
      records: store.bucket('volume-moves'),
      files: userFilesHere,
      directoryWriters: (directory) => this.running.get(directory) ?? [],
      runningUsers: (volume) => this.running.get(volume) ?? [],
    })
    this.moves.begin()
    this.standbys = new NodeStandbys({
      volumes: this.volumes,
      moments,
      peers: this.peers,
      environment,
      clock,
      log,
      records: store.bucket('volume-standbys'),
      runningUsers: (volume) => this.running.get(volume) ?? [],
      isCutOff: () => this.isCutOff,
      onAdopted: (volumes) => this.moves.departures.forget(volumes),
    })
    this.standbys.begin()
    return this
  }

  /** A node that takes this one's place, with a copy of all that it has stored. */
  async clone(root: string): Promise<MoveNode> {
    const clone = new MoveNode(this.id, root, this.swarm, this.clock)
    cpSync(this.root, root, { recursive: true })
    await this.store.copyTo(clone.store)
    return clone.start()
  }

  private async ask<Step, Report>({ kind, body, answer }: Question<Step, Report>, step: Step): Promise<Report> {
    const answers = noAnswers()
      .set(questions.volumeMove, (asked) => this.moves.runStep(asked))
      .set(questions.volumeStandby, (asked) => this.standbys.runStep(asked))
    return answer.decode(await answers.answer(kind, body.encode(step)))
  }

  /** Asks for a step until it is done, as the leader does. */
  async finish(step: MoveStep): Promise<StepReport> {
    for (;;) {
      const report = await this.ask(questions.volumeMove, step)
      if (report.isDone) return report
    }
  }

  async finishStandbyStep(step: StandbyStep): Promise<StandbyReport> {
    for (;;) {
      const report = await this.ask(questions.volumeStandby, step)
      if (report.isDone) return report
    }
  }

  private open({ nodeId, service, request }: PeerRequest): Promise<Duplex> {
    const [ours, theirs] = connectedStreams()
    const push = ours.push.bind(ours)
    ours.push = (chunk: Buffer | null): boolean => {
      this.onReceived(chunk?.length ?? 0)
      return push(chunk)
    }
    const handler = this.swarm.get(nodeId)?.peers.findHandler(service)
    if (!handler) return Promise.reject(unavailable(`node ${nodeId} is down`))
    return new Promise((resolve, reject) => {
      const accept = (): Duplex => {
        this.forms.push((request as { form?: string }).form ?? 'rsync')
        resolve(ours)
        return theirs
      }
      Promise.resolve(handler({ nodeId: this.id, request, signal: new AbortController().signal, accept })).catch(
        (thrown: Error) => {
          reject(thrown)
          theirs.destroy()
        },
      )
    })
  }
}
