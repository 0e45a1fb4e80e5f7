import { strict as assert } from 'node:assert'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { ObjectFinding, TaskSummary } from '#model/engine-api/swarm-changes.js'
import type { Node } from '#model/engine-api/swarm.js'
import { countTasks, judgeServices, nodeHealth, stackHealth, type Health } from '#model/monitoring/health.js'
import type { SubjectJson } from '#model/monitoring/problem-json.js'

const web: SwarmService = { ID: 'web', Spec: { Mode: { Replicated: { Replicas: 1 } } } }
const up: Node = { ID: 'up', Status: { State: 'ready' } }
const nodes = new Map<string, Node>([
  ['up', up],
  ['dead', { ID: 'dead', Status: { State: 'down' } }],
])
const running: TaskSummary = {
  Slot: 1,
  NodeID: 'up',
  CreatedAt: '2030-01-01T00:00:00Z',
  Status: { State: 'running' },
  DesiredState: 'running',
  Image: 'web',
  UpToDate: true,
}
const checked: TaskSummary = { ...running, HasHealthCheck: true }

/** It has no code, as a kind of problem that the judgement has never heard of. */
function about(Kind: SubjectJson['Kind'], ID: string, over: Partial<ObjectFinding> = {}): ObjectFinding {
  return { Check: '', Level: 'problem', Message: '', Subject: { Kind, ID, Name: ID }, ...over }
}

const describeHealth = ({ tone, label }: Health): string => `${tone}: ${label}`

/** The badges of the service and of its stack. */
function judge(tasks: TaskSummary[], ...findings: ObjectFinding[]): string[] {
  const swarm = { nodes, findings, services: new Map([['web', web]]), tasksByService: new Map([['web', tasks]]) }
  const healths = [...judgeServices(swarm).values()]
  return [...healths, stackHealth('shop', healths, findings)].map(describeHealth)
}

describe('the health of services, stacks and nodes', () => {
  it('is "healthy" only with a health check', () => {
    assert.deepEqual(judge([running]), ['good: running', 'good: running'])
    assert.deepEqual(judge([checked]), ['good: healthy', 'good: healthy'])
  })

  it('misses no task of a migration that has completed', () => {
    const count = (task: TaskSummary): unknown => {
      const swarm = {
        nodes,
        findings: [],
        services: new Map([['web', web]]),
        tasksByService: new Map([['web', [task]]]),
      }
      return countTasks(judgeServices(swarm).values())
    }
    assert.deepEqual(count({ ...running, Status: { State: 'complete' }, DesiredState: 'shutdown' }), {
      running: 0,
      desired: 0,
    })
    assert.deepEqual(count({ ...running, Status: { State: 'starting' } }), { running: 0, desired: 1 })
  })

  it('is bad with any problem of the service, its volume or its route, though all tasks run', () => {
    const [own, used] = [{ ServiceID: 'web' }, { UsedBy: ['web'] }]
    for (const problem of [about('service', 'web', own), about('volume', 'data', used), about('route', 'a.test', used)])
      assert.deepEqual(judge([checked], problem), ['bad: running, 1 problem', 'bad: 1 of 1 with problems'])
    assert.deepEqual(judge([checked], about('volume', 'other'), about('stack', 'blog')), judge([checked]))
  })

  it("follows a stack's own problem, and counts warnings", () => {
    assert.deepEqual(judge([checked], about('stack', 'shop')), ['good: healthy', 'bad: running, 1 problem'])
    const warning = about('service', 'web', { ServiceID: 'web', Level: 'warning' })
    assert.deepEqual(judge([running], warning), ['warning: running, 1 warning', 'warning: running, 1 warning'])
  })

  it('is down, not starting, as soon as the node of the only task is down', () => {
    const lost: TaskSummary = { ...running, NodeID: 'dead', DesiredState: 'shutdown' }
    const { NodeID: _, ...unplaced } = running
    const next: TaskSummary = { ...unplaced, CreatedAt: '2030-01-02T00:00:00Z', Status: { State: 'pending' } }
    assert.deepEqual(judge([lost, next]), ['bad: down', 'bad: 1 of 1 with problems'])
    assert.deepEqual(judge([lost, { ...next, NodeID: 'up' }]), ['busy: starting', 'busy: changing'])
  })

  it('follows the problems of a node that is ready, and not those that it only hosts', () => {
    assert.equal(describeHealth(nodeHealth(up, [about('node', 'up')])), 'bad: ready, 1 problem')
    assert.equal(describeHealth(nodeHealth(up, [about('volume', 'data', { NodeID: 'up' })])), 'good: ready')
  })
})
