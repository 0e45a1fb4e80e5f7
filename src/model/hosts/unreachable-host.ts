import { NodeState, type Node } from '../node.js'

/** A TCP port of a host. Its kernel accepts or refuses a connection there, whatever state skepd is in. */
export interface HostPort {
  host: string
  port: number
}

/** Whether the host answers at one of the ports. False if it has not when the signal is aborted. */
export type ProbeHost = (ports: readonly HostPort[], signal: AbortSignal) => Promise<boolean>

/**
 * Whether the node is not down yet, but its host is almost certainly gone. Such a node is `unknown`, so that everything
 * but the replacement of tasks without data still waits for `down`.
 */
export function isUnreachable(node: Pick<Node, 'status'> | undefined): boolean {
  return node?.status.state === NodeState.unknown && node.status.cause === 'unreachable'
}
