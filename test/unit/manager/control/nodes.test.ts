import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import type { NodeId } from '#model/ids.js'
import type { NodeSpec } from '#model/node.js'
import { TaskState } from '#model/task-state.js'
import { cluster, containerSpec, node, task, taskSpec } from '#test/support/cluster/objects.js'
import { controlFixture, refused } from './fixture.js'

const spec = (over: Partial<NodeSpec> = {}): NodeSpec => ({
  name: '',
  labels: {},
  role: 'worker',
  availability: 'active',
  ...over,
})

describe('the control API for nodes', () => {
  async function threeNodes() {
    const fixture = controlFixture()
    await fixture.store.update((tx) => {
      tx.create('cluster', cluster())
      tx.create('node', node('m1', { spec: spec({ role: 'manager' }) }))
      tx.create('node', node('m2', { spec: spec({ role: 'manager' }) }))
      tx.create('node', node('w1'))
    })
    fixture.members.add('m1').add('m2')
    return fixture
  }

  it('refuses to demote the last manager, or one that the quorum needs', async () => {
    const { control, removable } = await threeNodes()
    const { meta } = await control.getNode('m1')
    await refused(
      'invalid',
      "can't remove member from the raft: this would result in a loss of quorum",
      control.updateNode('m1', meta.version, spec()),
    )
    removable.add('m1').add('m2')
    assert.equal((await control.updateNode('m1', meta.version, spec())).spec.role, 'worker')
    await refused(
      'invalid',
      'attempting to demote the last manager of the swarm',
      control.updateNode('m2', meta.version, spec()),
    )
  })

  it('refuses to demote the last member of the Raft group while a promoted node has yet to join', async () => {
    const { control, members, removable } = await threeNodes()
    const give = async (id: string, role: 'manager' | 'worker') =>
      control.updateNode(id, (await control.getNode(id)).meta.version, spec({ role }))
    removable.add('m1').add('m2')
    await give('w1', 'manager')
    await give('m1', 'worker')
    await refused('invalid', 'wait until a promoted node has become a manager', give('m2', 'worker'))
    members.add('w1')
    await give('m2', 'worker')
  })

  it('keeps one of two managers that are demoted at the same time', async () => {
    const { control, removable, cluster } = await threeNodes()
    removable.add('m1').add('m2')
    const { version } = (await control.getNode('m1')).meta
    cluster.hold()
    const first = control.updateNode('m1', version, spec())
    await refused('invalid', 'the last manager', control.updateNode('m2', version, spec()))
    cluster.release()
    await first
  })

  it('removes a node whose tasks take more than a usual transaction', async () => {
    const { control, store } = await threeNodes()
    for (let at = 0; at < 10; at++) {
      const large = taskSpec({ container: containerSpec({ env: [`TEXT=${'x'.repeat(200_000)}`] }) })
      await store.update((tx) => tx.create('task', task(`t${at}`, { nodeId: 'w1' as NodeId, spec: large })))
    }
    await control.removeNode('w1', true)
    const tasks = store.view().list('task')
    assert.deepEqual(
      tasks.map(({ status }) => status.state),
      Array(10).fill(TaskState.orphaned),
    )
  })

  it('removes only workers that are down, unless forced', async () => {
    const { clock, control, store } = await threeNodes()
    await refused(
      'invalid',
      'node m1 is a cluster manager and is a member of the raft cluster. It must be demoted to worker before removal',
      control.removeNode('m1', true),
    )
    await refused('invalid', "node w1 is not down and can't be removed", control.removeNode('w1', false))
    await store.update((tx) => {
      tx.create(
        'task',
        task('t1', { nodeId: 'w1' as NodeId, status: { ...task('x').status, state: TaskState.running } }),
      )
      tx.create(
        'task',
        task('t2', { nodeId: 'w1' as NodeId, status: { ...task('x').status, state: TaskState.failed } }),
      )
    })
    await store.update((tx) => {
      const short = must(tx.list('cluster')[0], 'there is a cluster')
      tx.update('cluster', { ...short, spec: { ...short.spec, ca: { ...short.spec.ca, nodeCertExpiryNs: 3600e9 } } })
    })
    await control.removeNode('w1', true)
    await refused('notFound', 'node w1 not found', control.getNode('w1'))
    assert.deepEqual(
      (await control.listTasks()).map(({ status }) => status.state),
      [TaskState.orphaned, TaskState.failed],
    )
    const { blacklistedCertificates } = await control.getCluster()
    // An older certificate may be valid for longer than the newest one.
    const refusedDays = ((blacklistedCertificates['w1' as NodeId]?.expiryMs ?? 0) - clock.nowMs()) / (24 * 3600_000)
    assert.ok(refusedDays >= 90, `${refusedDays} days`)
    await clock.advance(1000 * 24 * 3600_000)
    await store.update((tx) => tx.create('node', node('w9')))
    await control.removeNode('w9', true)
    assert.deepEqual(Object.keys((await control.getCluster()).blacklistedCertificates).sort(), ['w1', 'w9'])
  })

  it('refuses to remove a demoted node that is still in the Raft group', async () => {
    const { control, members, removable } = await threeNodes()
    removable.add('m1')
    await control.updateNode('m1', (await control.getNode('m1')).meta.version, spec())
    await refused('invalid', 'Its demotion is under way: try again in a moment', control.removeNode('m1', true))
    members.delete('m1')
    await control.removeNode('m1', true)
  })

  it('accepts an update from before a change of status, but not from before a change of the spec', async () => {
    const { control, store, cluster } = await threeNodes()
    const { version } = (await control.getNode('w1')).meta
    const changeStatus = () =>
      store.update((tx) =>
        tx.update('node', {
          ...tx.get('node', 'w1')!,
          status: { state: 'ready', message: '', address: `10.0.0.${tx.get('node', 'w1')!.status.address.length}` },
        }),
      )
    await changeStatus()
    // The second status is not committed yet when the update is checked.
    cluster.hold()
    const writing = changeStatus()
    const updating = control.updateNode('w1', version, spec({ availability: 'drain' }))
    cluster.release()
    await writing
    const updated = await updating
    assert.equal(updated.spec.availability, 'drain')
    assert.equal(updated.status.state, 'ready')
    await refused('outOfSequence', 'update out of sequence', control.updateNode('w1', version, spec()))
    await refused('outOfSequence', 'update out of sequence', control.updateNode('w1', updated.meta.version - 1, spec()))
    await refused('outOfSequence', 'update out of sequence', control.updateNode('w1', updated.meta.version + 1, spec()))
    assert.equal((await control.updateNode('w1', updated.meta.version, spec())).spec.availability, 'active')
  })

  it('refuses an unknown availability', async () => {
    const { control } = await threeNodes()
    const { version } = (await control.getNode('w1')).meta
    await refused(
      'invalid',
      'invalid Availability: "gone": use "active", "pause", "drain"',
      control.updateNode('w1', version, spec({ availability: 'gone' as never })),
    )
  })
})
