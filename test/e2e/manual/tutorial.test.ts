import { join } from 'node:path'
import { printLogs } from '../../lab/swarm.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { backupToolOrSkip } from '../../support/data/backup-tools.js'
import { PageLab } from '../../support/manual/page-lab.js'
import { startWithPublicImages } from '../../support/images/public-images.js'

const example = (name: string): string => join(repositoryRoot, 'examples', name)

describe('the manual, followed on three fresh hosts', function () {
  this.timeout(600_000)
  let pages: PageLab

  before(async () => {
    pages = await PageLab.create()
    await startWithPublicImages(pages.lab, 'busybox:1.36 nginx:alpine redis:7-alpine')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(pages.lab)
    for (const host of pages.lab.hosts) await host.trySkep('swarm', 'leave', '--force')
  })
  after(() => pages?.lab.close())

  it('prints what the tutorial shows', () => pages.follow('docs/tutorial.md', example('guestbook')))

  it("runs the README's first swarm from a laptop", async function () {
    using _ssh = await pages.serveSsh(backupToolOrSkip(this, 'sshd'))
    await pages.follow('README.md', example('https'))
  })
})
