import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { servicesOf } from '#manager/dispatcher/network-rows.js'
import { detachedKeptMs, oneOffExpiryMs, type OneOff } from '#model/jobs/one-off.js'
import type { Task } from '#model/task.js'
import { TaskState, taskStateName } from '#model/task-state.js'
import { writtenStorageOf } from '#model/services/task-storage.js'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'
import { networkSpec } from '#test/support/cluster/objects.js'
import { runLine } from '../../cli/support/run-line.js'
import { refused } from '../control/fixture.js'

describe('a one-off command', () => {
  let daemon: ManagerDaemon
  beforeEach(async () => (daemon = await startManagerDaemon(3)))
  afterEach(() => daemon[Symbol.asyncDispose]())

  const view = () => daemon.manager.store.view()
  async function skep(line: string): Promise<void> {
    const { code, stderr } = await runLine(line, { host: daemon.host })
    assert.equal(code, 0, stderr)
    await daemon.manager.quiet()
  }
  const createDb = (flags = '', source = 'data'): Promise<void> =>
    skep(`service create -d --no-resolve-image --name db --mount src=${source},dst=/data ${flags} db:1 serve`)
  const tasksOfDb = (): Task[] => view().tasksByService(must(view().byName('service', 'db'), 'db exists').id)
  const runningDb = (): Task[] => tasksOfDb().filter(({ status }) => status.state === TaskState.running)
  const taskOf = ({ taskId }: OneOff): Task => must(view().get('task', taskId), 'the task exists')
  const stateOf = (oneOff: OneOff): string => taskStateName(taskOf(oneOff).status.state)
  const mountsOf = (oneOff: OneOff): string[] =>
    (taskOf(oneOff).spec.container?.mounts ?? []).map(({ type, readOnly }) => `${type} ${readOnly ? 'ro' : 'rw'}`)

  async function prepare(sharesVolumes = false): Promise<OneOff> {
    const request = { ref: 'db', command: ['migrate'], tty: false, openStdin: false, sharesVolumes }
    const oneOff = await daemon.control.createOneOff(request)
    await daemon.manager.quiet()
    return oneOff
  }
  async function start(sharesVolumes = false): Promise<OneOff> {
    const oneOff = await prepare(sharesVolumes)
    await daemon.control.renewOneOff(oneOff.serviceId, { start: true })
    await daemon.manager.quiet()
    return oneOff
  }
  async function changeLeader(): Promise<void> {
    await daemon.manager.stop()
    daemon.manager.start()
    await daemon.manager.quiet()
  }
  const assertNothingIsLeft = (): void => {
    assert.deepEqual(
      view()
        .list('service')
        .filter(({ spec }) => spec.name !== 'db'),
      [],
    )
    assert.deepEqual(
      view()
        .list('task')
        .filter(({ annotations }) => annotations.name !== ''),
      [],
    )
    assert.deepEqual(
      view()
        .list('volumeLocation')
        .filter(({ serviceName }) => serviceName !== 'db'),
      [],
    )
  }

  it('has the settings of its service, and neither its ports nor its names', async () => {
    await daemon.control.createNetwork(networkSpec('back'))
    await daemon.control.createSecret({ name: 'key', labels: {}, data: Buffer.from('x') })
    await createDb(
      '--network name=back,alias=main -p mode=host,target=80 --hostname db -e A=1 --secret key --http db.test=80',
    )
    const oneOff = await start()
    const { spec, networks, endpoint, serviceAnnotations } = taskOf(oneOff)
    const { image, args, env, secrets, hostname } = must(spec.container, 'it has a container')
    assert.deepEqual([image, args, env, secrets[0]?.name, hostname], ['db:1', ['migrate'], ['A=1'], 'key', ''])
    assert.deepEqual(
      networks.map(({ network, aliases }) => [network.spec.name, aliases]),
      [['back', []]],
    )
    assert.deepEqual([endpoint?.ports, serviceAnnotations.labels['skep.http']], [[], undefined])
    const job = must(view().get('service', oneOff.serviceId), 'the job exists')
    assert.deepEqual([job.endpoint?.virtualIps ?? [], servicesOf(job)], [[], []])
  })

  describe('of a service with two versions', () => {
    const imageAndWarnings = async (): Promise<unknown[]> => {
      const oneOff = await prepare()
      return [taskOf(oneOff).spec.container?.image, ...oneOff.warnings]
    }
    const update = async (flags: string): Promise<void> => {
      await skep(`service update -d --no-resolve-image ${flags} db`)
      await daemon.manager.pass(10_000, 1_000)
    }
    beforeEach(async () => {
      daemon.manager.agent.behave = ({ spec }) => (spec.container?.image === 'db:bad' ? 'fail' : 'run')
      await skep('service create -d --no-resolve-image --name db --replicas 2 db:1')
    })

    it('runs the newest although its tasks fail, as they may for want of a migration', async () => {
      await update('--image db:bad')
      assert.deepEqual(await imageAndWarnings(), [
        'db:bad',
        'the command runs the newest version of db (image db:bad), whose update is paused. The service still uses an earlier one (image db:1). To run that one, roll the service back first',
      ])
    })

    it('runs that of a canary, and says nothing once it is the only one', async () => {
      await update('--image db:2 --update-canary 1')
      assert.match((await imageAndWarnings()).join(' '), /^db:2 .*image db:2\), which is a canary\. .*image db:1/)
      await skep('service promote -d db')
      await daemon.manager.pass(10_000, 1_000)
      assert.deepEqual(await imageAndWarnings(), ['db:2'])
    })

    it('says that it runs the earlier one after a rollback', async () => {
      await update('--image db:bad --update-failure-action rollback')
      assert.deepEqual(await imageAndWarnings(), [
        'db:1',
        'the last update of db was rolled back, so the command runs the version before it (image db:1). For the newer one, use compose run in its project',
      ])
    })
  })

  it('starts only when its client says so, also under the next leader', async () => {
    await createDb('--replicas 0')
    const oneOff = await prepare()
    await changeLeader()
    await daemon.manager.pass(10_000, 5_000)
    assert.equal(stateOf(oneOff), 'ready')
    await daemon.control.renewOneOff(oneOff.serviceId, { start: true })
    await daemon.manager.quiet()
    assert.equal(stateOf(oneOff), 'running')
  })

  it('stays while it is renewed, and is removed when its client is gone', async () => {
    await createDb('--replicas 0')
    const oneOff = await start()
    for (const disturb of [changeLeader, () => daemon.control.renewOneOff(oneOff.serviceId, { start: false })]) {
      await daemon.manager.pass(oneOffExpiryMs - 5_000, 5_000)
      await disturb()
      await daemon.manager.quiet()
    }
    await daemon.manager.pass(oneOffExpiryMs - 5_000, 5_000)
    assert.equal(stateOf(oneOff), 'running')
    await daemon.manager.pass(5_000, 5_000)
    assertNothingIsLeft()
    await refused('notFound', 'has expired', daemon.control.renewOneOff(oneOff.serviceId, { start: false }))
  })

  it('is removed with its service', async () => {
    await createDb()
    await start()
    await skep('service rm db')
    assertNothingIsLeft()
  })

  it('is stopped with its drained node, and does not run again', async () => {
    await skep('service create -d --no-resolve-image --name db --replicas 0 db:1')
    const oneOff = await start()
    await daemon.manager.setNode(taskOf(oneOff).nodeId, (node) => ({
      ...node,
      spec: { ...node.spec, availability: 'drain' },
    }))
    await daemon.manager.pass(10_000, 5_000)
    assert.deepEqual([stateOf(oneOff), view().count('task')], ['shutdown', 1])
  })

  it('opens no volume or path that a running task writes', async () => {
    await createDb('--mount type=bind,src=/srv,dst=/srv --mount src=seed,dst=/seed,ro')
    const oneOff = await start()
    assert.deepEqual(mountsOf(oneOff).sort(), ['bind ro', 'tmpfs ro', 'volume ro'])
    assert.match(
      oneOff.warnings.join('\n'),
      /\/data is empty and read-only, because task db\.1\.\w+ writes the volume data.*--share-volumes/,
    )
  })

  for (const mode of ['--replicas 1', '--replicas 2'])
    it(`shares a volume on the node of its writer if it is asked to (${mode})`, async () => {
      await createDb(mode)
      const oneOff = await start(true)
      assert.deepEqual([mountsOf(oneOff), oneOff.warnings], [['volume rw'], []])
      assert.ok(runningDb().some(({ nodeId }) => nodeId === taskOf(oneOff).nodeId))
    })

  describe('that shares the volumes of a database server', () => {
    const create = (flags = ''): Promise<void> =>
      skep(
        `service create -d --no-resolve-image --name db --mount src=data,dst=/var/lib/postgresql/data --mount src=dumps,dst=/dumps ${flags} postgres:17`,
      )
    const listWritable = (oneOff: OneOff): string[] =>
      (taskOf(oneOff).spec.container?.mounts ?? []).flatMap(({ source, readOnly }) => (readOnly ? [] : source)).sort()

    it('can only read its files while it runs, on its node', async () => {
      await create()
      const oneOff = await start(true)
      assert.deepEqual([mountsOf(oneOff).sort(), listWritable(oneOff)], [['volume ro', 'volume rw'], ['dumps']])
      assert.equal(taskOf(oneOff).nodeId, runningDb()[0]?.nodeId)
      assert.match(oneOff.warnings.join(), /postgresql\/data is read-only, because a running database/)
    })

    it('can only read them from another service too', async () => {
      await create()
      await skep('service create -d --no-resolve-image --name tool --replicas 0 --mount src=data,dst=/old tool:1')
      const request = { ref: 'tool', command: ['upgrade'], tty: false, openStdin: false, sharesVolumes: true }
      const oneOff = await daemon.control.createOneOff(request)
      await daemon.manager.quiet()
      assert.deepEqual([mountsOf(oneOff), taskOf(oneOff).nodeId], [['volume ro'], runningDb()[0]?.nodeId])
    })

    for (const flags of ['--replicas 0', '--label skep.shares-volumes=true'])
      it(`writes them with ${flags}`, async () => {
        await create(flags)
        const oneOff = await start(true)
        assert.deepEqual([listWritable(oneOff), oneOff.warnings], [['data', 'dumps'], []])
      })
  })

  it('gets the volume of a stopped service, which waits until the command has ended', async () => {
    await createDb('', '{{.Service.Name}}-{{.Service.ID}}-{{.Task.Slot}}')
    const [first] = runningDb() as [Task]
    await skep('service scale -d db=0')
    // The scheduler would rather choose another node.
    await skep(`service create -d --no-resolve-image --name busy --constraint node.id==${first.nodeId} x:1`)
    const oneOff = await start()
    assert.deepEqual([taskOf(oneOff).nodeId, writtenStorageOf(taskOf(oneOff))], [first.nodeId, writtenStorageOf(first)])
    assert.deepEqual(mountsOf(await prepare()), ['tmpfs ro'])
    await skep('service scale -d db=1')
    await changeLeader()
    assert.match(tasksOfDb()[0]?.status.err ?? '', /waits until task db_run-\w+ has ended, which writes the volume db-/)
    await daemon.manager.agent.end(oneOff.taskId, TaskState.complete)
    await daemon.manager.quiet()
    assert.equal(runningDb().length, 1)
  })

  it('waits for a writer that has yet to stop', async () => {
    await createDb()
    daemon.manager.agent.behave = () => 'stubborn'
    await skep('service scale -d db=0')
    const oneOff = await prepare()
    assert.match(taskOf(oneOff).status.err, /waits until task db\.1\.\w+ has ended/)
    await refused(
      'conflict',
      'its task is pending, not ready',
      daemon.control.renewOneOff(oneOff.serviceId, { start: true }),
    )
    daemon.manager.agent.behave = () => 'run'
    await daemon.manager.agent.poke()
    await daemon.manager.quiet()
    assert.deepEqual([stateOf(oneOff), mountsOf(oneOff)], ['ready', ['volume rw']])
  })

  it('leads the service to a volume that it was the first to fill', async () => {
    await createDb('--replicas 0')
    const oneOff = await start()
    const { nodeId } = taskOf(oneOff)
    await skep(`service rm ${oneOff.serviceId}`)
    assertNothingIsLeft()
    await skep(`service create -d --no-resolve-image --name busy --constraint node.id==${nodeId} x:1`)
    await skep('service scale -d db=1')
    assert.deepEqual(
      runningDb().map((task) => task.nodeId),
      [nodeId],
    )
  })

  it('ends the command line with 125 and leaves nothing if its task is rejected', async () => {
    await createDb('--replicas 0')
    daemon.manager.agent.behave = () => 'reject'
    const { code, stderr } = await runLine('service run db migrate -d --all', { host: daemon.host })
    assert.equal(code, 125)
    assert.match(stderr, /cannot run the command/)
    await daemon.manager.quiet()
    assertNothingIsLeft()
  })

  describe('that is detached', () => {
    const output = async (line: string): Promise<string> => (await runLine(line, { host: daemon.host })).stdout.trim()
    const results = (): Promise<string> => output('service runs --format {{.State}}:{{.ExitCode}} db')
    const request = { ref: 'db', command: ['migrate'], tty: false, openStdin: false, sharesVolumes: false }
    async function detach(starts = true): Promise<OneOff> {
      const oneOff = await daemon.control.createOneOff({ ...request, isDetached: true, env: ['A=2'] })
      await daemon.manager.quiet()
      if (starts) await daemon.control.renewOneOff(oneOff.serviceId, { start: true })
      await daemon.manager.quiet()
      return oneOff
    }

    it('needs no client once it has started, and keeps its result for a week under any leader', async () => {
      await createDb('--replicas 0 -e A=1')
      const oneOff = await detach()
      assert.deepEqual(taskOf(oneOff).spec.container?.env, ['A=1', 'A=2'])
      await changeLeader()
      await daemon.manager.pass(2 * oneOffExpiryMs, 10_000)
      assert.equal(await results(), 'running:')
      await daemon.manager.agent.end(oneOff.taskId, TaskState.complete)
      await daemon.manager.pass(detachedKeptMs / 2, detachedKeptMs / 2)
      await changeLeader()
      assert.equal(await results(), 'complete:0')
      await daemon.manager.pass(detachedKeptMs / 2, detachedKeptMs / 2)
      assertNothingIsLeft()
    })

    it('never runs if its client is gone before the start', async () => {
      await createDb('--replicas 0')
      await detach(false)
      await daemon.manager.pass(oneOffExpiryMs, 5_000)
      assertNothingIsLeft()
    })

    it('holds no secret or network after its end, and is removed with its service', async () => {
      await daemon.control.createNetwork(networkSpec('back'))
      await daemon.control.createSecret({ name: 'key', labels: {}, data: Buffer.from('x') })
      await createDb('--replicas 0 --network back --secret key')
      const oneOff = await detach()
      await daemon.manager.agent.end(oneOff.taskId, TaskState.failed)
      await daemon.manager.quiet()
      assert.match(await results(), /^failed:/)
      const users = view()
        .servicesUsing('secret', must(view().byName('secret', 'key'), 'it exists').id)
        .map(({ spec }) => spec.name)
      assert.deepEqual([users, view().get('service', oneOff.serviceId)?.spec.task.networks], [['db'], []])
      await skep('service rm db')
      assertNothingIsLeft()
    })

    it('reports no exit code if the swarm has stopped it', async () => {
      await skep('service create -d --no-resolve-image --name db --replicas 0 db:1')
      await daemon.manager.setNode(taskOf(await detach()).nodeId, (node) => ({
        ...node,
        spec: { ...node.spec, availability: 'drain' },
      }))
      await daemon.manager.pass(10_000, 5_000)
      assert.equal(await results(), 'stopped:')
    })
  })

  it('leaves the flags of a run without a command as they are', async () => {
    await createDb()
    for (const [line, message] of [
      ['service run db -d', /service db has no schedule/],
      ['service run -di db migrate', /a detached command has no input/],
      ['service run -e =1 db migrate', /invalid environment variable/],
      ['service run -e A=1 db', /need a command/],
      ['service run -it db', /need a command/],
    ] as const)
      assert.match((await runLine(line, { host: daemon.host })).stderr, message)
  })
})
