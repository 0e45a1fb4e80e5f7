import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { conflict, StatusError, unavailable } from '#base/errors.js'
import { describeStackObjects } from '#manager/stack-copies/rules/stack-objects.js'
import { findBackupBlocker, surveyStack } from '#manager/stack-copies/schedule/survey.js'
import { applyChanges } from '#manager/changes/apply.js'
import { MovePlanner } from '#manager/data/moves/plan.js'
import { maintenanceRowOf } from '#manager/stacks/rules/maintenance.js'
import { sealOf } from '#manager/stacks/rules/seal.js'
import { updateStackRow } from '#manager/stacks/rules/stack-row.js'
import type { BackupJobKind } from '#model/backups/backup-jobs.js'
import { encodeRestore } from '#model/backups/restore-requests.js'
import type { SavedGroup } from '#model/backups/stack-backup.js'
import type { ServiceSpec, StartCondition } from '#model/service.js'
import { emptyChangeRequest } from '#model/stacks/change-plan.js'
import { stackLabel } from '#model/stacks/stack.js'
import { secret } from '../../../../support/cluster/objects.js'
import { admin, partsOf, place, specOf, withTask, World } from './world.js'

const constrained = (constraint: string) => withTask({ Placement: { Constraints: [constraint] } })

const after = (service: string, condition: StartCondition) => ({
  before: { dependsOn: [{ service, condition, optional: false, restart: false }], preStart: [] },
})

const shopOf = (version: number): ServiceSpec[] => [
  specOf('shop_db', `db:${version}`, ['shop_data']),
  specOf('shop_files', `files:${version}`, ['/srv/files']),
  specOf('shop_web', `web:${version}`),
]
const restored = ['shop_db db:1 monday', 'shop_files files:1 monday', 'shop_web web:1']

async function backedUp(services: ServiceSpec[], nodes = 3): Promise<World> {
  const world = await World.create(nodes)
  await world.deploy(services)
  world.write('monday')
  await world.backUp()
  world.write('tuesday')
  return world
}

async function changedShop(): Promise<World> {
  const world = await backedUp(shopOf(1))
  await world.deploy([...shopOf(2), specOf('shop_new', 'new:1')])
  world.write('tuesday')
  return world
}

/** Starts a restore whose jobs of this kind wait until the returned function is called. */
async function startUpTo(world: World, kind: BackupJobKind, nodeId?: string): Promise<() => void> {
  let release = (): void => undefined
  const released = new Promise<void>((resolve) => (release = resolve))
  world.beforeJob = (asked, id) => (asked === kind && id === (nodeId ?? id) ? released : undefined)
  await world.start()
  await world.manager.pass(5_000, 1_000)
  return release
}

