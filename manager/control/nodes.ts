import { must } from '#base/assert.js'
import { invalid, StatusError } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import type { Cluster } from '#model/cluster.js'
import { defaults } from '#model/defaults.js'
import { Availability, NodeRole, NodeState, type Node, type NodeSpec } from '#model/node.js'
import { TaskState } from '#model/task-state.js'
import { lastValidityOf, readmissionMs } from '#pki/certificate-grace.js'
import type { ControlDeps } from './deps.js'
import { followAvailability } from '../data/moves/transitions.js'
import { refreshPathsOn } from '../data/rules/path-survey.js'
import { validateChoice } from '../specs/annotations-validate.js'
import { changeBytesMax } from '../stacks/record.js'
import { checkNodeMayManage } from '../store/releases.js'
import { resolve } from '../store/resolve.js'
import type { WriteTx } from '../store/store.js'

/** How often an update waits for other writes to a node that changes all the time. */
const settlingTriesMax = 20
/**
 * So many removed nodes are refused even after their certificates have expired. A manager that was off, and has missed a
 * removal, may give the node an interim certificate.
 */
const keptRemovalsMin = 500

/** The control API's methods for nodes. */
export class NodeControl {
  constructor(private readonly deps: ControlDeps) {}

  list(): Node[] {
    return this.deps.store.view().list('node')
  }

  get(ref: string): Node {
    return resolve(this.deps.store.view(), 'node', ref)
  }

  /**
   * Managers write to nodes too: status, certificate, part in the Raft group. An update is out of sequence only if the
   * spec has changed since `version`.
   */
  async update(ref: string, version: number, spec: NodeSpec, actor?: Actor): Promise<Node> {
    validateChoice('Role', spec.role, NodeRole)
    validateChoice('Availability', spec.availability, Availability)
    const { store } = this.deps
    // The orchestrator decides at once which tasks the drain stops.
    if (spec.availability === Availability.drain) await refreshPathsOn(this.deps, this.get(ref).id)
    for (let tries = 1; ; tries++) {
      const updated = await store.update((tx) => {
        const node = resolve(tx, 'node', ref)
        // A write that is under way has no version yet, so wait for its result.
        if (node.meta.version < 0 && tries < settlingTriesMax) return undefined
        if (version > node.meta.version || version <= (node.specChangedAfter ?? 0))
          throw new StatusError('outOfSequence', 'update out of sequence')
        if (node.spec.role === NodeRole.manager && spec.role === NodeRole.worker) this.checkDemotion(tx, node)
        if (node.spec.role === NodeRole.worker && spec.role === NodeRole.manager) checkNodeMayManage(tx, node)
        tx.actor = actor
        tx.update('node', { ...node, spec, specChangedAfter: node.meta.version })
        followAvailability(tx, this.deps, node, { ...node, spec })
        return must(tx.get('node', node.id), 'an updated node is there')
      })
      if (updated) return updated
    }
  }

  async remove(ref: string, force: boolean, actor?: Actor): Promise<void> {
    await this.deps.store.update((tx) => {
      const node = resolve(tx, 'node', ref)
      const manager = node.spec.role === NodeRole.manager
      if (this.deps.membership.isMember(node.id) || (manager && node.managerStatus)) {
        const remedy = manager
          ? 'It must be demoted to worker before removal'
          : 'Its demotion is under way: try again in a moment'
        throw invalid(`node ${node.id} is a cluster manager and is a member of the raft cluster. ${remedy}`)
      }
      if (!force && (node.status.state === NodeState.ready || node.status.state === NodeState.disconnected)) {
        throw invalid(
          `node ${node.id} is not down and can't be removed: shut it down or let it leave the swarm first, or use force`,
        )
      }
      tx.actor = actor
      this.orphanTasks(tx, node)
      this.refuseCertificate(tx, node)
      tx.remove('node', node.id)
    }, changeBytesMax)
  }

  readmit(ref: string, actor?: Actor): Promise<void> {
    return this.deps.store.update((tx) => {
      const node = resolve(tx, 'node', ref)
      const readmittedUntilMs = Math.floor(this.deps.clock.nowMs()) + readmissionMs
      tx.actor = actor
      tx.update('node', { ...node, certificate: { ...node.certificate, readmittedUntilMs } })
    })
  }

  private checkDemotion(tx: WriteTx, node: Node): void {
    const others = tx.list('node').filter((other) => other.spec.role === NodeRole.manager && other.id !== node.id)
    if (others.length === 0) throw invalid('attempting to demote the last manager of the swarm')
    const { membership } = this.deps
    if (!membership.isMember(node.id)) return
    if (!membership.canRemove(node.id))
      throw invalid("can't remove member from the raft: this would result in a loss of quorum")
    // A promoted node may never join: it looks for the managers that it knows, and these may be workers by then.
    if (!others.some(({ id }) => membership.isMember(id)))
      throw invalid(
        'attempting to demote the last manager of the swarm: wait until a promoted node has become a manager',
      )
  }

  /** Nobody will report on these tasks any more, so their slots can be filled on other nodes. */
  private orphanTasks(tx: WriteTx, node: Node): void {
    const nowMs = this.deps.clock.nowMs()
    for (const task of tx.tasksByNode(node.id)) {
      if (task.status.state > TaskState.running) continue
      tx.update('task', {
        ...task,
        status: {
          ...task.status,
          state: TaskState.orphaned,
          timestampMs: nowMs,
          message: 'the node was removed from the swarm',
        },
      })
    }
  }

  /**
   * The removed node still has its certificate, which is refused until it expires. So is an older one, which may live
   * longer: the lifetime may have been shortened since.
   */
  private refuseCertificate(tx: WriteTx, node: Node): void {
    const cluster = tx.list('cluster')[0]
    if (!cluster) return
    const nowMs = this.deps.clock.nowMs()
    const lifetimeMs = Math.max(cluster.spec.ca.nodeCertExpiryNs, defaults.nodeCertExpiryNs) / 1e6
    const expiryMs = Math.max(lastValidityOf(node)?.notAfterMs ?? 0, nowMs + lifetimeMs)
    const current = Object.entries(cluster.blacklistedCertificates)
      .sort(([, a], [, b]) => b.expiryMs - a.expiryMs)
      .filter(([, entry], at) => entry.expiryMs > nowMs || at < keptRemovalsMin)
    const blacklistedCertificates: Cluster['blacklistedCertificates'] = Object.fromEntries(current)
    blacklistedCertificates[node.id] = { expiryMs }
    tx.update('cluster', { ...cluster, blacklistedCertificates })
  }
}
