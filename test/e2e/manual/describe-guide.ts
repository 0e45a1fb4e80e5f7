import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { joinSwarm, nodes, printLogs } from '../../lab/swarm.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { eventually } from '../../support/eventually.js'
import { PageLab } from '../../support/manual/page-lab.js'
import { startWithPublicImages } from '../../support/images/public-images.js'

/** Defines the test of a guide that needs only a swarm. Each guide has its own file, so that they run side by side. */
export function describeGuide(guide: string): void {
  describe('a guide, followed on a manager and two workers', function () {
    this.timeout(900_000)
    let pages: PageLab

    beforeEach(async () => {
      pages = await PageLab.create()
    })
    afterEach(async function () {
      if (this.currentTest?.state === 'failed') await printLogs(pages.lab, 10)
      await pages?.lab.close()
    })

    it(`prints what ${guide} shows`, async () => {
      const { lab } = pages
      const manager = lab.host(1)
      await startWithPublicImages(lab, readFileSync(join(repositoryRoot, guide), 'utf8'))
      await manager.skep('swarm', 'init')
      for (const worker of lab.hosts.slice(1)) await joinSwarm(worker, manager)
      await eventually('all nodes are ready', async () =>
        (await nodes(manager)).every(({ status }) => status === 'Ready'),
      )
      await pages.follow(guide)
    })
  })
}
