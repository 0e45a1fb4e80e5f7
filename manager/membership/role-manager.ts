import { onAbort } from '#base/abort.js'
import { StatusError } from '#base/errors.js'
import { deepEqual } from '#model/schema/equality.js'
import { CertificateState, NodeRole, Reachability, type ManagerStatus, type Node } from '#model/node.js'
import { batch } from '../store/batch.js'
import type { ReadTx } from '../store/store.js'
import type { Loop } from '../store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'

/** After this time, a change of role that was not possible is retried, and a member's status is read again. */
const retryPeriodMs = 1_000

/** A member of the Raft group, as the leader sees it. */
export interface RaftMember {
  raftId: number
  nodeId: string
  /** host:port */
  address: string
  reachability: Reachability
}

/** The Raft group, for changes of roles. */
export interface RaftMembership {
  /** This manager's Raft id. */
  readonly selfRaftId: number
  members(): readonly RaftMember[]
  /** Whether a majority of the rest stays reachable without this member. */
  canRemove(raftId: number): boolean
  /** Whether the member has acknowledged the log up to this index. */
  hasEntry(raftId: number, index: number): boolean
  /** Resolves once the member is out of the configuration. */
  removeMember(raftId: number): Promise<void>
  /** Transfers leadership to another member. Resolves once this one has stopped leading. */
  transferLeadership(): Promise<void>
  /** Calls `listener` when members or their reachability change. Returns a function that stops it. */
  subscribe(listener: () => void): () => void
}

/** The next step to change one node's role. */
export type RoleStep =
  | { kind: 'none' }
  | { kind: 'certificate'; role: NodeRole; cause: string }
  | { kind: 'removeMember'; raftId: number; cause: string }
  | { kind: 'transferLeadership'; cause: string }
  | { kind: 'wait'; cause: string }

/**
 * For a promotion the certificate comes first, and the node then joins the Raft group by itself. For a demotion the
 * node leaves the Raft group first, so that the quorum never includes a manager that may not take part. A leader
 * transfers its leadership before. `node` is undefined for a member whose node was removed.
 */
export function roleStep(
  node: Node | undefined,
  member: RaftMember | undefined,
  raft: Pick<RaftMembership, 'selfRaftId' | 'canRemove'>,
): RoleStep {
  const wanted = node?.spec.role ?? NodeRole.worker
  if (wanted === NodeRole.manager) {
    if (node?.certificate.role === NodeRole.manager) return { kind: 'none' }
    return { kind: 'certificate', role: NodeRole.manager, cause: 'promoted' }
  }
  const cause = node ? 'demoted' : 'node removed'
  if (member) {
    if (!raft.canRemove(member.raftId))
      return { kind: 'wait', cause: `${cause}, but the managers would lose their quorum without it` }
    if (member.raftId === raft.selfRaftId) return { kind: 'transferLeadership', cause }
    return { kind: 'removeMember', raftId: member.raftId, cause }
  }
  if (!node || node.certificate.role === NodeRole.worker) return { kind: 'none' }
  return { kind: 'certificate', role: NodeRole.worker, cause }
}

/**
 * Throws `forbidden` unless the node's spec says that it is a manager. A demoted node's certificate stays valid for a
 * while, and must not bring it back into the Raft group.
 */
export function assertManager(node: Pick<Node, 'spec'> | undefined, nodeId: string): void {
  if (node?.spec.role === NodeRole.manager) return
  const why = node
    ? 'it is to be a worker: promote it first'
    : 'it is not in the swarm: leave with --force and join again'
  throw new StatusError('forbidden', `node ${nodeId} cannot be a manager: ${why}`)
}

/**
 * Whether a majority has recorded that this manager is unreachable, or is none any more. The swarm's state then has
 * changes that the manager lacks.
 */
export function isAbsentManager(node: Pick<Node, 'managerStatus'> | undefined): boolean {
  return (node?.managerStatus?.reachability ?? Reachability.unreachable) === Reachability.unreachable
}

/**
 * Changes the Raft group and the nodes' certificates to match the roles in their specs, and keeps the nodes'
 * `managerStatus` up to date.
 */
class RoleManager implements LoopHandler {
  readonly name = 'role manager'
  readonly ignoresTasks = true
  private readonly nodes = new Set<string>()
  private readonly raft: RaftMembership

