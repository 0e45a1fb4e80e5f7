import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { settleMs } from '#manager/data/rules/member-losses.js'
import { reviewLosses } from '#manager/monitoring/problems/loss-review.js'
import type { NodeAnswer } from '#manager/monitoring/problems/node-answers.js'
import { problemLoop } from '#manager/monitoring/problems/problem-loop.js'
import { RequestFigures } from '#manager/monitoring/usage/request-figures.js'
import { usedByContainerKey } from '#model/data/volume-loss.js'
import type { Finding, HostReport } from '#model/monitoring/doctor-report.js'
import { questions } from '#model/questions/questions.js'
import type { ServiceSpec } from '#model/service.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { nodesAnswering } from '#test/support/cluster/asked-nodes.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { containerSpec, taskSpec } from '#test/support/cluster/objects.js'

const cluster = { 'skep.cluster': 'true' }
const primaryCheck = { 'skep.traffic-check': 'tcp=5432,primary' }

describe('a volume that has shrunk', () => {
  let manager: TestManager
  /** The slots whose nodes report a loss. */
  let shrunk: number[]
  let key: string | undefined
  beforeEach(async () => {
    manager = await TestManager.lead(3)
    manager.leaveOut('volume location checker')
    key = undefined
  })
  afterEach(() => manager[Symbol.asyncDispose]())

  const member = (slot: number): Task =>
    must(
      manager.tasks('db').find((task) => task.slot === slot && task.nodeId !== ''),
      `db.${slot} has a node`,
    )
  const locationOf = (slot: number) =>
    must(manager.store.view().get('volumeLocation', `data-${slot}/db`), 'it is known')

  async function setBytes(slot: number, bytes: number): Promise<void> {
    const data = { createdMs: 7, bytes, hasVanished: false }
    await manager.store.update((tx) => tx.update('volumeLocation', { ...locationOf(slot), data }))
  }

  /** With `primary`, that slot passes a check for the primary. */
  async function deploy(labels: ServiceSpec['labels'], primary?: number): Promise<void> {
    const mounts = [
      { type: 'volume' as const, source: 'data-{{.Task.Slot}}', target: '/data', readOnly: false, consistency: '' },
    ]
    const task = taskSpec({ container: containerSpec({ mounts, labels: primary ? primaryCheck : {} }) })
    await manager.create('db', { mode: { kind: 'replicated', replicas: 3 }, task, labels })
    await manager.pass(3_000, 1_000)
    for (const slot of [1, 2, 3]) {
      await setBytes(slot, 1e9)
      const { status, ...rest } = member(slot)
      const traffic = { passes: slot === primary, reason: '' }
      if (primary) await manager.store.update((tx) => tx.update('task', { ...rest, status: { ...status, traffic } }))
    }
  }

  function reportOf(nodeId: string): HostReport {
    const Findings = shrunk
      .filter((slot) => locationOf(slot).nodeId === nodeId)
      .map(
        (slot): Finding => ({
          Check: 'volume data',
          Level: 'problem',
          Code: 'volume-shrunk',
          Subject: { Kind: 'volume', ID: `data-${slot}`, Name: `data-${slot}` },
          Message: 'It has shrunk.',
          ...(key && { Key: key }),
        }),
      )
    return { Hostname: nodeId, NodeID: nodeId, DataPathMtu: 1500, Findings }
  }

  /** The volumes that are told as lost, and those that count as rebuilt, now or once their sizes have settled. */
  function review(afterMs = 0, unasked = ''): { lost: string[]; rebuilt: string[] } {
    const given = new Map<string, NodeAnswer>()
    for (const id of ['n1', 'n2', 'n3'])
      if (id !== unasked) given.set(id, { report: reportOf(id), aheadMs: 0, errorMs: 0 })
    const { answers, rebuilt } = reviewLosses(manager.store.view(), given, manager.clock.nowMs() + afterMs)
    const findings = [...answers.values()].flatMap((one) => (typeof one === 'string' ? [] : one.report.Findings))
    return {
      lost: findings.map(({ Subject }) => Subject?.Name ?? '').sort(),
      rebuilt: rebuilt.map(({ volume }) => volume).sort(),
    }
  }

  it('is no loss in replicas that an intact primary rebuilds, even if they stay smaller', async () => {
    await deploy(cluster, 1)
    shrunk = [2, 3]
    await setBytes(2, 1e6)
    assert.deepEqual(review(), { lost: [], rebuilt: [] })
    assert.deepEqual(review(settleMs), { lost: [], rebuilt: ['data-2', 'data-3'] })
  })

  it('is a loss in the primary, and in all that follow it, although a stuck replica has the data', async () => {
    await deploy(cluster, 1)
    shrunk = [1, 2]
    assert.deepEqual(review(), { lost: ['data-1', 'data-2'], rebuilt: [] })
  })

  it('is no loss in one member without a primary, if it gets as much data as the others have', async () => {
    await deploy(cluster)
    shrunk = [2]
    await setBytes(2, 1e6)
    assert.deepEqual(review(), { lost: [], rebuilt: [] })
    assert.deepEqual(review(settleMs), { lost: ['data-2'], rebuilt: [] })
    await setBytes(2, 9e8)
    assert.deepEqual(review(settleMs), { lost: [], rebuilt: ['data-2'] })
  })

  it('is a loss in most or all members', async () => {
    await deploy(cluster)
    for (shrunk of [
      [1, 2],
      [1, 2, 3],
    ])
      assert.deepEqual(review(), { lost: shrunk.map((slot) => `data-${slot}`), rebuilt: [] })
  })

  it('is a loss if no other member works', async () => {
    await deploy(cluster)
    shrunk = [2]
    for (const { nodeId } of [member(1), member(3)]) {
      manager.agent.silent.add(nodeId)
      await manager.setNode(nodeId, (node) => ({ ...node, status: { ...node.status, state: 'down' } }))
    }
    assert.deepEqual(review().lost, ['data-2'])
  })

  it('is not taken for rebuilt before all nodes have answered', async () => {
    await deploy(cluster)
    shrunk = [2]
    assert.deepEqual(review(settleMs, member(1).nodeId), { lost: [], rebuilt: [] })
  })

  it('is a loss in a replica that is no member of a cluster, as long as something needs it', async () => {
    await deploy({})
    shrunk = [3]
    assert.deepEqual(review().lost, ['data-3'])
    const scale = async (replicas: number): Promise<void> => {
      await manager.updateSpec('db', (spec) => ({ ...spec, mode: { kind: 'replicated', replicas } }))
      await manager.pass(20_000, 2_000)
    }
    await scale(2)
    assert.ok(!manager.tasks('db').some(({ slot, status }) => slot === 3 && status.state === TaskState.running))
    assert.deepEqual(review().lost, [])
    await scale(0)
    assert.deepEqual(review().lost, ['data-3'])
    await manager.store.update((tx) => tx.remove('service', 'db'))
    assert.deepEqual(review().lost, [])
    key = usedByContainerKey
    assert.deepEqual(review().lost, ['data-3'])
  })

  it('is forgotten by the node of a rebuilt member, without ever being a problem', async () => {
    await deploy(cluster, 1)
    shrunk = [2]
    const told: unknown[] = []
    const askNode = nodesAnswering(
      questions.volumeRebuilt,
      (nodeId, volume) => {
        told.push([nodeId, volume])
        shrunk = []
      },
      nodesAnswering(
        questions.doctor,
        reportOf,
        nodesAnswering(questions.clock, () => manager.clock.nowMs()),
      ),
    )
    const codes = new Set<string>()
    manager.store.watch((event) => {
      if (event.table === 'problem') codes.add(event.object.code)
      return false
    })
    const requests = new RequestFigures({ ...manager.deps, oldestFreshMs: () => 0 })
    const deps = { ...manager.deps, askNode, requests, findingsDigestOf: () => shrunk.length, listLoops: () => [] }
    await using loop = problemLoop(deps)
    loop.start()
    await manager.pass(settleMs - 30_000, 5_000)
    assert.deepEqual(told, [])
    await manager.pass(60_000, 5_000)
    assert.deepEqual(told[0], [member(2).nodeId, { name: 'data-2', createdMs: 7 }])
    assert.ok(![...codes].some((code) => ['volume-shrunk', 'loop-stuck'].includes(code)), [...codes].join())
  })
})
