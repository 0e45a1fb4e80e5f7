import { powerCut } from '../../lab/faults.js'
import { printLogs } from '../../lab/swarm.js'
import { backupToolOrSkip } from '../../support/data/backup-tools.js'
import { skipWithoutApplicationImages } from '../../support/images/application-images.js'
import { mirrorFlags } from '../../support/images/public-images.js'
import { PageLab } from '../../support/manual/page-lab.js'
import { ShopLab } from '../../support/manual/shop-lab.js'

const guide = 'docs/guides/failover.md'

describe('the shop, taken to three hosts of which one loses power', function () {
  this.timeout(1_200_000)
  let pages: PageLab | undefined

  afterEach(async function () {
    if (pages && this.currentTest?.state === 'failed') await printLogs(pages.lab, 10)
    await pages?.lab.close()
  })

  it(`prints what ${guide} shows`, async function () {
    skipWithoutApplicationImages(this)
    const sshd = backupToolOrSkip(this, 'sshd')
    pages = await PageLab.create({ hosts: 3 })
    const { lab } = pages
    const first = lab.host(1)
    await using shop = new ShopLab(pages)
    await shop.start(sshd)

    // What the reader does outside of a terminal, by the page's hidden steps.
    const actions: Record<string, () => unknown> = {
      ': add the DNS records': () => shop.pointDomainAt(...lab.hosts),
      // Otherwise a copy might come between the last order and the power cut.
      ': no copy leaves host1 any more': () => {
        const rule = `ip saddr { ${lab.host(2).ipv4}, ${lab.host(3).ipv4} } meta l4proto tcp drop`
        return first.runOk('nft', [
          `table ip cut { chain in { type filter hook prerouting priority -400; ${rule}; }; }`,
        ])
      },
      ': switch host1 off': async () => {
        first.cutOff()
        await powerCut(lab, first)
      },
      ': switch host1 on': async () => {
        first.heal()
        await first.startDaemon(mirrorFlags(lab))
      },
    }
    const adaptForShop = pages.adaptCommand
    pages.adaptCommand = async (command) => {
      await actions[command]?.()
      return adaptForShop(command)
    }
    await pages.follow(guide, shop.clone)
  })
})
