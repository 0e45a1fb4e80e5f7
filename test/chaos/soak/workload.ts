import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { converged, tasks } from '../../lab/swarm.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { eventually } from '../../support/eventually.js'
import { createEchoService, waitUntilServed } from '../../support/http/requests-through-changes.js'

export const publishedPort = 8080
/** The load of the service `elastic` rises and falls once in this time. */
export const cycleMs = 120_000
const slowMs = 120_000
/** What each image adds. A node stores it twice, so eight images that stay exceed the tolerance of its disk. */
const imageBytes = 64 * 1024

/** The services beside the database, and the evidence that they scale, sleep and run. */
export class Workload {
  updates = 0
  /** The id of the newest build of each service. */
  private readonly images = new Map<string, string>()
  private readonly seen = {
    'scaled up': new Set<string>(),
    'scaled down': new Set<string>(),
    slept: new Set<string>(),
    woke: new Set<string>(),
    'ran on schedule': new Set<string>(),
  }

  private constructor(
    private readonly manager: LabHost,
    private readonly builder: LabHost,
  ) {}

  static async create(lab: Lab): Promise<Workload> {
    const manager = lab.host(1)
    const createEcho = (name: string, ...flags: string[]): Promise<string> =>
      createEchoService(manager, name, `${name}.internal=3000 https=optional`, '--network', 'back', ...flags)
    const create = (name: string, ...rest: string[]): Promise<string> =>
      manager.skep('service', 'create', '-d', '--no-resolve-image', '--name', name, '--network', 'back', ...rest)
    // A short history is full before the warm-up ends, and the run passes many snapshots.
    const limits = ['--task-history-limit', '2', '--snapshot-interval', '300']
    await manager.skep('swarm', 'update', '--dispatcher-heartbeat', '5s', ...limits)
    await manager.skep('network', 'create', '--driver', 'overlay', 'back')
    await createEcho('app', '--replicas', '3')
    // A published port sends connections to a task as soon as it runs, so it needs a health check.
    const health = ['--health-cmd', 'wget -qO- 127.0.0.1:3000', '--health-interval', '2s']
    await createEcho('published', '--replicas', '3', '--publish', `${publishedPort}:3000`, ...health)
    await createEcho('elastic', '--autoscale', 'min=1,max=4,requests=4,down-after=10s')
    await createEcho('sleeper', '--autoscale', 'min=0,idle=10s')
    await create('job', '--mode', 'replicated-job', '--schedule', '@every 15s', 'busybox', 'nslookup', 'app.')
    const rotation = ['--log-opt', 'max-size=16k', '--log-opt', 'max-file=2', '--stop-signal', 'KILL']
    await create('logger', '--mode', 'global', ...rotation, 'busybox', 'sh', '-c', 'while sleep 1; do seq 5; done')
    for (const name of ['app', 'published', 'logger']) await converged(manager, name, 3, slowMs)
    for (const name of ['app', 'elastic', 'sleeper']) await waitUntilServed(lab, `${name}.internal`)
    for (const { name, ipv4 } of lab.hosts)
      await eventually(`${name} publishes the port`, () => lab.outside.http(`http://${ipv4}:${publishedPort}/`))
    return new Workload(manager, lab.host(3))
  }

  /** Starts a rolling update to a new image. The two services take turns, and so do the two orders. */
  async update(): Promise<void> {
    const n = this.updates++
    const name = n % 2 === 0 ? 'app' : 'published'
    await this.buildImage(name)
    const flags = ['--no-resolve-image', '--image', name, '--update-order', n % 4 < 2 ? 'start-first' : 'stop-first']
    await this.builder.skep('service', 'update', '-d', ...flags, name)
  }

  /** Throws unless the last updates complete, with the newest builds. */
  async waitForUpdates(): Promise<void> {
    for (const name of ['app', 'published']) {
      const isComplete = async (): Promise<boolean> => (await this.inspect(name)).UpdateStatus?.State === 'completed'
      await eventually(`the update of ${name} completes`, isComplete, { timeoutMs: slowMs, everyMs: 500 })
      const pinned = (await this.inspect(name)).Spec?.TaskTemplate?.ContainerSpec?.Skep?.FixedImage
      assert.equal(pinned?.Builds?.[0]?.ID, this.images.get(name), `${name} does not run its newest build`)
    }
  }

  /** Call it often: the swarm keeps only the latest decisions and tasks. */
  async recordActivity(): Promise<void> {
    const { seen } = this
    for (const name of ['elastic', 'sleeper'])
      for (const { Kind, Time } of (await this.inspect(name)).Skep?.Decisions ?? []) {
        if (Kind === 'sleep') seen.slept.add(Time)
        else if (Kind === 'wake') seen.woke.add(Time)
        else if (Kind === 'scale-up') seen['scaled up'].add(Time)
        else if (Kind === 'scale-down') seen['scaled down'].add(Time)
      }
    for (const { ID, Status } of await tasks(this.manager, 'job'))
      if (Status.State === 'complete') seen['ran on schedule'].add(ID)
  }

  get activity(): [what: string, times: number][] {
    return Object.entries(this.seen).map(([what, times]) => [what, times.size])
  }

  /** Builds with the flag that `stack deploy --build` passes. The other nodes get the image from the builder. */
  private async buildImage(name: string): Promise<void> {
    const folder = join(this.builder.folder, 'sources')
    mkdirSync(folder, { recursive: true })
    writeFileSync(join(folder, 'Dockerfile'), 'FROM busybox\nCOPY version /\n')
    writeFileSync(join(folder, 'version'), randomBytes(imageBytes))
    this.images.set(name, await this.builder.skep('build', '-q', '--for-services', '-t', name, folder))
  }

  private async inspect(name: string): Promise<SwarmService> {
    return JSON.parse((await this.manager.api('GET', `/v1.45/services/${name}`)).body) as SwarmService
  }
}
