import { strict as assert } from 'node:assert'
import { randomInt } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { incrementalEveryMs } from '#model/backups/stack-backup-record.js'
import { powerCut } from '../../lab/faults.js'
import type { LabHost } from '../../lab/lab-host.js'
import { Lab } from '../../lab/lab.js'
import { printLogs } from '../../lab/swarm.js'
import { Pgbench } from '../../support/data/pgbench.js'
import { eventually } from '../../support/eventually.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { postgresImage } from '../../support/images/postgres-image.js'

/** From the first incremental backup to the loss of the server. It may fall into the second. */
const livesOnMs = Number(process.env['LIVES_ON_MS'] ?? randomInt(incrementalEveryMs + 30_000))

describe(`the only server, destroyed under a writer (LIVES_ON_MS=${livesOnMs})`, function () {
  this.timeout(900_000)
  this.bail(true)
  let lab: Lab
  let host: LabHost
  let load: Pgbench | undefined
  let incrementalId: string
  let foundAtMs: number
  const pathOf = (name: string): string => join(lab.folder, name)

  before(async () => {
    lab = await Lab.create({ hosts: 2, disks: [{ fileSystem: 'ext4', bytes: 2 * 2 ** 30 }] })
    host = lab.host(1)
    await host.startDaemon()
    await host.skep('swarm', 'init')
    const images = [postgresImage('postgres'), { name: 'busybox', command: ['sleep', '1d'] }]
    writeFileSync(pathOf('images.tar'), await busyboxArchive(images))
    await host.skep('load', '-q', '-i', pathOf('images.tar'))
    const services = {
      db: { image: 'postgres', stop_signal: 'SIGINT', ports: ['5432:5432'], volumes: ['pgdata:/data'] },
      web: { image: 'busybox', stop_signal: 'SIGKILL', volumes: ['uploads:/data'] },
    }
    writeFileSync(pathOf('stack.yml'), JSON.stringify({ services, volumes: { pgdata: {}, uploads: {} } }))
    await host.skep('deploy', '--yes', '-f', pathOf('stack.yml'), 'shop')
    load = new Pgbench(
      lab.outside,
      { address: host.ipv4, port: 5432 },
      { transactionsPerSecond: 10, writeEveryMs: 200 },
    )
    await load.createTables()
    await load.start()
    const said = await host.skep('backup', 'setup', pathOf('repository'), '--recovery-file', pathOf('recovery'))
    assert.match(said, /changes are also saved every 5 minutes, and kept for 2 days/)
    await host.skep('service', 'exec', 'shop_web', 'sh', '-c', 'echo new >/data/upload; echo own >/note')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(async () => {
    await load?.stop()
    await lab?.close()
  })

  it('has an incremental backup for the list of moments, single files and the test', async () => {
    const findId = async (): Promise<string | undefined> =>
      /^(\w+) .* incremental backup .*repository/m.exec(await host.skep('restore', 'shop'))?.[1]
    incrementalId = await eventually('the changes are saved', findId, { timeoutMs: 400_000, everyMs: 10_000 })
    foundAtMs = Date.now()
    const patches = await host.runOk('sh', [
      '-c',
      `set -a; . ${pathOf('recovery')}; restic -r "$SKEP_REPOSITORY" --no-cache --no-lock find --tag stack=shop blocks`,
    ])
    assert.match(patches, /\/shop_uploads\/blocks/)
    await host.skep('backup', 'cp', '--at', incrementalId, 'shop', 'web:/data/upload', pathOf('upload'))
    assert.equal(readFileSync(pathOf('upload'), 'utf8'), 'new\n')
    assert.match(await host.skep('backup', 'test', 'shop'), new RegExp(`Backup ${incrementalId} of shop, .* works`))
  })

  it('comes back on a bare host with all but the rows of its last five minutes', async () => {
    await sleep(Math.max(0, foundAtMs + livesOnMs - Date.now()))
    const lostAtMs = Date.now()
    await powerCut(lab, host)
    await load?.stop()
    const bare = lab.host(2)
    await bare.startDaemon()
    await bare.runSkepOk(['-H', `unix://${bare.socketPath}`, 'swarm', 'init', '--from', pathOf('recovery')], {
      timeoutMs: 500_000,
    })
    const recovered = new Pgbench(lab.outside, { address: bare.ipv4, port: 5432 })
    recovered.acknowledged.push(...(load?.acknowledged ?? []))
    await recovered.assertIntact({ lostSinceMs: lostAtMs - incrementalEveryMs })
    console.log(
      `the last row that is back was written ${lostAtMs - (recovered.acknowledged.at(-1)?.atMs ?? 0)} ms before`,
    )
    assert.equal(await bare.skep('service', 'exec', 'shop_web', 'cat', '/data/upload', '/note'), 'new\nown')
  })
})
