import { strict as assert } from 'node:assert'
import { readFileSync } from 'node:fs'
import { must } from '#base/assert.js'
import { powerCut } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { converged, nodes, printLogs, startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { IdleClient } from '../../support/networks/idle-client.js'
import { addressOn, netnsOf, virtualIp } from './network-support.js'

/** A server that begins each answer, and then says nothing more. */
const server = `mkdir -p /w/cgi-bin; printf '#!/bin/sh\\necho\\necho waiting\\nexec sleep 1d\\n' >/w/cgi-bin/job
chmod +x /w/cgi-bin/job; exec httpd -f -h /w`

describe('clients that only wait for a task on another host', function () {
  this.timeout(300_000)
  this.bail(true)
  let lab: Lab
  let near: LabHost
  let far: LabHost
  const clients: IdleClient[] = []

  const listOpen = (): string[] => clients.filter(({ error }) => error === undefined).map(({ address }) => address)
  const waitForState = (state: string): Promise<boolean> =>
    eventually(`the host is ${state}`, async () => (await nodes(near))[1]?.status === state, { timeoutMs: 90_000 })
  const waitForJob = (netns: string, address: string, port: number): Promise<IdleClient> =>
    eventually(`${address} leads to the task`, async () => {
      const client = await IdleClient.open(netns, address, port)
      await client.exchange('GET /cgi-bin/job HTTP/1.0\r\nHost: queue.internal\r\n\r\n', 'waiting')
      return client
    })

  before(async () => {
    lab = await startSwarm({ hosts: 2, managers: 1, heartbeat: '2s' })
    ;[near, far] = [lab.host(1), lab.host(2)]
    await near.skep('network', 'create', '-d', 'overlay', 'back')
    const create = (name: string, host: LabHost, ...args: string[]): Promise<string> => {
      const place = ['--network=back', `--constraint=node.hostname==${host.name}`]
      return near.skep('service', 'create', '-d', '--no-resolve-image', '--name', name, ...place, ...args)
    }
    const command = ['busybox', 'sh', '-c', server]
    await create('worker', near, 'busybox', 'sleep', '1d')
    await create('queue', far, '-p', '8080:80', '--label=skep.http=queue.internal=80 https=off', ...command)
    await create('plain', far, '--endpoint-mode=dnsrr', ...command)
    for (const name of ['worker', 'queue', 'plain']) await converged(near, name, 1)
    const worker = must(await netnsOf(near, 'worker.'), 'the worker runs')
    clients.push(
      await waitForJob(worker, await virtualIp(near, 'queue', 'back'), 80),
      await waitForJob(worker, (await addressOn(far, 'plain.', 'back')).ipv4, 80),
      await waitForJob(lab.outside.netns, near.ipv4, 8080),
      await waitForJob(lab.outside.netns, near.ipv4, 80),
    )
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(async () => {
    for (const client of clients) client.close()
    await lab?.close()
  })

  it('keep their connections over a restart of the leader, and while the daemon of that host is dead', async () => {
    await near.restart()
    await waitForState('Ready')
    // A node that has never answered this daemon may only have a closed port, so its silence would prove nothing.
    await eventually('the new daemon has reached the other host', () =>
      readFileSync(near.logPath, 'utf8').split('skepd starts').at(-1)?.includes('a node answers on the data path'),
    )
    await far.kill9()
    await waitForState('Down')
    await far.startDaemon()
    await waitForState('Ready')
    for (const name of ['queue', 'plain']) await converged(near, name, 1)
    assert.equal(listOpen().length, 4, clients.map(({ error }) => error).join())
  })

  it('lose them when that host dies, at the virtual IP, the dnsrr address, the published port and the route', async () => {
    far.cutOff()
    await powerCut(lab, far)
    await waitForState('Down')
    await eventually('no client waits', () => {
      assert.deepEqual(listOpen(), [])
      return true
    })
  })
})
