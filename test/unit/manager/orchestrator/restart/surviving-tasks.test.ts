import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { NodeUpdates } from '#manager/dispatcher/node-updates.js'
import { keepSurvivingTask } from '#manager/orchestrator/restart/surviving-tasks.js'
import type { ContainerSpec } from '#model/containers/container-spec.js'
import type { NodeId } from '#model/ids.js'
import { currentRelease } from '#model/release.js'
import type { ServiceSpec } from '#model/service.js'
import { stopOnDisconnectLabel } from '#model/services/stop-on-disconnect.js'
import { isPlaced, type Task } from '#model/task.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { containerSpec, network, networkSpec, taskSpec } from '#test/support/cluster/objects.js'

const mounts: ContainerSpec['mounts'] = [
  { type: 'volume', source: 'data', target: '/data', readOnly: false, consistency: '' },
]
const onNode = (...constraints: string[]) => ({ constraints, preferences: [], maxReplicas: 0, platforms: [] })
const withVolume = taskSpec({ container: containerSpec({ mounts }) })
const pinned = taskSpec({ placement: onNode('node.id==n1') })

describe('a task that has run all the time while its node was down', () => {
  let manager: TestManager
  let updates: NodeUpdates
  let old: Task
  beforeEach(async () => {
    manager = await TestManager.lead(2)
    updates = new NodeUpdates(manager.store, manager.clock, { nodeId: 'm1', keepSurvivingTask })
  })
  afterEach(() => manager[Symbol.asyncDispose]())

  const settle = (): Promise<void> => manager.pass(6_000, 1_000)
  const setAvailability = (id: string, availability: 'active' | 'drain' | 'pause'): Promise<void> =>
    manager.setNode(id, (node) => ({ ...node, spec: { ...node.spec, availability } }))
  const stored = (): Task | undefined => manager.store.view().get('task', old.id)
  const runsOn = (): boolean => manager.running('db').some(({ id }) => id === old.id)

  async function startAndCutOff(over: Partial<ServiceSpec>): Promise<void> {
    await setAvailability('n2', 'pause')
    await manager.create('db', over)
    await settle()
    await setAvailability('n2', 'active')
    old = must(
      manager.running('db').find(({ nodeId }) => nodeId === 'n1'),
      'it runs on n1',
    )
    manager.agent.silent.add('n1')
    await Promise.all([updates.down('n1', 'heartbeat failure'), settle()])
    assert.ok(!runsOn(), 'it counts as stopped meanwhile')
  }
  async function reconnect(survivors = [{ taskId: old.id, status: old.status }]): Promise<void> {
    const description = must(manager.store.view().get('node', 'n1')?.description, 'it has one')
    await Promise.all([updates.ready('n1', description, '192.0.2.1', undefined, survivors), manager.quiet()])
    manager.agent.silent.delete('n1')
    await manager.agent.poke()
    await settle()
  }

  const stopsLate = containerSpec({ mounts, labels: { [stopOnDisconnectLabel]: '10m' } })
  const kept: Record<string, Partial<ServiceSpec>> = {
    'with a volume': { task: withVolume },
    'with a constraint': { task: pinned },
    'of a global service': { mode: { kind: 'global' } },
    'of a job': { mode: { kind: 'replicatedJob', maxConcurrent: 1, totalCompletions: 1 }, task: pinned },
    'of a global job': { mode: { kind: 'globalJob' } },
    'that is never restarted': {
      task: taskSpec({ restart: { condition: 'none', delayNs: 0, maxAttempts: 0, windowNs: 0 } }),
    },
    'whose time for --stop-on-disconnect is not over': { task: taskSpec({ container: stopsLate }) },
  }
  for (const [what, over] of Object.entries(kept))
    it(`runs on: one ${what}`, async () => {
      await startAndCutOff(over)
      await manager.stop()
      manager.start()
      await settle()
      await reconnect()
      assert.ok(runsOn())
      assert.equal(stored()?.status.err, '')
      const ofSlot = manager.tasks('db').filter(({ nodeId }) => nodeId !== 'n2')
      assert.deepEqual(ofSlot, [stored()])
    })

  it('runs on when its service was scaled up, and gets the status that its node reports', async () => {
    await startAndCutOff({ task: pinned })
    await manager.updateSpec('db', (spec) => ({ ...spec, mode: { kind: 'replicated', replicas: 2 } }))
    await reconnect([{ taskId: old.id, status: { ...old.status, message: 'news' } }])
    assert.ok(runsOn())
    assert.equal(stored()?.status.message, 'news')
    assert.equal(manager.running('db').length, 2)
  })

  it('gets its fixed address back, which no other task can have then', async () => {
    const ipam = {
      driver: { name: 'default', options: {} },
      configs: [{ subnet: '10.0.1.0/24', range: '', gateway: '', auxAddresses: {} }],
    }
    await manager.store.update((tx) => tx.create('network', network('net', { spec: networkSpec('net', { ipam }) })))
    const networks = [{ target: 'net', addresses: ['10.0.1.53'], aliases: [], driverOptions: {} }]
    await startAndCutOff({ task: { ...withVolume, networks } })
    assert.deepEqual(stored()?.networks[0]?.addresses, [])
    await reconnect()
    assert.ok(runsOn())
    assert.deepEqual(stored()?.networks, old.networks)
    await manager.create('other', { task: taskSpec({ networks }) })
    await manager.pass(30_000, 5_000)
    assert.match(manager.tasks('other')[0]?.status.err ?? '', /10\.0\.1\.53/)
  })

  it('keeps the address of its slot in a cluster', async () => {
    await manager.store.update((tx) => tx.create('network', network('net')))
    const networks = [{ target: 'net', addresses: [], aliases: [], driverOptions: {} }]
    await startAndCutOff({ labels: { 'skep.cluster': 'true' }, task: { ...withVolume, networks } })
    await reconnect()
    assert.ok(runsOn())
    assert.deepEqual(stored()?.networks, old.networks)
  })

  it('gets the newest claim if it has become the primary meanwhile, whatever number its node reports', async () => {
    const container = containerSpec({ mounts, labels: { 'skep.traffic-check': 'tcp=5432,primary=true' } })
    await manager.setNode('n1', (node) => ({
      ...node,
      description: { ...must(node.description, 'it has one'), engineVersion: currentRelease },
    }))
    await startAndCutOff({ task: taskSpec({ container }) })
    const status = { ...old.status, traffic: { passes: true, reason: '' }, primaryClaim: 99 }
    await reconnect([{ taskId: old.id, status }])
    assert.ok(runsOn())
    assert.equal(stored()?.status.primaryClaim, 1)
  })

  it('runs on and completes the update that was monitoring it', async () => {
    await manager.create('db', { task: pinned })
    await settle()
    await update()
    await manager.pass(2_000, 500)
    old = must(manager.running('db')[0], 'the new version runs')
    manager.agent.silent.add('n1')
    await Promise.all([updates.down('n1', 'heartbeat failure'), settle()])
    assert.equal(manager.service('db').updateStatus?.state, 'updating')
    await reconnect()
    await settle()
    assert.ok(runsOn())
    assert.equal(manager.service('db').updateStatus?.state, 'completed')
  })

  const scale = (replicas: number): Promise<void> =>
    manager.updateSpec('db', (spec) => ({ ...spec, mode: { kind: 'replicated', replicas } }))
  async function drainWithShortHistory(): Promise<void> {
    await manager.store.update((tx) => {
      const cluster = must(tx.list('cluster')[0], 'there is one')
      const orchestration = { ...cluster.spec.orchestration, taskHistoryRetentionLimit: 1 }
      tx.update('cluster', { ...cluster, spec: { ...cluster.spec, orchestration } })
    })
    await setAvailability('n2', 'drain')
  }
  const update = (): Promise<void> =>
    manager.updateSpec('db', (spec) => ({ ...spec, task: { ...spec.task, forceUpdate: 1 } }))
  const moveRecord = (): Promise<void> =>
    manager.store.update((tx) => {
      const record = must(tx.list('volumeLocation')[0], 'the volume has a record')
      tx.update('volumeLocation', { ...record, nodeId: 'n2' as NodeId })
    })
  const stopped: Record<string, [Partial<ServiceSpec>, (() => Promise<unknown>)?]> = {
    'it was replaced on another node': [{}],
    'its service was updated': [{ task: withVolume }, update],
    'its global service was updated': [{ mode: { kind: 'global' } }, update],
    'its job was started again': [{ mode: { kind: 'globalJob' } }, update],
    'its replacement has run and ended, however short the history is': [{}, drainWithShortHistory],
    'its service was scaled to 0': [{ task: withVolume }, () => scale(0)],
    'its service was scaled to 0 and back': [{ task: withVolume }, () => scale(0).then(() => scale(1))],
    'its service was removed': [{ task: withVolume }, () => manager.store.update((tx) => tx.remove('service', 'db'))],
    'a restore has asked for its stop': [
      { task: withVolume },
      () => manager.store.update((tx) => tx.update('task', { ...must(stored(), 'it exists'), stopsForRestore: true })),
    ],
    'its node was drained': [{ task: pinned }, () => setAvailability('n1', 'drain')],
    'its node has ceased to meet its constraints': [
      { task: taskSpec({ container: containerSpec({ mounts }), placement: onNode('node.labels.db!=no') }) },
      () => manager.setNode('n1', (node) => ({ ...node, spec: { ...node.spec, labels: { db: 'no' } } })),
    ],
    'its volume has failed over, even if no task has started there': [
      { task: withVolume },
      () => setAvailability('n2', 'pause').then(moveRecord),
    ],
  }
  for (const [what, [over, change]] of Object.entries(stopped))
    it(`stops if ${what}`, async () => {
      await startAndCutOff(over)
      await change?.()
      await settle()
      let wasKept = false
      using _events = manager.store.watch((event) => {
        wasKept ||=
          event.table === 'task' && event.object.id === old.id && event.object.desiredState <= old.desiredState
        return false
      })
      await reconnect()
      assert.ok(!wasKept)
      const last = stored()
      assert.ok(!last || !isPlaced(last))
    })

  it('is replaced if its node returns without it', async () => {
    await startAndCutOff({ task: withVolume })
    await reconnect([])
    assert.ok(!runsOn())
    assert.deepEqual(
      manager.running('db').map(({ nodeId }) => nodeId),
      ['n1'],
    )
  })
})
