import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { converged, hostnames, startSwarm } from '../../lab/swarm.js'
import type { Lab, LabOptions } from '../../lab/lab.js'
import { builtDaemon, type LabHost } from '../../lab/lab-host.js'
import { busyboxArchive } from '../images/busybox-image.js'
import { Pgbench } from './pgbench.js'
import { postgresImage } from '../images/postgres-image.js'

interface DatabaseLabOptions extends Pick<LabOptions, 'daemon' | 'disks'> {
  /** The default is 1. */
  managers?: number
  /** pgbench's scale. Each step adds 15 MB, and the default is 1. */
  scale?: number
  /** More flags of the daemons. */
  daemonFlags?: readonly string[]
  /** More options of the volume's `--mount`, such as `volume-label=KEY=VALUE`. */
  mountOptions?: readonly string[]
  /** More flags of `service create`. */
  serviceFlags?: readonly string[]
}

const port = 5432

/**
 * A swarm of three hosts with PostgreSQL under load. The service `db` has the volume `pgdata`, and begins on host 2. It
 * may run on hosts 2 and 3. The load comes from outside the swarm, through the published port of host 1, a manager.
 */
export class DatabaseLab implements AsyncDisposable {
  readonly manager: LabHost
  readonly load: Pgbench

  private constructor(readonly lab: Lab) {
    this.manager = lab.host(1)
    this.load = new Pgbench(lab.outside, { address: this.manager.ipv4, port })
  }

  static async start(options: DatabaseLabOptions = {}): Promise<DatabaseLab> {
    const { managers = 1, daemonFlags: flags = [], disks = [], daemon = builtDaemon } = options
    const started = new DatabaseLab(await startSwarm({ hosts: 3, managers, heartbeat: '3s', flags, disks, daemon }))
    try {
      await started.createDatabase(options)
      return started
    } catch (thrown) {
      await started.close().catch(() => undefined)
      throw thrown
    }
  }

  /** Waits until the database runs, and returns its host. */
  async databaseHost(): Promise<LabHost> {
    const [task] = await converged(this.manager, 'db', 1, 120_000)
    const name = (await hostnames(this.manager)).get(task?.NodeID ?? '')
    return this.lab.hosts.find((host) => host.name === name) ?? assert.fail('the database has no host')
  }

  /** Asserts that the database takes transactions on this host, and has lost none. */
  async assertIntactOn(host: LabHost): Promise<void> {
    await this.load.waitForTransactions()
    assert.equal((await this.databaseHost()).name, host.name)
    await this.load.assertIntact()
  }

  async close(): Promise<void> {
    try {
      await this.load.stop()
    } finally {
      await this.lab.close()
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  private async createDatabase({ scale, mountOptions = [], serviceFlags = [] }: DatabaseLabOptions): Promise<void> {
    const { lab, manager } = this
    const archive = join(lab.folder, 'postgres.tar')
    writeFileSync(archive, await busyboxArchive([postgresImage('postgres')]))
    await Promise.all(lab.hosts.slice(1).map((host) => host.docker('load', '-q', '-i', archive)))
    const allow = (host: LabHost): Promise<string> =>
      manager.docker('node', 'update', '--label-add', 'db=yes', host.name)
    await allow(lab.host(2))
    await manager.docker(
      ...['service', 'create', '-d', '--no-resolve-image', '--name', 'db', '--constraint', 'node.labels.db==yes'],
      ...['--mount', ['src=pgdata,dst=/data', ...mountOptions].join(','), '--publish', `${port}:5432`],
      ...['--stop-signal', 'INT', '--stop-grace-period', '1m', '--restart-delay', '1s', ...serviceFlags, 'postgres'],
    )
    await this.databaseHost()
    await allow(lab.host(3))
    await this.load.createTables(scale)
    await this.load.start()
  }
}
