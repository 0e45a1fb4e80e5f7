import { strict as assert } from 'node:assert'
import { checkRemoval } from '#manager/stacks/removal.js'
import { fileObjectKinds } from '#manager/stacks/rules/file-objects.js'
import { defaultUpdateConfig } from '#model/defaults.js'
import { networkSpec } from '#test/support/cluster/objects.js'
import { file, member, ofShop, reference, startShop } from './fixture.js'

type Shop = Awaited<ReturnType<typeof startShop>>

const labelled = (name: string, text = 'x') => ({ ...file(name, text), labels: ofShop })
const keptOf = ({ store }: Shop): string[] =>
  checkRemoval(store.view(), 'shop')
    .map(({ Name }) => Name)
    .sort()
const web = (image = 'web:1', over = {}) => member('web', image, over, { secrets: [reference('shop_key')] })
const byHand = ['shop_hand', 'shop_hand_conf', 'shop_hand_net']
const ofFile = {
  secrets: [file('shop_key', 'one')],
  configs: [file('shop_conf', 'one')],
  networks: [networkSpec('shop_default'), networkSpec('shop_back')],
}

/** Without `isFromFile`, as a manager of 0.3.0 stores them. */
async function createByHand({ control, manager }: Shop, isFromFile?: false): Promise<void> {
  await control.createNetwork(networkSpec('shop_hand_net', { labels: ofShop }), undefined, isFromFile)
  await control.createSecret(labelled('shop_hand'), undefined, isFromFile)
  await control.createConfig(labelled('shop_hand_conf'), undefined, isFromFile)
  await manager.pass(20, 20)
}

async function forgetOrigins({ store }: Shop): Promise<void> {
  await store.update((tx) => {
    for (const kind of fileObjectKinds)
      for (const { isFromFile: _, ...object } of tx.list(kind)) tx.update(kind, object as never)
  })
}

async function updateSecret({ control }: Shop, name: string, text: string, dropsOld = false): Promise<void> {
  const { id, meta } = await control.getSecret(name)
  await control.updateSecret(id, meta.version, labelled(name, text), { exceptServices: [], dropsOld })
}

describe("the objects with a stack's label", () => {
  for (const isRecorded of [true, false])
    it(`are pruned only if its file made them, ${isRecorded ? 'by their record' : 'by the history'}`, async () => {
      await using shop = await startShop()
      await createByHand(shop, false)
      await shop.deploy({ ...ofFile, services: [member('web', 'web:1')] })
      await updateSecret(shop, 'shop_hand', 'rotated')
      if (!isRecorded) await forgetOrigins(shop)
      assert.deepEqual(keptOf(shop), byHand)
      const { changes } = await shop.deploy({ services: [member('web', 'web:1')], prune: true })
      assert.deepEqual(changes.flatMap(({ action, name }) => (action === 'remove' ? name : [])).sort(), [
        'shop_back',
        'shop_conf',
        'shop_default',
        'shop_key',
      ])
      await shop.rollBack(1)
      assert.deepEqual(
        keptOf(shop).filter((name) => name.includes('hand')),
        byHand,
      )
    })

  it("are told apart after a deployment of Docker's client to an older manager", async () => {
    await using shop = await startShop()
    await createByHand(shop)
    await shop.control.createNetwork(networkSpec('shop_default', { labels: ofShop }))
    await shop.control.createSecret(labelled('shop_key'))
    await shop.control.createService(member('web', 'web:1'))
    await shop.settle()
    await shop.control.createSecret(labelled('shop_next'))
    await shop.update(member('web', 'web:2'))
    assert.deepEqual(keptOf(shop), [...byHand, 'shop_next'])
  })

  it('follow the file when it defines one or calls one external, and keep no history alive', async () => {
    await using shop = await startShop()
    await createByHand(shop, false)
    await shop.deploy({ secrets: [file('shop_key', 'one')], services: [web()] })
    await shop.deploy({ configs: [file('shop_hand_conf', 'x')], external: ['shop_key'], services: [web()] })
    assert.deepEqual(keptOf(shop), ['shop_hand', 'shop_hand_net', 'shop_key'])
    await shop.control.removeService('shop_web')
    await shop.control.removeConfig('shop_hand_conf')
    assert.equal(shop.outcomes(), undefined)
  })
})

describe('a replaced value of a secret', () => {
  const valuesInUse = (shop: Shop): string[] =>
    shop.manager
      .running(shop.service('web').id)
      .map(({ spec }) =>
        String(Buffer.from(shop.store.view().get('secret', spec.container?.secrets[0]?.id ?? '')?.spec.data ?? [])),
      )
  const rollBackWeb = (shop: Shop) => {
    const { id, meta, spec } = shop.service('web')
    return shop.control.updateService(id, meta.version, spec, true)
  }

  it('is announced by the rollback of a stack and of a service', async () => {
    await using shop = await startShop()
    await shop.deploy({ secrets: [file('shop_key', 'leaked')], services: [web()] })
    await updateSecret(shop, 'shop_key', 'new')
    await shop.settle()
    assert.match(
      (await rollBackWeb(shop)).warnings?.join() ?? '',
      /gets an older value of secret shop_key back.*--drop-old/,
    )
    assert.equal((await rollBackWeb(shop)).warnings, undefined)
    assert.match(
      (await shop.rollBack(1)).notes?.join() ?? '',
      /secret shop_key gets its older value of revision 1 back/,
    )
    assert.deepEqual(valuesInUse(shop), ['leaked'])
  })

  for (const isLater of [false, true])
    it(`is dropped from all revisions ${isLater ? 'afterwards' : 'with the update'}`, async () => {
      await using shop = await startShop()
      for (const image of ['web:1', 'web:2'])
        await shop.deploy({ secrets: [file('shop_key', 'leaked')], services: [web(image)] })
      await updateSecret(shop, 'shop_key', 'new', !isLater)
      await shop.settle()
      if (isLater) await updateSecret(shop, 'shop_key', '', true)
      await shop.settle()
      assert.deepEqual(shop.contents(), ['new'])
      await rollBackWeb(shop)
      assert.doesNotMatch((await shop.rollBack(1)).notes?.join() ?? '', /secret/)
      assert.deepEqual([shop.running('web'), valuesInUse(shop)], [['web:1'], ['new']])
    })

  it('leaves its tasks even if a rollback interrupts the update that drops it', async () => {
    await using shop = await startShop()
    const slow = { mode: { kind: 'replicated', replicas: 2 }, update: { ...defaultUpdateConfig, delayNs: 25e9 } }
    await shop.deploy({ secrets: [file('shop_key', 'leaked')], services: [web('web:1', slow)] })
    await updateSecret(shop, 'shop_key', 'new', true)
    await shop.settle()
    assert.deepEqual(valuesInUse(shop).sort(), ['leaked', 'new'])
    await rollBackWeb(shop)
    await shop.manager.pass(40_000, 1_000)
    assert.deepEqual([valuesInUse(shop), shop.contents()], [['new', 'new'], ['new']])
  })
})
