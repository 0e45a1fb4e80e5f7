import { strict as assert } from 'node:assert'
import { healthMetrics } from '#daemon/metrics/health-metrics.js'
import type { Problem } from '#model/monitoring/problem.js'
import { TaskState } from '#model/task-state.js'
import { createTestStore } from '../../support/cluster/memory-cluster.js'
import { node, service, task } from '../../support/cluster/objects.js'

const down: Omit<Problem, 'meta'> = {
  id: 'node-down/n2',
  code: 'node-down',
  subject: { kind: 'node', id: 'n2', name: 'h"2' },
  level: 'problem',
  message: 'h2 is down',
  remedy: '',
  sinceMs: 5_000,
  nodeId: 'n2',
  causeId: '',
}

async function readSamples(pattern: RegExp, { hasLeader = true } = {}): Promise<string[]> {
  const { store } = createTestStore()
  await store.update((tx) => {
    const [web, job] = [service('web'), service('job')]
    tx.create('node', node('n1'))
    tx.create('node', node('n2', { status: { ...node('n2').status, state: 'down' } }))
    tx.create('service', { ...web, spec: { ...web.spec, mode: { kind: 'replicated', replicas: 3 } } })
    tx.create('service', { ...job, spec: { ...job.spec, mode: { kind: 'globalJob' } } })
    for (const [id, nodeId, state] of [
      ['t1', 'n1', TaskState.running],
      ['t2', 'n1', TaskState.starting],
      ['t3', 'n2', TaskState.running],
    ] as const)
      tx.create('task', task(id, { serviceId: web.id, nodeId: nodeId as never, status: { ...task(id).status, state } }))
    tx.create('serviceRestarts', { id: 'web', total: 7, recent: [] })
    tx.create('problem', down)
    tx.create('problem', { ...down, id: 'node-down/n1', endedMs: 6_000 })
  })
  return (await healthMetrics(store.view(), hasLeader)).split('\n').filter((line) => pattern.test(line))
}

describe('the metrics of problems and replicas', () => {
  it('count as healthy neither a task that is starting nor one on a dead node, and give a job no replicas', async () => {
    assert.deepEqual((await readSamples(/^swarm_/)).sort(), [
      'swarm_service_desired_replicas{service_id="web",service_name="web"} 3',
      'swarm_service_healthy_replicas{service_id="web",service_name="web"} 1',
      'swarm_service_restarts_total{service_id="job",service_name="job"} 0',
      'swarm_service_restarts_total{service_id="web",service_name="web"} 7',
    ])
  })

  it('have only the open problems', async () => {
    assert.deepEqual(await readSamples(/^skep_/), [
      'skep_problems_stale 0',
      'skep_problems{level="problem"} 1',
      'skep_problems{level="warning"} 0',
      'skep_problem_start_timestamp_seconds{problem_id="node-down/n2",code="node-down",level="problem",subject_kind="node",subject_name="h\\"2"} 5',
    ])
  })

  it('have no counts of problems without a leader', async () => {
    assert.deepEqual(await readSamples(/^skep_problems/, { hasLeader: false }), ['skep_problems_stale 1'])
  })
})
