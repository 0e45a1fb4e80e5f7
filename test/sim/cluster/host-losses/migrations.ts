import type { ServiceSpec } from '#model/service.js'
import { taskSpec } from '#test/support/cluster/objects.js'
import type { SimCluster } from '../cluster.js'
import { hookThatRuns } from '../features.js'
import type { SimHost } from '../host.js'
import type { Running } from '../running-containers.js'
import type { SeededStack } from './stacks.js'

/** The next version of each stack's `web` changes the schema in its `db`, by a `pre_start` that waits until that answers. */
export class Migrations {
  /** By stack, the writes of its last migration. It has several if it was repeated. */
  private readonly writes = new Map<string, number[]>()
  private version = 0
  /** Nobody reaches its database. */
  lost: SimHost | undefined

  constructor(private readonly cluster: SimCluster) {
    for (const { engine } of cluster.hosts)
      engine.isHeld = ({ name, body }) => body.Cmd?.[0] === 'once' && !this.migrate(name.split('_')[0] ?? '')
  }

  /** Undefined unless the stack's database is on the host. */
  nextVersionOf(stack: SeededStack, { name }: SimHost): SeededStack | undefined {
    this.writes.set(stack.name, [])
    if (this.findDatabase(stack.name)?.host !== name) return undefined
    const env = [`VERSION=${++this.version}`]
    const change = (spec: ServiceSpec): ServiceSpec => ({
      ...spec,
      task: {
        ...spec.task,
        ...(spec.task.container && { container: { ...spec.task.container, env } }),
        // A crowded swarm has no room for a migration with the reservations of its service.
        resources: taskSpec().resources,
      },
      before: { dependsOn: [], preStart: [hookThatRuns('once')] },
    })
    return { ...stack, services: stack.services.map((spec) => (spec.name.endsWith('_web') ? change(spec) : spec)) }
  }

  /** How often the stack's last migration has run, and whether the database that answers has its change. */
  examine(stack: string): { runs: number; isLacking: boolean } {
    const [database, writes = []] = [this.findDatabase(stack), this.writes.get(stack)]
    const rows = database ? this.readRows(stack, database) : writes
    return { runs: writes.length, isLacking: writes.length > 0 && !writes.some((write) => rows.includes(write)) }
  }

  private migrate(stack: string): boolean {
    const database = this.findDatabase(stack)
    if (!database) return false
    this.cluster.writes.write(database.host, database.container)
    this.writes.get(stack)?.push(...this.readRows(stack, database).slice(-1))
    return true
  }

  private findDatabase(stack: string): Running | undefined {
    return this.cluster.containers.all.find(
      ({ host, container }) => host !== this.lost?.name && container.name.startsWith(`${stack}_db.`),
    )
  }

  private readRows(stack: string, { host }: Running): number[] {
    return this.cluster.hosts.find(({ name }) => name === host)?.volumes.volumes.get(`${stack}_rows`) ?? []
  }
}
