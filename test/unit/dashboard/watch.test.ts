import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { watchSwarm } from '#daemon/backends/swarm-watch.js'
import type { StateItem } from '#dashboard/server/operations/state.js'
import { writeSpec } from '#manager/specs/write-spec.js'
import { serviceSubject } from '#model/monitoring/problem.js'
import type { SwarmChanges } from '#model/engine-api/swarm-changes.js'
import { PageSocket, startDashboardServer } from '../../support/dashboard/dashboard-socket.js'
import { startManagerDaemon } from '../../support/api/manager-daemon.js'
import { TestManager } from '../../support/cluster/manager-loops.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'
import { containerSpec, taskSpec } from '../../support/cluster/objects.js'

/** Returns a function that reads the next round, with its lines joined. */
function startWatch(
  { store }: TestManager,
  hasLeader = (): boolean => true,
  confirmRead = (): Promise<void> => Promise.resolve(),
): () => Promise<Required<SwarmChanges>> {
  const clock = new ManualClock()
  const lines = watchSwarm({ store, hasLeader, confirmRead, clock }, new AbortController().signal)
  const readRound = async (): Promise<Required<SwarmChanges>> => {
    const round: SwarmChanges[] = []
    while (round.at(-1)?.HasLeader === undefined) round.push((await lines.next()).value as SwarmChanges)
    return {
      Nodes: round.flatMap(({ Nodes = [] }) => Nodes),
      Services: round.flatMap(({ Services = [] }) => Services),
      Tasks: round.flatMap(({ Tasks = [] }) => Tasks),
      Removed: round.flatMap(({ Removed = [] }) => Removed),
      Findings: round.flatMap(({ Findings = [] }) => Findings),
      HasProblemSet: round.at(-1)?.HasProblemSet ?? false,
      HasLeader: round.at(-1)?.HasLeader ?? false,
    }
  }
  return async () => {
    const round = readRound()
    await new Promise((resolve) => setImmediate(resolve))
    await clock.advance(3_000)
    return round
  }
}

