import type { NamespaceOwners } from '#engine/containers/life/join-namespaces.js'
import { namespaceKinds, namespaceOwnerOf, type NamespaceKind } from '#model/containers/shared-namespaces.js'
import { shortName, stackLabel } from '#model/stacks/stack.js'
import type { Task } from '#model/task.js'
import { TaskLabel } from '../container-spec.js'
import { withLabel, type TaskEngine } from '../task-engine.js'

/** A task that runs in the namespaces of other containers. */
export interface Joiner {
  readonly ownerIds: readonly string[]
  /** Ends the task. Resolves when its container has stopped. */
  leave(signal: AbortSignal): Promise<void>
}

/** The containers of this node whose namespaces other tasks join. */
export class NodeOwners {
  readonly joiners = new Set<Joiner>()
  /** The containers that are being stopped. */
  private readonly leaving = new Set<string>()

  constructor(private readonly engine: TaskEngine) {}

  /** The containers that the task can join now, or else a sentence on what it waits for. */
  async find(task: Task): Promise<NamespaceOwners | string> {
    const { labels } = task.serviceAnnotations
    const owners: NamespaceOwners = {}
    for (const kind of namespaceKinds) {
      const service = namespaceOwnerOf({ labels, task: task.spec }, kind)
      if (service === undefined) continue
      const id = await this.findContainer(task, service)
      const name = shortName(labels[stackLabel], service)
      if (id === undefined) return `waiting for ${name} to run on this node, to join its ${words[kind]}`
      if (task.spec.container?.sharedNamespaces?.awaitsHealth && !(await this.isHealthy(id)))
        return `waiting for ${name} to be healthy, to join its ${words[kind]}`
      owners[kind] = id
    }
    return owners
  }

  isLeaving(containerId: string): boolean {
    return this.leaving.has(containerId)
  }

  /**
   * Stops the joiners of a container that is about to stop, as Compose does: the end of a PID namespace would kill them. No
   * task joins it until the result is disposed.
   */
  async stopJoiners(containerId: string, signal: AbortSignal): Promise<Disposable> {
    this.leaving.add(containerId)
    const joiners = [...this.joiners].filter(({ ownerIds }) => ownerIds.includes(containerId))
    // A joiner that cannot be stopped tries again by itself.
    await Promise.allSettled(joiners.map((joiner) => joiner.leave(signal)))
    return { [Symbol.dispose]: () => void this.leaving.delete(containerId) }
  }

  /** Prefers the replica with the task's own slot, and then the first one. */
  private async findContainer({ serviceAnnotations, slot }: Task, service: string): Promise<string | undefined> {
    const running = await this.engine.list({ all: false, size: false, filters: withLabel(TaskLabel.taskId) })
    const candidates = running.flatMap(({ Id: id = '', Labels: labels = {} }) => {
      // `a_b_c` may be the service `c` of the stack `a_b`.
      const isOfStack = labels[stackLabel] === serviceAnnotations.labels[stackLabel]
      if (labels[TaskLabel.serviceName] !== service || !isOfStack || this.leaving.has(id)) return []
      const itsSlot = Number(labels[TaskLabel.taskName]?.split('.').at(-2)) || 0
      return { id, rank: itsSlot === slot ? -1 : itsSlot }
    })
    return candidates.sort((a, b) => a.rank - b.rank)[0]?.id
  }

  private async isHealthy(id: string): Promise<boolean> {
    const owner = await this.engine.inspect(id, { size: false }).catch(() => undefined)
    return owner !== undefined && !['starting', 'unhealthy'].includes(owner.State?.Health?.Status ?? '')
  }
}

const words: Record<NamespaceKind, string> = { network: 'network', pid: 'PID namespace', ipc: 'IPC namespace' }
