import { strict as assert } from 'node:assert'
import { mayLeaveEarly } from '#manager/orchestrator/restart/early-replacement.js'
import type { MountSpec } from '#model/containers/container-spec.js'
import { defaultRestartPolicy } from '#model/defaults.js'
import type { NodeState } from '#model/node.js'
import type { ServiceSpec, TaskSpec } from '#model/service.js'
import { stopOnDisconnectLabel } from '#model/services/stop-on-disconnect.js'
import { TaskState } from '#model/task-state.js'
import { TestManager, testNode } from '#test/support/cluster/manager-loops.js'
import { task, taskSpec } from '#test/support/cluster/objects.js'

type Container = NonNullable<TaskSpec['container']>

const withTask = (over: Partial<TaskSpec>): Partial<ServiceSpec> => ({ task: { ...taskSpec(), ...over } })
const withContainer = (over: Partial<Container>): Partial<ServiceSpec> =>
  withTask({ container: { ...(taskSpec().container as Container), ...over } })
const withMount = (type: MountSpec['type'], source: string, readOnly = false): Partial<ServiceSpec> =>
  withContainer({ mounts: [{ type, source, target: '/data', readOnly } as MountSpec] })

const hostUnreachable = 'its host is unreachable'

describe('the tasks of an unreachable host', () => {
  let manager: TestManager

  const setStatus = (state: NodeState, message: string): Promise<void> =>
    manager.setNode('n1', ({ status: { cause: _, ...status }, ...node }) => ({
      ...node,
      status: { ...status, state, message, ...(message === hostUnreachable && { cause: 'unreachable' }) },
    }))
  /** Starts the service on `n1`, and then silences that node. */
  const loseHost = async (spec: Partial<ServiceSpec>, message = hostUnreachable): Promise<void> => {
    await manager.create('web', spec)
    await manager.store.update((tx) => tx.create('node', testNode('n2')))
    await manager.quiet()
    assert.ok(manager.running('web').some(({ nodeId }) => nodeId === 'n1'))
    manager.agent.silent.add('n1')
    await setStatus('unknown', message)
  }
  const runningOn = (): string[] => manager.running('web').map(({ nodeId }) => nodeId)

  beforeEach(async () => {
    manager = await TestManager.lead(1)
  })
  afterEach(() => manager[Symbol.asyncDispose]())

  it('are replaced at once, with one decision and without using an attempt', async () => {
    const restart = { ...defaultRestartPolicy, maxAttempts: 1 }
    await loseHost({ mode: { kind: 'replicated', replicas: 2 }, ...withTask({ restart }) })
    assert.deepEqual(runningOn(), ['n2', 'n2'])
    assert.ok(manager.running('web').every(({ attempts }) => !attempts))
    assert.deepEqual(
      manager.service('web').decisions?.recent.map(({ kind, reason }) => `${kind}: ${reason}`),
      ['replace: replaced the tasks on n1, because its host is unreachable'],
    )
  })

  it('are replaced once, whatever happens next', async () => {
    await loseHost(withMount('bind', '/etc/localtime', true))
    await manager.stop()
    manager.start()
    await setStatus('down', '')
    manager.agent.silent.clear()
    await setStatus('ready', '')
    await manager.agent.poke()
    await manager.quiet()
    assert.deepEqual(runningOn(), ['n2'])
    assert.equal(manager.tasks('web').filter(({ status }) => status.state === TaskState.shutdown).length, 1)
    assert.equal(manager.service('web').decisions?.count, 1)
  })

  it('stay if the node is unknown for another reason', async () => {
    await loseHost({}, 'the leader has changed')
    assert.deepEqual(runningOn(), ['n1'])
  })

  const onePerNode = withTask({ placement: { constraints: [], preferences: [], platforms: [], maxReplicas: 1 } })
  const reserving = (memoryBytes: number): Partial<ServiceSpec> =>
    withTask({ resources: { reservations: { nanoCpus: 0, memoryBytes, generic: [] } } })

  it('stay if the other nodes have as many replicas as they may', async () => {
    await loseHost({ mode: { kind: 'replicated', replicas: 2 }, ...onePerNode })
    assert.deepEqual(runningOn().sort(), ['n1', 'n2'])
  })

  it('are replaced when a node with room has found the new leader', async () => {
    const setOther = (state: NodeState): Promise<void> =>
      manager.setNode('n2', (node) => ({ ...node, status: { ...node.status, state } }))
    await loseHost({}, 'the leader has changed')
    await setOther('unknown')
    await setStatus('unknown', hostUnreachable)
    assert.deepEqual(runningOn(), ['n1'])
    await setOther('ready')
    assert.deepEqual(runningOn(), ['n2'])
  })

  it('are replaced only as far as the other nodes have room', async () => {
    const quarter = testNode('n2').description!.resources.memoryBytes / 4
    // Four run on n1, and three on n2.
    await loseHost({ mode: { kind: 'replicated', replicas: 7 }, ...reserving(quarter) })
    assert.deepEqual(runningOn().sort(), ['n1', 'n1', 'n1', 'n2', 'n2', 'n2', 'n2'])
  })

  const staying: Record<string, Partial<ServiceSpec>> = {
    'a named volume': withMount('volume', 'data'),
    'an anonymous volume': withMount('volume', ''),
    'a writable bind mount': withMount('bind', '/mnt/share'),
    '--stop-on-disconnect': withContainer({ labels: { [stopOnDisconnectLabel]: '30s' } }),
    'the restart condition none': withTask({ restart: { ...defaultRestartPolicy, condition: 'none' } }),
    'a longer restart delay': withTask({ restart: { ...defaultRestartPolicy, delayNs: 30e9 } }),
    'a constraint that no other node meets': withTask({
      placement: { constraints: ['node.hostname==n1'], preferences: [], platforms: [], maxReplicas: 0 },
    }),
    'the mode of a job': { mode: { kind: 'replicatedJob', maxConcurrent: 1, totalCompletions: 1 } },
    'the global mode': { mode: { kind: 'global' } },
  }
  it('stay with a fixed address, which two tasks cannot share', () => {
    const spec = taskSpec({ networks: [{ target: 'net', aliases: [], driverOptions: {}, addresses: ['10.0.1.5'] }] })
    assert.deepEqual(
      [mayLeaveEarly(task('t', { slot: 1 })), mayLeaveEarly(task('t', { slot: 1, spec }))],
      [true, false],
    )
  })

  for (const [name, known] of Object.entries({
    'with a volume that only the image declares': { imageVolume: '/data' },
    'on a node that cannot say whether the image declares a volume': {},
  }))
    it(`stay ${name}`, async () => {
      manager.agent.container = { containerId: 'c', pid: 1, exitCode: 0, ...known }
      await loseHost({})
      assert.deepEqual(runningOn(), ['n1'])
    })

  for (const [name, spec] of Object.entries(staying))
    it(`stay with ${name}`, async () => {
      await loseHost(spec)
      await manager.pass(10_000, 1_000)
      assert.ok(runningOn().includes('n1'))
      assert.equal(manager.service('web').decisions, undefined)
    })
})