describe('the watch of a swarm', () => {
  it('sends everything once, and then only changes', async () => {
    await using manager = await TestManager.lead(2)
    await manager.create('web', { mode: { kind: 'replicated', replicas: 3 } })
    await manager.pass(1_000)
    const readRound = startWatch(manager)
    const first = await readRound()
    assert.deepEqual([first.Nodes.length, first.Services.length, first.Tasks.length], [2, 1, 3])
    const nothing = {
      Nodes: [],
      Services: [],
      Tasks: [],
      Removed: [],
      Findings: [],
      HasProblemSet: true,
      HasLeader: true,
    }
    assert.deepEqual(await readRound(), nothing)

    await manager.updateSpec('web', (spec) => ({ ...spec, mode: { kind: 'replicated', replicas: 2 } }))
    await manager.pass(2_000)
    const { Services, Tasks, Removed } = await readRound()
    const left = manager.tasks('web').map(({ id }): string => id)
    assert.equal(Services[0]?.Spec?.Mode?.Replicated?.Replicas, 2)
    assert.deepEqual(Tasks, [])
    assert.deepEqual(
      Removed,
      first.Tasks.map(({ ID = '' }) => ID).filter((id) => !left.includes(id)),
    )
    assert.equal(Removed.length, 1)
  })

  it('calls no state current before the store has caught up with the leader', async () => {
    await using manager = await TestManager.lead(1)
    const caughtUp = Promise.withResolvers<void>()
    const readRound = startWatch(manager, undefined, () => caughtUp.promise)
    assert.equal((await readRound()).HasLeader, false)
    caughtUp.resolve()
    assert.equal((await readRound()).HasLeader, true)
  })

  it('keeps nothing for a slow reader about tasks that have come and gone', async () => {
    await using manager = await TestManager.lead(1)
    await manager.create('web')
    await manager.pass(1_000)
    const readRound = startWatch(manager)
    await readRound()
    for (const replicas of [20, 1]) {
      await manager.updateSpec('web', (spec) => ({ ...spec, mode: { kind: 'replicated', replicas } }))
      await manager.pass(2_000)
    }
    const { Tasks, Removed } = await readRound()
    assert.equal(manager.tasks('web').length, 1)
    assert.deepEqual({ Tasks, Removed }, { Tasks: [], Removed: [] })
  })

  it('sends unchanged tasks again when their service gets another spec', async () => {
    await using manager = await TestManager.lead(1)
    await manager.create('web')
    await manager.pass(1_000)
    await manager.stop()
    const readRound = startWatch(manager)
    assert.equal((await readRound()).Tasks[0]?.UpToDate, true)
    const task = taskSpec({ container: containerSpec({ image: 'web:2' }) })
    await manager.updateSpec('web', (spec) => ({ ...spec, task }))
    assert.equal((await readRound()).Tasks[0]?.UpToDate, false)
  })

  it("has the leader's open problems with their starts and the restarts, and judges nothing itself", async () => {
    await using manager = await TestManager.lead(1)
    await manager.create('web')
    await manager.stop()
    await manager.setNode('n1', (node) => ({ ...node, status: { ...node.status, state: 'down' } }))
    const readRound = startWatch(manager)
    const first = await readRound()
    assert.deepEqual([first.Findings, first.HasProblemSet], [[], true])
    const subject = serviceSubject(manager.service('web'))
    const rest = {
      code: 'service-restarting',
      subject,
      level: 'problem',
      remedy: '',
      sinceMs: 0,
      nodeId: '',
      causeId: '',
    } as const
    await manager.store.update((tx) => {
      for (const id of ['a', 'b']) tx.create('problem', { ...rest, id, message: id })
      tx.create('serviceRestarts', { id: subject.id, total: 4, recent: [] })
    })
    const second = await readRound()
    assert.deepEqual([second.Findings.length, second.Services[0]?.Skep?.Restarts?.Total], [2, 4])
    await manager.store.update((tx) =>
      tx.update('problem', { ...must(tx.get('problem', 'a'), 'it is there'), endedMs: 1 }),
    )
    assert.deepEqual(
      (await readRound()).Findings.map(({ Message, ServiceID, Since }) => [Message, ServiceID, Since]),
      [['b', subject.id, '1970-01-01T00:00:00.000Z']],
    )
  })

  it("says when a service was changed, apart from the swarm's own steps, and where a rollback leads", async () => {
    await using manager = await TestManager.lead(1)
    await manager.create('web')
    await manager.stop()
    const readRound = startWatch(manager)
    const write = async (cause: 'update' | 'scale' | 'rollback', nowMs: number, replicas = 0): Promise<unknown[]> => {
      const service = manager.service('web')
      const spec = { ...service.spec, mode: { kind: 'replicated', replicas } } as const
      const change = cause === 'rollback' ? { cause, service } : { cause, service, spec }
      await manager.store.update((tx) => writeSpec(tx, change, { actor: { kind: 'socket' }, nowMs }))
      const { ChangedAt = '', PreviousIsNewer } = (await readRound()).Services[0]?.Skep ?? {}
      return [Date.parse(ChangedAt), PreviousIsNewer]
    }
    assert.deepEqual(await write('update', 1_000, 2), [1_000, false])
    assert.deepEqual(await write('update', 2_000, 2), [1_000, false])
    assert.deepEqual(await write('scale', 3_000, 3), [1_000, false])
    assert.deepEqual(await write('rollback', 4_000), [4_000, true])
    assert.deepEqual(await write('rollback', 5_000), [5_000, false])
  })

  it("reaches a page through the API, without the values of a service's variables", async () => {
    await using daemon = await startManagerDaemon(1)
    await daemon.manager.create('web', { task: taskSpec({ container: containerSpec({ env: ['KEY=swordfish'] }) }) })
    await using server = await startDashboardServer(daemon.host)
    const page = await PageSocket.open(server)
    page.send({ type: 'start', id: 1, name: 'state.watch', input: undefined })
    const lines: SwarmChanges[] = []
    while (lines.at(-1)?.HasLeader === undefined) {
      const message = await page.receive()
      assert.ok(message.type === 'item', JSON.stringify(message))
      const item = message.value as StateItem
      if ('changes' in item) lines.push(item.changes)
    }
    const [service] = lines.flatMap(({ Services = [] }) => Services)
    assert.deepEqual(service?.Spec?.TaskTemplate?.ContainerSpec?.Env, ['KEY'])
    assert.doesNotMatch(JSON.stringify(lines), /swordfish/)
  })
})
