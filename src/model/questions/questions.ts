import { complete, count, flag, fraction, listOf, maybe, oneOf, orNull, text } from '../schema/json-check.js'
import { pathAnswerWithinMs } from '../data/path-gap.js'
import { taskWritesSince, writesSearchMaxMs, type EndedWriter } from '../data/task-writes.js'
import type { PortClaim } from '../hosts/port-holder.js'
import type { DigestComparison, ImageQuery, TagReading } from '../images/followed-image.js'
import type { KeepImageRequest } from '../images/pinned-image.js'
import type { LoginCheck } from '../images/registry-login.js'
import { openPortsSince } from '../monitoring/open-ports.js'
import { portQuery, portReply, sitesSince } from '../monitoring/site.js'
import type { HeldStackVolume } from '../stacks/project-paths.js'
import { buildLogsSince, type BuildLogPart } from '../stacks/source-build.js'
import type { VolumeRemoval, VolumeRemovalOrder } from '../stacks/stack.js'
import { maintenanceSince, type MaintenanceState } from '../stacks/stack-maintenance.js'
import { stackBackupsSince } from '../backups/stack-backup.js'
import { jobOrder, jobReport } from './backup-job-shapes.js'
import * as copies from './copy-shapes.js'
import * as data from './data-shapes.js'
import * as host from './host-shapes.js'
import { json, nothing, plainText, type Question } from './question.js'

export const trafficCheckQuestionSince = '0.5.0'

/** The `sessionWaitMs` of questions for which a command waits. It is short, because the node's daemon may be stopped. */
const briefSessionWaitMs = 1_000

const question = <Body, Answer>(declaration: Question<Body, Answer>): Question<Body, Answer> => declaration

/**
 * Everything that managers ask nodes: `ask` sends one, and a node's `Answers` have its handler. Nodes of other releases
 * use the same kinds and forms. So a field that is added must be optional, and the other side may ignore it.
 */
const volumeRemoval = complete<VolumeRemoval>({
  name: text,
  error: text,
  isNeeded: maybe(flag),
  fate: maybe(oneOf('kept', 'no-room', 'deleted')),
})
const tagReading = json(complete<TagReading>({ digest: text, error: text, retryAfterMs: maybe(fraction) }), 4096)