describe('the restore of a stack', () => {
  it('brings a service back whose volume had a repository of its own', async () => {
    await using world = await World.create(1)
    await world.deploy([specOf('shop_db', 'db:1', ['shop_data'])])
    world.write('monday')
    const objects = structuredClone(describeStackObjects(world.view, 'shop'))
    const labels = { 'skep.backup.schedule': '@daily', 'skep.backup.to': '/own', 'skep.backup.secret': 'gone' }
    for (const mount of objects.services[0]?.task.container?.mounts ?? [])
      mount.volume = { noCopy: false, subpath: '', labels: { ...labels, [stackLabel]: 'shop' } }
    await world.backUp(undefined, { objects })
    world.write('tuesday')
    assert.equal(await world.restore(), 'done')
    assert.deepEqual(world.listStarts(), ['shop_db db:1 monday'])
  })

  it('starts only the saved version on the saved data, as a new revision, and then rests', async () => {
    await using world = await changedShop()
    const home = world.nodeOf('shop_db')
    const { index } = world.view
    const plan = await world.plan()
    assert.deepEqual([plan.replaces, world.view.index], [true, index])
    assert.deepEqual(plan.notes, ['service shop_new is removed, because the backup lacks it. Its volumes stay'])
    assert.equal(await world.restore(), 'done')
    assert.deepEqual(world.listStarts(), restored)
    assert.deepEqual([world.running.length, world.nodeOf('shop_db'), world.record().revision], [3, home, 3])
    assert.deepEqual(
      world
        .record()
        .kept.map(({ keptAs }) => keptAs)
        .sort(),
      ['/srv/files.old', 'shop_data.old'],
    )
    const { version } = world.record().meta
    await world.manager.pass(60_000, 10_000)
    assert.deepEqual([world.staged.size, world.record().meta.version], [0, version])
  })

  for (const moment of ['before', 'after'] as const)
    it(`ends in the new state if the leader dies ${moment} any of its writes`, async function () {
      this.timeout(120_000)
      const phases = new Set<string>()
      for (let writes = 0; !phases.has('done'); writes++) {
        await using world = await changedShop()
        const { raft } = world.manager
        const propose = raft.propose.bind(raft)
        let left = writes + 1
        raft.propose = async (data) => {
          if (!Buffer.from(data).includes('stackRestore') || left-- !== 0) return propose(data)
          if (moment === 'after') await propose(data)
          raft.fail()
          throw unavailable('leadership lost')
        }
        await world.start()
        while (left >= 0) await world.manager.pass(1_000, 1_000)
        phases.add(world.record().phase)
        await world.elect()
        assert.equal(await world.finish(), 'done')
        await world.manager.quiet()
        assert.deepEqual([world.listStarts(), world.record().revision, world.staged.size], [restored, 3, 0])
      }
      assert.deepEqual([...phases].slice(-5), ['staging', 'stopping', 'swapping', 'starting', 'done'])
    })

  it('keeps serving while it stages, refuses deployments and moves, and can be cancelled', async () => {
    await using world = await changedShop()
    await startUpTo(world, 'stage', world.nodeOf('shop_db'))
    await assert.rejects(world.deploy(shopOf(3)), /stack shop is being restored/)
    const source = must(world.view.get('node', world.nodeOf('shop_db')), 'it exists')
    const target = must(
      world.view.list('node').find(({ id }) => id !== source.id),
      'there are three',
    )
    assert.match(new MovePlanner(world.view, source).planTo(['shop_data'], target).problem, /being restored/)
    assert.equal((await world.plan()).isRunning, true)
    await world.control.cancelRestore('shop', admin)
    await world.manager.quiet()
    assert.deepEqual(
      [await world.finish(), world.running.length, world.starts.size, world.staged.size],
      ['cancelled', 4, 0, 0],
    )
  })

  it('swaps no data while a task of the stack still runs', async () => {
    await using world = await changedShop()
    world.manager.agent.behave = ({ spec }) => (spec.container?.image === 'web:2' ? 'stubborn' : 'run')
    assert.equal(await world.restore(), 'stopping')
    assert.ok(![...world.disks.values()].includes('monday'))
  })

  for (const [outcome, error] of [
    ['no-room', new StatusError('exhausted', 'the disk is full', { errorCode: 'no-room' })],
    ['failed', unavailable('the repository cannot be reached')],
  ] as const)
    it(`changes nothing if ${error.message}`, async () => {
      await using world = await changedShop()
      const home = world.nodeOf('shop_db')
      world.beforeJob = (kind, id) => (kind === 'stage' && id === home ? Promise.reject(error) : undefined)
      assert.equal(await world.restore(), `${outcome}: on ${home}, ${error.message}`)
      assert.deepEqual([world.running.length, world.starts.size, world.staged.size], [4, 0, 0])
    })

  it('gives up if a node dies while it stages', async () => {
    await using world = await changedShop()
    const home = world.nodeOf('shop_db')
    await startUpTo(world, 'stage')
    await world.setDown(home)
    assert.deepEqual([await world.finish(), world.record().revision], [`failed: ${home} has gone down`, 0])
    assert.deepEqual(world.record().failure, { kind: 'node-lost', nodeId: home, nodeName: home })
  })

  describe('whose node dies during the swap', () => {
    async function loseHome(world: World): Promise<string> {
      const home = world.nodeOf('shop_db')
      const release = await startUpTo(world, 'swap', home)
      await world.setDown(home)
      release()
      return home
    }

    /** Only a user may take the database away from the node that its constraint names. */
    async function breakOff(): Promise<[World, string]> {
      const world = await backedUp([
        specOf('shop_db', 'db:1', ['shop_data'], constrained('node.id==n1')),
        ...shopOf(1).slice(1),
      ])
      await world.deploy([...shopOf(2), specOf('shop_new', 'new:1')])
      world.write('tuesday')
      const home = await loseHome(world)
      assert.match(await world.finish(), /^swapping: n\d is down. Bring it back. To use the other nodes instead, /)
      assert.equal(world.starts.size, 0)
      assert.match(maintenanceRowOf(world.view, 'shop') ?? '', /rules/)
      return [world, home]
    }

    it('begins again on the other nodes, under the id that its client follows', async () => {
      await using world = await changedShop()
      const home = world.nodeOf('shop_db')
      await startUpTo(world, 'swap', home)
      const { restoreId } = world.record()
      await world.setDown(home)
      assert.deepEqual([await world.finish(), world.listStarts()], ['done', restored])
      assert.equal(encodeRestore(world.record()).ID, restoreId)
    })

    it('advises no other restore while no node can take the data, and goes on when one can', async () => {
      await using world = await backedUp(shopOf(1).slice(0, 1), 2)
      const other = world.nodeOf('shop_db') === 'n1' ? 'n2' : 'n1'
      await world.setDown(other)
      await loseHome(world)
      await world.manager.pass(5_000, 2_500)
      assert.match(world.record().error, /Bring it back. The other nodes cannot take its place: no node can take/)
      await world.setDown(other, false)
      assert.equal(await world.finish(), 'done')
    })

    it('is still undone with the code that belongs to the replaced data', async () => {
      await using world = await backedUp(shopOf(1).slice(0, 1))
      await world.deploy(shopOf(2).slice(0, 1))
      await loseHome(world)
      assert.equal(await world.finish(), 'done')
      const { objects, data } = world.view.get('stackSnapshot', world.record().restoreId)?.description ?? assert.fail()
      assert.deepEqual([objects.services[0]?.task.container?.image, data.length], ['db:2', 1])
    })

    it('waits for a command if the backup lacks data of that node', async () => {
      await using world = await World.create(2)
      await world.deploy([specOf('shop_db', 'db:1', ['shop_data', 'shop_logs'])])
      await world.backUp(() => ({ sources: [{ name: 'shop_data', series: '', bytes: 1 }] }))
      await loseHome(world)
      assert.match(await world.finish(), /^swapping: n\d is down. Bring it back. To use the other nodes instead, /)
    })

    it('goes on when the node is back, also without its staged data', async () => {
      const [broken, home] = await breakOff()
      await using world = broken
      await assert.rejects(world.control.cancelRestore('shop', admin), /cannot be cancelled/)
      world.staged.clear()
      await world.setDown(home, false)
      assert.deepEqual([await world.finish(), world.listStarts()], ['done', restored])
      assert.equal(maintenanceRowOf(world.view, 'shop'), undefined)
    })

    it('starts nothing until another restore has succeeded on the other nodes', async () => {
      await using world = await changedShop()
      const home = world.nodeOf('shop_db')
      await startUpTo(world, 'swap', home)
      world.beforeJob = (kind) => (kind === 'stage' ? Promise.reject(conflict('it is damaged')) : undefined)
      await world.setDown(home)
      assert.match(await world.finish(), /^failed: .*it is damaged/)
      assert.equal(world.starts.size, 0)
      await assert.rejects(world.deploy(shopOf(3)), /has broken off/)
      world.beforeJob = () => undefined
      assert.deepEqual([await world.restore(), world.listStarts()], ['done', restored])
    })

    it('ends with the removal of the stack, whose next deployment warns of its data', async () => {
      await using world = (await breakOff())[0]
      await world.deploy([], { prune: true })
      assert.deepEqual([await world.finish(), world.record().isMixed], ['failed: the stack was removed', false])
      const request = {
        ...emptyChangeRequest(),
        stack: 'shop',
        services: shopOf(2).map((spec) => ({ ...spec, labels: { ...spec.labels, 'skep.snapshot': 'off' } })),
      }
      const { notes = [] } = await applyChanges(world.deps, request, undefined, admin)
      assert.match(notes.join(), /data of two moments, because its restore has only replaced \/srv\/files on n/)
    })
  })

  for (const [job, outcome, word] of [
    ['stage', 'cancelled', 'tuesday'],
    ['swap', 'failed: the stack was removed', 'monday'],
  ] as const)
    it(`leaves data of one moment, and no service, if the stack is removed during the job "${job}"`, async () => {
      await using world = await changedShop()
      const release = await startUpTo(world, job, world.nodeOf('shop_db'))
      await world.deploy([], { prune: true })
      release()
      assert.deepEqual([await world.finish(), world.running, ...new Set(world.disks.values())], [outcome, [], word])
    })

  it('fails if the stack does not run, and is not rolled back', async () => {
    await using world = await World.create(1)
    await world.deploy(shopOf(1), { defaults: true })
    world.write('damaged')
    await world.backUp()
    assert.match(await world.restore(), /^failed: (db|files): /)
    await world.manager.pass(60_000, 5_000)
    const last = world.view.get('stack', 'shop')?.revisions.at(-1)
    assert.deepEqual([last?.number, last?.undoesFailure], [2, undefined])
  })

  it('brings back a removed stack whose host is down, and has that host set its volume aside', async () => {
    await using world = await backedUp([specOf('shop_db', 'db:1', ['shop_data'], constrained('node.hostname==n2'))], 2)
    await world.deploy([], { prune: true })
    await world.setDown('n2')
    assert.deepEqual([await world.restore(), world.listStarts()], ['done', ['shop_db db:1 monday']])
    assert.deepEqual(world.record().notes, [
      'shop_db loses the constraint node.hostname==n2, because no such host is available',
      'shop_data leaves n2, which keeps its old data',
    ])
    assert.deepEqual(
      world.view.list('volumeMove').map((move) => [move.targetId, move.uncleanNodeIds]),
      [['n1', ['n2']]],
    )
  })

  it('keeps a project together on another host', async () => {
    await using world = await World.create(3)
    const services = [...shopOf(1), specOf('shop_queue', 'queue:1', ['shop_jobs'])]
    await world.deploy(services, { defaults: true })
    world.write('monday')
    await world.backUp()
    const home = world.nodeOf('shop_db')
    await world.setDown(home)
    assert.equal(await world.restore(), 'done')
    const nodes = new Set(services.map(({ name }) => world.nodeOf(name)))
    assert.deepEqual([nodes.size, nodes.has(home)], [1, false])
  })

  it("does not wait for another stack's service that has the same path on its own host", async () => {
    const on = (stack: string, host: string) =>
      specOf(`${stack}_db`, 'db', ['/srv/db'], constrained(`node.hostname==${host}`))
    await using world = await backedUp([on('shop', 'n1')])
    await world.deploy([on('blog', 'n2')], { stack: 'blog' })
    await world.setDown('n1')
    assert.deepEqual([await world.restore(), world.nodeOf('shop_db')], ['done', 'n3'])
  })

  it('is no more in the way of backups than a deployment while a replica waits for room', async () => {
    const spread = withTask({ Placement: { MaxReplicas: 1 } }, {}, { Mode: { Replicated: { Replicas: 2 } } })
    await using world = await backedUp([specOf('shop_web', 'web', [], spread)], 1)
    await world.start()
    await world.manager.pass(10_000, 2_500)
    const blocker = findBackupBlocker(world.view, must(surveyStack(world.view, 'shop'), 'it is backed up'), 0)
    assert.deepEqual([world.record().phase, blocker?.activity.kind], ['starting', 'deployment'])
  })

  it('gives each node of a global service its own data', async () => {
    await using world = await World.create(3)
    await world.deploy([specOf('shop_log', 'log', ['shop_log'], { mode: { kind: 'global' } })])
    for (const id of ['n1', 'n2', 'n3']) world.disks.set(`${id} shop_log`, id)
    await world.backUp()
    world.write('tuesday')
    await world.setDown('n1')
    assert.deepEqual([await world.restore(), ...world.disks.values()], ['done', 'tuesday', 'n2', 'n3'])
    assert.match(world.record().notes.join(), /shop_log of n1 is not restored/)
  })

  it('makes a sealed copy beside the original, under a free name', async () => {
    await using world = await changedShop()
    assert.equal((await world.plan({ stack: 'copy' })).replaces, false)
    assert.equal(await world.restore({ stack: 'copy' }), 'done')
    assert.deepEqual(
      world.listStarts(),
      restored.map((line) => line.replace('shop', 'copy')),
    )
    assert.ok(sealOf(world.view, 'copy'))
    assert.equal(world.disks.get(`${world.nodeOf('shop_db')} shop_data`), 'tuesday')
    await assert.rejects(world.plan({ stack: 'copy' }), /stack copy exists already/)
  })

  it('moves a stack to another swarm, overwrites no external secret, and forgets the credentials', async () => {
    await using old = await World.create(3)
    const names = ['token', 'licence']
    await old.manager.store.update((tx) => names.map((name) => tx.create('secret', secret(name))))
    const Secrets = names.map((Name) => ({ SecretID: Name, SecretName: Name, File: { Name, UID: '0', GID: '0' } }))
    await old.deploy([...shopOf(1).slice(0, 2), specOf('shop_web', 'web:1', [], withTask({}, { Secrets }))])
    old.write('monday')
    await old.backUp()
    await using world = await World.create(1)
    world.catalog = old.catalog
    for (const entry of old.snapshots) world.snapshots.set(...entry)
    const own = { ...secret('token').spec, data: Buffer.from('own') }
    await world.manager.store.update((tx) => tx.create('secret', secret('token', { spec: own })))
    await world.start({ place })
    assert.equal((await world.control.getRestore('shop')).place, undefined)
    assert.deepEqual([await world.finish(), world.listStarts(), world.record().place], ['done', restored, undefined])
    assert.equal(Buffer.from(world.view.byName('secret', 'token')?.spec.data ?? []).toString(), 'own')
    assert.ok(world.view.byName('secret', 'licence'))
  })

  it('runs no completed job or migration again', async () => {
    await using world = await backedUp([
      specOf('shop_db', 'db:1', ['shop_data']),
      specOf('shop_seed', 'job', ['shop_data'], partsOf({ Mode: { ReplicatedJob: {} } })),
      specOf('shop_migrate', 'job', [], {
        ...withTask({ RestartPolicy: { Condition: 'none' } }),
        ...after('shop_db', 'service_healthy'),
      }),
      specOf('shop_web', 'web:1', [], after('shop_migrate', 'service_completed_successfully')),
    ])
    assert.equal(await world.restore(), 'done')
    assert.deepEqual([...world.starts.values()], ['shop_db db:1 monday', 'shop_web web:1'])
  })

  describe('with migrations that do not run again', () => {
    const service = withTask({ RestartPolicy: { Condition: 'none' } })
    const job = partsOf({ Mode: { ReplicatedJob: {} } })
    const chainOf = (once: typeof job): ServiceSpec[] => [
      specOf('shop_db', 'db:1', ['shop_data']),
      specOf('shop_migrate', 'job', [], { ...once, ...after('shop_db', 'service_healthy') }),
      specOf('shop_seed', 'job', [], { ...once, ...after('shop_migrate', 'service_completed_successfully') }),
      specOf('shop_web', 'web:1', [], after('shop_seed', 'service_completed_successfully')),
    ]

    for (const [kind, once] of Object.entries({ service, job }))
      it(`lets the application wait for their database, if each is a ${kind}`, async () => {
        await using world = await backedUp(chainOf(once))
        const { agent } = world.manager
        const { behave } = agent
        agent.behave = (task) => (task.serviceAnnotations.name === 'shop_db' ? 'late' : behave(task))
        await world.start()
        await world.manager.pass(20_000, 2_500)
        assert.deepEqual([world.record().phase, world.running.length], ['starting', 0])
        assert.equal(world.view.byName('service', 'shop_web')?.startOrder?.waitsFor, 'waits until db is healthy')
        agent.behave = behave
        await agent.poke()
        assert.deepEqual([await world.finish(), world.running.length], ['done', 2])
      })

    it('does not let it wait for one that was removed', async () => {
      await using world = await backedUp([specOf('shop_files', 'files:1', ['/srv/files']), ...chainOf(service)])
      await world.deploy([], { removedServices: ['shop_db'] })
      await world.backUp()
      assert.equal(await world.restore(), 'done')
      assert.ok(world.nodeOf('shop_web'))
    })
  })

  it('holds a stack that follows its images', async () => {
    await using world = await backedUp([specOf('shop_web', 'web:1', [], { labels: { 'skep.follow': 'deploy' } })])
    assert.equal(await world.restore(), 'done')
    assert.match(world.view.get('stackGrants', 'shop')?.hold?.reason ?? '', /^rollback to backup/)
  })

  describe('is refused before anything changes', () => {
    const withPort = partsOf({ EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 8080 }] } })

    it('if another stack takes its port, even during the download', async () => {
      await using world = await backedUp([specOf('shop_db', 'db:1', ['shop_data'], withPort)])
      const renumbered = partsOf({ EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 8081 }] } })
      await world.deploy([specOf('shop_db', 'db:2', ['shop_data'], renumbered)])
      const release = await startUpTo(world, 'stage')
      await world.deploy([specOf('blog_web', 'web', [], withPort)], { stack: 'blog' })
      release()
      assert.match(await world.finish(), /^failed: .*8080/)
      assert.deepEqual([world.running.length, ...world.disks.values()], [2, 'tuesday'])
      await assert.rejects(world.plan(), /8080/)
    })

    it('if another stack uses its data, or it is protected', async () => {
      await using world = await backedUp(shopOf(1), 1)
      await world.deploy([specOf('blog_web', 'web', ['/srv/files/blog'])], { stack: 'blog' })
      await assert.rejects(world.plan(), /blog_web also uses \/srv\/files/)
      await world.manager.store.update((tx) => updateStackRow(tx, 'shop', { isProtected: true }))
      await assert.rejects(world.plan(), /protected/)
    })

    it('if a standalone container takes its data, even during the download', async () => {
      await using world = await backedUp(shopOf(1), 1)
      const release = await startUpTo(world, 'stage')
      world.beforeJob = (kind) => (kind === 'checkUnused' ? Promise.reject(conflict('it is in use')) : undefined)
      release()
      assert.deepEqual([await world.finish(), world.record().revision], ['failed: on n1, it is in use', 0])
      await assert.rejects(world.plan(), /on n1, it is in use/)
    })

    it('if no node fits', async () => {
      await using world = await backedUp(
        [specOf('shop_db', 'db', ['shop_data'], withTask({ Resources: { Reservations: { NanoCPUs: 3e9 } } }))],
        1,
      )
      await assert.rejects(world.plan({ stack: 'copy' }), /no node can take copy_data.*insufficient CPU/)
      assert.equal(await world.restore(), 'done')
    })

    it("for a deployer without the grants, with a hold, or with another stack's backup", async () => {
      await using world = await backedUp(shopOf(1))
      const deployerOf = (stack: string) => ({ kind: 'follower', name: 'git', stack }) as const
      await assert.rejects(world.plan({}, deployerOf('shop')), /\/srv\/files/)
      await assert.rejects(world.plan({ place }, deployerOf('shop')), /only admins/)
      await assert.rejects(world.plan({ stack: 'blog' }, deployerOf('blog')), /may deploy only blog/)
      const { backupId } = await world.plan()
      await world.control.restoreStack({ stack: 'blog', original: 'blog', at: backupId }, deployerOf('blog'))
      assert.match(await world.finish('blog'), /^failed: stack blog has no backup/)
      const hold = { reason: 'audit', actor: admin, sinceMs: 0, isByAdmin: true }
      await world.manager.store.update((tx) => updateStackRow(tx, 'shop', { hold }))
      await assert.rejects(world.plan({}, deployerOf('shop')), /audit/)
    })
  })

  describe('with a cluster', () => {
    async function restoreCluster(
      check: string,
      roles: NonNullable<SavedGroup['role']>[],
      stack = 'copy',
    ): Promise<World> {
      const world = await World.create(3)
      const parts = withTask(
        {},
        { Labels: { 'skep.traffic-check': check } },
        { Labels: { 'skep.cluster': 'true' }, Mode: { Replicated: { Replicas: 3 } } },
      )
      await world.deploy([specOf('shop_db', 'db', ['shop_db-{{.Task.Slot}}'], parts)])
      world.write('member#')
      await world.backUp(({ slot }) => {
        const role = roles[slot - 1]
        return role ? { role, timeMs: slot } : { sources: [], users: [] }
      })
      await world.start({ stack })
      await world.manager.pass(10_000, 1_000)
      return world
    }

    for (const [which, roles, winner] of [
      ['the primary', ['primary', 'member', 'member'], 1],
      ['the newest member that was not away', ['member', 'member', 'away'], 2],
    ] as const)
      it(`starts ${which} first, and the others empty on other nodes`, async () => {
        await using world = await restoreCluster('primary=true,test=true', [...roles])
        assert.deepEqual(world.listStarts(), [`copy_db db member${winner}`])
        await world.manager.pass(50_000, 5_000)
        assert.deepEqual(world.listStarts(), ['copy_db db empty', 'copy_db db empty', `copy_db db member${winner}`])
        assert.equal(new Set(world.record('copy').parts.map(({ nodeId }) => nodeId)).size, 3)
      })

    it('empties a member that the backup lacks, whose present data could win', async () => {
      await using world = await restoreCluster('primary=true,test=true', ['member', 'primary'], 'shop')
      await world.manager.pass(50_000, 5_000)
      assert.deepEqual([...world.starts.values()], ['shop_db db member2', 'shop_db db empty', 'shop_db db empty'])
    })

    it('does not hold back a member that the newest one awaits through a migration', async () => {
      await using world = await World.create(3)
      const labels = [
        { Labels: { 'skep.traffic-check': 'primary=true,test=true' } },
        { Labels: { 'skep.cluster': 'pg' } },
      ]
      const ofMember = withTask({}, ...labels)
      await world.deploy([
        specOf('shop_first', 'db', ['shop_first'], ofMember),
        specOf('shop_grant', 'job', [], {
          ...withTask({ RestartPolicy: { Condition: 'none' } }),
          ...after('shop_first', 'service_started'),
        }),
        specOf('shop_second', 'db', ['shop_second'], {
          ...ofMember,
          ...after('shop_grant', 'service_completed_successfully'),
        }),
      ])
      world.write('monday')
      await world.backUp(({ serviceAnnotations: { name } }) => ({
        role: name === 'shop_second' ? 'primary' : 'member',
      }))
      await world.start({ stack: 'copy' })
      await world.manager.pass(10_000, 1_000)
      assert.deepEqual(world.listStarts(), ['copy_first db empty', 'copy_second db monday'])
    })

    it('gives each member its data if there is no primary, and lets no majority form without the newest', async () => {
      await using world = await restoreCluster('test=true', ['member', 'member', 'member'])
      assert.deepEqual(world.listStarts(), ['copy_db db member2', 'copy_db db member3'])
      await world.manager.pass(50_000, 5_000)
      assert.deepEqual(
        world.listStarts(),
        [1, 2, 3].map((slot) => `copy_db db member${slot}`),
      )
    })
  })
})
