import { strict as assert } from 'node:assert'
import { printLogs } from '../../lab/swarm.js'
import { backupToolOrSkip } from '../../support/data/backup-tools.js'
import { skipWithoutApplicationImages } from '../../support/images/application-images.js'
import { PageLab } from '../../support/manual/page-lab.js'
import { assertQuiet } from '../../support/manual/quiet-deployment.js'
import { ShopLab } from '../../support/manual/shop-lab.js'

/** Defines the test of a page that begins in a clone on a laptop, and deploys examples/shop. */
export function describeShopPage(page: string): void {
  describe('the shop, deployed from a laptop to fresh hosts', function () {
    this.timeout(900_000)
    let pages: PageLab | undefined

    afterEach(async function () {
      if (pages && this.currentTest?.state === 'failed') await printLogs(pages.lab, 10)
      await pages?.lab.close()
    })

    it(`prints what ${page} shows`, async function () {
      skipWithoutApplicationImages(this)
      const sshd = backupToolOrSkip(this, 'sshd')
      pages = await PageLab.create({ hosts: 2 })
      await using shop = new ShopLab(pages)
      await shop.start(sshd)
      await pages.follow(page, shop.clone)
      // A deployment that is meant to fail ends with `; echo`.
      const deployments = pages.transcript.filter(({ command }) => /skep deploy[^;]*$/.test(command))
      assert.ok(deployments.length >= 2)
      for (const [at, { output }] of deployments.entries()) assertQuiet(output.split('\n'), { isFirst: at === 0 })
    })
  })
}
