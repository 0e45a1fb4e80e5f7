import { eventually } from '../../support/eventually.js'
import { ScaleSwarm } from '../scale/swarm.js'
import type { Size, SizedSwarm } from './sized-swarm.js'

const nodeCount = 50
const replicas = 10
const names = Array.from({ length: 250 }, (_, at) => `service-${at}`)
/** It has no published port, which all nodes would hear of even when the service is alone. */
const updated = 'service-1'
const kept: Record<Size, string[]> = {
  'at size': names,
  'at a tenth': names.slice(0, names.length / 10),
  alone: [updated],
}

/** One real manager, and simulated nodes. Ten services share each overlay network, and one of them publishes a port. */
export class SimulatedNodes implements SizedSwarm {
  readonly subject = `${names.length * replicas} tasks on ${nodeCount} simulated nodes`

  private constructor(private readonly swarm: ScaleSwarm) {}

  static async create(): Promise<SimulatedNodes> {
    return new SimulatedNodes(await ScaleSwarm.start(1))
  }

  async resize(size: Size): Promise<number> {
    if (size === 'at size') await this.deployAll()
    else
      await this.swarm.leader.call(
        'removeServices',
        names.filter((name) => !kept[size].includes(name)),
      )
    return kept[size].length * replicas
  }

  updateOne(parallelism: number): Promise<void> {
    return this.swarm.leader.call('updateService', { name: updated, parallelism })
  }

  /** The agents' time is left out, because they apply nothing to a host. */
  cpuMs(): Promise<number> {
    return this.swarm.leader.call('cpuMs')
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.swarm[Symbol.asyncDispose]()
  }

  private async deployAll(): Promise<void> {
    const { leader } = this.swarm
    await leader.call('pauseProbe', true)
    await this.swarm.addWorkers(nodeCount)
    await leader.call('createServices', { names, replicas, networks: true, servicesPerNetwork: 10, ports: true })
    const areRunning = async (): Promise<boolean> =>
      (await leader.call('counted', { restart: false })).running >= names.length * replicas
    await eventually('all tasks run', areRunning, { timeoutMs: 600_000, everyMs: 200 })
  }
}
