import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { VolumeStatusJson } from '#model/data/volume-status.js'
import { powerCut } from '../../lab/faults.js'
import { converged, printLogs } from '../../lab/swarm.js'
import type { LabHost } from '../../lab/lab-host.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { DatabaseLab } from '../../support/data/database-lab.js'
import { eventually } from '../../support/eventually.js'
import { mariadbImage, MariadbLoad } from '../../support/images/mariadb.js'
import { promoteTo, waitUntilDown } from '../../support/data/promotions.js'

const mountOptions = ['volume-label=skep.copies=2', 'volume-label=skep.copy-every=5s']
/** From the third round on, both generations of the standby copy get only the changes. */
const rounds = 4

describe('PostgreSQL and MariaDB under load, with a standby copy every 5 s on btrfs', function () {
  this.timeout(400_000)
  let database: DatabaseLab
  let maria: MariadbLoad

  before(async () => {
    const disk = { fileSystem: 'btrfs' } as const
    database = await DatabaseLab.start({ disks: [undefined, disk, disk], mountOptions })
    const { lab, manager } = database
    const archive = join(lab.folder, 'mariadb.tar')
    writeFileSync(archive, await busyboxArchive([mariadbImage('mariadb')]))
    await Promise.all(lab.hosts.slice(1).map((host) => host.docker('load', '-q', '-i', archive)))
    await manager.docker('node', 'update', '--label-add', 'maria=yes', 'h2')
    await manager.docker(
      ...['service', 'create', '-d', '--no-resolve-image', '--name', 'maria', '--constraint', 'node.labels.maria==yes'],
      ...['--mount', ['src=mariadata,dst=/data', ...mountOptions].join(','), '--publish', '3306:3306'],
      ...['--restart-delay', '1s', 'mariadb'],
    )
    await converged(manager, 'maria', 1, 120_000)
    await manager.docker('node', 'update', '--label-add', 'maria=yes', 'h3')
    maria = new MariadbLoad(lab.outside, manager.ipv4)
    await maria.start()
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(database.lab)
  })
  after(async () => {
    await maria?.stop()
    await database?.close()
  })

  /** Waits until the host has a copy of both volumes with all that is acknowledged now. Returns this time. */
  async function waitForRound(host: LabHost): Promise<number> {
    await Promise.all([database.load.waitForTransactions(), maria.waitForTransactions()])
    const sinceMs = Date.now()
    const isNew = ({ Standby: copy }: VolumeStatusJson): boolean =>
      copy?.LastNode === host.name && Date.parse(copy.LastTime ?? '') > sinceMs && copy.LastFreezeSeconds !== undefined
    const areCopied = async (): Promise<boolean> => {
      const { body } = await database.manager.api('GET', '/skep/v1/volume-statuses')
      assert.equal((JSON.parse(body) as VolumeStatusJson[]).filter(isNew).length, 2, body)
      return true
    }
    await eventually(`${host.name} has new copies`, areCopied, { timeoutMs: 120_000 })
    return sinceMs
  }

  async function failOver(from: LabHost, to: LabHost): Promise<void> {
    let copiedSinceMs = 0
    for (let round = 0; round < rounds; round++) copiedSinceMs = await waitForRound(to)
    await powerCut(database.lab, from)
    await waitUntilDown(database, from)
    await promoteTo(database, to, copiedSinceMs)
    const output = await database.manager.skep('volume', 'promote', '--force', 'mariadata')
    const lostSinceMs = Date.parse(/^Promoted mariadata on \w+, as of (\S+),/m.exec(output)?.[1] ?? '')
    assert.ok(lostSinceMs > copiedSinceMs - 1_000, output)
    maria.reconnect()
    await maria.waitForTransactions()
    await maria.assertIntact(lostSinceMs)
  }

  it('have all that was acknowledged before the stated moment after a promotion', () =>
    failOver(database.lab.host(2), database.lab.host(3)))

  it('go back to the first host through copies of the promoted volumes', async () => {
    await database.lab.host(2).startDaemon()
    await failOver(database.lab.host(3), database.lab.host(2))
  })
})
