import type { RestoreControl } from './backups/restore-requests.js'
import type { StackVerdict } from './stacks/proof.js'
import type { Actor } from './access/actor.js'
import type { AlertChannelSpec, AlertOverview } from './monitoring/alert.js'
import type { ApplyResult, ChangePlan, ChangeRequest } from './stacks/change-plan.js'
import type { Cluster, ClusterSpec } from './cluster.js'
import type { RemovalRequest } from './backups/backup-removal.js'
import type { RequestedBackup, TestedPlace } from './backups/backup-runs.js'
import type { ManualBackup } from './data/backup-record.js'
import type { RestoredVolumes } from './data/volume-backup.js'
import type { MoveRequest, PlannedMove, PlannedPromotion, PromotionRequest, VolumeMove } from './data/volume-move.js'
import type { GrantChange, StackGrants } from './access/grant.js'
import type { LoneImage } from './images/pinned-image.js'
import type { LogPosition } from './monitoring/log-positions.js'
import type { Network, NetworkSpec } from './network.js'
import type { Node, NodeSpec } from './node.js'
import type { OneOff, OneOffRenewal, OneOffRequest, OneOffStart } from './jobs/one-off.js'
import type { AskNode } from './questions/question.js'
import type { RebalancePlan } from './services/rebalance.js'
import type { Config, ConfigSpec, Secret, SecretSpec } from './secret.js'
import type { Service, ServiceSpec } from './service.js'
import type { SourceChange, SourceDetails, SyncRequest } from './stacks/source-requests.js'
import type { MaintenanceChange, MaintenanceState } from './stacks/stack-maintenance.js'
import type { RevisionDetails, StackDetails } from './stacks/stack-history.js'
import type { Task } from './task.js'
import type { Issuer, IssuerSpec, RefusedSignIn, RuleSpec, SignedIn, VerifiedSignIn } from './access/issuer.js'
import type { InvitationRequest, KeyRef, NewUser, Redemption, User, UserChange, UserKey } from './access/user.js'
import type { Volume, VolumeSpec } from './volume.js'
import type { BackupDrill } from './backups/backup-drill.js'
import type { MomentControl } from './backups/stack-moment.js'
import type { ForkControl } from './stacks/stack-fork.js'
import type { StopRequest } from './services/stop.js'

/** Selects tasks that match all given fields. */
export interface TaskSelection {
  serviceId?: string
  nodeId?: string
  /** On this network, now or before they ended. */
  networkId?: string
}

/**
 * The control API of a cluster. The leader's handlers implement it, the gRPC client offers it on every other manager,
 * and the Engine API uses it. A reference (`ref`) is an id, a full name or a unique prefix of an id. Errors are
 * `StatusError`s with Docker's texts. Updates name their base version, and are refused with `outOfSequence` if it is
 * not the current one. Calls that deployers may make name their `actor`, whose rights the leader checks.
 */
export interface Control extends RestoreControl, ForkControl, MomentControl {
  getCluster(): Promise<Cluster>
  updateCluster(version: number, spec: ClusterSpec, rotate: TokenRotation, actor?: Actor): Promise<Cluster>

  listNodes(): Promise<Node[]>
  getNode(ref: string): Promise<Node>
  updateNode(id: string, version: number, spec: NodeSpec, actor?: Actor): Promise<Node>
  removeNode(ref: string, force: boolean, actor?: Actor): Promise<void>
  /** Lets a node return although the grace after the end of its certificate is over. */
  readmitNode(ref: string, actor?: Actor): Promise<void>

  listServices(): Promise<Service[]>
  getService(ref: string): Promise<Service>
  /** `deployed` names the services that one `docker stack deploy` has sent so far, including this one. */
  createService(spec: ServiceSpec, actor?: Actor, deployed?: string[]): Promise<WrittenService>
  /** `rollback` restores the previous spec instead of the given one. `registryAuthFrom` is reserved. */
  updateService(
    id: string,
    version: number,
    spec: ServiceSpec,
    rollback: boolean,
    actor?: Actor,
    deployed?: string[],
  ): Promise<WrittenService>
  /** Starts a run of a service that has a schedule. It is the last one in the result's `runs`. */
  runService(ref: string, actor?: Actor): Promise<Service>
  /** See one-off.ts. `removeService` with the id of its job ends it. */
  createOneOff(request: OneOffRequest, actor?: Actor): Promise<OneOff>
  /** Keeps a one-off from expiring. With `start`, its prepared task starts. */
  renewOneOff(id: string, renewal: OneOffRenewal, actor?: Actor): Promise<OneOffStart>
  /** Lets an update go on from its canary. */
  promoteService(ref: string, actor?: Actor): Promise<void>
  /** Lets the stops that wait for members of the service's cluster go on without them. */
  proceedService(ref: string, actor?: Actor): Promise<void>
  removeService(ref: string, actor?: Actor): Promise<void>
  /** Running and desired tasks of each service, for `service ls`. */
  serviceStatuses(ids: string[]): Promise<Record<string, ServiceTaskCounts>>

