import { statSync } from 'node:fs'
import { TaskLabel } from '#agent/executor/container-spec.js'
import { hasDefaultBinds } from '#agent/executor/host-binds.js'
import type { KeyValueStore } from '#base/key-value.js'
import { isDockerSocket, isEngineSocket } from '#model/hosts/engine-socket.js'
import { unitOfContainer } from '#model/hosts/moved-containers.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { Task } from '#model/task.js'
import { resolveSocket } from './migration-record.js'

interface SocketUser {
  /** The name by which it would have moved from Docker. */
  unit: string
  /** Whether it means this daemon by the path. */
  meansDaemon(path: string): boolean
}

/** Decides which sources of bind mounts lead to this daemon's socket. Every other source stays as it is. */
export class EngineSockets {
  constructor(private readonly deps: { db: KeyValueStore; ownSocket: string }) {}

  /** A deployment has decided which socket a task means, and its grants were checked for that path. */
  resolveForTask(task: Task, source: string): string {
    const { name, labels } = task.serviceAnnotations
    const meansDaemon = (path: string): boolean => isEngineSocket(path) && hasDefaultBinds(task)
    return this.resolve({ unit: labels[stackLabel] ?? name, meansDaemon }, source)
  }

  /** A program hands its containers the socket by Docker's path. On a host without Docker, they would get an empty directory. */
  resolveForContainer(name: string, labels: Record<string, string> | undefined, source: string): string {
    if (labels?.[TaskLabel.taskId] !== undefined) return source
    const meansDaemon = (path: string): boolean =>
      isDockerSocket(path) && !statSync(path, { throwIfNoEntry: false })?.isSocket()
    return this.resolve({ unit: unitOfContainer(name, labels), meansDaemon }, source)
  }

  private resolve(user: SocketUser, source: string): string {
    const { db, ownSocket } = this.deps
    return user.meansDaemon(source) ? ownSocket : resolveSocket(db, user.unit, source)
  }
}
