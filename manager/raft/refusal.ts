import { StatusError } from '#base/errors.js'
import { NotAppliedError } from '#wire/grpc/error-status.js'
import type { Refusal } from './core/raft.js'
import { raftDefaults } from './core/state.js'

/**
 * The error for a proposal that the core refused. `leader` is another member, if known. Nothing was proposed, so
 * temporary failures can safely be retried.
 */
export function refusalError(
  refusal: Refusal,
  bytes: number,
  leader: { readonly address: string } | undefined,
): StatusError {
  switch (refusal) {
    case 'notLeader':
      return new NotAppliedError(
        leader
          ? `this manager does not lead the swarm: ask ${leader.address}`
          : 'the swarm has no leader: it has lost its quorum, or an election is under way',
      )
    case 'transferring':
      return new NotAppliedError('the leadership is being handed over: try again')
    case 'tooLarge':
      return new StatusError(
        'invalid',
        `a change of ${bytes} bytes is over the limit of ${raftDefaults.proposalBytesMax} bytes`,
      )
    case 'overloaded':
      return new NotAppliedError('too many changes wait for a quorum of managers: try again')
    case 'confChangePending':
      return new NotAppliedError('another change of the managers is under way: try again')
    case 'lastVoter':
      return new StatusError(
        'conflict',
        'this is the last manager: removing it erases the state of the swarm; leave the swarm with --force instead',
      )
    case 'unknownPeer':
      return new StatusError('notFound', 'no such manager')
  }
}
