import { strict as assert } from 'node:assert'
import { applyChanges } from '#manager/changes/apply.js'
import { expiryOf } from '#manager/stacks/lifetime.js'
import { updateStackRow } from '#manager/stacks/rules/stack-row.js'
import type { Actor } from '#model/access/actor.js'
import type { Grant } from '#model/access/grant.js'
import { withPinnedImage } from '#model/images/pinned-image.js'
import { World } from '../restore/world.js'
import { fork, mountOf, readShop } from './shop.js'

const owner: Actor = { kind: 'user', name: 'owner' }
const previews: Actor = { kind: 'user', name: 'previews' }
const rehearsal = 'rehearsal-abcdef-shop'

describe('the right to fork a stack', () => {
  let world: World
  const grant = (stack: string, ...grants: Grant[]) =>
    world.manager.store.update((tx) => updateStackRow(tx, stack, { grants }))
  const db = { container: { Mounts: [mountOf('shop', '/srv/db', '/data')] } }

  beforeEach(async () => {
    world = await World.create(1)
    await world.manager.store.update((tx) => {
      for (const [id, ...stacks] of [
        ['owner', 'shop'],
        ['previews', 'pr-*', 're*'],
      ] as const)
        tx.create('user', { id, role: 'deployer', stacks, keys: [], invitations: [] })
    })
    const file = readShop('shop', { db })
    const build = { builds: [{ platform: 'linux/amd64', id: `sha256:${'a'.repeat(64)}` }], taggedAtMs: 0 }
    const services = file.services.map((spec) =>
      spec.name === 'shop_web' ? { ...spec, task: withPinnedImage(spec.task, build) } : spec,
    )
    await world.deploy([], { ...file, services })
    world.write('monday')
  })
  afterEach(() => world[Symbol.asyncDispose]())

  it('comes to previews by one grant, within their limits of lifetime and count', async () => {
    const stack = 'pr-1'
    await assert.rejects(fork(world, { stack }, previews), /all data and secrets.*skep stack grant pr-1 --fork shop/s)
    await grant(
      'pr-*',
      { kind: 'fork', value: 'shop' },
      { kind: 'lifetime', value: '2h' },
      { kind: 'max-stacks', value: '1' },
    )
    const lifetime = { durationMs: 0, removesVolumes: false }
    await assert.rejects(fork(world, { stack, lifetime }, previews), /limits its lifetime to 2h/)
    await assert.rejects(fork(world, { stack, http: ['web=pr-1.test=80'] }, previews), /--route pr-1.test/)
    await fork(world, { stack, egress: ['web'] }, previews)
    assert.deepEqual((await applyChanges(world.deps, readShop(stack, { db }), undefined, previews)).errors, [])
    const { durationMs, removesVolumes } = expiryOf(world.view, stack) ?? {}
    assert.deepEqual([durationMs, removesVolumes], [7_200_000, true])
    await assert.rejects(fork(world, { stack: 'pr-2' }, previews), /has reached its limit of 1/)
    await assert.rejects(world.plan({ stack: 'pr-2' }, previews), /may deploy only/)
  })

  it('lets only the deployers of a stack rehearse it, with its grants', async () => {
    await grant('shop', { kind: 'path', value: '/srv/db' }, { kind: 'build', value: 'web' })
    await assert.rejects(fork(world, {}, owner), /may deploy only shop/)
    const early = await applyChanges(world.deps, readShop(rehearsal), undefined, owner)
    assert.match(early.errors.join(), /reserved for a rehearsal/)
    await fork(world, { stack: rehearsal }, owner)
    const request = { ...readShop('shop', { db, web: { container: { Image: 'web:2' } } }), stack: rehearsal }
    await assert.rejects(applyChanges(world.deps, request, undefined, previews), /may deploy only/)
    assert.deepEqual((await applyChanges(world.deps, request, undefined, owner)).errors, [])
    const lifetime = { durationMs: 0, removesVolumes: false }
    await assert.rejects(applyChanges(world.deps, { ...request, lifetime }, undefined, owner), /keeps its lifetime/)
  })
})
