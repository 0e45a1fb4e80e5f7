import { strict as assert } from 'node:assert'
import { serviceSpec } from '#test/support/cluster/objects.js'
import { eventually } from '#test/support/eventually.js'
import {
  describeActivation,
  describeDrain,
  describeProgress,
  formatCommand,
} from '#dashboard/page/nodes/availability-steps.js'
import { listNodeFindings, listSwarmFindings } from '#dashboard/page/nodes/node-findings.js'
import { certificateHealth, routeHealth } from '#dashboard/page/routes/route-health.js'
import type { ServerMessage } from '#dashboard/protocol.js'
import type { ActivationPlan } from '#dashboard/server/operations/nodes.js'
import type { VolumeMoveJson } from '#model/data/volume-move-json.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import type { Node } from '#model/engine-api/swarm.js'
import type { HttpRouteStatus } from '#model/http/http-status.js'
import { PageSocket, startDashboardServer } from '../../support/dashboard/dashboard-socket.js'
import { FakeDaemon } from '../../support/api/fake-backends.js'
import { serveManager, startManagerDaemon } from '../../support/api/manager-daemon.js'
import { MoveFixture } from '../manager/data/moves/fixture.js'

const nodeOf = (ID: string, Hostname: string): Node => ({ ID, Description: { Hostname } })
const moveOf = (over: Partial<VolumeMoveJson>): VolumeMoveJson => ({
  ID: 'm1',
  Volumes: ['data'],
  Services: ['db'],
  Cause: 'drain',
  Phase: 'checking',
  Error: '',
  CleanedUp: false,
  SourceID: 'n1',
  SourceName: 'h1',
  TargetID: 'n2',
  TargetName: 'h2',
  TotalBytes: 0,
  CopiedBytes: 0,
  CreatedAt: '',
  ...over,
})

async function readPlanId(page: PageSocket, name = 'node.planDrain'): Promise<string> {
  return ((await page.start(1, name, { id: 'n2' })) as { value: { ID: string } }).value.ID
}

const setAvailability = (page: PageSocket, availability: string, planId: string): Promise<ServerMessage> =>
  page.start(2, 'node.setAvailability', { id: 'n2', availability, planId })

describe("the dashboard's drain and activation", () => {
  it('change nothing but the availability', async () => {
    await using daemon = await startManagerDaemon(2)
    await using server = await startDashboardServer(daemon.host)
    const { meta, spec } = await daemon.control.getNode('n2')
    await daemon.control.updateNode('n2', meta.version, { ...spec, labels: { zone: 'a' } })
    const page = await PageSocket.open(server)
    for (const [availability, plan] of Object.entries({ drain: 'node.planDrain', active: 'node.planActivation' })) {
      assert.equal((await setAvailability(page, availability, await readPlanId(page, plan))).type, 'end')
      assert.deepEqual((await daemon.control.getNode('n2')).spec, { ...spec, labels: { zone: 'a' }, availability })
    }
  })

  it('drain nothing by a plan that a new task has outdated', async () => {
    await using daemon = await startManagerDaemon(2)
    await using server = await startDashboardServer(daemon.host)
    const page = await PageSocket.open(server)
    const outdated = await readPlanId(page)
    await daemon.control.createService(serviceSpec('agent', { mode: { kind: 'global' } }))
    const planId = await eventually('the plan has the task', async () => {
      const present = await readPlanId(page)
      return present !== outdated && present
    })
    assert.match(JSON.stringify(await setAvailability(page, 'drain', outdated)), /read the new plan/)
    assert.equal((await daemon.control.getNode('n2')).spec.availability, 'active')
    assert.equal((await setAvailability(page, 'drain', planId)).type, 'end')
  })

  it('are planned but refused by a read-only dashboard', async () => {
    await using daemon = await startManagerDaemon(2)
    await using server = await startDashboardServer(daemon.host, { readOnly: true })
    const page = await PageSocket.open(server)
    assert.equal((await setAvailability(page, 'drain', await readPlanId(page))).type, 'error')
    assert.equal((await daemon.control.getNode('n2')).spec.availability, 'active')
  })

  it('name the node by its id where its name would not do', () => {
    const all = ['host1', 'twin', 'twin', 'a b', 'self', '-x'].map((name, index) => nodeOf(`n${index}`, name))
    assert.deepEqual(
      all.map((node) => formatCommand(node, all, 'drain').replace('skep node update --availability drain ', '')),
      ['host1', 'n1', 'n2', 'n3', 'n4', 'n5'],
    )
  })

  it('show first what finds no place', () => {
    const steps = describeDrain({
      Moves: [{ Volumes: ['data'], Services: ['db'], TargetID: 'n2', TargetName: 'h2', Problem: '' }],
      Tasks: [{ Service: 'big', Count: 1, Outcome: 'wait', Reason: 'no room' }],
      Left: { Data: [], IsComplete: true },
      Arriving: [],
    })
    assert.deepEqual(steps[0], { tone: 'bad', text: 'big: stops 1 task, which cannot be scheduled elsewhere: no room' })
    assert.match(steps[1]?.text ?? '', /^data: moves 0B to h2/)
  })

  it("name the drain's moves that an activation cancels, and no move of a user or of another node", async () => {
    await using swarm = await MoveFixture.start()
    await using daemon = await serveManager(swarm.manager, swarm.control)
    await using server = await startDashboardServer(daemon.host)
    const page = await PageSocket.open(server)
    const listWarnings = async (id: string): Promise<string[]> => {
      const { value } = (await page.start(1, 'node.planActivation', { id })) as { value: ActivationPlan }
      return describeActivation(value).flatMap(({ tone, text }) => (tone === 'warning' ? text : []))
    }
    await swarm.deploy('db')
    await swarm.deploy('files', { volumes: ['files'], constraints: ['node.id!=n3'] })
    await swarm.move('copy first')
    await swarm.setAvailability('n1', 'drain')
    assert.deepEqual(await listWarnings('n1'), ['Cancels the move of files from n1 to n2.'])
    assert.deepEqual(await listWarnings('n2'), [])
  })

  it('follow the moves of the node alone', () => {
    const moves = [
      moveOf({}),
      moveOf({ Volumes: ['by-hand'], Cause: 'user', Phase: 'failed' }),
      moveOf({ Volumes: ['gone'], Phase: 'done' }),
      moveOf({ Volumes: ['other'], SourceID: 'n3' }),
    ]
    const node = nodeOf('n1', 'h1')
    assert.deepEqual(
      describeProgress(node, moves, ['db waits']).map(({ tone }) => tone),
      ['warning', 'busy', 'bad', 'good'],
    )
  })
})