  /** Carries a question to the node with this id or name. Use it through `ask`. */
  askNode: AskNode

  listTasks(select?: TaskSelection): Promise<Task[]>
  getTask(ref: string): Promise<Task>
  removeTask(ref: string): Promise<void>

  /** Reports the effects that changes would have on the cluster now. Changes nothing. */
  plan(changes: ChangeRequest, actor?: Actor): Promise<ChangePlan>
  /**
   * Makes all of the changes or none. With `planId`, throws `conflict` unless that is still their plan.
   */
  apply(changes: ChangeRequest, planId?: string, actor?: Actor): Promise<ApplyResult>

  /** Each with only its newest revision. */
  getSource(stack: string, actor?: Actor): Promise<SourceDetails>
  changeSource(change: SourceChange, actor?: Actor): Promise<SourceDetails>
  syncSource(request: SyncRequest, actor?: Actor): Promise<SourceDetails>
  removeSource(stack: string, actor?: Actor): Promise<void>

  /** Forgets the snapshots of a removed stack, so that it cannot come back. */
  purgeStack(stack: string, actor?: Actor): Promise<void>
  listStacks(): Promise<StackDetails[]>
  getStack(name: string): Promise<StackDetails>
  getRevision(stack: string, number: number): Promise<RevisionDetails>
  /** Whether the stack works now. With `isPatient`, tasks and sites get the time that they have in a deployment. */
  judgeStack(stack: string, isPatient: boolean, signal: AbortSignal): Promise<StackVerdict>
  listGrants(actor?: Actor): Promise<StackGrants[]>
  changeGrants(change: GrantChange, actor?: Actor): Promise<void>
  /** Without a reason, it ends the hold. */
  holdStack(stack: string, reason: string | undefined, actor?: Actor): Promise<void>
  switchServices(request: StopRequest, actor?: Actor): Promise<void>
  /** Queues a test of the stack's newest backup, or joins the one that is under way. */
  requestDrill(stack: string, actor?: Actor): Promise<BackupDrill>
  getDrill(stack: string): Promise<BackupDrill>
  /** Resolves when the change is stored, with what the proxies are about to serve. */
  setMaintenance(change: MaintenanceChange, actor?: Actor): Promise<MaintenanceState>

  getAlerts(): Promise<AlertOverview>
  addAlertChannel(spec: AlertChannelSpec): Promise<void>
  removeAlertChannel(name: string): Promise<void>
  /** Sends a message now, and throws unless the receiver accepts it. */
  testAlertChannel(name: string): Promise<void>
  /** See `AlertSilence` for the targets. A duration of 0 ends the silence. */
  silenceAlerts(target: string, durationMs: number): Promise<void>

  listUsers(): Promise<User[]>
  /** Returns an invitation, which is empty while the API port is closed. See `rightsLeaseMs` for when changes resolve. */
  createUser(user: NewUser, actor: Actor | undefined): Promise<string>
  inviteUser(request: InvitationRequest, actor: Actor | undefined): Promise<string>
  updateUser(change: UserChange, actor: Actor | undefined): Promise<void>
  removeUser(name: string, actor: Actor | undefined): Promise<void>
  /** Returns the key's certificate in PEM. Throws `unauthorized` for an unknown, used or expired invitation. */
  redeemInvitation(redemption: Redemption): Promise<string>
  /** The caller must have checked that the request came with this key. */
  renewKey(key: KeyRef): Promise<UserKey>
  noteKeyUse(key: KeyRef): Promise<void>

  listIssuers(): Promise<Issuer[]>
  addIssuer(spec: IssuerSpec, actor: Actor | undefined): Promise<void>
  /** Returns how many valid keys have ended, because the URL or the client is another. */
  updateIssuer(spec: IssuerSpec, version: number, actor: Actor | undefined): Promise<number>
  /** This and `removeIssuerRule` also remove the keys and users that came of it. */
  removeIssuer(name: string, actor: Actor | undefined): Promise<void>
  /** Returns the rule's id. */
  addIssuerRule(issuer: string, rule: RuleSpec, actor: Actor | undefined): Promise<string>
  removeIssuerRule(issuer: string, id: string, actor: Actor | undefined): Promise<void>
  /** Throws `unauthorized` for a token that was used before. */
  signIn(request: VerifiedSignIn): Promise<SignedIn>
  /** Removes the keys and the user that the person's earlier sign-ins gave. */
  refuseSignIn(request: RefusedSignIn): Promise<void>

