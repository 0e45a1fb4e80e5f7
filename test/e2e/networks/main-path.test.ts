import { strict as assert } from 'node:assert'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { converged, initSwarm, joinSwarm, printLogs, startLab } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { waitForPages } from '../../support/http/published-page.js'

describe('the main path of overlay networks', function () {
  this.timeout(240_000)
  let lab: Lab
  let manager: LabHost
  let worker: LabHost

  before(async () => {
    lab = await startLab(2)
    ;[manager, worker] = [lab.host(1), lab.host(2)]
    await initSwarm(manager)
    await joinSwarm(worker, manager)
  })
  before(async () => {
    await manager.skep('network', 'create', '-d', 'overlay', 'back')
    await createService('web', worker, '-p', '8080:80', 'web:1')
    await createService('client', manager, '--stop-signal', 'KILL', 'busybox', 'sleep', '1d')
    for (const name of ['web', 'client']) await converged(manager, name, 1)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  const createService = (name: string, host: LabHost, ...rest: string[]): Promise<string> =>
    manager.skep(
      ...['service', 'create', '-d', '--no-resolve-image', '--name', name, '--network', 'back'],
      ...['--constraint', `node.hostname==${host.name}`, ...rest],
    )

  it('answers on a published port of every node, also of one without a task', async () => {
    assert.deepEqual(await waitForPages(lab, manager, /^version 1 /), await waitForPages(lab, worker, /^version 1 /))
  })

  it('reaches a service on another node by its name and by that of its tasks', async () => {
    for (const name of ['web', 'tasks.web']) {
      const page = await eventually(`${name} answers`, () =>
        manager.skep('service', 'exec', 'client', 'timeout', '5', 'wget', '-qO-', `http://${name}/`),
      )
      assert.match(page, /^version 1 /)
    }
  })

  it('reaches a member by its own names, and at the same address on the next host', async () => {
    const serve = 'hostname >/tmp/index.html; exec httpd -f -h /tmp'
    const flags = ['--cluster', 'true', '--hostname', 'db-{{.Task.Slot}}-{{.Node.Hostname}}', '--stop-signal', 'KILL']
    await createService('db', worker, ...flags, 'busybox', 'sh', '-c', serve)
    const inClient = (...command: string[]): Promise<string> => manager.skep('service', 'exec', 'client', ...command)
    const answers = (name: string, host: LabHost): Promise<unknown> =>
      eventually(
        `${name} answers on ${host.name}`,
        async () => (await inClient('timeout', '5', 'wget', '-qO-', `http://${name}/`)).trim() === `db-1-${host.name}`,
        { timeoutMs: 60_000 },
      )
    for (const name of [`db-1-${worker.name}`, 'db.1']) await answers(name, worker)
    const [, address = ''] = /Name:.*\nAddress: (\S+)/.exec(await inClient('nslookup', '-type=a', 'db.1.')) ?? []
    assert.match(await inClient('nslookup', address), new RegExp(`name = db-1-${worker.name}\\.back`))
    for (const [from, to] of [
      [worker, manager],
      [manager, worker],
    ] as const) {
      const constraints = [
        '--constraint-rm',
        `node.hostname==${from.name}`,
        '--constraint-add',
        `node.hostname==${to.name}`,
      ]
      await manager.skep('service', 'update', '-d', ...constraints, 'db')
      await answers(address, to)
    }
  })
})
