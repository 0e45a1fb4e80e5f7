import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer, Socket, type Server } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { connect } from 'node:tls'
import type { Locator, Page } from 'playwright-core'
import { inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import { converged } from '../../../lab/swarm.js'
import type { LabHost } from '../../../lab/lab-host.js'
import { findAccessibilityFaults, forEachLook, type DashboardSession } from '../../../support/dashboard/dashboard.js'
import { eventually } from '../../../support/eventually.js'
import { addLabUser, labApiPort, type LabUser } from '../../../support/hosts/lab-users.js'
import type { SharedSwarm } from './shared-swarm.js'

const stackFile = `services:
  web:
    image: web:1
    stop_grace_period: 1s
    environment: {PASSWORD: not-for-viewers}
    volumes: ["data:/data"]
volumes:
  data:
`

/** The browser and the dashboard run outside of the lab's network. This leads them to the API port, with the user's key. */
function relayToApiPort({ netns, ipv4: host }: LabHost, { tls }: LabUser): Server {
  return createServer({ allowHalfOpen: true }, (client) => {
    const fd = inNetns(netns, () => openSocket({ protocol: 'tcp', family: 4 }))
    const socket = new Socket({ fd }).connect(labApiPort, host)
    pipeline(client, connect({ socket, host, ...tls }), client, () => socket.destroy())
  })
}

export function testUsersRights(shared: SharedSwarm): void {
  let manager: LabHost
  let relay: Server
  let session: DashboardSession
  let page: Page
  let taskPath: string

  const findButton = (name: string | RegExp): Locator => page.getByRole('button', { name })
  const changeUser = async (role: string, ...flags: string[]): Promise<void> => {
    await manager.skep('user', 'update', 'grace', '--role', role, ...flags)
    await page.getByText(`grace ${role}`).waitFor()
  }

  /** Opens all pages, checks that they ask for nothing forbidden, and returns the actions that they offer. */
  async function listOffers(awaitedButtons: Record<string, string> = {}): Promise<string[]> {
    const awaitedTexts = {
      '/': 'shop',
      '/services/shop_web': 'shop_default',
      '/stacks/shop': 'on request',
      [taskPath]: 'shop_web.1',
      '/nodes/h2': 'h2',
      '/routes': 'No routes yet',
      '/volumes': 'shop_data',
      '/resources': 'shop_default',
      '/resources/secrets': 'No secrets yet',
      '/resources/images': 'needs the role admin',
      '/timeline': 'shop_web',
      '/logs': 'Logs',
    }
    const offers: string[] = []
    for (const [path, text] of Object.entries(awaitedTexts)) {
      await page.goto(path)
      await page.getByRole('main').getByText(text).first().waitFor()
      // A deployer's buttons appear once the daemon has said that no grant is missing.
      if (awaitedButtons[path]) await findButton(awaitedButtons[path]).waitFor()
      assert.deepEqual(await page.getByRole('alert').allTextContents(), [], path)
      assert.doesNotMatch(await page.content(), /payroll|not-for-viewers/, path)
      offers.push(
        ...(await findButton(/^(Scale|Restart|Roll back|Drain|Show values|Open a |Restore)/).allTextContents()),
      )
    }
    assert.doesNotMatch(await manager.skep('audit', '--user', 'grace'), /refused/)
    assert.deepEqual(session.errors, [])
    return offers
  }

  before(async () => {
    const { lab } = shared
    manager = lab.host(1)
    const file = join(lab.folder, 'compose.yml')
    writeFileSync(file, stackFile)
    for (const stack of ['payroll', 'shop'])
      await manager.skep('stack', 'deploy', '--detach=false', '--resolve-image=never', '-c', file, stack)
    await manager.skep('service', 'update', '-d', '--label-add', 'tier=front', 'shop_web')
    await manager.skep('stack', 'grant', 'shop', '--image', 'web')
    await eventually('shop has a snapshot', () => manager.skep('stack', 'snapshot', 'shop'))
    taskPath = `/tasks/${(await converged(manager, 'shop_web', 1))[0]?.ID}`
    const socketPath = join(lab.folder, 'grace.sock')
    relay = relayToApiPort(manager, await addLabUser(manager, 'grace', 'viewer', ['shop']))
    await once(relay.listen(socketPath), 'listening')
    session = await shared.openDashboard(`unix://${socketPath}`)
    page = session.page
    page.setDefaultTimeout(60_000)
  })
  after(async () => {
    await session?.[Symbol.asyncDispose]()
    relay?.close()
  })

  it("shows a viewer the user's stacks, and offers no action", async () => {
    assert.deepEqual(await listOffers(), [])
    assert.deepEqual(await findAccessibilityFaults(page), [])
    await forEachLook(page, async (look) => {
      assert.ok(await page.evaluate('document.documentElement.scrollWidth <= innerWidth'), look)
    })
  })

  it('lets a deployer work on a service, but not on a node', async () => {
    await changeUser('deployer')
    const offers = await listOffers({ '/services/shop_web': 'Scale', [taskPath]: 'Open a shell' })
    // The moments are the snapshot, and the standby copy once it is made.
    assert.match(
      offers.join(),
      /^Scale,Restart,Roll back,Show values,Roll back[^,]*,(Open a copy,Restore,){1,2}(Roll back[^,]*,)?Open a shell$/,
    )
    await page.goto(taskPath)
    await findButton('Open a shell').click()
    await page.getByText('Shift+Tab leaves the terminal.').waitFor()
    await page.goto('/services/shop_web')
    await findButton('Restart').click()
    await page.getByRole('dialog').getByRole('button', { name: 'Restart' }).click()
    await eventually('the audit log has the restart', async () =>
      /service update +shop_web +shop +ok/.test(await manager.skep('audit', '--user', 'grace')),
    )
    await page.goto('/timeline')
    await page.getByText('by grace').first().waitFor()
  })

  it('names the missing grant in place of a shell and of changes, until an admin gives it', async () => {
    const flags = '-d --no-resolve-image --stop-signal KILL -l com.docker.stack.namespace=shop --cap-add SYS_ADMIN'
    await manager.skep('service', 'create', ...flags.split(' '), '--name', 'shop_agent', 'web:1')
    const [task] = await converged(manager, 'shop_agent', 1)
    const remedy = page.getByText('skep stack grant shop')
    for (const path of ['/services/shop_agent', `/tasks/${task?.ID}`]) {
      await page.goto(path)
      await remedy.waitFor()
      assert.equal(await findButton(/^(Scale|Restart|Update image|Open a shell)/).count(), 0)
    }
    assert.doesNotMatch(await manager.skep('audit', '--user', 'grace'), /refused/)
    await manager.skep(...(await remedy.innerText()).replace(/.*: skep /, '').split(' '))
    await findButton('Open a shell').waitFor()
  })

  it('follows a loss of rights without a reload', async () => {
    await page.goto('/services/shop_web')
    await findButton('Show values').click()
    await page.getByText('not-for-viewers').waitFor()
    await changeUser('viewer')
    assert.equal(await findButton('Scale').or(page.getByText('not-for-viewers')).count(), 0)
    await manager.skep('user', 'rm', 'grace')
    await page
      .getByRole('status')
      .getByText(/\bkey\b/)
      .waitFor()
  })
}
