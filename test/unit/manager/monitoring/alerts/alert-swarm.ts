import { unlessAborted } from '#base/abort.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { alertLoop } from '#manager/monitoring/alerts/alert-loop.js'
import { noLeaderLoop, type Outage } from '#manager/monitoring/alerts/no-leader-loop.js'
import type { AlertSender } from '#manager/monitoring/alerts/notification.js'
import { OpenReports } from '#manager/monitoring/alerts/open-reports.js'
import { wireChangeCodec } from '#manager/store/wire-codec.js'
import type { Problem, ProblemSubject } from '#model/monitoring/problem.js'
import { stackLabel } from '#model/stacks/stack.js'
import { MemoryDisk } from '#test/sim/memory-disk.js'
import { testNode } from '#test/support/cluster/manager-loops.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { cluster, service, serviceSpec } from '#test/support/cluster/objects.js'
import { controlFixture } from '../../control/fixture.js'

/** The loops and the control API for alerts on a manual clock. Tests write the problems, and play the receivers. */
export class AlertSwarm implements AlertSender, AsyncDisposable {
  private readonly base = createTestStore({ codec: wireChangeCodec })
  readonly store = this.base.store
  readonly raft = this.base.cluster
  readonly clock = this.base.clock
  readonly control = controlFixture(this.base, { alertSender: this }).control
  /** How receivers fail, by the name of the channel. */
  readonly faults = new Map<string, Error | 'hang'>()
  attempts = 0
  hasQuorum = true
  areProblemsCurrent = true
  private readonly disk = new MemoryDisk()
  private readonly received: string[] = []
  private loops: (AsyncDisposable & { start(): void })[] = []

  /** It has the nodes `h1` and `h2`, the service `web` of the stack `shop`, and the channel `ops`. */
  static async start(): Promise<AlertSwarm> {
    const swarm = new AlertSwarm()
    await swarm.store.update((tx) => {
      tx.create('cluster', cluster())
      for (const id of ['h1', 'h2']) tx.create('node', testNode(id))
      tx.create('service', service('web', { spec: serviceSpec('web', { labels: { [stackLabel]: 'shop' } }) }))
    })
    await swarm.restartLoops()
    await swarm.add('ops')
    return swarm
  }

  send: AlertSender['send'] = async ({ name }, { alerts }, signal) => {
    this.attempts++
    const fault = this.faults.get(name)
    if (fault === 'hang') await unlessAborted(new Promise(() => undefined), signal)
    else if (fault) throw fault
    const texts = alerts.map(({ status, id, affected }) => `${status} ${id}${affected && ` (${affected})`}`)
    this.received.push(`${name}: ${texts.join(', ') || 'heartbeat'}`)
  }

  add(name: string, { path = '/', isHeartbeat = false } = {}): Promise<void> {
    return this.control.addAlertChannel({ name, url: `https://example.test${path}`, isHeartbeat })
  }

  /** Returns the messages since the last call. */
  async pass(seconds: number): Promise<string[]> {
    await this.clock.advance(seconds * 1000)
    return this.received.splice(0).sort()
  }

  /** The id is also the subject, as in `node/h2`. */
  open(id: string, over: Partial<Problem> = {}): Promise<void> {
    const [kind, name] = id.split('/') as [ProblemSubject['kind'], string]
    const rest = { level: 'problem', message: 'down', remedy: 'start it', nodeId: '', causeId: '' } as const
    const problem = {
      id,
      code: `${kind}-down`,
      subject: { kind, id: name, name },
      sinceMs: this.clock.nowMs(),
      ...rest,
      ...over,
    }
    return this.store.update((tx) => {
      const old = tx.get('problem', id)
      if (old) tx.update('problem', { ...problem, meta: old.meta })
      else tx.create('problem', problem)
    })
  }

  change(id: string, over: Partial<Problem>): Promise<void> {
    return this.open(id, { ...this.store.view().get('problem', id), ...over })
  }

  end(id: string): Promise<void> {
    return this.change(id, { endedMs: this.clock.nowMs() })
  }

  async restartLoops(outage: Outage = {}, alertHoldMs?: number): Promise<void> {
    await this[Symbol.asyncDispose]()
    const deps = { ...this.base, rng: seededRng(1), log: nullLogger, alertSender: this, alertHoldMs }
    const confirmLead = (): Promise<void> => new Promise((resolve) => this.hasQuorum && resolve())
    const openReports = new OpenReports(this.disk, 'no-leader', nullLogger)
    this.loops = [
      alertLoop({ ...deps, confirmLead, areProblemsCurrent: () => this.areProblemsCurrent }),
      noLeaderLoop({
        ...deps,
        openReports,
        nodeId: 'h1',
        outage,
        whyStopped: () => '',
        hasLeader: () => this.hasQuorum,
      }),
    ]
    for (const loop of this.loops) loop.start()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const loop of this.loops) await loop[Symbol.asyncDispose]()
  }
}
