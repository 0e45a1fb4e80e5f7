import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { unavailable } from '#base/errors.js'
import { setScheduleHold } from '#manager/activities/rules/schedule-hold.js'
import { findRepositories } from '#manager/control/backups.js'
import { RepositoryTurns } from '#manager/data/rules/repository-turns.js'
import { backupLoop } from '#manager/volume-copies/backups/backup-loop.js'
import type { StoreLoop } from '#manager/store/store-loop.js'
import type { Labels } from '#model/data/backup-labels.js'
import type { BackupRecord } from '#model/data/backup-record.js'
import { questions } from '#model/questions/questions.js'
import type { ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import { nodesAnswering } from '#test/support/cluster/asked-nodes.js'
import { containerSpec } from '#test/support/cluster/objects.js'
import { ScheduledHost } from '#test/support/data/scheduled-backups.js'
import { MoveFixture, type Settings } from './moves/fixture.js'

const periodMs = 60_000
const labels = {
  'skep.backup.schedule': '@every 1m',
  'skep.backup.to': '/backups',
  'skep.backup.secret': 'restic',
}
const secretSpec = (password: string) => ({
  name: 'restic',
  labels: {},
  data: Buffer.from(`RESTIC_PASSWORD=${password}`),
})

function mounting(given: Labels, source = 'data'): Settings {
  const volume = { noCopy: false, subpath: '', labels: { ...given } }
  const mounts = [{ type: 'volume' as const, source, target: '/data', readOnly: false, consistency: '', volume }]
  return { task: { container: containerSpec({ image: 'db:1', mounts }) } }
}

describe("the scheduled backups of a service's volume", () => {
  let swarm: MoveFixture
  let hosts: Map<string, ScheduledHost>
  let loop: StoreLoop
  /** The nodes that were sent credentials. */
  let trusted: Set<string>
  const host = (id: string): ScheduledHost => must(hosts.get(id), `${id} exists`)
  const record = (id = 'data/db'): BackupRecord | undefined => swarm.manager.store.view().get('volumeBackup', id)
  const counts = (): number[] => [...hosts.values()].map(({ calls }) => calls.splice(0).length)
  const pass = (periods: number): Promise<void> => swarm.manager.pass(periods * periodMs, 1_000)

  function startLoop(): void {
    const askNode = nodesAnswering(questions.backupSchedules, (nodeId, orders) => {
      if (swarm.away.has(nodeId)) throw unavailable('it has no session')
      if (orders.some(({ credentials }) => credentials !== undefined)) trusted.add(nodeId)
      return host(nodeId).scheduler.follow(orders)
    })
    loop = backupLoop({ ...swarm.manager.deps, askNode, turns: new RepositoryTurns() })
    loop.start()
  }

  beforeEach(async () => {
    swarm = await MoveFixture.start()
    swarm.manager.leaveOut('backup loop')
    hosts = new Map(['n1', 'n2', 'n3'].map((id) => [id, new ScheduledHost(swarm.manager.clock)]))
    trusted = new Set()
    await swarm.control.createSecret(secretSpec('first'))
    startLoop()
  })
  afterEach(async () => {
    await loop[Symbol.asyncDispose]()
    for (const { scheduler } of hosts.values()) await scheduler[Symbol.asyncDispose]()
    await swarm[Symbol.asyncDispose]()
  })

  it("are tried again at once after a user's backup, when their own retries are used up", async () => {
    host('n1').error = 'no route'
    await swarm.deploy('db', mounting({ ...labels, 'skep.backup.schedule': '@every 24h' }))
    await swarm.manager.pass(26 * 60 * periodMs, 10 * periodMs)
    assert.match(record()?.schedule?.error ?? '', /no route/)
    host('n1').error = undefined
    const last = {
      repository: '/backups',
      secret: 'restic',
      series: 's',
      id: 'b1',
      timeMs: swarm.manager.clock.nowMs(),
    }
    await swarm.control.recordBackup({ nodeId: 'n1', volume: 'data', last })
    await pass(2)
    assert.equal(record()?.schedule?.error, '')
  })

  it("are limited to the stack's volumes if a deployer has asked for them, until an admin grants the volume", async () => {
    const { store } = swarm.manager
    const ofStack = { [stackLabel]: 'app' }
    await swarm.deploy('db', { ...mounting({ ...labels, ...ofStack }), labels: ofStack })
    const confinement = { stack: 'app', exemptVolumes: [], exemptImages: [], checksBackups: true }
    await store.update((tx) => tx.update('service', { ...must(tx.byName('service', 'db'), 'it exists'), confinement }))
    await pass(1.5)
    await store.update((tx) => tx.create('stackGrants', { id: 'app', grants: [{ kind: 'volume', value: 'data' }] }))
    await pass(1)
    assert.deepEqual(
      [...hosts.values()].flatMap(({ stacks }) => stacks),
      ['app', undefined],
    )
  })

  it('begin and end with the labels, without a new task, and only its node gets the secret', async () => {
    await swarm.deploy('db')
    const [task] = swarm.tasksOf('db')
    host('n2').labels.set('data', labels)
    await swarm.deploy('db', mounting(labels))
    const before = record()?.meta.version
    await pass(2)
    assert.deepEqual([counts(), [...trusted]], [[2, 0, 0], ['n1']])
    assert.notEqual(record()?.meta.version, before)
    assert.doesNotMatch(JSON.stringify([record(), host('n1').db.bucket('schedules').list()]), /RESTIC_PASSWORD/)
    await assert.rejects(swarm.control.removeSecret('restic'), /in use by the backups of volume data of service db/)
    await swarm.deploy('db')
    await pass(2)
    assert.deepEqual([counts(), host('n1').scheduler.statusOf('data')], [[0, 0, 0], undefined])
    assert.deepEqual(
      swarm.tasksOf('db').map(({ id }) => id),
      [task?.id],
    )
    const { repository, secret, series } = record()?.last ?? {}
    assert.deepEqual([repository, secret, series, record()?.schedule], ['/backups', 'restic', 's1', undefined])
  })

  it('use the new version of the secret, and run once a time under a new leader', async () => {
    await swarm.deploy('db', mounting(labels))
    const { id, meta } = await swarm.control.getSecret('restic')
    await swarm.control.updateSecret(id, meta.version, secretSpec('second'), { exceptServices: [] })
    await pass(1)
    await loop[Symbol.asyncDispose]()
    startLoop()
    await pass(1)
    assert.deepEqual([counts(), [...host('n1').credentials]], [[2, 0, 0], ['RESTIC_PASSWORD=second']])
  })

  it('become overdue while a restored swarm holds them, and run at once when it resumes', async () => {
    const { store, clock } = swarm.manager
    await swarm.deploy('db', mounting(labels))
    await store.update((tx) => setScheduleHold(tx, true, clock.nowMs()))
    const { meta, spec } = await swarm.control.getCluster()
    await swarm.control.updateCluster(meta.version, spec, {
      workerToken: true,
      managerToken: false,
      managerUnlockKey: false,
    })
    await pass(3)
    assert.deepEqual([counts(), record()?.schedule?.isOverdue], [[0, 0, 0], true])
    await swarm.control.resumeSchedules()
    await swarm.manager.pass(5_000, 1_000)
    assert.deepEqual([counts(), host('n1').events], [[1, 0, 0], ['data done']])
  })

  it("are repeated at once if another volume's backup has created their repository anew", async () => {
    await swarm.deploy('wiki', mounting({ ...labels, 'skep.backup.schedule': '@every 24h' }, 'pages'))
    const last = {
      repository: '/backups',
      secret: 'restic',
      series: 's1',
      id: 'old',
      timeMs: swarm.manager.clock.nowMs(),
    }
    await swarm.control.recordBackup({ nodeId: 'n1', volume: 'pages', last })
    await swarm.deploy('db', mounting(labels))
    await pass(2)
    assert.equal(record('pages/wiki')?.last?.id, 'old')
    host('n1').createdMs = swarm.manager.clock.nowMs()
    await pass(3)
    assert.equal(host('n1').calls.filter((call) => call === 'backup pages').length, 1)
    assert.equal(record('pages/wiki')?.schedule?.error, '')
  })

  it('follow a move', async () => {
    await swarm.deploy('db', mounting(labels))
    await swarm.move()
    await pass(2)
    assert.deepEqual([counts(), record()?.nodeId, host('n1').scheduler.statusOf('data')], [[0, 2, 0], 'n2', undefined])
  })

  it('are overdue on the managers while the node is down, and leave its copy alone after a restore', async () => {
    await swarm.deploy('db', mounting(labels))
    await swarm.deploy('db', { ...mounting(labels), mode: { kind: 'replicated', replicas: 0 } })
    await pass(1)
    const events = swarm.control.watch(new AbortController().signal)
    await swarm.setState('n1', 'down')
    counts()
    await pass(3)
    assert.deepEqual([counts(), record()?.schedule?.isOverdue], [[0, 0, 0], true])
    for await (const { action, attributes } of events)
      if (action === 'backup' && attributes['result'] === 'overdue') break
    await swarm.control.recordRestoredVolumes({ volumes: ['data'], nodeId: 'n3', backupNodeId: 'n1', momentMs: 0 })
    await swarm.setState('n1', 'ready')
    await pass(2)
    assert.deepEqual([counts().map(Boolean), record()?.schedule?.isOverdue], [[false, false, true], false])
    assert.equal(host('n1').scheduler.statusOf('data'), undefined)
  })

  it('let one node at a time write to a repository, for each slot', async () => {
    await swarm.deploy('db', { ...mounting(labels, 'data-{{.Task.Slot}}'), mode: { kind: 'replicated', replicas: 2 } })
    await swarm.control.moveVolume({ volume: 'data-2', target: 'n2' })
    for (const one of hosts.values()) one.backupMs = 10_000
    for (let second = 0; second < 120; second++) {
      await swarm.manager.pass(1_000, 1_000)
      assert.ok(host('n1').running === 0 || host('n2').running === 0)
    }
    assert.deepEqual(counts().map(Boolean), [true, true, false])
  })

  it('are refused if they cannot be made', async () => {
    const refused = (settings: Settings, error: RegExp) => assert.rejects(swarm.deploy('db', settings), error)
    const inMode = (mode: ServiceSpec['mode']): Settings => ({ ...mounting(labels), mode })
    await refused(mounting({ ...labels, 'skep.backup.secret': 'lost' }), /volume data: secret lost not found/)
    await refused(mounting({ ...labels, 'skep.backup.to': 's3:host/bucket' }), /lack AWS_ACCESS_KEY_ID/)
    await refused(mounting({ ...labels, 'skep.backup.credentials-file': '/file' }), /from a secret/)
    await refused(mounting(labels, 'data-{{.Task.ID}}'), /name stays the same/)
    await refused(inMode({ kind: 'replicated', replicas: 2 }), /put \{\{\.Task\.Slot\}\} into its name/)
    await refused(inMode({ kind: 'global' }), /a global service/)
  })

  it('are joined by backups that were made by hand, whose record outlives the service', async () => {
    await swarm.deploy('db')
    const last = { repository: '/by-hand', secret: 'restic', series: 's1', id: 'abc', timeMs: 5 }
    await swarm.control.recordBackup({ nodeId: 'n1', volume: 'data', last })
    await swarm.control.removeService('db')
    await swarm.settle()
    assert.deepEqual(record()?.last, last)
    assert.deepEqual(findRepositories(swarm.manager.store.view(), 'data'), [
      { nodeId: 'n1', repository: '/by-hand', secret: 'restic' },
    ])
  })
})