  constructor(
    private readonly deps: LoopDeps & { raft: RaftMembership },
    private readonly loop: Loop,
  ) {
    this.raft = deps.raft
    onAbort(
      loop.signal,
      this.raft.subscribe(() => loop.wake()),
    )
  }

  reset(tx: ReadTx): void {
    for (const node of tx.list('node')) this.nodes.add(node.id)
  }

  observe(change: StoreChange): void {
    if (change.table === 'node') this.nodes.add(change.object.id)
  }

  async run(): Promise<void> {
    for (const { nodeId } of this.raft.members()) this.nodes.add(nodeId)
    for (const id of [...this.nodes]) {
      // The Raft group, unlike the store, would obey a loop that has stopped.
      this.loop.signal.throwIfAborted()
      this.nodes.delete(id)
      await this.reconcile(id)
    }
    await this.syncStatuses()
  }

  private async reconcile(id: string): Promise<void> {
    const node = this.deps.store.view().get('node', id)
    const member = this.raft.members().find(({ nodeId }) => nodeId === id)
    const step = roleStep(node, member, this.raft)
    try {
      switch (step.kind) {
        case 'none':
          return
        case 'certificate':
          return await this.changeCertificate(id, step.role)
        case 'removeMember':
          await this.raft.removeMember(step.raftId)
          // The certificate follows.
          return this.requeue(id)
        case 'transferLeadership':
          this.deps.log.info('this manager is being demoted: transferring leadership', { cause: step.cause })
          return await this.raft.transferLeadership()
        case 'wait':
          this.deps.log.info(`node ${id} remains a manager for now: ${step.cause}`)
          return this.requeueLater(id)
      }
    } catch (thrown) {
      this.deps.log.warn(`cannot change the role of node ${id} yet`, { err: thrown, step: step.kind })
      this.requeueLater(id)
    }
  }

  private changeCertificate(id: string, role: NodeRole): Promise<void> {
    return this.deps.store.update((tx) => {
      const node = tx.get('node', id)
      if (!node || node.spec.role !== role || node.certificate.role === role) return
      // The pending request will be signed for the new role. Another request would leave it without an answer.
      const state =
        node.certificate.state === CertificateState.pending ? CertificateState.pending : CertificateState.renew
      tx.update('node', { ...node, certificate: { ...node.certificate, role, state } })
    })
  }

  private async syncStatuses(): Promise<void> {
    const statuses = new Map<string, ManagerStatus>()
    const view = this.deps.store.view()
    for (const member of this.raft.members()) {
      const { nodeId, raftId, address } = member
      const reachability = this.isStillAbsent(member, view.get('node', nodeId))
        ? Reachability.unreachable
        : member.reachability
      statuses.set(nodeId, { raftId, address, leader: raftId === this.raft.selfRaftId, reachability })
    }
    const ids = new Set([...view.managers().map(({ id }) => id), ...statuses.keys()])
    const changed = [...ids].filter((id) => !deepEqual(view.get('node', id)?.managerStatus, statuses.get(id)))
    // The group compares samples, so it does not report the end of a short state that only this loop has seen.
    for (const id of ids)
      if (changed.includes(id) || statuses.get(id)?.reachability === Reachability.unreachable) this.requeueLater(id)
    await batch(this.deps.store, changed, (tx, id) => {
      const node = tx.get('node', id)
      if (!node) return
      const { managerStatus: _, ...rest } = node
      const managerStatus = statuses.get(id)
      tx.update('node', managerStatus ? { ...rest, managerStatus } : rest)
    })
  }

  /**
   * An absence ends only when the member has the entry that records it. A link that returns also delivers old messages,
   * of a manager that may have forced a new cluster since.
   */
  private isStillAbsent({ raftId }: RaftMember, node: Node | undefined): boolean {
    return (
      node?.managerStatus?.raftId === raftId && isAbsentManager(node) && !this.raft.hasEntry(raftId, node.meta.version)
    )
  }

  private requeue(id: string): void {
    this.nodes.add(id)
    this.loop.wake()
  }

  private requeueLater(id: string): void {
    this.nodes.add(id)
    this.loop.wakeWithin('retry', retryPeriodMs)
  }
}

/** The loop that changes roles. Start it while leading. */
export function roleManagerLoop(deps: LoopDeps, raft: RaftMembership): StoreLoop {
  return new StoreLoop({ ...deps, raft }, RoleManager)
}
