import { strict as assert } from 'node:assert'
import { serviceSpec as serviceSchema, type ServiceSpec, type StartCondition } from '#model/service.js'
import { emptyChangeRequest } from '#model/stacks/change-plan.js'
import { stackLabel } from '#model/stacks/stack.js'
import { TaskState } from '#model/task-state.js'
import { StandbyFixture, twoCopies } from '../../volume-copies/standby/fixture.js'
import type { MoveFixture } from './fixture.js'

describe('a failover soon after a deployment', () => {
  let standby: StandbyFixture
  let swarm: MoveFixture
  /** The services whose tasks have begun to run, in order. */
  let started: string[]

  const labels = { [stackLabel]: 'shop', 'skep.snapshot': 'off', 'skep.failover': 'manual' }
  const specOf = (name: string, Image: string, json: object = {}, container: object = {}): ServiceSpec =>
    serviceSchema.fromJson(
      {
        Name: `shop_${name}`,
        Labels: labels,
        TaskTemplate: {
          ContainerSpec: { Image, ...container },
          Placement: { Constraints: name === 'db' ? [] : ['node.id==n3'] },
          RestartPolicy: { Condition: name === 'migrate' ? 'none' : 'any' },
        },
        ...json,
      },
      '',
    )
  const awaiting = (spec: ServiceSpec, name: string, condition: StartCondition): ServiceSpec => ({
    ...spec,
    before: {
      preStart: spec.before?.preStart ?? [],
      dependsOn: [{ service: `shop_${name}`, condition, restart: false, optional: false }],
    },
  })
  const volumeLabels = { ...twoCopies, 'skep.copy-every': '1h' }
  const rows = {
    Mounts: [{ Type: 'volume', Source: 'rows', Target: '/rows', VolumeOptions: { Labels: volumeLabels } }],
  }

  async function deploy(services: ServiceSpec[]): Promise<void> {
    const all = [specOf('db', 'db:1', {}, rows), specOf('cache', 'cache:1'), ...services]
    assert.deepEqual((await swarm.control.apply({ ...emptyChangeRequest(), stack: 'shop', services: all })).errors, [])
    await standby.pass(40_000)
    assert.equal(swarm.manager.store.view().get('stack', 'shop')?.revisions.at(-1)?.outcome, 'completed')
  }

  async function failOver(): Promise<string[]> {
    await standby.setState(standby.record.primaryId, 'down')
    await standby.pass(2_000)
    standby.stalled.clear()
    started.length = 0
    await swarm.control.promoteVolume({ volume: 'rows' })
    await standby.pass(40_000)
    return started
  }

  beforeEach(async () => {
    standby = await StandbyFixture.start()
    swarm = standby.swarm
    swarm.answerStandby = (nodeId, step) => standby.node(nodeId).answer(step)
    const { agent, store } = swarm.manager
    agent.behave = ({ serviceAnnotations }) =>
      /migrate|pre-start|mail/.test(serviceAnnotations.name) ? 'complete' : 'run'
    started = []
    store.watch((event) => {
      if (event.table !== 'task' || event.action !== 'update') return false
      const [ran, runs] = [event.old, event.object].map(({ status }) => status.state === TaskState.running)
      if (runs && !ran) started.push(event.object.serviceAnnotations.name.replace('shop_', ''))
      return false
    })
    await swarm.setAvailability('n3', 'pause')
    await swarm.control.apply({ ...emptyChangeRequest(), stack: 'shop', services: [specOf('db', 'db:1', {}, rows)] })
    await standby.pass(5_000)
    await swarm.setAvailability('n3', 'active')
  })
  afterEach(() => standby[Symbol.asyncDispose]())

  const job = { Mode: { ReplicatedJob: {} } }
  const withMigration = (image: string, mode = {}): ServiceSpec[] => [
    awaiting(specOf('migrate', image, mode), 'db', 'service_started'),
    awaiting(specOf('web', image), 'migrate', 'service_completed_successfully'),
  ]
  const hook = { Skep: { PreStart: [{ Command: ['up'] }] } }
  const kinds: Record<string, [(image: string) => ServiceSpec[], string[]]> = {
    'a service': [withMigration, ['db', 'migrate', 'web']],
    'a job': [(image) => withMigration(image, job), ['db', 'migrate', 'web']],
    'a pre_start': [
      (image) => [awaiting(specOf('web', image, hook), 'db', 'service_started')],
      ['db', 'web_pre-start', 'web'],
    ],
    'its own start, but no job that nobody awaits': [
      (image) => [awaiting(specOf('web', image), 'db', 'service_started'), specOf('mail', image, job)],
      ['db', 'web'],
    ],
  }
  for (const [kind, [services, order]] of Object.entries(kinds))
    it(`repeats the migration that the copy lacks: ${kind}`, async () => {
      await deploy(services('app:1'))
      standby.stalled.add('capture')
      await deploy(services('app:2'))
      assert.deepEqual(await failOver(), order)
    }).timeout(60_000)

  it('repeats nothing once the copy is made, which follows the deployment at once', async () => {
    await deploy(withMigration('app:1'))
    await deploy(withMigration('app:2'))
    assert.deepEqual(await failOver(), ['db'])
  }).timeout(60_000)
})
