import { strict as assert } from 'node:assert'
import type { ActionPlan, ActionRequest } from '#dashboard/server/operations/service-actions.js'
import type { StateItem } from '#dashboard/server/operations/state.js'
import type { SwarmChanges } from '#model/engine-api/swarm-changes.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { initSwarm, printLogs, startLab } from '../../lab/swarm.js'
import { startDashboard, type DashboardProcess } from '../../support/dashboard/dashboard-process.js'
import { PageSocket } from '../../support/dashboard/dashboard-socket.js'
import { waitForPages } from '../../support/http/published-page.js'

/** Reads a page's stream of `state.watch` up to the change that passes the check. */
async function waitForChanges(page: PageSocket, check: (changes: SwarmChanges) => boolean | undefined): Promise<void> {
  for (;;) {
    const message = await page.receive()
    assert.ok(message.type === 'item', JSON.stringify(message))
    page.send({ type: 'ack', id: message.id })
    const item = message.value as StateItem
    if ('changes' in item && check(item.changes)) return
  }
}

async function call(page: PageSocket, id: number, name: string, input: unknown): Promise<unknown> {
  const message = await page.start(id, name, input)
  assert.ok(message.type === 'end', JSON.stringify(message))
  return message.value
}

describe('the main path of the dashboard, without a browser', function () {
  this.timeout(180_000)
  this.bail(true)
  let lab: Lab
  let manager: LabHost
  let dashboard: DashboardProcess

  before(async () => {
    lab = await startLab(1)
    manager = lab.host(1)
    await initSwarm(manager)
    dashboard = await startDashboard(`unix://${manager.socketPath}`)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(async () => {
    await dashboard?.[Symbol.asyncDispose]()
    await lab?.close()
  })

  const openPage = async (): Promise<PageSocket> =>
    PageSocket.open({ origin: dashboard.origin, signInUrl: await dashboard.takeSignInUrl() })

  it('serves its page and the files that it names, after a sign-in', async () => {
    assert.equal((await fetch(dashboard.origin)).status, 401)
    const page = await fetch(await dashboard.takeSignInUrl())
    const [cookie = ''] = (page.headers.get('set-cookie') ?? '').split(';')
    const paths = (await page.text()).match(/\/assets\/[\w.]+/g) ?? []
    assert.ok(paths.some((path) => path.endsWith('.js')))
    for (const path of paths) {
      const file = await fetch(dashboard.origin + path, { headers: { cookie } })
      assert.equal(file.status, 200, path)
      assert.notEqual(await file.text(), '', path)
    }
  })

  it('tells an open page of the node, and of a new service and its task', async () => {
    const page = await openPage()
    page.send({ type: 'start', id: 1, name: 'state.watch', input: undefined })
    await waitForChanges(page, ({ Nodes }) => Nodes?.some((node) => node.Description?.Hostname === manager.name))
    await manager.skep('service', 'create', '-d', '--no-resolve-image', '--name', 'web', '-p', '8080:80', 'web:1')
    const names: unknown[] = []
    await waitForChanges(page, ({ Services = [], Tasks }) => {
      names.push(...Services.map((service) => service.Spec?.Name))
      return Tasks?.some((task) => task.Status?.State === 'running')
    })
    assert.deepEqual(new Set(names), new Set(['web']))
  })

  it('scales a service by the plan that it has shown', async () => {
    const page = await openPage()
    const request: ActionRequest = { id: 'web', action: { kind: 'scale', replicas: '2' } }
    const plan = (await call(page, 1, 'service.plan', request)) as ActionPlan
    await call(page, 2, 'service.apply', { ...request, planId: plan.Id })
    await waitForPages(lab, manager, /^version 1 /, 2)
  })
})
