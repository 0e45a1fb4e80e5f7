import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { VolumeStatusJson } from '#model/data/volume-status.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { partition } from '../../lab/partition.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { ask } from '../networks/network-support.js'

const patiently = { timeoutMs: 100_000, everyMs: 500 }

/** It confirms each row that it has stored, and answers with all of them. */
const server = `mkdir -p /www/cgi-bin; cd /www
printf '#!/bin/sh\\necho $$QUERY_STRING >>/data/rows; echo; echo rows $$(cat /data/rows)\\n' >cgi-bin/add; chmod +x cgi-bin/add
exec httpd -f -p 80`

describe('a worker with a database that is cut off from the managers, but not from its standby node', function () {
  this.timeout(400_000)
  this.bail(true)
  let lab: Lab
  let cut: Disposable

  const add = (host: LabHost, row: string): Promise<string> =>
    ask(lab.outside.netns, host.ipv4, 8080, `/cgi-bin/add?${row}`, 2_000)
  const waitForCopyOn = ({ name }: LabHost): Promise<unknown> =>
    eventually(
      `${name} has the standby copy`,
      async () =>
        (await lab.host(1).getJson<VolumeStatusJson[]>('/skep/v1/volume-statuses')).some(
          ({ Standby }) => Standby?.LastNode === name,
        ),
      patiently,
    )

  before(async () => {
    lab = await startSwarm({ hosts: 5, managers: 3, heartbeat: '5s' })
    const db = {
      image: 'busybox:latest',
      command: ['sh', '-c', server],
      stop_signal: 'SIGKILL',
      ports: ['8080:80'],
      volumes: ['rows:/data'],
      deploy: { placement: { constraints: ['node.role==worker'] } },
    }
    mkdirSync(join(lab.folder, 'shop'))
    const file = join(lab.folder, 'shop/compose.yml')
    writeFileSync(file, JSON.stringify({ 'x-failover': true, services: { db }, volumes: { rows: {} } }))
    await lab.host(1).skep('node', 'update', '--availability', 'pause', 'h5')
    await lab.host(1).skep('stack', 'deploy', '-y', '--detach=false', '--resolve-image', 'never', '-c', file, 'shop')
    await eventually('it takes a row', async () => (await add(lab.host(4), 'first')).startsWith('rows'))
    await lab.host(1).skep('node', 'update', '--availability', 'active', 'h5')
    await waitForCopyOn(lab.host(5))
    const isCovered = async (): Promise<boolean> =>
      /back by itself/.test((await lab.host(1).trySkep('status', 'shop')).stdout)
    await eventually('it would fail over', isCovered, patiently)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 25)
  })
  after(() => lab?.close())

  it('loses no write that it has confirmed, and then refuses its visitors', async () => {
    cut = partition(lab.host(4), lab.hosts.slice(0, 3))
    const confirmed: string[] = []
    const isRefused = async (): Promise<boolean> => {
      const answer = await add(lab.host(4), `row${confirmed.length}`)
      if (answer.startsWith('rows')) confirmed.push(`row${confirmed.length}`)
      return answer.includes('ECONNREFUSED')
    }
    await eventually('its fence closes', isRefused, patiently)
    assert.ok(confirmed.length > 5, `only ${confirmed.length} rows were written behind the cut`)
    const readRows = (): Promise<string | false> =>
      add(lab.host(1), 'last').then((text) => text.startsWith('rows') && text)
    const rows = String(await eventually('it has failed over', readRows, patiently)).split(' ')
    assert.deepEqual(
      confirmed.filter((row) => !rows.includes(row)),
      [],
    )
    assert.match(await add(lab.host(4), 'late'), /ECONNREFUSED/)
  })

  it('is the standby node when it is back, and serves its visitors again', async () => {
    cut[Symbol.dispose]()
    await waitForCopyOn(lab.host(4))
    await eventually('it leads to the database', async () => /last/.test(await add(lab.host(4), 'again')))
  })
})
