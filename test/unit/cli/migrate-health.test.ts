import { strict as assert } from 'node:assert'
import { checkPorts, waitUntilHealthy, type Health } from '#cli/migrate/health.js'
import type { Swarms } from '#cli/migrate/hosts.js'
import { findUnhealthy } from '#cli/migrate/service-checks.js'
import type { Place, Service } from '#cli/migrate/services.js'
import type { SwarmTask } from '#model/engine-api/extensions.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { steadyAfterMs } from '#model/services/lasting.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

const db = (spec: ServiceSpec = {}): Service => ({
  ID: 'db',
  Spec: { Mode: { Replicated: { Replicas: 1 } }, ...spec, Name: 'db' },
})
const task = (State: string, DesiredState = 'running', Slot = 1): SwarmTask =>
  ({ ID: `t${Slot}`, ServiceID: 'db', Slot, NodeID: `n${Slot}`, Status: { State }, DesiredState }) as SwarmTask
const placed = (State: Place['State']): Place[] => [{ Service: 'db', Slot: 1, Host: 'n1', State }]

describe('the health of migrated services', () => {
  let clock: ManualClock
  let printed: string

  async function runWith<T>(skep: object, work: (swarms: Swarms) => Promise<T>): Promise<T> {
    clock = new ManualClock(0)
    printed = ''
    const context = { clock, stderr: { write: (text: string) => (printed += text) } }
    const [result] = await Promise.all([
      work({ context, skep, hosts: [] } as unknown as Swarms),
      clock.advance(120_000),
    ])
    return result
  }

  const wait = (
    service: Service,
    places: Place[],
    tasksAt: (ms: number) => SwarmTask[],
    verdictAt = (_ms: number): string => 'completed',
  ): Promise<Health & { endMs: number }> => {
    const list = (): object[] => [{ ...service, Skep: { Rollouts: [{ Outcome: verdictAt(clock.monotonicMs()) }] } }]
    return runWith({ services: { list }, tasks: { list: () => tasksAt(clock.monotonicMs()) } }, async (swarms) => ({
      ...(await waitUntilHealthy(swarms, 'skep', [service], places, 20_000)),
      endMs: clock.monotonicMs(),
    }))
  }

  it("waits for the leader's verdict, also beyond the timeout, but not for the end of a job", async () => {
    const running = (): SwarmTask[] => [task('running')]
    const verdictAt = (ms: number): string => (ms < 70_000 ? 'running' : 'completed')
    const { trouble, endMs } = await wait(
      db({ UpdateConfig: { Monitor: 70e9 } }),
      placed('running'),
      running,
      verdictAt,
    )
    assert.deepEqual([trouble, endMs >= 70_000], [undefined, true])
    const job = await wait(db({ Mode: { ReplicatedJob: {} } }), placed('running'), running, () => 'running')
    assert.equal(job.trouble, undefined)
  })

  it('accepts a service whose verdict is that it failed only once a task is steady', async () => {
    const waitAfterFailure = (tasksAt: (ms: number) => SwarmTask[]) =>
      wait(db(), placed('running'), tasksAt, () => 'failed')
    await assert.rejects(
      waitAfterFailure((ms) => [{ ...task('running'), ID: `t${Math.floor(ms / 8_000)}` }]),
      /db has 0 of 1 healthy tasks/,
    )
    const { trouble, endMs } = await waitAfterFailure(() => [task('running')])
    assert.deepEqual([trouble, endMs >= steadyAfterMs], [undefined, true])
  })

  it('waits for a service that was starting in the other swarm, and says so', async () => {
    const { trouble } = await wait(db(), placed('down'), (ms) => [task(ms < 10_000 ? 'starting' : 'running')])
    assert.equal(trouble, undefined)
    assert.equal(printed, '  still waiting: db has 0 of 1 healthy tasks: the newest is starting\n')
  })

  it('tells a service that stays broken from one that the move has broken', async () => {
    const failed = (): SwarmTask[] => [task('failed', 'shutdown')]
    assert.match((await wait(db(), placed('down'), failed)).trouble ?? '', /db has 0 of 1 healthy tasks/)
    await assert.rejects(wait(db(), placed('running'), failed), /db has 0 of 1 healthy tasks/)
  })

  it('waits for the tasks of a global service to appear', async () => {
    const { trouble } = await wait(db({ Mode: { Global: {} } }), [], (ms) => (ms < 1_000 ? [] : [task('starting')]))
    assert.match(trouble ?? '', /db has 0 of 1 healthy tasks/)
  })

  it('names a missing replica, a global task between two starts, and a failed job', () => {
    const tasks = [task('running'), task('ready', 'ready', 2)]
    for (const Mode of [{ Replicated: { Replicas: 2 } }, { Global: {} }])
      assert.match(findUnhealthy(db({ Mode }), tasks).join(), /^in Docker, db has 1 of 2 healthy tasks/)
    assert.match(
      findUnhealthy(db({ Mode: { ReplicatedJob: {} } }), [task('failed', 'shutdown')]).join(),
      /not completed/,
    )
  })

  it('expects no task of what has done its work, has a schedule, or has left a node', () => {
    const specs: ServiceSpec[] = [
      { Mode: { ReplicatedJob: {} } },
      { TaskTemplate: { RestartPolicy: { Condition: 'none' } } },
      { Labels: { 'swarm.cronjob.enable': 'true' } },
      { Mode: { Global: {} } },
    ]
    for (const spec of specs) assert.deepEqual(findUnhealthy(db(spec), [task('complete', 'shutdown')]), [])
  })

  it('fails only for a taken port that one of the services publishes', async () => {
    const check = (Key: string): Promise<void> => {
      const Hosts = [{ Hostname: 'h1', Findings: [{ Code: 'port-taken', Key, Message: 'it is taken' }] }]
      const services = [db({ EndpointSpec: { Ports: [{ PublishedPort: 80 }] } })]
      return runWith({ system: { doctor: () => ({ Hosts }) } }, (swarms) => checkPorts(swarms, services))
    }
    await check('80/udp')
    await assert.rejects(check('80/tcp'), /h1: it is taken/)
  })
})
