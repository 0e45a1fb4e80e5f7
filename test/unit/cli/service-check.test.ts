import { strict as assert } from 'node:assert'
import { PassThrough } from 'node:stream'
import type { Context } from '#cli/context.js'
import { errorText } from '#cli/errors.js'
import { Faults } from '#cli/hosts/faults.js'
import { ServiceCheck } from '#cli/hosts/service-check.js'
import type { SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import { ManualClock, settle } from '../../support/clocks/manual-clock.js'

describe('the check of services before a round through the hosts', () => {
  let service: SwarmService
  let tasks: SwarmTask[]
  let check: ServiceCheck
  const clock = new ManualClock()
  const api = {
    services: {
      list: async () => [service],
      inspect: async (ref: string) => (ref === 'web' ? service : assert.fail(`${ref} not found`)),
    },
    tasks: { list: async () => tasks },
    nodes: { list: async () => [{ ID: 'a', Spec: { Availability: 'active' }, Status: { State: 'ready' } }] },
  }
  const context = { api, clock, stdout: new PassThrough() } as unknown as Context

  function setService(RunningTasks: number, DesiredTasks: number, more: SwarmService = {}): void {
    const ServiceStatus = { RunningTasks, DesiredTasks, ...more.ServiceStatus }
    service = { ...more, ID: 's', Spec: { Name: 'web', ...more.Spec }, ServiceStatus }
  }

  /** Returns the refusal, or nothing. */
  async function begin(...allowed: string[]): Promise<string> {
    const faults = new Faults()
    check = new ServiceCheck()
    const ended = check
      .begin(context, allowed, 5_000, faults)
      .then(() => faults.throwIfAny())
      .then(() => '', errorText)
    for (let second = 0; second < 10; second++) {
      await settle()
      await clock.advance(1_000)
    }
    return ended
  }

  it('refuses a service that lacks a task, but waits for one that is starting', async () => {
    setService(2, 3)
    assert.match(await begin(), /service web: it runs 2 of 3 tasks.*--allow-degraded web/)
    clock.setTimer(3_000, () => setService(3, 3))
    assert.equal(await begin(), '')
  })

  it('accepts a service that the user names, until it loses another task', async () => {
    setService(2, 3)
    assert.match(await begin('wbe'), /--allow-degraded wbe: wbe not found\n {2}service web/)
    assert.equal(await begin('web'), '')
    setService(1, 3)
    assert.deepEqual(await check.listObstacles(context.api), ['service web runs 1 of 3 tasks'])
    setService(1, 1)
    assert.deepEqual(await check.listObstacles(context.api), [])
  })

  it('accepts jobs, scheduled runs, and a task that has done its work', async () => {
    const Spec = { TaskTemplate: { RestartPolicy: { Condition: 'on-failure' } } } as const
    const ServiceStatus = { CompletedTasks: 1 }
    const Skep = { Schedule: { Schedule: '@daily', Runs: [] } }
    for (const more of [{ Spec: { Mode: { ReplicatedJob: {} } } }, { Skep }, { Spec, ServiceStatus }]) {
      setService(0, 1, more)
      assert.equal(await begin(), '')
    }
    for (const more of [{ Spec }, { ServiceStatus }]) {
      setService(0, 1, more)
      assert.match(await begin(), /runs 0 of 1/)
    }
  })

  it('accepts a sleeping service, unless it sleeps because it cannot wake', async () => {
    setService(0, 0, { Skep: { Decisions: [{ Kind: 'sleep', Time: '', Reason: '' }] } })
    assert.equal(await begin(), '')
    setService(0, 0, { Skep: { Decisions: [{ Kind: 'wake-failed', Time: '', Reason: '' }] } })
    assert.match(await begin(), /has failed to wake/)
  })

  it('refuses a global service that has used up its restarts on a node', async () => {
    setService(2, 2, { Spec: { Mode: { Global: {} }, TaskTemplate: { RestartPolicy: { MaxAttempts: 3 } } } })
    tasks = [{ NodeID: 'a', CreatedAt: '2026-01-01', DesiredState: 'shutdown', Status: { State: 'failed' } }]
    assert.match(await begin(), /runs 2 of 3/)
    tasks.unshift({ NodeID: 'a', CreatedAt: '2026-01-02', DesiredState: 'running', Status: { State: 'running' } })
    assert.equal(await begin(), '')
  })
})
