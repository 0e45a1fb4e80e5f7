import type { Duplex } from 'node:stream'
import type { ApiUser } from '#model/access/api-user.js'
import type { Task } from '#model/task.js'

/** A task that a request names in place of a container. */
export interface LocatedTask {
  task: Task
  /** The name or id of its container on its node. Undefined if it has none yet, or never had one. */
  container: string | undefined
  isLocal: boolean
  /** Says where the task is, in which state, and what to do if it does not run. */
  describe(): string
}

/** Needs of the endpoints that reach other nodes, and ports of containers. */
export interface RemoteBackend {
  /**
   * Undefined if this host has such a container, is no manager, or knows no such task. Needs no leader. Throws
   * `notFound` with the successor for the name of a task that was replaced and removed.
   */
  locateTask(ref: string): Promise<LocatedTask | undefined>
  /** A connection to the Engine API of a node, by its name or id. Throws within 3 s if there is none. */
  connectNode(ref: string, user: ApiUser): Promise<Duplex>
  /** A TCP connection to a port on the loopback address of a container of this host. */
  connectPort(container: string, port: number): Promise<Duplex>
}
