import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { bucketCredentials } from '../../support/hosts/lab-internet.js'
import { RentedServers, skipWithoutRentedServers } from '../../support/hosts/rented-servers.js'
import { shopImages, skipWithoutApplicationImages } from '../../support/images/application-images.js'
import { mirrorPort } from '../../support/images/public-images.js'
import { PageLab } from '../../support/manual/page-lab.js'
import { cloneShop, replaceLaptopStep, uploadShopImages } from '../../support/manual/shop-lab.js'
import { BusyRegistry } from '../../support/registries/busy-registry.js'

describe('the shop, on rented servers and with a busy registry', function () {
  this.timeout(1_800_000)
  let pages: PageLab | undefined
  let rented: RentedServers | undefined

  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await rented?.printLogs()
    await using _lab = pages?.lab
    await rented?.[Symbol.asyncDispose]()
  })

  it('prints what docs/tutorial.md shows, and downloads each manifest once', async function () {
    skipWithoutApplicationImages(this)
    skipWithoutRentedServers(this)
    pages = await PageLab.create({ hosts: 2 })
    const { lab } = pages
    const busy = { registryPort: mirrorPort, delayMs: 800, retryAfterSeconds: 2 }
    await using registry = await BusyRegistry.start(lab.outside, busy)
    rented = await RentedServers.create(lab, { registryAddress: registry.address })
    await Promise.all([rented.rentAll(), uploadShopImages(lab)])
    // curl shows no progress on a reader's terminal.
    writeFileSync(join(rented.home, '.curlrc'), 'silent\nshow-error\n')
    // The page's shell cannot write to /tmp, where skep would put the socket.
    writeFileSync(join(rented.home, '.ssh/config'), 'ControlPath ~/login-%h\n')
    pages.laptop = rented.laptop
    pages.adaptCommand = (command) => replaceLaptopStep(command, bucketCredentials) ?? command
    await pages.follow('docs/tutorial.md', cloneShop(pages))

    const downloads = registry.downloads.map(({ client, repository, digest }) => `${client} ${repository}@${digest}`)
    assert.deepEqual(downloads, [...new Set(downloads)])
    assert.equal(
      downloads.length,
      2 * shopImages.length,
      `an index and a manifest for each image:\n${downloads.join('\n')}`,
    )
    assert.ok(registry.refusalCount > downloads.length)
  })
})
