import { strict as assert } from 'node:assert'
import { conflict } from '#base/errors.js'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import type { Control } from '#model/control.js'
import type { VolumeMove } from '#model/data/volume-move.js'
import type { MoveStep } from '#model/data/volume-move-steps.js'
import type { NodeId } from '#model/ids.js'
import { checkDrainMoves } from '#manager/data/moves/node-checks.js'
import { systemClock } from '#sys/system-clock.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { FakeDaemon } from '../../support/api/fake-backends.js'
import { containerSpec, service, task, taskSpec } from '../../support/cluster/objects.js'

const moveOf = (fields: Partial<VolumeMove>): VolumeMove => ({
  id: 'm1',
  meta: { version: 1, createdAtMs: 0, updatedAtMs: 0 },
  volumes: ['pgdata'],
  services: ['db'],
  sourceId: 'n2' as NodeId,
  sourceName: 'h2',
  targetId: 'n3' as NodeId,
  targetName: 'h3',
  cause: 'user',
  phase: 'queued',
  error: '',
  totalBytes: 2e9,
  copiedBytes: 5e8,
  uncleanNodeIds: [],
  triedNodeIds: [],
  ...fields,
})

describe('moves of volumes in the API', () => {
  let daemon: FakeDaemon
  let api: EngineApi
  const answerWith = (methods: Partial<Control>): void => void Object.assign(daemon.deps.swarm.theControl, methods)

  beforeEach(async () => {
    daemon = await FakeDaemon.start()
    daemon.deps.swarm.state = 'manager'
    api = new EngineApi(new Client({ host: `unix://${daemon.socketPath}` }))
  })
  afterEach(() => daemon[Symbol.asyncDispose]())

  it('are warnings in the list of volumes while they run, or have failed and were not repeated', async () => {
    const moves = [
      moveOf({ phase: 'failed', error: 'an earlier attempt' }),
      moveOf({ id: 'm2', phase: 'copying' }),
      moveOf({ id: 'm3', volumes: ['logs'], phase: 'failed', error: 'no room' }),
      moveOf({ id: 'm4', volumes: ['files'], phase: 'done' }),
    ]
    answerWith({ listVolumeMoves: async () => moves })
    assert.deepEqual((await api.volumes.listWithWarnings()).Warnings, [
      'the move of pgdata from h2 to h3 is under way: copying 2GB to h3 (25%)',
      'the move of logs from h2 to h3 has failed, and the data stays on h2: no room',
    ])
  })

  it('have the task that has waited since before a promotion', async () => {
    const mounts = [{ type: 'volume' as const, source: 'pgdata', target: '/data', readOnly: false, consistency: '' }]
    const meta = { version: 1, createdAtMs: 1, updatedAtMs: 1 }
    const waiting = {
      ...task('t1'),
      meta,
      nodeId: 'n3' as NodeId,
      spec: taskSpec({ container: containerSpec({ mounts }) }),
    }
    answerWith({
      listVolumeMoves: async () => [moveOf({ phase: 'done', meta: { ...meta, createdAtMs: 2 } })],
      listServices: async () => [{ ...service('db'), meta }],
      listTasks: async () => [waiting],
    })
    assert.equal((await api.volumes.moves.inspect('m1')).Tasks.length, 1)
  })

  it("are planned with the source's sizes, or with its reason for a refusal", async () => {
    daemon.deps.swarm.theControl.addNode('h2')
    let questions = 0
    daemon.deps.swarm.checkDrainMoves = (moves, signal) =>
      checkDrainMoves(
        { askNode: daemon.deps.swarm.control().askNode, clock: systemClock },
        createTestStore().store.view(),
        moves,
        signal,
      )
    answerWith({
      planDrain: async () => ['pgdata', 'busy'].map((name) => ({ ...moveOf({ volumes: [name] }), problem: '' })),
      askNode: async (_node, _kind, body) => {
        const { volumes } = JSON.parse(Buffer.from(body).toString()) as MoveStep
        if (volumes.includes('busy')) throw conflict('a container uses it')
        return Buffer.from(JSON.stringify(++questions < 3 ? { isDone: false } : { isDone: true, totalBytes: 2e9 }))
      },
    })
    const { Moves: moves } = await api.volumes.moves.planDrain('h2')
    assert.deepEqual(
      moves.map(({ TotalBytes, LikelyPauseSeconds, Problem }) => [TotalBytes, LikelyPauseSeconds, Problem]),
      [
        [2e9, 12, ''],
        [undefined, undefined, 'a container uses it'],
      ],
    )
  })
})