  listNetworks(): Promise<Network[]>
  getNetwork(ref: string): Promise<Network>
  /** `isFromFile` says whether the request is a step of a stack's deployment, as for secrets and configs. */
  createNetwork(spec: NetworkSpec, actor?: Actor, isFromFile?: boolean): Promise<Network>
  removeNetwork(ref: string, actor?: Actor): Promise<void>

  /** Secrets are returned without their data. */
  listSecrets(): Promise<Secret[]>
  getSecret(ref: string): Promise<Secret>
  createSecret(spec: SecretSpec, actor?: Actor, isFromFile?: boolean): Promise<Secret>
  /** Only labels can change, or with `content` everything: see `NewContent`. */
  updateSecret(
    id: string,
    version: number,
    spec: SecretSpec,
    content?: NewContent,
    actor?: Actor,
    isFromFile?: boolean,
  ): Promise<Secret>
  removeSecret(ref: string, actor?: Actor): Promise<void>

  listConfigs(): Promise<Config[]>
  getConfig(ref: string): Promise<Config>
  createConfig(spec: ConfigSpec, actor?: Actor, isFromFile?: boolean): Promise<Config>
  updateConfig(
    id: string,
    version: number,
    spec: ConfigSpec,
    content?: NewContent,
    actor?: Actor,
    isFromFile?: boolean,
  ): Promise<Config>
  removeConfig(ref: string, actor?: Actor): Promise<void>

  /** Cluster volumes. */
  listVolumes(): Promise<Volume[]>
  getVolume(ref: string): Promise<Volume>
  createVolume(spec: VolumeSpec): Promise<Volume>
  /** Only the labels and the availability can change. */
  updateVolume(id: string, version: number, spec: VolumeSpec): Promise<Volume>
  /** `force` forgets a volume that is in use, or whose driver does not delete it. */
  removeVolume(ref: string, force: boolean): Promise<void>

  /**
   * Sentences about the local volumes of a service, or about those that a node holds: data that is at risk, and tasks
   * that wait.
   */
  volumeWarnings(about: { serviceId?: string; nodeId?: string; onlyWaits?: boolean }, actor?: Actor): Promise<string[]>

  /**
   * Starts to move a local volume, with all that its tasks use beside it. Throws `conflict` if services or nodes rule it
   * out.
   */
  moveVolume(request: MoveRequest): Promise<VolumeMove>
  /** Oldest first, with those that ended in the last hour. */
  listVolumeMoves(): Promise<VolumeMove[]>
  /** Throws `conflict` once the move has switched. */
  cancelVolumeMove(id: string): Promise<VolumeMove>
  /** What a drain of the node would move where. Changes nothing. */
  planDrain(nodeRef: string): Promise<PlannedMove[]>
  /** What `promoteVolume` would do and lose. Changes nothing, and throws the same errors. */
  planPromotion(request: PromotionRequest): Promise<PlannedPromotion>
  /** Goes on with the standby copy of a volume. Throws `conflict` unless its node is down and the copy within reach. */
  promoteVolume(request: PromotionRequest): Promise<VolumeMove>
  /** Asks the leader to even out the tasks of the nodes. The cluster's `rebalanceRequest` says when it has. */
  rebalance(): Promise<void>
  /** The moves that `rebalance` would make. Changes nothing. */
  planRebalance(): Promise<RebalancePlan>
  /** Of the builds that services pin. Empty until all nodes have reported their images to this leader. */
  listLoneImages(): Promise<LoneImage[]>
  /** Ends the hold on the schedules of a swarm that was restored from a backup, if there is one. */
  resumeSchedules(): Promise<void>
  /** Leads the tasks that use these volumes to the node. Throws `conflict` if one of them runs, or cannot go there. */
  recordRestoredVolumes(restored: RestoredVolumes): Promise<void>
  /** Notes where the volume's last good backup is. */
  recordBackup(backup: ManualBackup): Promise<void>
  setBackupPlace(place: TestedPlace, actor?: Actor): Promise<void>
  /** Makes the backups of these stacks due at once, or without names those of all the actor's stacks. */
  requestBackups(stacks: string[], actor?: Actor): Promise<RequestedBackup[]>
  /** Queues the removal, and returns its id. */
  removeBackups(request: RemovalRequest, actor?: Actor): Promise<string>
  /** Takes what `parseRetention` reads. */
  setBackupRetention(keep: string, actor?: Actor): Promise<void>

