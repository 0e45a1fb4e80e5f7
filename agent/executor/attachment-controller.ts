import type { Task } from '#model/task.js'
import type { AttachedNetworks } from './attached-networks.js'
import { type Controller, type Observed, TaskError } from './controller.js'
import type { ClusterNetworks } from './network-attachment.js'

/**
 * Carries out an attachment of a user's container to a network of the swarm. The container belongs to the user, and
 * only its endpoint follows the task.
 */
export class AttachmentController implements Controller {
  constructor(
    private task: Task,
    private readonly deps: { attached: AttachedNetworks; networks: ClusterNetworks | undefined },
  ) {}

  update(task: Task): void {
    this.task = task
  }

  async prepare(): Promise<void> {
    const { networks } = this.deps
    if (!networks) throw new TaskError('this node cannot take part in networks of the swarm')
    for (const { network } of this.task.networks) await networks.ensure(network)
  }

  async start(signal: AbortSignal): Promise<void> {
    await this.deps.attached.offer(this.task, signal)
  }

  async wait(signal: AbortSignal): Promise<void> {
    await this.deps.attached.waitForDisconnect(this.task, signal)
  }

  /** The container has a restart policy of its own. */
  async restart(): Promise<boolean> {
    return false
  }

  async shutdown(): Promise<void> {
    await this.deps.attached.expel(this.task)
  }

  async remove(): Promise<void> {
    await this.deps.attached.expel(this.task)
  }

  async observe(): Promise<Partial<Observed>> {
    return {}
  }
}
