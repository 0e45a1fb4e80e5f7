import { boundText } from '#base/bounded-text.js'
import type { Clock } from '#base/clock.js'
import { isOldCopyId } from '#model/backups/stack-moment.js'
import { isAddress, isSubnet } from '#model/networks/address-text.js'
import { copyEveryMaxMs, copyEveryMinMs } from '#model/data/copy-labels.js'
import { csiDriversMax, type CsiDriver } from '#model/data/csi.js'
import { mergeCopySettings } from '#model/data/copy-settings.js'
import { reportedMomentsMax, reportedVolumesMax, type ReportedMoment } from '#model/data/kept-volume.js'
import { copiedVolumesMax, restoredVolumesMax, type CopiedVolume } from '#model/data/volume-standby.js'
import { withOutages } from '#model/hosts/outages.js'
import { deepEqual, reportsEqual } from '#model/schema/equality.js'
import { encryptionKeysMax } from '#model/networks/network-table.js'
import {
  hostAddressesMax,
  hostRoutesMax,
  hostSubnetsMax,
  restartEffect,
  type Node,
  type NodeDescription,
  type NodeRole,
} from '#model/node.js'
import { parseSubnet } from '#model/networks/subnet.js'
import { isPlaced, type Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { volumeNamePattern } from '#model/data/local-volumes.js'
import { survivorsMax, type TaskStatusUpdate } from '#wire/services/dispatcher-service.js'
import { BatchWriter } from './batch-writer.js'
import { batch } from '../store/batch.js'
import { TransactionTooLargeError } from '../store/memory-store.js'
import type { Store, WriteTx } from '../store/store.js'
import { doubtUnheardNodes, withOrderlyStop } from './orderly-stops.js'
import { doubtMembersAfterBoot, finishReboot } from './reboots.js'
import { statusToRecord } from './status-batcher.js'

type StatusChange = Partial<Node['status']> & { message: string }

interface NodeUpdate {
  status?: StatusChange
  description?: NodeDescription
  /** The role in the certificate that the node uses. */
  observedRole?: NodeRole
  /** The status is ignored for a node that is not ready. */
  onlyReady?: boolean
  /** The tasks that still run. They matter only if the node was down. */
  survivors?: readonly TaskStatusUpdate[]
}

/** Decides whether a task that has run all the time while its node was down may run on. */
export type KeepSurvivingTask = (tx: WriteTx, node: Node, task: Task) => void

interface NodeUpdatesDeps {
  /** The id of this manager's node. */
  nodeId: string
  keepSurvivingTask?: KeepSurvivingTask
  hasSession?: (nodeId: string) => boolean
}

/** Writes changes of the nodes' status, many in one transaction. */
export class NodeUpdates {
  private readonly writer: BatchWriter<NodeUpdate>

  constructor(
    store: Store,
    private readonly clock: Clock,
    private readonly deps: NodeUpdatesDeps = { nodeId: '' },
  ) {
    this.writer = new BatchWriter(store, merge, (tx, nodeId, update) => {
      const wasDown = tx.get('node', nodeId)?.status.state === 'down'
      decide(tx, nodeId, update, clock.nowMs(), deps.hasSession)
      if (wasDown && update.survivors) this.offerSurvivors(tx, nodeId, update.survivors)
    })
  }

  /** The node has a session. Resolves when the store has recorded it. */
  async ready(
    nodeId: string,
    description: NodeDescription,
    address: string,
    observedRole?: NodeRole,
    reported: readonly TaskStatusUpdate[] = [],
  ): Promise<void> {
    const status = { state: 'ready', message: '', address, hasSaidGoodbye: false } as const
    const survivors = reported.slice(0, survivorsMax)
    try {
      await this.writer.add(nodeId, { status, description, survivors, ...(observedRole && { observedRole }) })
    } catch (thrown) {
      if (!(thrown instanceof TransactionTooLargeError) || survivors.length === 0) throw thrown
      // The node has to get its session, even if some of its tasks restart for that.
      await this.ready(nodeId, description, address, observedRole, survivors.slice(0, survivors.length >> 1))
    }
  }

  /** Resolves when the store has the node's new description. Its status stays. */
  describe(nodeId: string, description: NodeDescription): Promise<void> {
    return this.writer.add(nodeId, { description })
  }

  /** Sets the message of a ready node. Other nodes keep theirs. */
  message(nodeId: string, status: Pick<StatusChange, 'message' | 'dataPathFault'>): Promise<void> {
    return this.writer.add(nodeId, { status, onlyReady: true })
  }

  /** The node has not reported since this manager became the leader. */
  unknown(nodeId: string, message: string): Promise<void> {
    return this.writer.add(nodeId, { status: { state: 'unknown', message } })
  }

  /** The node is not down yet, but its host is almost certainly gone. */
  markUnreachable(nodeId: string, message: string): Promise<void> {
    return this.writer.add(nodeId, { status: { state: 'unknown', message, cause: 'unreachable' } })
  }

  /** The node's host was unreachable, and its session has gone on. */
  markReachable(nodeId: string): Promise<void> {
    return this.writer.add(nodeId, { status: { state: 'ready', message: '' } })
  }

  /** The node's daemon has said goodbye. */
  markRestarting(nodeId: string): Promise<void> {
    const message = `skepd is stopped or restarts: ${restartEffect}`
    return this.writer.add(nodeId, { status: { state: 'disconnected', message, hasSaidGoodbye: true } })
  }

  /** The node runs, but gets no session. */
  markRefused(nodeId: string, description: NodeDescription, status: StatusChange): Promise<void> {
    return this.writer.add(nodeId, { status, description })
  }

  /** The node missed its heartbeats. */
  down(nodeId: string, message: string): Promise<void> {
    return this.writer.add(nodeId, { status: { state: 'down', message } })
  }

  /** Each task comes with the reported status, so that it gets no traffic on the strength of one from before the cut. */
  private offerSurvivors(tx: WriteTx, nodeId: string, survivors: readonly TaskStatusUpdate[]): void {
    const { nodeId: appliedBy, keepSurvivingTask } = this.deps
    const node = tx.get('node', nodeId)
    if (node?.status.state !== 'ready') return
    for (const { taskId, status } of survivors) {
      const task = tx.get('task', taskId)
      if (task?.nodeId !== nodeId || !isPlaced(task) || status?.state !== TaskState.running) continue
      const current = reportsEqual(status, task.status)
        ? task.status
        : statusToRecord(tx, task, status, appliedBy, this.clock.nowMs())
      keepSurvivingTask?.(tx, node, { ...task, status: current })
    }
  }
}

/** The fields that belong to a message go with it. */
function changeStatus<Status extends StatusChange>(old: Status, change: StatusChange): Status {
  const { cause: _cause, dataPathFault: _fault, ...kept } = old
  return { ...kept, ...change } as Status
}

function withoutFalseGoodbye({ hasSaidGoodbye, ...status }: Node['status']): Node['status'] {
  return { ...status, ...(hasSaidGoodbye && { hasSaidGoodbye }) }
}

function merge(waiting: NodeUpdate, update: NodeUpdate): NodeUpdate {
  if (!waiting.status || !update.status) return { ...waiting, ...update }
  const { onlyReady: _, ...rest } = { ...waiting, ...update }
  const onlyReady = waiting.onlyReady === true && update.onlyReady === true
  // A data path fault must not replace the reason why a node is down.
  const status =
    update.onlyReady && waiting.status.state !== undefined && waiting.status.state !== 'ready'
      ? waiting.status
      : changeStatus(waiting.status, update.status)
  return { ...rest, status, ...(onlyReady && { onlyReady }) }
}

function decide(
  tx: WriteTx,
  nodeId: string,
  { status, description, observedRole, onlyReady }: NodeUpdate,
  nowMs: number,
  hasSession = (_nodeId: string) => true,
): void {
  const node = tx.get('node', nodeId)
  if (!node) return
  const keepsStatus = !status || (onlyReady && node.status.state !== 'ready')
  const changed = withOrderlyStop({
    ...node,
    status: keepsStatus ? node.status : withoutFalseGoodbye(changeStatus(node.status, status)),
    ...(description && {
      description: withOwnKeys(tx, nodeId, withNewestSettings(node, sanitizeDescription(description))),
    }),
    ...(observedRole && { observedRole }),
  })
  doubtMembersAfterBoot(tx, node, changed)
  doubtUnheardNodes(tx, node, changed, hasSession)
  if (!deepEqual(changed, node)) tx.update('node', finishReboot(tx, node, withOutages(node, changed, nowMs), nowMs))
}

/** A node whose disk has gone back in time reports outdated settings, and gets the newer ones with its record. */
function withNewestSettings(node: Node, { copySettings, ...description }: NodeDescription): NodeDescription {
  const reported = copySettings?.volumes.filter(({ name, changedMs }) => volumeNamePattern.test(name) && changedMs > 0)
  const volumes = mergeCopySettings(node.description?.copySettings?.volumes ?? [], reported ?? [])
  return { ...description, ...(volumes.length > 0 && { copySettings: { volumes } }) }
}

const bootIdLengthMax = 64
const problemLengthMax = 300
/** It has commands, which must not be cut off. */
const proxyProblemLengthMax = 1000
/** The longest spelling of an IPv6 address with a prefix is shorter. */
const subnetLengthMax = 64
const keyDigestLengthMax = 64
const [stepLengthMax, stepsMax] = [64, 1000]

/** A node's description of its host, without malformed or oversized parts. */
function sanitizeDescription({
  hostNetworks,
  hostRoutes,
  hostAddresses,
  encryptionProblem,
  changeovers,
  spaceProblem,
  diskProblem,
  diskFault,
  proxyProblem,
  proxyFault,
  csi,
  copied,
  restored,
  dropped,
  bootId,
  shutDownBootId,
  hostStop,
  keyDigest,
  ...rest
}: NodeDescription): NodeDescription {
  return {
    ...rest,
    ...(bootId !== undefined && { bootId: bootId.slice(0, bootIdLengthMax) }),
    ...(shutDownBootId !== undefined && { shutDownBootId: shutDownBootId.slice(0, bootIdLengthMax) }),
    ...(hostStop && { hostStop: { ...hostStop, id: hostStop.id.slice(0, bootIdLengthMax) } }),
    ...(keyDigest !== undefined && { keyDigest: keyDigest.slice(0, keyDigestLengthMax) }),
    ...(csi && { csi: { drivers: csi.drivers.filter(isSmall).slice(0, csiDriversMax) } }),
    ...(copied && { copied: { volumes: copied.volumes.filter(isCopiedVolume).slice(0, copiedVolumesMax) } }),
    ...(restored && {
      restored: {
        volumes: restored.volumes
          .filter(({ name, atMs }) => volumeNamePattern.test(name) && atMs > 0)
          .slice(-restoredVolumesMax),
      },
    }),
    ...(dropped && { dropped: { moments: dropped.moments.filter(isReportedMoment).slice(0, reportedMomentsMax) } }),
    ...(hostNetworks && {
      hostNetworks: { subnets: hostNetworks.subnets.filter(isHostSubnet).slice(0, hostSubnetsMax) },
    }),
    ...(hostRoutes && { hostRoutes: { subnets: hostRoutes.subnets.filter(isHostSubnet).slice(0, hostRoutesMax) } }),
    ...(hostAddresses && {
      hostAddresses: { addresses: hostAddresses.addresses.filter(isAddress).slice(0, hostAddressesMax) },
    }),
    ...(encryptionProblem !== undefined && { encryptionProblem: boundText(encryptionProblem, problemLengthMax) }),
    ...(changeovers && {
      changeovers: { steps: changeovers.steps.filter((step) => step.length <= stepLengthMax).slice(0, stepsMax) },
    }),
    ...(spaceProblem !== undefined && { spaceProblem: boundText(spaceProblem, problemLengthMax) }),
    ...(diskProblem !== undefined && { diskProblem: boundText(diskProblem, problemLengthMax) }),
    ...(diskFault && {
      diskFault: {
        kind: diskFault.kind === 'disk-hangs' ? 'disk-hangs' : 'disk-failed',
        detail: boundText(diskFault.detail, problemLengthMax),
      },
    }),
    ...(proxyFault && {
      proxyFault: {
        ...proxyFault,
        cause: boundText(proxyFault.cause, problemLengthMax),
        remedy: boundText(proxyFault.remedy, proxyProblemLengthMax),
      },
    }),
    ...(proxyProblem !== undefined && { proxyProblem: boundText(proxyProblem, proxyProblemLengthMax) }),
  }
}

function isCopiedVolume({ name, everyMs }: CopiedVolume): boolean {
  return volumeNamePattern.test(name) && everyMs >= copyEveryMinMs && everyMs <= copyEveryMaxMs
}

/** The specification allows a driver 4 KiB for the place of a node, and 256 bytes for its id. */
const driverBytesMax = 8 * 1024
const isSmall = (driver: CsiDriver): boolean => JSON.stringify(driver).length <= driverBytesMax

/** Nodes do not report wider networks. A node that did would leave no subnet for new networks. */
const shortestPrefix = { 4: 8, 6: 16 } as const

function isHostSubnet(text: string): boolean {
  if (text.length > subnetLengthMax || !isSubnet(text)) return false
  const { family, length } = parseSubnet(text)
  return length >= shortestPrefix[family]
}

/** Without encryption keys that other nodes have: nobody receives another node's packets by claiming its key. */
function withOwnKeys(tx: WriteTx, nodeId: string, description: NodeDescription): NodeDescription {
  const { encryption, ...rest } = description
  if (!encryption) return description
  const isOwn = (publicKey: string): boolean => tx.nodesWithKey(publicKey).every((id) => id === nodeId)
  const keys = encryption.keys.filter(({ publicKey }) => isOwn(publicKey)).slice(-encryptionKeysMax)
  return { ...rest, ...(keys.length > 0 && { encryption: { keys } }) }
}

/**
 * Gives up the tasks of a node that has been gone for too long: nobody knows whether they run. Only tasks that the node
 * had accepted and not finished change.
 */
export async function orphanTasks(store: Store, clock: Clock, nodeId: string, managerId: string): Promise<void> {
  const tasks = store.view().tasksByNode(nodeId)
  await batch(store, tasks, (tx, { id }) => {
    const task = tx.get('task', id)
    if (!task || task.status.state < TaskState.assigned || task.status.state > TaskState.running) return
    const nowMs = Math.floor(clock.nowMs())
    tx.update('task', {
      ...task,
      status: {
        ...task.status,
        state: TaskState.orphaned,
        timestampMs: nowMs,
        message: 'the node has been down for too long',
        appliedBy: managerId,
        appliedAtMs: nowMs,
      },
    })
  })
}

/** Its id becomes a part of printed commands. */
function isReportedMoment({ id, stack, timeMs, volumes }: ReportedMoment): boolean {
  const hasNames =
    volumes.length <= reportedVolumesMax && [stack, ...volumes].every((one) => volumeNamePattern.test(one))
  return isOldCopyId(id) && hasNames && !Number.isNaN(new Date(timeMs).getTime())
}
