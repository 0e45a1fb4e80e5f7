import { StatusError } from '#base/errors.js'
import { NodeRole } from '#model/node.js'
import type { Leadership } from '#wire/forwarding/leader-proxy.js'
import { NotAManagerError, NotAppliedError } from '#wire/grpc/error-status.js'
import type { CallContext } from '#wire/service-table.js'
import type { ServedMethod } from '#wire/transport.js'
import type { Membership } from '../control/deps.js'
import type { Store } from '../store/store.js'

/**
 * A manager that was demoted or removed still has its old certificate, which may be valid for months. What is for
 * managers alone is refused to it with `NotAManagerError`, and so is every call in the name of another node, with
 * `NotAppliedError`: that node then asks another manager. `exclusionOf` says why a node is not a manager, or returns
 * undefined.
 */
export function refuseDemotedManagers(
  methods: readonly ServedMethod[],
  exclusionOf: (nodeId: string) => string | undefined,
): ServedMethod[] {
  return methods.map((served) => {
    const { path, method, answer } = served
    const isForManagers = !method.roles.includes('worker') && !method.roles.includes('anyone')
    const checkCall = ({ caller, forwardedBy }: CallContext): void => {
      const ofForwarder = forwardedBy === undefined ? undefined : exclusionOf(forwardedBy)
      if (ofForwarder !== undefined)
        throw new NotAppliedError(
          `node ${forwardedBy} ${ofForwarder}, and only managers may forward calls: ask another manager`,
        )
      const ofCaller = isForManagers && caller ? exclusionOf(caller.nodeId) : undefined
      if (caller && ofCaller !== undefined) throw new NotAManagerError(path, caller.nodeId, ofCaller)
    }
    return {
      ...served,
      handle: (requests, call) => {
        checkCall(call)
        return served.handle(requests, call)
      },
      ...(answer && {
        answer: async (request, call) => {
          checkCall(call)
          return await answer(request, call)
        },
      }),
    }
  })
}

/**
 * Why a node with a manager's certificate is not a manager any more, or undefined. Only the leader knows every manager:
 * others may lag behind. A demoted manager must be served as long as it votes, because its users and agents still reach
 * the swarm through it.
 */
export function demotionReason(
  nodeId: string,
  { store, raft, leadership }: { store: Store; raft: Pick<Membership, 'isMember'>; leadership: Leadership },
): string | undefined {
  if (leadership.current()?.self !== true || raft.isMember(nodeId)) return undefined
  const node = store.view().get('node', nodeId)
  if (!node) return 'is not in the swarm any more'
  return node.spec.role === NodeRole.worker ? 'was made a worker' : undefined
}

/**
 * Throws `forbidden` for Raft messages of a node that is a worker here, and not a member of the group. A follower cannot
 * tell a demoted node from one whose promotion it has missed. So it refuses only while it has another leader, from which
 * it would learn of the promotion. It gives up a silent leader after an election timeout, and the sender tries again.
 */
export function refuseWorkerInRaft(
  nodeId: string,
  { store, leaderId }: { store: Store; leaderId: string | undefined },
): void {
  if (leaderId === undefined || leaderId === nodeId) return
  if (store.view().get('node', nodeId)?.spec.role === NodeRole.worker)
    throw new StatusError('forbidden', `node ${nodeId} is a worker, and only managers take part in the Raft group`)
}
