import { strict as assert } from 'node:assert'
import { conflict } from '#base/errors.js'
import { findAftermath } from '#manager/stacks/rules/aftermath.js'
import { maintenanceRowOf } from '#manager/stacks/rules/maintenance.js'
import { listSnapshots } from '#manager/stack-copies/rules/snapshots.js'
import type { BackupJobKind } from '#model/backups/backup-jobs.js'
import { writtenDataOf } from '#model/data/task-data.js'
import { defaultUpdateConfig } from '#model/defaults.js'
import { questions } from '#model/questions/questions.js'
import { EndpointMode, PublishMode, type ServiceSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { isPlaced } from '#model/task.js'
import { nodesAnswering } from '#test/support/cluster/asked-nodes.js'
import { FakeKeptNode } from '#test/support/data/fake-kept-node.js'
import { withData as asWorker } from '../stack-copies/snapshots/world.js'
import { member, startShop } from './fixture.js'

/** A server behind a proxy. */
function withData(name: string, image: string, over: Partial<ServiceSpec> = {}): ServiceSpec {
  const spec = asWorker(name, image, over)
  return { ...spec, labels: { ...spec.labels, [`traefik.http.services.${name}.loadbalancer.server.port`]: '80' } }
}

const hostPort = {
  name: '',
  protocol: 'tcp',
  targetPort: 80,
  publishedPort: 80,
  publishMode: PublishMode.host,
} as const

/**
 * Each version appends its name to its volumes when it starts, and `saved` when it is stopped. `crash` exits before it is ready,
 * `slow` never becomes ready, and `bad` exits afterwards.
 */
async function start(services: ServiceSpec[]) {
  const shop = await startShop()
  const { manager, store } = shop
  const disk = new Map<string, string>()
  const isInUse = (name: string): boolean =>
    store
      .view()
      .list('task')
      .some((task) => isPlaced(task) && writtenDataOf(task).some(({ source }) => source === name))
  const node = new FakeKeptNode<string>({
    read: (name) => disk.get(name),
    write: (name, data) => disk.set(name, data),
    isInUse,
    nowMs: () => manager.clock.nowMs(),
  })
  const hooks: Partial<Record<BackupJobKind, () => Promise<object | undefined>>> = {}
  const askInventory = nodesAnswering(questions.inventory, () => ({ items: [], omitted: 0 }))
  manager.askNode = nodesAnswering(
    questions.backupJob,
    async (_, { kind, order }) =>
      (await hooks[kind as BackupJobKind]?.()) ?? { result: node.answer(kind as BackupJobKind, order as never) },
    askInventory,
  )
  const written = new Set<string>()
  manager.agent.behave = (task) => {
    const image = task.spec.container?.image ?? ''
    const isStopped = task.desiredState >= TaskState.shutdown && task.status.state === TaskState.running
    const word = isStopped ? 'saved' : task.desiredState === TaskState.running && image !== 'idle' ? image : undefined
    if (word && !written.has(`${task.id} ${word}`))
      for (const { source } of writtenDataOf(task)) disk.set(source, `${disk.get(source) ?? ''} ${word}`.trim())
    written.add(`${task.id} ${word}`)
    return ({ crash: 'crash', idle: 'crash', slow: 'late', bad: 'fail' } as const)[image] ?? 'run'
  }
  await shop.deploy({ services, defaults: true })
  return {
    ...shop,
    disk,
    node,
    hooks,
    aftermath: () => findAftermath(store.view(), 'shop'),
    /** The content of a volume in the moment before a revision. */
    readMoment(revision: number, volume: string): string | undefined {
      const snapshot = listSnapshots(store.view(), 'shop').find(({ beforeRevision }) => beforeRevision === revision)
      return node.sets.get(snapshot?.keptId ?? '')?.data.get(volume)
    },
  }
}

const undone = ['1 deploy completed', '2 deploy failed', '3 rollback completed']
const first = [withData('db', 'db:1'), withData('web', 'web:1')]
const withDb = (image: string) => ({ services: [withData('db', image), withData('web', 'web:1')] })

describe('the volumes of a version that never became ready', () => {
  for (const image of ['crash', 'slow'])
    it(`go back with their service, and keep the last write before (${image})`, async () => {
      await using shop = await start(first)
      const web = shop.manager.running(shop.service('web').id)
      await shop.deploy(withDb(image))
      if (image === 'slow') await shop.manager.pass(11 * 60_000, 10_000)
      assert.deepEqual([shop.outcomes(), shop.running('db')], [undone, ['db:1']])
      assert.equal(shop.disk.get('shop_db'), 'db:1 saved db:1')
      assert.equal(shop.readMoment(3, 'shop_db'), `db:1 saved ${image}`)
      assert.deepEqual(shop.aftermath()?.returned, { data: ['shop_db'], moment: 'before-3' })
      assert.deepEqual(shop.manager.running(shop.service('web').id), web)
      assert.equal(shop.store.view().get('stackRestore', 'shop')?.phase, 'done')
    })

  it("go back although another service's failure action takes a snapshot at that time", async () => {
    const update = { ...defaultUpdateConfig, failureAction: 'rollback' } as const
    await using shop = await start([withData('db', 'db:1'), withData('web', 'web:1', { update })])
    const copy = Promise.withResolvers<undefined>()
    shop.hooks.finishKeep = async () => (shop.service('web').updateStatus?.rollbackReason ? copy.promise : undefined)
    await shop.deploy({ services: [withData('db', 'slow'), withData('web', 'bad', { update })] })
    copy.resolve(undefined)
    await shop.settle()
    assert.deepEqual([shop.running('db'), shop.running('web')], [['db:1'], ['web:1']])
    assert.equal(shop.disk.get('shop_db'), 'db:1 saved db:1')
  })

  it('leave the other data alone, with its site, and the advice names the moment of that', async () => {
    await using shop = await start(first)
    shop.hooks.swap = async () => {
      shop.disk.set('shop_web', 'an upload')
      assert.equal(maintenanceRowOf(shop.store.view(), 'shop'), undefined)
      return undefined
    }
    await shop.deploy(withDb('crash'))
    assert.deepEqual([shop.disk.get('shop_web'), shop.aftermath()?.snapshot?.moment], ['an upload', 'before-2'])
    assert.deepEqual(shop.aftermath()?.returned?.data, ['shop_db'])
  })

  it('go back although a new version without data has started before, and their own copy goes afterwards', async () => {
    await using shop = await start([withData('db', 'db:1'), member('front', 'front:1')])
    const before = {
      dependsOn: [{ service: 'shop_front', condition: 'service_started', restart: false, optional: false } as const],
      preStart: [],
    }
    await shop.deploy({ services: [{ ...withData('db', 'crash'), before }, member('front', 'front:2')] })
    await shop.settle()
    assert.deepEqual([shop.outcomes(), shop.disk.get('shop_db')], [undone, 'db:1 saved db:1'])
    assert.deepEqual([shop.readMoment(2, 'shop_db'), shop.readMoment(3, 'shop_db')], ['db:1', 'db:1 saved crash'])
    assert.equal(shop.node.sets.size, 2)
  })

  it('go back if the service was stopped before', async () => {
    await using shop = await start(first)
    await shop.control.switchServices({ stack: 'shop', services: ['shop_db'], action: 'stop' })
    await shop.settle()
    await shop.deploy(withDb('slow'))
    await shop.manager.pass(11 * 60_000, 10_000)
    assert.equal(shop.disk.get('shop_db'), 'db:1 saved db:1')
  })

  for (const [what, make] of Object.entries<(image: string) => ServiceSpec>({
    'a worker, which fetches its work': (image) => asWorker('db', image),
    "a server on a host's port, which is open at once": (image) =>
      withData('db', image, { endpoint: { mode: EndpointMode.vip, ports: [hostPort] } }),
  }))
    it(`stay for ${what}`, async () => {
      await using shop = await start([make('db:1')])
      await shop.deploy({ services: [make('crash')] })
      assert.deepEqual([shop.outcomes(), shop.disk.get('shop_db')], [undone, 'db:1 saved crash db:1'])
    })

  it('are not copied if they are unchanged', async () => {
    await using shop = await start(first)
    await shop.deploy(withDb('idle'))
    assert.deepEqual([shop.outcomes(), shop.store.view().get('stackRestore', 'shop')], [undone, undefined])
  })

  it('go back under a new leader', async () => {
    await using shop = await start(first)
    shop.hooks.swap = () => new Promise(() => undefined)
    await shop.deploy(withDb('crash'))
    assert.deepEqual(shop.running('db'), [])
    await shop.manager.stop()
    delete shop.hooks.swap
    shop.manager.start()
    await shop.settle()
    assert.deepEqual([shop.outcomes(), shop.disk.get('shop_db')], [undone, 'db:1 saved db:1'])
  })

  for (const [why, breakIt] of Object.entries<(shop: Awaited<ReturnType<typeof start>>) => unknown>({
    'the snapshot lacks the last write of the earlier version': ({ hooks }) =>
      (hooks.forecastKeep = async () => ({ result: { slowBecause: 'it has too many files' } })),
    'a container outside services has them': ({ hooks }) =>
      (hooks.checkUnused = () => Promise.reject(conflict('used'))),
    'the disk has no room for their copy': ({ node }) => (node.hasRoomForCopies = false),
    'their swap keeps failing': ({ hooks }) => (hooks.swap = () => Promise.reject(conflict('it is broken'))),
  }))
    it(`stay if ${why}, and the service goes back`, async () => {
      await using shop = await start(first)
      breakIt(shop)
      await shop.deploy(withDb('crash'))
      await shop.settle()
      assert.deepEqual([shop.outcomes(), shop.disk.get('shop_db')], [undone, 'db:1 saved crash db:1'])
      assert.deepEqual([shop.aftermath()?.returned, shop.aftermath()?.snapshot?.moment], [undefined, 'before-2'])
      assert.match(shop.readMoment(2, 'shop_db') ?? '', /^db:1/)
    })

  it('stay without room, and the advice lasts while the earlier version keeps crashing', async () => {
    await using shop = await start(first)
    shop.node.hasRoomForCopies = false
    const { behave } = shop.manager.agent
    shop.manager.agent.behave = (task) => {
      const usual = behave(task)
      return task.spec.container?.image === 'db:1' && shop.disk.get('shop_db')?.includes('crash') ? 'crash' : usual
    }
    await shop.deploy(withDb('crash'))
    await shop.manager.pass(10 * 60_000, 5_000)
    const images = shop.store
      .view()
      .tasksByService(shop.service('db').id)
      .map(({ spec }) => spec.container?.image)
    assert.deepEqual([images.includes('crash'), shop.aftermath()?.snapshot?.moment], [false, 'before-2'])
    assert.equal(
      listSnapshots(shop.store.view(), 'shop').some(({ cause }) => cause === 'rollback'),
      false,
    )
  })

  it('stay if another service has them too', async () => {
    const { mounts = [] } = withData('db', 'db:1').task.container ?? {}
    const reader = member('reader', 'reader:1', {}, { mounts: mounts.map((one) => ({ ...one, readOnly: true })) })
    await using shop = await start([withData('db', 'db:1'), reader])
    await shop.deploy({ services: [withData('db', 'crash'), reader] })
    assert.deepEqual([shop.outcomes(), shop.disk.get('shop_db')], [undone, 'db:1 saved crash db:1'])
  })
})

describe('the volumes of a failed version that has been ready', () => {
  it('keep its writes, and are in a moment before the earlier version opens them', async () => {
    await using shop = await start(first)
    await shop.deploy(withDb('bad'))
    assert.deepEqual([shop.outcomes(), shop.disk.get('shop_db')], [undone, 'db:1 saved bad db:1'])
    assert.deepEqual(
      [shop.readMoment(3, 'shop_db'), shop.aftermath()?.snapshot?.moment],
      ['db:1 saved bad', 'before-2'],
    )
  })
})

describe('a rollback of a stopped service', () => {
  it('takes a moment for its later start', async () => {
    await using shop = await start(first)
    await shop.deploy(withDb('db:2'))
    await shop.control.switchServices({ stack: 'shop', services: ['shop_db'], action: 'stop' })
    await shop.settle()
    await shop.deploy({ services: [], rollbackTo: 1 })
    const { number = 0, outcome } = shop.store.view().get('stack', 'shop')?.revisions.at(-1) ?? {}
    assert.deepEqual([outcome, shop.running('db')], ['completed', []])
    assert.equal(shop.readMoment(number, 'shop_db'), 'db:1 saved db:2 saved')
  })
})
