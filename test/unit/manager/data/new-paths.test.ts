import { strict as assert } from 'node:assert'
import { TaskLabel } from '#agent/executor/container-spec.js'
import { withHostBinds } from '#agent/executor/host-binds.js'
import { oneOffServiceLabel } from '#model/jobs/one-off.js'
import { PreStartLabel } from '#model/settings/own-labels.js'
import type { MountSpec } from '#model/containers/container-spec.js'
import { emptyChangeRequest, type ChangePlan, type ChangeRequest } from '#model/stacks/change-plan.js'
import { EngineSockets } from '#node/engine-sockets.js'
import { taskOf } from '#test/support/cluster/agent-task.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'
import { bindMount, PathsFixture, specOf, type Settings } from './paths-fixture.js'

describe('a missing path of a host in a stack with the defaults', () => {
  let swarm: PathsFixture
  beforeEach(async () => void (swarm = await PathsFixture.start()))
  afterEach(() => swarm[Symbol.asyncDispose]())

  const data = bindMount('/srv/data', { target: '/data' })
  type Given = Settings & { creatable?: string[] }
  const requestOf = (mounts: MountSpec[], { creatable, ...settings }: Given = {}): ChangeRequest => ({
    ...emptyChangeRequest(),
    ...{ stack: 'shop', defaults: true, services: [specOf('shop_web', mounts, settings)] },
    file: { inactiveServices: [], hostPaths: { creatable: creatable ?? mounts.map(({ source }) => source) } },
  })
  const plan = (mounts: MountSpec[], given?: Given): Promise<ChangePlan> => swarm.control.plan(requestOf(mounts, given))
  async function deploy(mounts: MountSpec[], given?: Given): Promise<void> {
    assert.deepEqual((await swarm.control.apply(requestOf(mounts, given))).errors, [])
    await swarm.settle()
  }
  const marksOfTask = () => swarm.running('shop_web')[0]?.newPaths?.paths
  const warningsOf = ({ errors, changes }: ChangePlan): string => {
    assert.deepEqual(errors, [])
    return changes.flatMap(({ warnings }) => warnings).join('\n')
  }

  it('is created by the first task only', async () => {
    const first = await plan([data])
    assert.doesNotMatch(warningsOf(first), /cannot start/)
    assert.match(String(first.notes), /\/srv\/data is missing on .*, so it is created/)
    await deploy([data], { on: 'n1' })
    assert.deepEqual(marksOfTask(), [{ path: '/srv/data', within: '' }])
    swarm.give('/srv/data', { n1: 'directory' })
    await deploy([data, bindMount('/srv/data/more')], { on: 'n1', labels: { 'skep.snapshot': 'off' } })
    assert.deepEqual(marksOfTask(), [{ path: '/srv/data/more', within: '/srv/data' }])
  })

  it('stops the plan in place of one that the stack has had, also after its removal', async () => {
    await deploy([data], { on: 'n1' })
    const refusal = /cannot start, because it binds .* The stack has had/
    assert.match(String((await plan([data], { image: 'app:2' })).errors), refusal)
    assert.match(String((await plan([bindMount('/srv/other', { target: '/data' })])).errors), refusal)
    assert.match(String((await plan([bindMount('/srv')])).errors), refusal)
    await swarm.control.removeService(swarm.service('shop_web').id)
    await swarm.settle()
    assert.match(String((await plan([data])).errors), refusal)
  })

  it('stops the plan if the file or its kind rules out a directory', async () => {
    assert.match(String((await plan([data], { creatable: [] })).errors), /Create that on/)
    for (const settings of [{}, { mode: { kind: 'global' } } as const])
      assert.match(String((await plan([bindMount('/dev/ttyUSB0')], settings)).errors), /Create that on/)
  })

  it('does not stop a plan that cannot know', async () => {
    assert.equal(warningsOf(await plan([data], { creatable: [], on: 'n9' })), '')
    const written = [bindMount('/srv/run'), bindMount('/srv/run/db.sock')]
    assert.match(warningsOf(await plan(written)), /cannot start, because it binds \/srv\/run\/db\.sock/)
    await swarm.setState('n3', 'down')
    assert.match(warningsOf(await plan([data], { creatable: [] })), /cannot start/)
  })

  it('keeps a broken service deployable, and is forgotten when the file drops or corrects it', async () => {
    swarm.manager.agent.behave = () => 'fail'
    await deploy([data], { creatable: [] })
    assert.match(warningsOf(await plan([data], { image: 'app:2' })), /cannot start/)
    assert.doesNotMatch(warningsOf(await plan([])), /cannot start/)
    swarm.give('/srv/right', { n1: 'directory', n2: 'directory', n3: 'directory' })
    assert.doesNotMatch(warningsOf(await plan([bindMount('/srv/right', { target: '/data' })])), /cannot start/)
  })

  const ownSocket = '/run/user/7/skep.sock'
  const sockets = new EngineSockets({ db: new MemoryKeyValue(), ownSocket })

  it('is created, left out or left missing on the node', async () => {
    const paths = { '/srv/new': '', '/mnt/disk/new': '/mnt/disk' }
    const mounts = [...Object.keys(paths), '/srv/old', '/etc/timezone', '/var/run/skep.sock'].map((source) =>
      bindMount(source),
    )
    const newPaths = { paths: Object.entries(paths).map(([path, within]) => ({ path, within })) }
    const task = taskOf('t1', { hasDefaults: true, newPaths }, { mounts })
    const { spec } = await withHostBinds(task, { exists: async () => false })
    assert.deepEqual(
      spec.container?.mounts.map(
        ({ source, bind }) => `${sockets.resolveForTask(task, source)} ${bind?.createMountpoint}`,
      ),
      ['/srv/new true', '/mnt/disk/new false', '/srv/old false', '/run/user/7/skep.sock false'],
    )
  })

  it("gives a pre_start and a one-off command the socket of the service's own tasks", () => {
    const sourceWith = (label: string): string => {
      const serviceAnnotations = { name: 'shop_web', labels: { [label]: 's1' } }
      return sockets.resolveForTask(taskOf('t1', { serviceAnnotations }, {}), '/var/run/skep.sock')
    }
    assert.equal(sourceWith(PreStartLabel.owner), ownSocket)
    assert.equal(sourceWith(oneOffServiceLabel), ownSocket)
    assert.equal(sourceWith('other'), '/var/run/skep.sock')
  })

  it("gives no task skep's socket for a missing one of Docker, which only other containers get", () => {
    const path = '/run/user/64123/docker.sock'
    assert.equal(sockets.resolveForTask(taskOf('t1', { hasDefaults: true }, {}), path), path)
    assert.equal(sockets.resolveForContainer('web.1.t1', { [TaskLabel.taskId]: 't1' }, path), path)
    assert.equal(sockets.resolveForContainer('web', {}, path), ownSocket)
  })
})
