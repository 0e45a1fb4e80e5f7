import { strict as assert } from 'node:assert'
import { messageOf, unavailable } from '#base/errors.js'
import type { Context } from '#cli/context.js'
import type { Host, Swarms } from '#cli/migrate/hosts.js'
import { moveAll } from '#cli/migrate/move-all.js'
import { returnAll } from '#cli/migrate/return-all.js'
import { isGlobal, type Service } from '#cli/migrate/services.js'
import type { Side } from '#model/hosts/migration.js'
import { parseJournalStates, type MigrationPhase } from '#model/hosts/migration-entry.js'
import { stackLabel } from '#model/stacks/stack.js'
import { ManualClock } from '../clocks/manual-clock.js'
import { describeNode, fakeEngineApi, type Connection } from './fake-engine-api.js'
import { FakeNodeSteps } from './fake-node-steps.js'
import { FakeSwarm, hostNames, type FakeTask } from './fake-swarm.js'
import { Ledger } from './ledger.js'

export type Verb = 'stack' | 'back'

/** What happens at one change of a command: it is killed after it, the change is refused, or only its answer is lost. */
export type Mishap = 'kill' | 'refusal' | 'lost answer'

export interface CommandOptions {
  /** `at` is the index of a change. */
  mishap?: { kind: Mishap; at: number }
  data?: Side
}

export interface CommandResult {
  /** Undefined if it was killed. */
  code: number | undefined
  output: string
  /** The changes that it has asked for, in their order. */
  changes: string[]
}

const timeoutMs = 15_000
const startSeconds = 4
const secondsMax = 600

function shopService(name: string, Mode: NonNullable<Service['Spec']['Mode']>, volume?: string): Service['Spec'] {
  const Mounts = volume === undefined ? [] : [{ Type: 'volume' as const, Source: volume, Target: '/data' }]
  return {
    Name: `shop_${name}`,
    Labels: { [stackLabel]: 'shop' },
    Mode,
    TaskTemplate: { ContainerSpec: { Image: 'app:1', Mounts }, Placement: {} },
  }
}

/** Only its volume says on which host the database belongs. The queue has a slot on each. */
const shop = [
  {
    ...shopService('db', { Replicated: { Replicas: 1 } }, 'data'),
    EndpointSpec: { Ports: [{ Protocol: 'tcp', TargetPort: 80, PublishedPort: 80, PublishMode: 'host' }] },
  } satisfies Service['Spec'],
  shopService('queue', { Replicated: { Replicas: 2 } }, 'queue-{{.Task.Slot}}'),
  shopService('agent', { Global: {} }, 'state'),
  shopService('schema', { ReplicatedJob: {} }),
]
const firstTasks = [
  { Service: 'shop_db', Slot: 1, NodeID: 'docker-h2', IsComplete: false },
  { Service: 'shop_queue', Slot: 1, NodeID: 'docker-h2', IsComplete: false },
  { Service: 'shop_queue', Slot: 2, NodeID: 'docker-h1', IsComplete: false },
]

const dataOf = ({ service, node }: FakeTask, volume: string): string =>
  isGlobal(service) ? `${volume} of ${node?.host}` : volume

/** Runs the real `migrate stack` and `migrate back` with the stack `shop`, whose tasks write all the time, in fake swarms. */
export class FakeSwarms {
  readonly ledger = new Ledger()
  readonly docker = new FakeSwarm('docker', this.ledger)
  readonly skep = new FakeSwarm('skep', this.ledger)
  silentSide: Side | undefined

  constructor() {
    this.docker.apply({ Services: structuredClone(shop), FirstTasks: firstTasks })
    this.pass(startSeconds)
  }

  /** An independent copy, which costs less than reaching this state again. */
  clone(): FakeSwarms {
    const copy = structuredClone(this)
    for (const part of ['ledger', 'docker', 'skep'] as const)
      Object.setPrototypeOf(copy[part], Object.getPrototypeOf(this[part]) as object)
    return Object.setPrototypeOf(copy, FakeSwarms.prototype) as FakeSwarms
  }

  get phase(): MigrationPhase {
    const [state] = parseJournalStates(Buffer.from(this.skep.configs[0]?.Spec?.Data ?? '', 'base64'))
    return state?.Phase ?? 'in-docker'
  }

  pass(seconds: number): void {
    for (let second = 0; second < seconds; second++) {
      this.ledger.nowMs += 1_000
      for (const swarm of [this.docker, this.skep]) swarm.tick()
      this.write()
    }
  }

  reboot(): void {
    for (const swarm of [this.docker, this.skep]) swarm.reboot()
    this.pass(startSeconds)
  }

