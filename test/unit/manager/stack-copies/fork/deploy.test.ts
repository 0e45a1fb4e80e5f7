import { strict as assert } from 'node:assert'
import { applyChanges } from '#manager/changes/apply.js'
import { planChanges } from '#manager/changes/plan.js'
import { expiryOf } from '#manager/stacks/lifetime.js'
import { emptyChangeRequest, type ChangeRequest } from '#model/stacks/change-plan.js'
import { projectPathsLabel, projectPathsText } from '#model/stacks/project-paths.js'
import { labelsOfInherited } from '#model/stacks/takeover.js'
import { network, networkSpec, secret } from '../../../../support/cluster/objects.js'
import { admin, World } from '../restore/world.js'
import { fork, getSpec, mountOf, readShop } from './shop.js'

const rehearsal = 'rehearsal-abcdef-shop'

/** Has each kind of data and object whose name does not follow the stack's. */
function readFile(stack: string, { image = 'db', password = 'old', clone = '/home/ann' } = {}): ChangeRequest {
  const sources = [
    `${stack}_data`,
    'data',
    `${stack}-logs`,
    '/srv/files',
    `${clone}/db`,
    '{{.Service.Name}}-{{.Task.Slot}}',
  ]
  const file = readShop(stack, {
    db: {
      labels: { [projectPathsLabel]: projectPathsText(new Map([['/4', './db']])) },
      container: {
        Image: image,
        Hostname: '{{.Service.Name}}-{{.Task.Slot}}',
        Mounts: sources.map((source, at) => mountOf(stack, source, `/${at}`)),
        Secrets: ['password', 'licence'].map((Name) => ({
          SecretID: Name,
          SecretName: Name,
          File: { Name, UID: '0', GID: '0' },
        })),
      },
      task: { Networks: [`${stack}_default`, 'backend', 'proxy'].map((Target) => ({ Target, Aliases: ['db'] })) },
    },
    web: { labels: { 'skep.http': 'shop.test=80' } },
  })
  const secrets = [{ ...secret('password').spec, data: Buffer.from(password) }]
  return { ...file, secrets, networks: [...file.networks, networkSpec('backend')], external: ['licence', 'proxy'] }
}

describe("a deployment of the original's file onto its fork", () => {
  let world: World
  beforeEach(async () => {
    world = await World.create(1)
    await world.manager.store.update((tx) => {
      tx.create('secret', secret('licence'))
      tx.create('network', network('proxy'))
    })
  })
  afterEach(() => world[Symbol.asyncDispose]())

  for (const [what, stack, readAs] of [
    ['a fork', 'try', 'try'],
    ['a fork of a fork', 'again', 'again'],
    ['a rehearsal', rehearsal, 'shop'],
  ] as const)
    it(`uses the data and objects of ${what}, and changes only what the file changes`, async () => {
      await world.deploy([], readFile('shop'))
      world.write('')
      for (const [at, key] of [...world.disks.keys()].entries()) world.disks.set(key, `rows${at}`)
      const originals = [...world.disks.keys()]
      if (stack === 'again') await fork(world)
      await fork(world, { stack, original: stack === 'again' ? 'try' : 'shop' })
      for (const key of originals) world.disks.set(key, 'later')
      const before = getSpec(world, 'shop_db')
      const { changes, errors } = await planChanges(world.deps, { ...readFile(readAs), stack }, admin)
      assert.deepEqual([changes, errors], [[], []])

      world.starts.clear()
      const next = readFile(readAs, { image: 'db:2', password: 'new', clone: '/home/bob' })
      assert.deepEqual((await applyChanges(world.deps, { ...next, stack }, undefined, admin)).errors, [])
      const snapshots = world.view.list('stackSnapshot').filter((one) => one.stack === stack)
      assert.equal(snapshots.length, stack === rehearsal ? 0 : 1)
      await world.manager.pass(30_000, 2_500)
      assert.deepEqual(world.listStarts(), [`${stack}_db db:2 rows0 rows1 rows2 rows3 rows4 rows5`])
      const { container, networks } = getSpec(world, `${stack}_db`).task
      assert.equal(container?.hostname, 'shop_db-{{.Task.Slot}}')
      assert.deepEqual(
        container.secrets.map(({ name }) => name),
        [`${stack}_password`, `${stack}_licence`],
      )
      assert.equal(networks.filter(({ aliases }) => aliases.includes('shop_db')).length, 3)
      const read = (name: string): string => String(Buffer.from(world.view.byName('secret', name)?.spec.data ?? []))
      assert.deepEqual(['password', `${stack}_password`].map(read), ['old', 'new'])
      assert.equal(getSpec(world, 'shop_db'), before)
    })

  it('keeps an inherited volume that no file names, and finds a new bind inside a copied directory', async () => {
    const anonymous = 'a'.repeat(64)
    const bind = mountOf('shop', '/srv/files', '/files')
    const Mounts = [bind, mountOf('shop', anonymous, '/data', { Labels: labelsOfInherited('shop') })]
    await world.deploy([], readShop('shop', { db: { container: { Mounts } } }))
    world.write('monday')
    await fork(world)
    await world.deploy(
      [],
      readShop('try', { db: { container: { Mounts: [bind, mountOf('try', '/srv/files/a', '/a')] } } }),
    )
    assert.deepEqual(
      getSpec(world, 'try_db').task.container?.mounts.map(({ source, volume }) => `${source}/${volume?.subpath}`),
      ['try_srv-files/', 'try_srv-files/a', `try_${anonymous}/`],
    )
  })

  it('gives each member of a cluster its own data', async () => {
    const read = (stack: string, Image: string): ChangeRequest => {
      const container = { Image, Mounts: [mountOf(stack, `${stack}_data-{{.Task.Slot}}`, '/data')] }
      const service = { Mode: { Replicated: { Replicas: 3 } } }
      return readShop(stack, { db: { labels: { 'skep.cluster': 'true' }, container, service } })
    }
    await world.deploy([], read('shop', 'db'))
    world.write('member#')
    await fork(world)
    world.starts.clear()
    await applyChanges(world.deps, read('try', 'db:2'), undefined, admin)
    await world.manager.pass(120_000, 2_500)
    assert.deepEqual(
      world.listStarts(),
      [1, 2, 3].map((slot) => `try_db db:2 member${slot}`),
    )
  })

  it('keeps a rehearsal while its client renews it, and removes it afterwards', async () => {
    await world.deploy([], readShop('shop'))
    world.write('monday')
    await fork(world, { stack: rehearsal })
    await world.manager.pass(8 * 60_000, 60_000)
    const { revision } = await applyChanges(world.deps, { ...emptyChangeRequest(), stack: rehearsal }, undefined, admin)
    await world.manager.pass(8 * 60_000, 60_000)
    assert.deepEqual([revision, world.running.length], [undefined, 4])
    await world.manager.pass(4 * 60_000, 60_000)
    assert.deepEqual([expiryOf(world.view, rehearsal), world.running.length], [undefined, 2])
  })
})
