import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { delay } from '#base/clock.js'
import { notFound, unavailable } from '#base/errors.js'
import { standbyLoop } from '#manager/volume-copies/standby/standby-loop.js'
import type { StoreLoop } from '#manager/store/store-loop.js'
import { standbyEventsOf } from '#model/data/standby-status.js'
import type { VolumeStandby } from '#model/data/volume-standby.js'
import type { StandbyStep } from '#model/data/volume-standby-steps.js'
import type { NodeState } from '#model/node.js'
import { questions } from '#model/questions/questions.js'
import { inJson } from '#test/support/cluster/asked-nodes.js'
import { FakeStandbyNode } from '#test/support/data/fake-standby-node.js'
import { containerSpec } from '#test/support/cluster/objects.js'
import { MoveFixture, type Settings } from '../../data/moves/fixture.js'

/** Settings for a service whose first volume has these labels. */
export function withLabels(labels: Record<string, string>, volumes = ['data'], image = 'db:1'): Settings {
  const mounts = volumes.map((source, at) => ({
    type: 'volume' as const,
    source,
    target: `/${at}`,
    readOnly: false,
    consistency: '',
    volume: { noCopy: false, subpath: '', labels: at === 0 ? labels : {} },
  }))
  return { task: { container: containerSpec({ image, mounts }) } }
}

export const twoCopies = { 'skep.copies': '2', 'skep.copy-every': '1m' }

/** The swarm of `MoveFixture` with the loop for standby copies. It checks that the store never promises too much. */
export class StandbyFixture implements AsyncDisposable {
  /** `n2 receive` for each question. */
  readonly asked: string[] = []
  /** The images that nodes may fetch from other nodes. Each entry is a node and an image, with a space between. */
  readonly allowedImages = new Set<string>()
  /** The results of the events `copy`. */
  readonly events: string[] = []
  /** Steps that do not come to an end. */
  readonly stalled = new Set<string>()
  /** How long steps take. */
  readonly stepsMs = new Map<string, number>()
  /** How long the standby node takes to receive a round, by the id of the record. */
  readonly transfersMs = new Map<string, number>()
  writeCount = 0
  /** Set once a node has given up a default copy by itself. */
  mayLoseCopies = false
  /** Called before a node gets a question, and again before its answer arrives. */
  onStep: () => void = () => undefined
  private readonly nodes = new Map<string, FakeStandbyNode>()
  private readonly faults: string[] = []
  private loop: StoreLoop | undefined

  private constructor(readonly swarm: MoveFixture) {
    const { clock, store } = swarm.manager
    for (const [id, disk] of swarm.nodes) {
      const peer = (other: string) => (swarm.away.has(other) ? undefined : this.nodes.get(other))
      this.nodes.set(id, new FakeStandbyNode({ disk, peer, nowMs: () => clock.nowMs() }))
    }
    store.watch((event) => {
      if (event.table !== 'volumeStandby' || event.action === 'remove') return false
      this.writeCount++
      this.events.push(...standbyEventsOf(event.old, event.object).map(({ result = '' }) => result))
      return false
    })
    swarm.manager.leaveOut('standby copies')
    this.startLoop()
  }

  static async start(): Promise<StandbyFixture> {
    return new StandbyFixture(await MoveFixture.start())
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.loop?.[Symbol.asyncDispose]()
    await this.swarm[Symbol.asyncDispose]()
    assert.deepEqual(this.faults, [])
  }

  get records(): VolumeStandby[] {
    return this.swarm.manager.store.view().list('volumeStandby')
  }

  get record(): VolumeStandby {
    assert.equal(this.records.length, 1)
    return must(this.records[0], 'there is a record')
  }

  get loopRuns(): number {
    return this.loop?.figures().runs ?? 0
  }

  /** The nodes that have a good copy. */
  get holders(): string[] {
    return [...this.nodes].flatMap(([id, { copies }]) => (copies.size > 0 ? id : []))
  }