  async migrate(verb: Verb, { mishap: planned, data }: CommandOptions = {}): Promise<CommandResult> {
    const result: CommandResult = { code: undefined, output: '', changes: [] }
    let hasEnded = false
    const connection: Connection = (change, answer) => {
      // A killed command never hears of an answer, so none of its handlers for errors run.
      if (hasEnded) return new Promise(() => undefined)
      return new Promise((resolve) => {
        if (change === undefined) return resolve(answer())
        const mishap = planned?.at === result.changes.length ? planned.kind : undefined
        try {
          const value = mishap === 'refusal' ? undefined : answer()
          if (mishap === undefined) resolve(value as ReturnType<typeof answer>)
          else if (mishap === 'kill') hasEnded = true
          else throw unavailable('the connection broke')
        } finally {
          result.changes.push(change)
          this.write()
        }
      })
    }
    const clock = new ManualClock()
    const stream = { write: (text: string) => (result.output += text) }
    const context = { clock, signal: new AbortController().signal, stdout: stream, stderr: stream }
    const swarms = this.connect(context as unknown as Context, connection)
    const options = { timeoutMs, data, discardsChanges: false, skipsAnonymousVolumes: false, withRegistryAuth: false }
    const command =
      verb === 'stack' ? moveAll(swarms, ['shop'], options) : returnAll(swarms, ['shop'], options, timeoutMs)
    void command
      .catch((thrown: unknown) => (stream.write(messageOf(thrown)), 1))
      .then((code) => ([result.code, hasEnded] = [code, true]))
    for (let second = 0; second < secondsMax; second++) {
      await clock.advance(0)
      this.pass(1)
      if (hasEnded) return result
      clock.jump(1_000)
    }
    return assert.fail(`the command does not end:\n${result.output}`)
  }

  /** The stack runs there and only there, with all rows, and nothing has ever harmed them. */
  assertServedBy(side: Side): void {
    assert.equal(this.phase, `in-${side}`)
    const listWriters = (swarm: FakeSwarm): string[] =>
      swarm.listRunning().flatMap((task) => task.volumes.map((volume) => dataOf(task, volume)))
    assert.deepEqual(listWriters(this[side]).sort(), ['data', 'queue-1', 'queue-2', 'state of h1', 'state of h2'])
    // Neither a reboot nor time may bring the other side's tasks back.
    this.reboot()
    assert.deepEqual(listWriters(this[side === 'skep' ? 'docker' : 'skep']), [])
    assert.deepEqual([...this.ledger.harms], [])
    assert.equal(this.ledger.jobRuns, 1, 'the job has run again')
    for (const { Spec } of this.docker.nodes) assert.deepEqual([Spec.Availability, Spec.Labels], ['active', {}])
    if (side === 'skep') return
    assert.deepEqual(
      this.docker.services.map(({ Spec }) => Spec),
      shop,
    )
    assert.deepEqual(this.skep.services, [])
    // Under its own name, an outdated volume would serve the next deployment to skep.
    const names = this.skep.nodes.flatMap(({ volumes }) => [...volumes.keys()])
    assert.deepEqual(
      names.filter((name) => !name.includes('.old-')),
      [],
    )
  }

  /** Each running task adds a row to its volume. */
  private write(): void {
    const written = new Set<string>()
    for (const swarm of [this.docker, this.skep])
      for (const task of swarm.listRunning())
        for (const name of task.volumes) {
          const data = dataOf(task, name)
          if (written.has(data)) this.ledger.harms.add(`${data} has had two writers`)
          written.add(data)
          this.ledger.write(data, task.node?.volumes.get(name) ?? assert.fail(`${name} is gone`), swarm.side)
        }
  }

  /** What `Sessions.connect` returns. */
  private connect(context: Context, connection: Connection): Swarms {
    const hosts = hostNames.map((name): Host => {
      const [node, dockerNode] = [this.skep.nodeOn(name), this.docker.nodeOn(name)]
      const steps = new FakeNodeSteps(this, name, connection)
      return {
        id: node.ID,
        name,
        socket: '/var/run/docker.sock',
        node: describeNode(node),
        dockerNode: describeNode(dockerNode),
        dockerInfo: {},
        skep: fakeEngineApi(this.skep, node, connection),
        docker: fakeEngineApi(this.docker, dockerNode, connection),
        run: ((step) => steps.run(step)) as Host['run'],
      }
    })
    const { skep, docker } = hosts[0] as Host
    return { context, isLocal: false, skep, docker, members: hosts, hosts, faults: [] }
  }
}
