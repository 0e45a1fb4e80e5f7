import { strict as assert } from 'node:assert'
import type { VolumeStatusJson } from '#model/data/volume-status.js'
import { powerCut } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { converged, joinSwarm, nodes, printLogs, spread, startLab } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { waitForPages } from '../../support/http/published-page.js'

describe('the main path of volumes', function () {
  this.bail(true)
  this.timeout(300_000)
  let lab: Lab
  let manager: LabHost
  let worker: LabHost

  before(async () => {
    lab = await startLab(2)
    ;[manager, worker] = [lab.host(1), lab.host(2)]
    await manager.skep('swarm', 'init')
    await joinSwarm(worker, manager)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  const setAvailability = (host: LabHost, availability: string): Promise<string> =>
    manager.skep('node', 'update', '--availability', availability, host.name)
  const appendToPage = (text: string): Promise<string> =>
    manager.skep('service', 'exec', 'db', 'sh', '-c', `echo ${text} >> /data/index.html`)

  async function assertServesOn(host: LabHost, page: RegExp): Promise<void> {
    await waitForPages(lab, host, page)
    assert.deepEqual(await spread(manager, await converged(manager, 'db', 1)), { [host.name]: 1 })
  }

  it('moves a volume with its task when their node is drained', async () => {
    await setAvailability(worker, 'pause')
    await manager.skep(
      ...['service', 'create', '-d', '--no-resolve-image', '--name', 'db', '--stop-signal', 'KILL'],
      ...['--mount', 'src=data,dst=/data', '-p', '8080:80', 'busybox', 'httpd', '-f', '-h', '/data'],
    )
    await converged(manager, 'db', 1)
    await appendToPage('one')
    await assertServesOn(manager, /^one\n$/)

    await setAvailability(worker, 'active')
    await setAvailability(manager, 'drain')
    await assertServesOn(worker, /^one\n$/)
  })

  it("continues with a standby copy after the loss of the volume's node", async () => {
    await setAvailability(manager, 'active')
    await appendToPage('two')
    await manager.skep('volume', 'update', '--copies', '2', 'data')
    const isCopied = async (): Promise<boolean> => {
      const statuses = await manager.getJson<VolumeStatusJson[]>('/skep/v1/volume-statuses')
      return statuses.some(({ Standby }) => Standby?.State === 'ok')
    }
    await eventually('the standby copy is made', isCopied, { timeoutMs: 60_000 })

    await powerCut(lab, worker)
    const isDown = async (): Promise<boolean> => (await nodes(manager)).some(({ status }) => status === 'Down')
    await eventually('the worker is down', isDown, { timeoutMs: 60_000, everyMs: 250 })
    await manager.skep('volume', 'promote', '-f', 'data')
    await assertServesOn(manager, /^one\ntwo\n$/)
  })
})