  /** Changes of the whole cluster from now on, until the signal is aborted. For events and progress. */
  watch(signal: AbortSignal): AsyncIterable<ClusterEvent>
  /** Logs of services and tasks, collected from their nodes. Returns as many messages at a time as there are. */
  serviceLogs(selector: LogSelector, options: LogOptions, signal: AbortSignal): AsyncIterable<LogMessage[]>
  /**
   * As `serviceLogs`, but merged by time, and with `grep`. The first batch is empty and comes at once.
   */
  mergedLogs(selector: LogSelector, options: LogOptions, signal: AbortSignal): AsyncIterable<MergedLogBatch>
}

/** A service after a write, with what the writer should know. */
export interface WrittenService extends Service {
  warnings?: string[]
  /** That an update brings a new volume. It is often meant, but also the only sign of a mistyped name. */
  notices?: string[]
}

/**
 * Asks for a new version of a secret or config if its content differs. The result has another id, and services that use
 * any version are updated to it.
 */
export interface NewContent {
  /** Names of services that the caller updates itself. */
  exceptServices: string[]
  /** No rollback leads to an earlier version any more. A spec without data then keeps the content. */
  dropsOld?: boolean
}

/** The swarm's secrets to renew. */
export interface TokenRotation {
  workerToken: boolean
  managerToken: boolean
  managerUnlockKey: boolean
}

/** The counts in lists of services. `completed` is for jobs. */
export interface ServiceTaskCounts {
  running: number
  desired: number
  completed: number
  /** The running tasks that fail their traffic check or are away, except the replicas beside a primary. Absent if there are none. */
  withoutTraffic?: number
  /** Those of `withoutTraffic` that are members which do not do their part. Absent if there are none. */
  away?: number
}

/** A change of one object. Tasks are included only if `listTasks` asks for them. */
export interface ClusterEvent {
  table: 'node' | 'service' | 'network' | 'secret' | 'config' | 'volume' | 'daemon'
  /**
   * `move`, `promote`: one has reached another phase. `failover`: one has its verdict.
   * `set-aside`: the source of a takeover has returned. `backup`,
   * `copy`: a backup or a standby copy is done, has failed or is overdue. `certificate`: one for an HTTP route was issued,
   * has failed or ends soon. `deploy`, `restore`: a stack's revision or restore has begun or ended. `maintenance`: a stack's
   * has changed. `problem`: one has started or ended. The type of the last five is `daemon`, because some of Docker's SDKs
   * refuse types that they do not know.
   */
  action:
    | 'create'
    | 'update'
    | 'remove'
    | 'move'
    | 'promote'
    | 'failover'
    | 'set-aside'
    | 'backup'
    | 'copy'
    | 'certificate'
    | 'deploy'
    | 'restore'
    | 'maintenance'
    | 'problem'
  id: string
  name: string
  timeMs: number
  /** Docker's attributes of such an event (`state.new`, `availability.old`, ...). */
  attributes: Record<string, string>
}

/** Ids of the services, tasks and nodes whose logs are wanted. */
export interface LogSelector {
  serviceIds: string[]
  taskIds: string[]
  nodeIds: string[]
}

/** The selected lines. */
export interface LogOptions {
  stdout: boolean
  stderr: boolean
  follow: boolean
  /** The number of lines from the end. -1 is all. */
  tail: number
  sinceMs?: number
  /** Whether lines come with the attributes that the log options `env` and `labels` select. */
  details?: boolean
  /** Where to continue in logs that were read before an interruption. */
  positions?: LogPosition[]
  /** Only for `mergedLogs`: a pattern in RE2's syntax that the lines must contain. It applies after `tail`. */
  grep?: string
  /** Also read the logs that nodes keep of the services' removed tasks. */
  removed?: boolean
}

/** The next lines of merged logs. */
export interface MergedLogBatch {
  messages: LogMessage[]
  /** Sentences about nodes whose lines are missing or out of order. */
  warnings: string[]
}

/** A line of a task's log. */
export interface LogMessage {
  serviceId: string
  taskId: string
  nodeId: string
  timestampMs: number
  /** RFC 3339 with nanoseconds, as in the log. */
  timestamp: string
  stream: 'stdout' | 'stderr'
  /** One line with its newline, or a part of a long line. */
  data: Uint8Array
  /** The attributes: `name=value` pairs, URL-encoded and separated by commas. */
  details?: string
  /** With the option `removed`: the task's slot, as the API shows it. */
  slot?: number
  /** The line stands for a log that cannot be read, and says why. */
  isUnreadable?: boolean
}

/** The most `data` in a `LogMessage`. Agents send a longer line in parts. */
export const logMessageBytesMax = 1024 * 1024