describe("the dashboard's findings about nodes", () => {
  const findingOf = (Check: string, Level: Finding['Level'], Message: string): Finding => ({ Check, Level, Message })
  const down = { ...findingOf('nodes', 'problem', 'h2 is down'), Code: 'node-down' as const }
  const live = [
    { ...down, NodeID: 'n2' },
    { ...findingOf('tasks', 'problem', 'web is down'), ServiceID: 's1' },
  ]
  const Findings = [findingOf('mtu', 'ok', '1500'), findingOf('disk', 'warning', 'little room')]
  const report = {
    Hosts: [{ Hostname: 'h1', NodeID: 'n1', DataPathMtu: 0, Findings }],
    Between: [
      findingOf('clocks', 'ok', 'agree'),
      down,
      { ...findingOf('nodes', 'warning', 'h3 has not answered for 60 s.'), Code: 'node-silent' as const },
    ],
  }
  const messagesOf = (all: Finding[]): string[] => all.map(({ Message }) => Message)

  it('has each one once, the worst first', () => {
    assert.deepEqual(messagesOf(listSwarmFindings(live, report)), [
      'h2 is down',
      'h3 has not answered for 60 s.',
      'agree',
    ])
  })

  it('gives a node its own', () => {
    assert.deepEqual(messagesOf(listNodeFindings('n1', live, report)), ['little room', '1500'])
    assert.deepEqual(messagesOf(listNodeFindings('n2', live, undefined)), ['h2 is down'])
  })
})

describe("the dashboard's routes", () => {
  it('are listed without the counts that need a leader', async () => {
    await using daemon = await FakeDaemon.start()
    daemon.deps.http.listRoutes = () => Promise.reject(new Error('no leader'))
    await using server = await startDashboardServer(daemon.host)
    const page = await PageSocket.open(server)
    assert.deepEqual(await page.start(1, 'routes.list'), { type: 'end', id: 1, value: [] })
  })

  it('are bad without a healthy task, unless they sleep', () => {
    const cases = [{}, { HealthyTasks: 1 }, { HealthyTasks: 0 }, { HealthyTasks: 0, Asleep: true }, { Error: 'taken' }]
    const tones = cases.map(
      (over) => routeHealth({ HealthyTasks: 2, DesiredTasks: 2, ...over } as HttpRouteStatus).tone,
    )
    assert.deepEqual(tones, ['good', 'warning', 'bad', 'idle', 'bad'])
  })

  it("show a certificate's error in its tone", () => {
    const tonesWith = (over: { Error?: string }): string[] =>
      (['pending', 'valid', 'expiring', 'expired'] as const).map(
        (State) => certificateHealth({ Name: 'a', Source: 'acme', State, ...over }).tone,
      )
    assert.deepEqual(tonesWith({}), ['busy', 'good', 'warning', 'bad'])
    assert.deepEqual(tonesWith({ Error: 'refused' }), ['bad', 'warning', 'warning', 'bad'])
  })
})
