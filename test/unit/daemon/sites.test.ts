import { strict as assert } from 'node:assert'
import { listSealedChecks } from '#daemon/sites/sealed-sites.js'
import { excuseUnusedPorts } from '#daemon/sites/unused-ports.js'
import { sealStack } from '#manager/stacks/rules/seal.js'
import type { NodeId, ServiceId } from '#model/ids.js'
import { describeSiteState, siteName, type PortQuery, type PortReply, type Site } from '#model/monitoring/site.js'
import { toFindings } from '#model/stacks/proof.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { Stack, StoredRevision } from '#model/stacks/stack-record.js'
import { TaskState } from '#model/task-state.js'
import { TestManager, testNode } from '#test/support/cluster/manager-loops.js'
import { service, serviceSpec, task } from '#test/support/cluster/objects.js'

interface Copy {
  labels: Record<string, string>
  /** The status of each port that is open. */
  open: Record<number, number>
  /** The ports that the task has reported, and those of the task before it. */
  reported?: number[]
  before?: number[]
  stack?: string
  /** The revisions of the copy's original, each with the ports that have answered in its proof. */
  history?: (Partial<StoredRevision> & { answered?: string[] })[]
}

async function ask({ labels, open, reported, before, stack = 'try', history = [] }: Copy) {
  await using manager = new TestManager()
  const portsOf = (ports: number[]) => ({ ports, ipv4Only: [] })
  const web = service('web', { spec: serviceSpec(`${stack}_web`, { labels: { ...labels, [stackLabel]: stack } }) })
  await manager.store.update((tx) => {
    sealStack(tx, 'try', { original: 'shop', isDrill: false })
    const revisions = history.map(({ answered, ...rest }, at) => {
      const sites = answered?.map(
        (Address): Site => ({ Kind: 'port', Address, Service: 'shop_web', State: 'answers', Detail: '' }),
      )
      return {
        number: at + 1,
        timeMs: at * 10,
        actor: { kind: 'socket' },
        ...(sites && { proof: toFindings(sites) }),
        ...rest,
      } as StoredRevision
    })
    tx.create('stack', { id: 'shop', revisions } as Stack)
    tx.create('node', testNode('n1'))
    tx.create('service', web)
    const one = task('one', { serviceId: 'web' as ServiceId, nodeId: 'n1' as NodeId })
    const container = { containerId: 'c1', pid: 1, exitCode: 0, ...(reported && { listening: portsOf(reported) }) }
    const status = { ...one.status, state: TaskState.running, container }
    tx.create('task', { ...one, status, ...(before && { listenedBefore: portsOf(before) }) })
  })
  const queries: PortQuery[] = []
  const askOnNode = async (_: string, query: PortQuery): Promise<PortReply> => {
    queries.push(query)
    const status = open[query.port]
    return status === undefined ? { result: 'refused' } : { result: 'answered', status }
  }
  const view = manager.store.view()
  const checks = listSealedChecks(
    { view, clock: manager.clock, askOnNode },
    view.get('service', 'web') ?? assert.fail(),
  )
  const sites = excuseUnusedPorts(await Promise.all(checks.map(async (one) => ({ ...one, verdict: await one.run() }))))
  return { queries, states: Object.fromEntries(sites.map((site) => [siteName(site), describeSiteState(site)])) }
}

describe('the sites of a sealed copy', () => {
  const labels = { 'skep.sealed.http': 'shop.example.com/api=3001 strip-prefix', 'skep.sealed.ports': '8080:80, x' }

  it("are asked at its own container, under the original's name", async () => {
    const { queries, states } = await ask({ labels, open: { 3001: 500, 80: 404 } })
    assert.deepEqual(states, {
      'sealed route shop.example.com/api': 'does not answer: status 500',
      'sealed port 8080/tcp': 'answers: status 404',
    })
    assert.deepEqual(queries, [
      {
        containerId: 'c1',
        port: 3001,
        request: { host: 'shop.example.com', path: '/', prefix: '/api', isHttps: true },
      },
      { containerId: 'c1', port: 80, request: { host: 'localhost:8080', path: '/' } },
    ])
  })

  it('do not exist in a stack without a seal', async () => {
    assert.deepEqual(await ask({ labels, open: {}, stack: 'shop' }), { queries: [], states: {} })
  })
})

describe('a closed port', () => {
  const [note, failure] = ['not checked: nothing listens on it', 'does not answer: the port is closed']
  const cases: [string, Omit<Copy, 'labels'>, string][] = [
    ['is a note if nothing has ever listened on it', { open: { 80: 200 }, reported: [80] }, note],
    ['is a note, and no answer, if the service has never listened at all', { open: {}, reported: [] }, note],
    ['fails if the task has listened on it', { open: { 80: 200 }, reported: [80, 8448] }, failure],
    ['fails if a replaced task has listened on it', { open: { 80: 200 }, reported: [80], before: [8448] }, failure],
    [
      'fails if it has answered in the version that is copied or restored',
      { open: {}, reported: [], history: [{ answered: ['127.0.0.1:8448/tcp'] }, {}] },
      failure,
    ],
    [
      'is a note if only a later version than the restored one has opened it',
      {
        open: {},
        reported: [],
        history: [{ answered: ['80/tcp'] }, { answered: ['8448/tcp'] }, { restoredTimeMs: 5 }],
      },
      note,
    ],
    ['is a note without a record, if the service answers elsewhere', { open: { 80: 200 } }, note],
    ['fails without a record, if the service answers nowhere', { open: {} }, failure],
  ]
  for (const [title, copy, state] of cases)
    it(title, async () => {
      const { states } = await ask({ ...copy, labels: { 'skep.sealed.ports': '80:80, 8448:8448' } })
      assert.equal(states['sealed port 8448/tcp'], state)
    })

  it('fails if it has a route, whatever was open before', async () => {
    const { states } = await ask({ labels: { 'skep.sealed.http': 'a.test=81' }, open: {}, reported: [] })
    assert.deepEqual(states, { 'sealed route a.test': failure })
  })
})
