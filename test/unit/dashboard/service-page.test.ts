import { strict as assert } from 'node:assert'
import { chooseTimeRange, listPoints } from '#dashboard/page/components/chart-points.js'
import { serviceHealth } from '#model/monitoring/health.js'
import { listTaskRows, listTroubles } from '#dashboard/page/services/task-rows.js'
import { countProgress, isUpdateOpen } from '#dashboard/page/services/update-progress.js'
import { compareSpecs } from '#dashboard/server/spec-changes.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { TaskSummary } from '#model/engine-api/swarm-changes.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import type { UsageHistoryJson } from '#model/monitoring/usage.js'

type State = NonNullable<TaskSummary['DesiredState']>

const service: SwarmService = { Spec: { Mode: { Replicated: { Replicas: 3 } } } }
const job: SwarmService = { Spec: { Mode: { ReplicatedJob: { TotalCompletions: 1 } } } }

/** Its id is `SLOT@SECONDS`. */
function task(slot: number, seconds: number, state: State, error = '', over: Partial<TaskSummary> = {}): TaskSummary {
  const time = new Date(seconds * 1000).toISOString()
  return {
    ID: `${slot}@${seconds}`,
    Slot: slot,
    CreatedAt: time,
    Image: 'x',
    UpToDate: true,
    DesiredState: state === 'failed' ? 'shutdown' : 'running',
    Status: { State: state, Timestamp: time, Err: error },
    ...over,
  }
}

describe("a service's tasks in the dashboard", () => {
  const tasks = [
    task(1, 1, 'running'),
    ...[task(2, 1, 'failed', 'exit 3'), task(2, 2, 'ready')],
    ...[task(3, 3, 'failed', 'exit 3'), task(3, 4, 'running')],
    task(4, 5, 'pending', 'no suitable node'),
  ]
  const describeTroubles = (nowMs: number): string[] =>
    listTroubles({ service, tasks }, nowMs).map(
      ({ kind, reason, task, slots }) => `${task.ID} ${kind}: ${reason} ×${slots}`,
    )

  it('lists the worst first, and gives a restarting task the reason of the one before', () => {
    const { current, earlier } = listTaskRows({ service, tasks }, new Map())
    const rows = current.map(({ task, reason }) => `${task.ID} ${reason}`.trim())
    assert.deepEqual(rows, ['4@5 no suitable node', '2@2 restarts after “exit 3”', '1@1', '3@4'])
    assert.deepEqual(
      earlier.map(({ task }) => task.ID),
      ['3@3', '2@1'],
    )
  })

  it('tells tasks without traffic from the replicas of a primary', () => {
    const healthOf = (...states: ('on' | 'off' | 'primary' | 'replica')[]): string => {
      const all = states.map((State, at) => task(at + 1, 1, 'running', '', { Skep: { Traffic: { State } } }))
      const { tone, label, running } = serviceHealth(service, all, [], new Map())
      return `${tone} ${label} ${running}`
    }
    assert.equal(healthOf('replica', 'primary', 'replica'), 'good running 3')
    assert.equal(healthOf('replica', 'replica', 'replica'), 'warning no primary 0')
    assert.equal(healthOf('on', 'off', 'on'), 'warning degraded 2')
    assert.equal(healthOf('off', 'off', 'off'), 'warning no traffic 0')
  })

  it('calls a service restarting, not starting, from its first crash on', () => {
    const labelOf = (...all: TaskSummary[]): string => serviceHealth(service, all, [], new Map()).label
    assert.equal(
      labelOf(task(1, 1, 'failed', 'exit 3'), task(1, 2, 'ready', '', { DesiredState: 'ready' })),
      'restarting',
    )
    assert.equal(labelOf(task(1, 1, 'failed', 'exit 3'), task(1, 2, 'running'), task(2, 3, 'preparing')), 'starting')
  })

  it('calls a service complete only if the latest task of no slot has failed', () => {
    const describe = (...all: TaskSummary[]): string => {
      const { tone, label } = serviceHealth(service, all, [], new Map())
      return `${tone} ${label}`
    }
    assert.equal(describe(task(1, 1, 'rejected', 'no such path'), task(2, 2, 'complete')), 'warning failed')
    assert.equal(describe(task(1, 2, 'complete'), task(1, 1, 'failed', 'exit 3')), 'idle complete')
  })

  it('says the same of a crash loop whether its task runs at the moment or not', () => {
    const loop = { Check: 'tasks', Level: 'problem', Message: '', Code: 'service-restarting' } as const
    for (const state of ['running', 'failed'] as const)
      assert.equal(serviceHealth(service, [task(1, 1, state)], [loop], new Map()).label, 'keeps failing')
  })

  it('tells each reason once, with its latest task', () => {
    assert.deepEqual(describeTroubles(10_000), ['3@3 failed: exit 3 ×2', '4@5 waiting: no suitable node ×1'])
  })

  it('forgets a failure once the next task has run for a minute', () => {
    assert.deepEqual(describeTroubles(70_000), ['4@5 waiting: no suitable node ×1', '2@1 failed: exit 3 ×1'])
  })

  it('forgets the failed try of a job that has completed on another node', () => {
    const tries = [task(0, 1, 'failed', 'exit 1', { NodeID: 'a' }), task(0, 2, 'complete', '', { NodeID: 'b' })]
    assert.deepEqual(listTroubles({ service: job, tasks: tries }, 3_000), [])
  })

  it('counts a slot with an old and a new task once', () => {
    const old = { UpToDate: false }
    const updating = [
      task(1, 2, 'running'),
      task(2, 2, 'starting'),
      task(2, 1, 'running', '', old),
      task(3, 1, 'running', '', old),
    ]
    assert.deepEqual(countProgress({ service, tasks: updating }), { updated: 1, starting: 1, old: 1 })
  })

  it('counts a slot whose new task was rejected', () => {
    const paused = [task(1, 2, 'rejected'), ...[2, 3].map((slot) => task(slot, 1, 'running', '', { UpToDate: false }))]
    assert.deepEqual(countProgress({ service, tasks: paused }), { updated: 0, starting: 1, old: 2 })
  })

  it('takes no run of a job for an update', () => {
    const UpdateStatus = { State: 'updating' }
    assert.deepEqual(
      [service, job].map((one) => isUpdateOpen({ ...one, UpdateStatus })),
      [true, false],
    )
  })
})

