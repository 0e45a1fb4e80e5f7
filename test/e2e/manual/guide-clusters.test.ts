import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { allWell } from '../../lab/faults.js'
import { joinSwarm, printLogs } from '../../lab/swarm.js'
import { patroni } from '../../support/clusters/patroni.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { PageLab } from '../../support/manual/page-lab.js'
import { skipWithout } from '../../support/skip.js'

describe('the guide on clusters, followed in the directory of its example', function () {
  this.timeout(900_000)
  let pages: PageLab

  before(async function () {
    const missing = patroni.needs.find((path) => !existsSync(path))
    if (missing !== undefined) skipWithout(this, missing, 'run scripts/setup.sh --long')
    pages = await PageLab.create()
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(pages.lab, 10)
  })
  after(() => pages?.lab.close())

  it('prints what the page shows', async () => {
    const { lab } = pages
    const manager = lab.host(1)
    await Promise.all(lab.hosts.map((host) => host.startDaemon()))
    await manager.skep('swarm', 'init')
    for (const worker of lab.hosts.slice(1)) await joinSwarm(worker, manager)
    await allWell(manager)
    const archive = join(lab.folder, 'debian.tar')
    writeFileSync(archive, await busyboxArchive([patroni.makeImage()]))
    await manager.skep('load', '-q', '-i', archive)
    await pages.follow('docs/guides/clusters.md', pages.copyExample('postgres-ha'))
  })
})