  node(id: string): FakeStandbyNode {
    return must(this.nodes.get(id), `${id} exists`)
  }

  /** Makes the first nodes managers, and the others workers. */
  async setManagers(count: number): Promise<void> {
    for (const n of [1, 2, 3])
      await this.swarm.manager.setNode(`n${n}`, ({ managerStatus: _, ...node }) => ({
        ...node,
        ...(n <= count && { managerStatus: { raftId: n, address: '', leader: n === 1, reachability: 'reachable' } }),
      }))
  }

  /** In steps that let each round run. */
  pass(ms: number): Promise<void> {
    return this.swarm.manager.pass(ms, 500)
  }

  /** Runs `db` on n1, with its first copy on n2. */
  async deploy(settings = withLabels(twoCopies)): Promise<void> {
    await this.swarm.deploy('db', settings)
    // The other nodes were paused at first.
    this.events.splice(0, this.events.lastIndexOf('failed') + 1)
    await this.pass(35_000)
    assert.equal(this.record.last?.nodeId, 'n2')
  }

  async setState(id: string, state: NodeState): Promise<void> {
    this.node(id).restart()
    await this.swarm.setState(id, state)
  }

  /** Gives a volume of the node labels of its own, or takes them away. */
  async label(id: string, name: string, everyMs?: number): Promise<void> {
    this.node(id).labelled[everyMs === undefined ? 'delete' : 'add'](name)
    await this.swarm.manager.setNode(id, (node) => {
      const { copied: _, ...description } = must(node.description, 'it has reported')
      return { ...node, description: { ...description, ...(everyMs && { copied: { volumes: [{ name, everyMs }] } }) } }
    })
  }

  /** Has the node report that it has restored the volume just now. */
  async reportRestore(id: string, name: string): Promise<void> {
    const { manager } = this.swarm
    const restored = { volumes: [{ name, atMs: manager.clock.nowMs() }] }
    await manager.setNode(id, (node) => ({
      ...node,
      description: { ...must(node.description, 'it has reported'), restored },
    }))
  }

  /** The loop starts again, with nothing but the store. */
  replaceLeader(): void {
    void this.loop?.[Symbol.asyncDispose]()
    this.startLoop()
  }

  private startLoop(): void {
    const { manager, away } = this.swarm
    const askNode = inJson(async (nodeId, kind, question, signal) => {
      const name = kind === questions.moveImage.kind ? 'image' : (question as StandbyStep).step
      this.onStep()
      signal?.throwIfAborted()
      if (away.has(nodeId)) throw unavailable('it has no session')
      if (this.stalled.has(name)) return delay(manager.clock, 1_000).then(() => ({ isDone: false }))
      if (this.stepsMs.has(name)) await delay(manager.clock, this.stepsMs.get(name) ?? 0)
      const transferMs = name === 'receive' && this.transfersMs.get((question as StandbyStep).standbyId)
      if (transferMs) await delay(manager.clock, transferMs)
      this.asked.push(`${nodeId} ${name}`)
      if (JSON.stringify(question).includes('missing:1')) throw notFound('No such image: missing:1')
      this.checkRecords()
      const report = name === 'image' ? {} : this.node(nodeId).answer(question as StandbyStep)
      this.checkRecords()
      this.onStep()
      return report
    })
    const allowImage = (nodeId: string, image: string): Disposable => {
      this.allowedImages.add(`${nodeId} ${image}`)
      return { [Symbol.dispose]: () => undefined }
    }
    this.loop = standbyLoop({ ...manager.deps, askNode, allowImage })
    this.loop.start()
  }

  private checkRecords(): void {
    for (const { id, last } of this.mayLoseCopies ? [] : this.records)
      if (last && !((this.node(last.nodeId).copies.get(id)?.momentMs ?? -Infinity) >= last.momentMs))
        this.faults.push(`the store names a copy that ${last.nodeId} does not have`)
  }
}
