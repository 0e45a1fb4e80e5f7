import { asSentence } from '#base/sentence.js'
import { describeTime } from '#model/monitoring/problem-text.js'
import { NodeRole } from '#model/node.js'
import type { NodeIdentity } from '#pki/node-certificate.js'
import type { ReturnRefusal } from '#wire/services/return-service.js'

/** Why a node whose certificate is not valid has not returned yet. */
export interface Obstacle {
  kind: ReturnRefusal | 'unanswered'
  isFromLeader: boolean
  /** For `failed`. */
  detail?: string
}

/** Explains to users why this node's certificate is not valid, and how the node gets back into the swarm. */
export interface Lockout {
  cause: string
  remedy: string
  /** False while the node may be about to return by itself. */
  needsAdmin: boolean
}

export const lockoutText = ({ cause, remedy }: Lockout): string => `${cause} ${remedy}`

const joinAnew = 'Run "skep swarm leave --force" here. It can then join as a new node.'

export function describeLockout(identity: NodeIdentity, obstacle: Obstacle, nowMs: number): Lockout {
  const { nodeId, role, notBeforeMs, notAfterMs } = identity
  const isEarly = nowMs < notBeforeMs
  const state = isEarly
    ? `This node's certificate is not valid before ${describeTime(notBeforeMs)}.`
    : `This node's certificate expired at ${describeTime(notAfterMs)}.`
  const waits = (cause: string, remedy: string): Lockout => ({ cause: `${state} ${cause}`, remedy, needsAdmin: false })
  const stays = (cause: string, remedy: string): Lockout => ({ ...waits(cause, remedy), needsAdmin: true })
  switch (obstacle.kind) {
    case 'valid':
      return stays(
        `This host's clock shows ${describeTime(nowMs).slice(0, 10)}, and ${isEarly ? 'is behind' : "differs from the managers' clock"}.`,
        'Correct the clock. The node then returns by itself.',
      )
    case 'late':
      return stays(
        'It was away for too long to return by itself.',
        obstacle.isFromLeader
          ? `Run "skep swarm ca --readmit ${nodeId}" on a manager that is in the swarm.`
          : 'Run "skep swarm ca --readmit all" here, once for the whole swarm.',
      )
    case 'removed':
      return stays('The node is not a member of the swarm any more.', joinAnew)
    case 'replaced':
      return stays('The node has used a newer key since, so this host has an old copy of its disk.', joinAnew)
    case 'failed':
      return waits(
        `The managers cannot sign another. ${asSentence(obstacle.detail ?? '')}`,
        'Fix the cause. The node then returns by itself.',
      )
    case 'no-leader':
      return waits('It gets another once the managers have a leader.', 'See "skep doctor" on a manager.')
    case 'unanswered':
      return role === NodeRole.worker
        ? waits('It gets another once a manager answers.', 'Start the managers.')
        : waits(
            'It gets another once a second manager answers.',
            'Start the other managers, and unlock them if they are locked. If they are gone for good, run "skep swarm init --force-new-cluster".',
          )
  }
}
