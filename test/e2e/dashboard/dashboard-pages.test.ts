import type { Browser } from 'playwright-core'
import type { Lab } from '../../lab/lab.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { launchBrowser, openDashboard } from '../../support/dashboard/dashboard.js'
import { testLogsAndTerminals } from './pages/logs.js'
import { testServices } from './pages/services.js'
import type { SharedSwarm } from './pages/shared-swarm.js'
import { testUsersRights } from './pages/users.js'

/** The services come first, because they look at the overview and the timeline of the whole swarm. */
const groups = {
  'its services': testServices,
  'its logs and terminals': testLogsAndTerminals,
  "with a user's rights": testUsersRights,
}

describe('the dashboard of a manager and a worker', function () {
  this.timeout(300_000)
  let lab: Lab
  let browser: Browser
  const shared: SharedSwarm = {
    get lab() {
      return lab
    },
    openDashboard: (host, flags = []) => openDashboard(host, { browser, flags }),
  }

  before(async () => {
    lab = await startSwarm({ hosts: 2, managers: 1 })
    browser = await launchBrowser()
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 5)
  })
  after(async () => {
    await browser?.close()
    await lab?.close()
  })

  for (const [title, defineTests] of Object.entries(groups))
    describe(title, () => {
      defineTests(shared)
      after(async () => {
        const ids = await lab.host(1).skep('service', 'ls', '-q')
        if (ids !== '') await lab.host(1).skep('service', 'rm', ...ids.split('\n'))
      })
    })
})