describe("the changes of a service's last update", () => {
  it('names fields and formats their values for people', () => {
    const after: ServiceSpec = {
      Labels: { 'my.someLabel': 'a' },
      UpdateConfig: { Delay: 90e9 },
      TaskTemplate: { Resources: { Limits: { NanoCPUs: 5e8 } }, ContainerSpec: { Args: ['-c', 'a b'] } },
    }
    assert.deepEqual(compareSpecs({ Mode: { Replicated: { Replicas: 2 } } }, after), [
      { field: 'Labels › my.someLabel', after: 'a' },
      { field: 'Update config › Delay', after: '1m30s' },
      { field: 'Resources › Limits › CPUs', after: '0.5' },
      { field: 'Args', after: "-c 'a b'" },
      { field: 'Replicas', before: '2' },
    ])
  })

  it('shows only the ids of the builds that an image is pinned to', () => {
    const FixedImage = { Builds: [{ ID: `sha256:${'a'.repeat(64)}` }], TaggedAtMs: 5 }
    assert.deepEqual(compareSpecs({}, { TaskTemplate: { ContainerSpec: { Skep: { FixedImage } } } }), [
      { field: 'Build of the image', after: 'sha256:aaaaaaaaaaaa' },
    ])
  })

  it('names configs, secrets and networks instead of showing their ids', () => {
    const createSpec = (ConfigID: string, ConfigName: string, SecretName: string, networks: string[]): ServiceSpec => ({
      TaskTemplate: {
        Networks: networks.map((Target) => ({ Target })),
        ContainerSpec: {
          Configs: [{ ConfigID, ConfigName, File: { Name: '/site.conf' } }],
          Secrets: [{ SecretID: `id-${SecretName}`, SecretName, File: { Name: 'key' } }],
        },
      },
    })
    const [before, after] = [createSpec('c1', 'site@c1', 'old', ['n1']), createSpec('c2', 'site', 'new', ['n2', 'n1'])]
    assert.deepEqual(compareSpecs(before, after, new Map([['n2', 'backEnd']])), [
      { field: 'Secret key', before: 'old', after: 'new' },
      { field: 'Config /site.conf', before: 'site', after: 'site, with other content' },
      { field: 'Network backEnd', after: 'attached' },
    ])
  })

  it('says that a secret has changed, without showing it', () => {
    const createSpec = (secret: string): ServiceSpec => ({
      Labels: { repository: `https://me:${secret}@backups.test` },
      TaskTemplate: {
        LogDriver: { Options: { 'splunk-token': secret } },
        ContainerSpec: {
          Env: [`A=${secret}`, 'B=same'],
          Mounts: [{ VolumeOptions: { DriverConfig: { Options: { o: `addr=nas,password=${secret}` } } } }],
        },
      },
    })
    const changes = compareSpecs(createSpec('hunter2'), createSpec('hunter3'))
    assert.equal(changes.length, 4)
    assert.doesNotMatch(JSON.stringify(changes), /hunter/)
  })
})

describe("the points of a service's chart", () => {
  it('span at least a minute', () => {
    assert.deepEqual([[], [500], [100, 500]].map(chooseTimeRange), [
      [null, null],
      [440, 500],
      [100, 500],
    ])
  })

  it('begin with the first known one, and keep later gaps', () => {
    const history = { Start: new Date(100_000).toISOString(), StepSeconds: 10, CPUs: [null, 1, null, 0] }
    assert.deepEqual(listPoints(history as UsageHistoryJson, 'CPUs'), { times: [110, 120, 130], values: [1, null, 0] })
  })
})
