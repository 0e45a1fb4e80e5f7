import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { NodeUpdates } from '#manager/dispatcher/node-updates.js'
import { sessionKey, type Finding } from '#model/monitoring/doctor-report.js'
import type { NodeDescription } from '#model/node.js'
import { taskSpec } from '#test/support/cluster/objects.js'
import { WatchedSwarm } from './fixture.js'

describe('the problems of a node that is half broken or busy', () => {
  let swarm: WatchedSwarm
  let updates: NodeUpdates

  beforeEach(async () => {
    swarm = await WatchedSwarm.start()
    updates = new NodeUpdates(swarm.manager.store, swarm.manager.clock)
  })
  afterEach(() => swarm[Symbol.asyncDispose]())

  const open = (): string[] =>
    swarm
      .open()
      .filter((id) => id !== 'cleanup-off')
      .sort()
  const finding = (Code: Finding['Code'] & string, Message: string, Key = ''): Finding => ({
    Check: 'host',
    Level: 'problem',
    Code,
    Key,
    Message,
  })

  async function connect(more: Partial<NodeDescription> = {}, seconds = 10): Promise<void> {
    const description = must(swarm.manager.store.view().get('node', 'n2')?.description, 'it has one')
    await Promise.all([updates.ready('n2', { ...description, ...more }, '192.0.2.2'), swarm.pass(seconds)])
  }
  async function lose(seconds = 30): Promise<void> {
    await Promise.all([updates.down('n2', 'heartbeat failure'), swarm.pass(seconds)])
  }

  for (const gapSeconds of [70, 3_600])
    it(`has the third outage with ${gapSeconds} s in between, also under a new leader, and a long one as news`, async () => {
      for (let outage = 0; outage < 2; outage++) {
        await lose()
        await connect({}, gapSeconds)
      }
      assert.deepEqual(open(), [])
      await swarm.beginTerm()
      await lose()
      assert.deepEqual(open(), ['node-down/n2 < node-flapping/n2', 'node-flapping/n2'])
      assert.match(swarm.row('node-down/n2').remedy, /If it hangs, .* turn the host off/)
      await swarm.pass(45)
      assert.deepEqual(open(), ['node-down/n2', 'node-flapping/n2 < node-down/n2'])
      await connect({}, 70)
      assert.deepEqual(open(), ['node-flapping/n2'])
      await swarm.pass(3 * gapSeconds)
      assert.deepEqual(open(), [])
    })

  it('counts no reboot as an outage', async () => {
    await connect({ bootId: '0' })
    for (const boot of [1, 2, 3]) {
      await lose()
      await connect({ bootId: `${boot}`, shutDownBootId: `${boot - 1}` })
    }
    assert.deepEqual(open(), [])
  })

  it('counts the crashes of a host', async () => {
    await connect({ bootId: '0' })
    for (const boot of [1, 2, 3]) {
      await lose()
      await connect({ bootId: `${boot}` })
    }
    assert.deepEqual(open(), ['node-flapping/n2'])
  })

  it('has one cause for a failed disk, also when its host is turned off, and hides no lost data behind it', async () => {
    swarm.findings.set('n2', [finding('audit-failed', 'EROFS'), finding('volume-vanished', 'gone')])
    const diskFault = {
      kind: 'disk-failed',
      detail: 'the file system of /data is read-only or broken (EROFS)',
    } as const
    await connect({ diskProblem: `disk failed: ${diskFault.detail}`, diskFault })
    assert.deepEqual(open(), ['audit-failed/n2 < disk-failed/n2', 'disk-failed/n2', 'volume-vanished/n2'])
    assert.match(swarm.row('disk-failed/n2').remedy, /--availability drain n2/)
    await lose()
    assert.ok(open().includes('node-down/n2 < disk-failed/n2'))
  })

  it('puts the proxy, the networks and the lost quorum of a manager down to its failed disk', async () => {
    await swarm.manager.create('shop', { labels: { 'skep.http': 'shop.test=80' } })
    swarm.findings.set('n2', [finding('network-damaged', 'EROFS'), finding('quorum-flapping', 'no leader')])
    swarm.findings.set('n3', [{ ...finding('port-blocked', 'silent', 'proxy/n2'), PeerIDs: ['n2'] }])
    const diskFault = { kind: 'disk-failed', detail: 'read-only' } as const
    await connect({ diskProblem: 'disk failed: read-only', diskFault, proxyProblem: 'EROFS' }, 20)
    assert.deepEqual(
      open().filter((id) => !id.startsWith('certificate-late')),
      [
        'disk-failed/n2',
        ...['network-damaged/n2', 'port-blocked/n3/proxy/n2', 'proxy-failed/n2', 'quorum-flapping/n2'].map(
          (id) => `${id} < disk-failed/n2`,
        ),
      ],
    )
  })

  it('has one problem for a firewall that all nodes notice, at the host that reaches nobody, up to its end', async () => {
    const silent = (...PeerIDs: string[]): Finding => ({ ...finding('tunnel-down', `no ${PeerIDs.join()}`), PeerIDs })
    swarm.findings.set('n1', [silent('n3')])
    await swarm.pass(10)
    swarm.findings.set('n2', [silent('n3')]).set('n3', [silent('n1', 'n2')])
    await swarm.pass(10)
    const effects = ['tunnel-down/n1 < tunnel-down/n3', 'tunnel-down/n2 < tunnel-down/n3']
    assert.deepEqual(open(), [...effects, 'tunnel-down/n3'])
    swarm.findings.delete('n2')
    swarm.findings.delete('n3')
    await swarm.pass(20)
    assert.deepEqual(open(), effects.slice(0, 1))
    await swarm.pass(60)
    assert.deepEqual(open(), ['tunnel-down/n1'])
  })

  it('has one problem for a narrow path, and one for each service whose tasks fail on several hosts', async () => {
    const ofService = (ID: string): Finding => ({
      ...finding('task-out-of-memory', 'killed'),
      Subject: { Kind: 'service', ID, Name: ID },
    })
    swarm.findings.set('n1', [finding('path-narrow', 'lost', '1400'), ofService('web')])
    swarm.findings.set('n2', [finding('path-narrow', 'lost', '1400'), ofService('web'), ofService('db')])
    await swarm.pass(10)
    assert.deepEqual(open(), [
      'path-narrow/n1/1400',
      'path-narrow/n2/1400 < path-narrow/n1/1400',
      'task-out-of-memory/db/n2',
      'task-out-of-memory/web/n1',
      'task-out-of-memory/web/n2 < task-out-of-memory/web/n1',
    ])
  })

  it('has one cause for a failed data disk and the services that fail on it, but not for other services or nodes', async () => {
    const { manager } = swarm
    for (const name of ['db', 'elsewhere', 'web']) {
      const placement = {
        constraints: [`node.id==${name === 'elsewhere' ? 'n3' : 'n2'}`],
        preferences: [],
        maxReplicas: 0,
        platforms: [],
      }
      await manager.create(name, { mode: { kind: 'replicated', replicas: 1 }, task: taskSpec({ placement }) })
    }
    swarm.findings.set('n2', [
      { ...finding('data-disk-failed', 'read-only', 'extra'), ServiceIDs: ['db', 'elsewhere'] },
    ])
    for (let crashes = 0; crashes < 2; crashes++) {
      for (const name of ['db', 'elsewhere', 'web']) await swarm.crash(name)
      await swarm.pass(15)
    }
    assert.deepEqual(open(), [
      'data-disk-failed/n2/extra',
      'service-restarting/db < data-disk-failed/n2/extra',
      'service-restarting/elsewhere',
      'service-restarting/web',
    ])
  })

  it("blames a node's missing address only for what that address serves", async () => {
    swarm.findings.set('n2', [finding('address-missing', 'lost', 'data-path'), finding('tunnel-down', 'silent')])
    swarm.findings.set('n3', [finding('tunnel-down', 'silent')])
    await swarm.pass(15)
    assert.deepEqual(open(), [
      'address-missing/n2/data-path',
      'tunnel-down/n2 < address-missing/n2/data-path',
      'tunnel-down/n3',
    ])
  })

  it('has one cause for a quorum that all managers keep losing, and for a load on all hosts', async () => {
    const own = [finding('quorum-flapping', 'again'), finding('host-busy', 'full', 'cpu')]
    const outdated = finding('membership-broken', 'This node cannot reach the leader. Too slow.', sessionKey)
    swarm.findings.set('n1', own).set('n2', [...own, outdated])
    await swarm.pass(15)
    assert.deepEqual(open(), [
      'host-busy/n1/cpu',
      'host-busy/n2/cpu < host-busy/n1/cpu',
      'quorum-flapping/n1',
      'quorum-flapping/n2 < quorum-flapping/n1',
    ])
  })
})