export const questions = {
  /** The node's time. */
  clock: question({ kind: 'clock', body: nothing, answer: json(fraction) }),
  doctor: question({
    kind: 'doctor',
    sessionWaitMs: briefSessionWaitMs,
    body: nothing,
    answer: json(host.hostReport, 256 * 1024),
  }),
  openPorts: question({
    kind: 'open-ports',
    sessionWaitMs: briefSessionWaitMs,
    since: openPortsSince,
    timeoutMs: 20_000,
    body: nothing,
    answer: json(host.hostOpenPorts, 1024 * 1024),
  }),
  trace: question({
    kind: 'trace',
    body: json(host.traceRequest),
    answer: json(host.serviceTrace),
  }),
  /** Whether another host answers the node at one of these ports. */
  probeHost: question({ kind: 'probe-host', body: json(host.hostPorts), answer: json(flag) }),
  /** Which of these ports the node would leave to others. A stack is about to replace the project. */
  portHolders: question({
    kind: 'port-holders',
    sessionWaitMs: briefSessionWaitMs,
    since: '0.5.0',
    timeoutMs: 2_000,
    body: json(
      complete<{ claims: PortClaim[]; replacedProject?: string | undefined }>({
        claims: listOf(host.portClaim),
        replacedProject: maybe(text),
      }),
    ),
    answer: json(listOf(host.heldClaim), 256 * 1024),
  }),
  /** Has the node open a tunnel to the manager with this id. */
  tunnel: question({ kind: 'tunnel', body: plainText, answer: nothing }),
  /** Has the node connect to a manager, which relays a stream from another node. */
  peer: question({
    kind: 'peer',
    body: json(complete<{ managerId: string; ticket: string }>({ managerId: text, ticket: text })),
    answer: nothing,
  }),
  /** For how many milliseconds a task has had no connection on these ports: 0 while one is open. */
  taskIdle: question({
    kind: 'task-idle',
    timeoutMs: 5_000,
    body: json(complete<{ taskId: string; ports: number[] }>({ taskId: text, ports: listOf(count) })),
    answer: json(orNull(fraction, 0)),
  }),
  /** Asks a port of a container from inside its own network namespace, which keeps no service awake. */
  containerPort: question({
    kind: 'container-port',
    sessionWaitMs: 4_000,
    since: sitesSince,
    timeoutMs: 12_000,
    body: json(portQuery),
    answer: json(portReply, 256),
  }),
  /** Whether the data of these containers has changed since the first of them started. */
  taskWrites: question({
    kind: 'task-writes',
    sessionWaitMs: 4_000,
    since: taskWritesSince,
    timeoutMs: writesSearchMaxMs + 2_000,
    body: json(listOf(complete<EndedWriter>({ containerId: text, targets: listOf(text) }))),
    answer: json(oneOf('unchanged', 'changed', 'unknown')),
  }),
  /** The last lines of the log of the container with this id. A rollback waits for the answer. */
  lastOutput: question({
    kind: 'last-output',
    sessionWaitMs: briefSessionWaitMs,
    since: '0.5.0',
    timeoutMs: 2_000,
    body: plainText,
    answer: json(text, 32 * 1024),
  }),
  /** Runs a traffic check in a task now: its own, or the one with this label. Null if the result says nothing. */
  trafficCheck: question({
    kind: 'traffic-check',
    since: trafficCheckQuestionSince,
    timeoutMs: 15_000,
    body: json(complete<{ taskId: string; check?: string | undefined }>({ taskId: text, check: maybe(text) })),
    answer: json(orNull(complete<{ passes: boolean; reason: string }>({ passes: flag, reason: text }), null), 512),
  }),
  /** Whether the node's proxy serves this state. The answer comes when it does, or after 10 s. */
  maintenance: question({
    kind: 'maintenance',
    sessionWaitMs: briefSessionWaitMs,
    since: maintenanceSince,
    timeoutMs: 15_000,
    body: json(complete<MaintenanceState>({ stack: text, digest: text })),
    answer: json(oneOf('served', 'no-proxy', 'unconfirmed')),
  }),
  /** The log of a followed stack's build from an offset on, or null if the node does not have it. */
  buildLog: question({
    kind: 'build-log',
    since: buildLogsSince,
    timeoutMs: 10_000,
    body: json(complete<{ id: string; offset: number }>({ id: text, offset: count })),
    answer: json(orNull(complete<BuildLogPart>({ output: text, offset: count, message: text }), null), 1024 * 1024),
  }),

  /** The image that a name or id means on the node. A node that is cut off must not hold up a deployment. */
  namedImage: question({
    kind: 'named-image',
    sessionWaitMs: briefSessionWaitMs,
    timeoutMs: 1_000,
    body: plainText,
    answer: host.namedImage,
  }),
  /** Has the node get an image, and keep it from being removed. The answer comes when it is there. */
  keepImage: question({
    kind: 'keep-image',
    sessionWaitMs: 15_000,
    body: json(complete<KeepImageRequest>({ id: text, name: text, service: text })),
    answer: nothing,
  }),
  /** Fails unless the registry gives the image for the login, or has once given it to the stack. */
  checkLogin: question({
    kind: 'check-login',
    sessionWaitMs: 15_000,
    body: json(complete<LoginCheck>({ stack: text, image: text, registryAuth: text })),
    answer: nothing,
  }),
  /** The digest that the registry has behind a tag. */
  tagDigest: question({
    kind: 'tag-digest',
    timeoutMs: 30_000,
    body: json(complete<ImageQuery>({ image: text, registryAuth: maybe(text) })),
    answer: tagReading,
  }),
  /** The first of the known digests that leads to the same images as the image's own, or else that one. */
  knownDigest: question({
    kind: 'known-digest',
    since: '0.5.0',
    timeoutMs: 30_000,
    body: json(
      complete<DigestComparison>({
        image: text,
        registryAuth: maybe(text),
        known: listOf(text),
        architectures: listOf(text),
      }),
    ),
    answer: tagReading,
  }),
  /** Has the node get an image, and fails unless its policies let the image run. `limit` is that of vulnerabilities. */
  admitImage: question({
    kind: 'admit-image',
    sessionWaitMs: 15_000,
    body: json(
      complete<ImageQuery & { limit?: string | undefined }>({
        image: text,
        registryAuth: maybe(text),
        limit: maybe(text),
      }),
    ),
    answer: nothing,
  }),
  /** Has the node get the image of a task that may come to it, as with its volume. The answer comes when it is there. */
  moveImage: question({
    kind: 'volume-move-image',
    body: json(data.moveImage),
    // Its form on the wire is JSON.
    answer: { ...nothing, encode: () => Buffer.from('{}') },
  }),

  /** Has a storage driver of the node carry out a request. Repeating one is safe, because its calls are idempotent. */
  csi: question({ kind: 'csi', body: json(data.csiRequest), answer: json(data.csiAnswer) }),
  /** The names of the node's local volumes that are not empty. */
  filledVolumes: question({
    kind: 'filled-volumes',
    sessionWaitMs: briefSessionWaitMs,
    timeoutMs: 3_000,
    body: nothing,
    answer: json(listOf(text), 512 * 1024),
  }),
  /** The node's volumes of the stack with this name, without old copies. */
  stackVolumes: question({
    kind: 'stack-volumes',
    sessionWaitMs: 4_000,
    since: '0.5.0',
    timeoutMs: 5_000,
    body: json(text),
    answer: json(
      listOf(complete<HeldStackVolume>({ name: text, path: text, isUnusedCopy: flag, createdMs: fraction })),
      512 * 1024,
    ),
  }),
  /** Has the node remove the volumes of the stack with this name. */
  removeStackVolumes: question({
    kind: 'remove-stack-volumes',
    sessionWaitMs: briefSessionWaitMs,
    body: json(text),
    answer: json(listOf(volumeRemoval), 512 * 1024),
  }),
  /** The same for one volume, if it belongs to one of these stacks or patterns. */
  removeStackVolume: question({
    kind: 'remove-stack-volume',
    body: json(complete<VolumeRemovalOrder>({ name: text, stacks: listOf(text), purge: maybe(flag) })),
    answer: json(listOf(volumeRemoval)),
  }),
  /** The removed volumes that the node keeps of the stack with this name. */
  removedVolumes: question({
    kind: 'removed-volumes',
    sessionWaitMs: 4_000,
    since: stackBackupsSince,
    timeoutMs: 15_000,
    body: json(text),
    answer: json(listOf(copies.removedVolume), 1024 * 1024),
  }),
  /** Has the node delete the removed volumes and the snapshots of the stack with this name. */
  purgeStack: question({
    kind: 'purge-stack',
    sessionWaitMs: 4_000,
    since: stackBackupsSince,
    body: json(text),
    answer: nothing,
  }),
  /** The driver of the volume with this name, or null if the node lacks it. A warning is not worth a long wait. */
  volumeDriver: question({
    kind: 'volume-driver',
    timeoutMs: 2_000,
    body: plainText,
    answer: json(orNull(data.volumeDriver, null)),
  }),
  /** Returns the path at which the stack mounts this anonymous volume of its former project. Empty for other volumes. */
  inheritedPath: question({
    kind: 'inherited-path',
    sessionWaitMs: briefSessionWaitMs,
    timeoutMs: 10_000,
    body: json(complete<{ volume: string; stack: string }>({ volume: text, stack: text })),
    answer: json(text, 8192),
  }),
  /** For each service, warnings about containers of Docker or of projects that have its data. */
  otherWriters: question({
    kind: 'other-writers',
    sessionWaitMs: briefSessionWaitMs,
    timeoutMs: 2_000,
    body: json(listOf(data.dataWriter)),
    answer: json(listOf(listOf(text)), 512 * 1024),
  }),
  /** Asks for the state of each path on the node. The answers have the order of the paths. */
  pathStates: question({
    kind: 'path-states',
    sessionWaitMs: 4_000,
    since: '0.5.0',
    timeoutMs: pathAnswerWithinMs + 1_000,
    body: json(listOf(text)),
    answer: json(listOf(oneOf('missing', 'empty', 'file', 'directory', 'share', 'unknown')), 8192),
  }),
  /** What the volumes with these names are on the node, in the same order. */
  volumeKinds: question({
    kind: 'volume-kinds',
    sessionWaitMs: briefSessionWaitMs,
    body: json(listOf(text)),
    answer: json(listOf(oneOf('local', 'mounted', 'missing'))),
  }),
  /** What these volumes hold, in the same order. The node measures them, and from then on notices their losses. */
  volumeContents: question({
    kind: 'volume-contents',
    body: json(listOf(data.volumeQuery)),
    answer: json(listOf(data.volumeReport)),
  }),
  /** Has the node forget that a member's volume has shrunk, because its cluster has filled it again. */
  volumeRebuilt: question({ kind: 'volume-rebuilt', since: '0.5.0', body: json(data.volumeQuery), answer: nothing }),
  volumeMove: question({
    kind: 'volume-move',
    body: json(data.moveStep),
    answer: json(data.stepReport),
  }),
  volumeStandby: question({
    kind: 'volume-standby',
    body: json(data.standbyStep),
    answer: json(data.standbyReport),
  }),
  /** The answer comes within a second. The leader asks until the node is done, which gives up if it is no longer asked. */
  volumeRestore: question({
    kind: 'volume-restore',
    body: json(data.restoreOrder),
    answer: json(data.restoreReport),
  }),
  /** Starts or joins one of `BackupJobs`. The answer comes within a second. `runBackupJob` asks until it has ended. */
  backupJob: question({
    kind: 'backup-job',
    since: stackBackupsSince,
    sessionWaitMs: 15_000,
    body: json(jobOrder),
    answer: json(jobReport, 1024 * 1024),
  }),
  /** What the node has of the volume with this name. */
  volumeCopies: question({
    kind: 'volume-copies',
    sessionWaitMs: briefSessionWaitMs,
    timeoutMs: 15_000,
    body: json(text),
    answer: json(copies.heldCopies, 256 * 1024),
  }),
  heldStamps: question({
    kind: 'held-stamps',
    body: nothing,
    answer: json(listOf(copies.heldStamp), 1024 * 1024),
  }),
  /** Has the node notice if its volume is older than what another node holds. */
  compareStamp: question({ kind: 'compare-stamp', body: json(copies.heldStamp), answer: nothing }),
  volumeBackups: question({
    kind: 'volume-backups',
    sessionWaitMs: briefSessionWaitMs,
    timeoutMs: 35_000,
    body: json(copies.backupsQuestion),
    answer: json(listOf(copies.listedBackup)),
  }),
  copyRestore: question({
    kind: 'copy-restore',
    body: json(copies.copyRestoreOrder),
    answer: json(listOf(copies.restoredVolume), 256 * 1024),
  }),
  emptyRestore: question({
    kind: 'empty-restore',
    body: json(copies.emptyRestoreOrder),
    answer: json(listOf(copies.restoredVolume), 256 * 1024),
  }),
  /** Where a restic repository is stored: `disk` is the node's own, also behind a server, and `share` any other host. */
  repositoryPlace: question({
    kind: 'repository-place',
    sessionWaitMs: briefSessionWaitMs,
    timeoutMs: 5_000,
    body: json(text),
    answer: json(oneOf('disk', 'share', 'missing')),
  }),
  /** Gives the node all the volumes that it is to back up. */
  backupSchedules: question({
    kind: 'backup-schedules',
    body: json(listOf(data.backupOrder)),
    answer: json(data.backupReports),
  }),
}
