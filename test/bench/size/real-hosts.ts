import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { withTimeout } from '#base/clock.js'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import { systemClock } from '#sys/system-clock.js'
import type { LabHost } from '../../lab/lab-host.js'
import { Lab } from '../../lab/lab.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { eventually } from '../../support/eventually.js'
import type { BenchContext } from '../bench.js'
import { mountExecRoot } from '../exec-root.js'
import { cpuMs } from '../measured-engine.js'
import { startSwarm } from '../rollout.js'
import { RunningContainers } from '../running-containers.js'
import { SkepEngine } from '../skep-engine.js'
import { stackFile, taskCount } from '../stack-file.js'
import type { Size, SizedSwarm } from './sized-swarm.js'

const image = 'shop:latest'
const stacks = Array.from({ length: 10 }, (_, copy) => `shop${copy}`)
/** It is on two networks, and has a published port. */
const updated = 'shop0_admin'
/** With fewer than two tasks on each host, an update alone would also remove and create the host's networks. */
const updatedReplicas = 6
const addedTasks = updatedReplicas - 1
const timeoutMs = 900_000

/** Ten copies of the stack of 20 services on three hosts of the lab. */
export class RealHosts implements SizedSwarm {
  readonly subject = '200 services on 3 hosts'
  private readonly engines: SkepEngine[]
  private running: RunningContainers | undefined

  private constructor(
    private readonly lab: Lab,
    private readonly say: BenchContext['say'],
  ) {
    this.engines = lab.hosts.map((host) => new SkepEngine(host))
  }

  static async create({ say }: Pick<BenchContext, 'say'>, daemon: string[]): Promise<RealHosts> {
    return new RealHosts(await Lab.create({ hosts: 3, daemon }), say)
  }

  async resize(size: Size): Promise<number> {
    if (size === 'at size') {
      await this.deployAll()
      return this.whenRunning(stacks.length * taskCount + addedTasks)
    }
    if (size === 'at a tenth') {
      await this.manager.skep('stack', 'rm', ...stacks.slice(1))
      await this.whenOnlyLeft(`${stacks[0]}_`)
      return this.whenRunning(taskCount + addedTasks)
    }
    const names = (await this.manager.skep('service', 'ls', '--format', '{{.Name}}')).split('\n')
    await this.manager.skep('service', 'rm', ...names.filter((name) => name !== updated))
    await this.whenOnlyLeft(`${updated}.`)
    return this.whenRunning(updatedReplicas)
  }

  async updateOne(parallelism: number): Promise<void> {
    const { system } = new EngineApi(new Client({ host: `unix://${this.manager.socketPath}` }))
    const events = await system.events({ filters: { type: ['service'] } }, AbortSignal.timeout(timeoutMs))
    const flags = ['--update-parallelism', String(parallelism), '--update-monitor', '1ms']
    await this.manager.skep('service', 'update', '--detach', '--force', ...flags, updated)
    for await (const { Actor } of events) if (Actor?.Attributes?.['updatestate.new'] === 'completed') return
    throw new Error(`the events ended before the update of ${updated}`)
  }

  async cpuMs(): Promise<number> {
    return cpuMs(this.engines.flatMap((engine) => engine.daemonPids()))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.running?.[Symbol.dispose]()
    for (const host of this.lab.hosts.toReversed()) await host.tryDocker('swarm', 'leave', '--force')
    // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
    await this.lab.close().catch((thrown: unknown) => this.say(String(thrown)))
  }

  private get manager(): LabHost {
    return this.lab.host(1)
  }

  private async deployAll(): Promise<void> {
    const { lab, manager } = this
    for (const host of lab.hosts) mountExecRoot(host)
    await startSwarm(lab, this.engines)
    const archive = join(lab.folder, 'shop.tar')
    const command = ['sh', '-c', 'trap exit TERM; httpd -f -p 80 & wait']
    writeFileSync(archive, await busyboxArchive([{ name: image, command }]))
    for (const host of lab.hosts) await host.docker('load', '-q', '-i', archive)
    this.running = await RunningContainers.watch(this.engines)
    const file = join(lab.folder, 'stack.json')
    writeFileSync(join(lab.folder, 'settings'), 'colour=blue\n')
    for (const [copy, stack] of stacks.entries()) {
      writeFileSync(file, JSON.stringify(stackFile(image, 'vip', './settings', copy)))
      await manager.skep('stack', 'deploy', '--resolve-image', 'never', '-c', file, stack)
      await this.whenRunning((copy + 1) * taskCount)
    }
    await manager.skep('service', 'scale', '--detach', `${updated}=${updatedReplicas}`)
  }

  /** Removing containers goes on long after they have ended, and must not count as rest. */
  private async whenOnlyLeft(prefix: string): Promise<void> {
    for (const host of this.lab.hosts) {
      const areOthersGone = async (): Promise<boolean> =>
        (await host.getJson<{ Names: string[] }[]>('/containers/json?all=1')).every(({ Names: [name] }) =>
          name?.startsWith(`/${prefix}`),
        )
      await eventually(`only containers of ${prefix} are left`, areOthersGone, { timeoutMs, everyMs: 1_000 })
    }
  }

  private async whenRunning(count: number): Promise<number> {
    const tooLate = (): Error => new Error(`the hosts do not run ${count} containers`)
    if (this.running) await withTimeout(systemClock, timeoutMs, this.running.whenAllRun(count, image), tooLate)
    return count
  }
}
