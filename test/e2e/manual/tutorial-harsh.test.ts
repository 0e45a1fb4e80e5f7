import { strict as assert } from 'node:assert'
import { printLogs } from '../../lab/swarm.js'
import { backupToolOrSkip } from '../../support/data/backup-tools.js'
import { shopImages, skipWithoutApplicationImages } from '../../support/images/application-images.js'
import { HarshWorld } from '../../support/manual/harsh-world.js'
import { PageLab } from '../../support/manual/page-lab.js'
import { ShopLab } from '../../support/manual/shop-lab.js'

describe('the shop, with a busy registry, slow disks and firewalls', function () {
  this.timeout(1_200_000)
  let pages: PageLab | undefined

  afterEach(async function () {
    if (pages && this.currentTest?.state === 'failed') await printLogs(pages.lab, 10)
    await pages?.lab.close()
  })

  it('prints what docs/tutorial.md shows, and downloads each manifest once', async function () {
    skipWithoutApplicationImages(this)
    const sshd = backupToolOrSkip(this, 'sshd')
    pages = await PageLab.create({ hosts: 2, ...HarshWorld.labOptions })
    await using world = await HarshWorld.create(pages.lab)
    await using shop = new ShopLab(pages)
    await shop.start(sshd, world.registry.address)
    world.slowDownDisks()
    await pages.follow('docs/tutorial.md', shop.clone)

    const downloads = world.registry.downloads.map(
      ({ client, repository, digest }) => `${client} ${repository}@${digest}`,
    )
    assert.deepEqual(downloads, [...new Set(downloads)])
    assert.equal(
      downloads.length,
      2 * shopImages.length,
      `an index and a manifest for each image:\n${downloads.join('\n')}`,
    )
    assert.ok(world.registry.refusalCount > downloads.length)
  })
})
