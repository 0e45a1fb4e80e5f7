import { listSome } from '#base/list-some.js'

/**
 * With 20 % loss in each direction, a probe fails with a chance of 0.36. These 15 and the 10 of one witness all fail with
 * a chance of 1e-11, even if only one port is open. A node is checked fewer than 300 times in ten minutes.
 */
export const unansweredProbesMin = 15

/** The leader's knowledge about a node that has missed a heartbeat, and whose host has answered no probe since. */
export interface HostEvidence {
  /** The number of the leader's own probes. */
  unanswered: number
  /** The names of the other nodes that have probed the host in vain. */
  witnesses: readonly string[]
  /** The number of nodes that have shown a sign of life since the first probe, including the leader. */
  answering: number
  /** The number of nodes that are not down. */
  nodes: number
}

export type HostVerdict = { kind: 'probe' } | { kind: 'leaveToHeartbeats' } | { kind: 'unreachable'; message: string }

export function judgeHost({ unanswered, witnesses, answering, nodes }: HostEvidence): HostVerdict {
  if (unanswered < unansweredProbesMin || witnesses.length === 0) return { kind: 'probe' }
  // If half of the swarm is silent, the fault is more likely in the network, or on the leader's side of it. This is
  // final, or the last hosts to come back would be found unreachable.
  if (answering * 2 <= nodes) return { kind: 'leaveToHeartbeats' }
  const names = listSome([...witnesses].sort())
  const message = `its host is unreachable: it missed a heartbeat, and answers no probes of the leader or of ${names}`
  return { kind: 'unreachable', message }
}
