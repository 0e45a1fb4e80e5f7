import type { SwarmRecovery } from './backups/swarm-recovery.js'
import { invalid } from '#base/errors.js'
import type { BackupSetup } from './backups/backup-place.js'
import { httpConfig } from './http/http-settings.js'
import type { ClusterId, NodeId } from './ids.js'
import { pathMtuSetting } from './networks/path-mtu.js'
import { annotations, driver, type Meta } from './object.js'
import type { RebalanceRequest } from './services/rebalance.js'
import { count, flag, int64, listOf, oneOf, options, positive, text, texts, wordOf, type Kind } from './schema/kinds.js'
import { field, message, optional, type ModelOf } from './schema/message.js'
import { stackHistoryLimitMax } from './stacks/stack-record.js'

/** Clients may leave the name empty. */
const clusterName: Kind<string> = {
  ...text,
  fromJson(value, path) {
    const name = text.fromJson(value, path)
    if (name !== '' && name !== 'default')
      throw invalid(`invalid swarm name "${name}": swarm spec must be named "default"`)
    return 'default'
  },
}

const revisionCount: Kind<number> = {
  ...count,
  fromJson(value, path) {
    const limit = count.fromJson(value, path)
    if (limit < 1 || limit > stackHistoryLimitMax)
      throw invalid(`invalid stack history limit ${limit}: keep from 1 to ${stackHistoryLimitMax} revisions`)
    return limit
  },
}

const raftConfig = message('RaftConfig', {
  /** A snapshot is taken after this many entries. */
  snapshotInterval: field(1, 'SnapshotInterval', positive('uint64'), { always: true }),
  keepOldSnapshots: field(2, 'KeepOldSnapshots', count, { always: true }),
  logEntriesForSlowFollowers: field(3, 'LogEntriesForSlowFollowers', positive('uint64'), { always: true }),
  electionTick: field(5, 'ElectionTick', positive('uint32'), { always: true }),
  heartbeatTick: field(4, 'HeartbeatTick', positive('uint32'), { always: true }),
})

const externalCa = message('ExternalCa', {
  protocol: field(1, 'Protocol', wordOf('cfssl'), { always: true, missing: 'cfssl' }),
  url: field(2, 'URL', text, { always: true }),
  options: field(3, 'Options', options, { always: true }),
  caCertPem: field(4, 'CACert', text, { always: true }),
})

const caConfig = message('CaConfig', {
  nodeCertExpiryNs: field(1, 'NodeCertExpiry', positive('int64'), { always: true }),
  externalCas: field(2, 'ExternalCAs', listOf(externalCa)),
  signingCaCertPem: field(3, 'SigningCACert', text),
  /** Clients can set it, but never read it. */
  signingCaKeyPem: field(4, 'SigningCAKey', { ...text, toJson: () => '' }),
  forceRotate: field(5, 'ForceRotate', count),
})

const defaultsFields = message('TaskDefaults', { logDriver: optional(1, 'LogDriver', driver) })
/** Always replaced as a whole, so that clients can remove the log driver. */
const taskDefaults: typeof defaultsFields = {
  ...defaultsFields,
  fromJson: (value, path) => defaultsFields.fromJson(value, path),
}

/** The settings of the cluster. With the current ones as a base, `fromJson` changes only the fields that are given. */
export const clusterSpec = message('ClusterSpec', {
  name: field(1, 'Name', clusterName, { always: true }),
  labels: annotations.labels,
  orchestration: field(
    3,
    'Orchestration',
    message('OrchestrationConfig', {
      taskHistoryRetentionLimit: field(1, 'TaskHistoryRetentionLimit', int64, { always: true }),
    }),
    { always: true },
  ),
  raft: field(4, 'Raft', raftConfig, { always: true }),
  dispatcher: field(
    5,
    'Dispatcher',
    message('DispatcherConfig', {
      heartbeatPeriodNs: field(1, 'HeartbeatPeriod', positive('int64'), { always: true }),
    }),
    { always: true },
  ),
  ca: field(6, 'CAConfig', caConfig, { always: true }),
  taskDefaults: field(7, 'TaskDefaults', taskDefaults, { always: true }),
  encryption: field(
    8,
    'EncryptionConfig',
    message('EncryptionConfig', { autoLockManagers: field(1, 'AutoLockManagers', flag, { always: true }) }),
    { always: true },
  ),
  http: optional(9, 'Skep.HTTP', httpConfig),
  /** Whether services run by the labels of swarm-cronjob, and the time zone of their schedules. Empty for UTC. */
  swarmCronjob: optional(
    10,
    'Skep.SwarmCronjob',
    message('SwarmCronjobConfig', {
      readsLabels: field(1, 'ReadLabels', flag, { always: true }),
      zone: field(2, 'Zone', text),
    }),
  ),
  /** With `auto`, tasks move to nodes that have come back. Absent for `off`. */
  rebalance: optional(11, 'Skep.Rebalance', oneOf('auto', 'off')),
  /** How many revisions of each stack are kept. Absent for the default. */
  stackHistoryLimit: optional(12, 'Skep.StackHistoryLimit', revisionCount),
  /**
   * With `auto`, nodes remove the images that services no longer need, and rotate the logs of tasks. A new swarm gets
   * `auto`. Absent if nobody has chosen yet, which acts as `off`.
   */
  cleanup: optional(13, 'Skep.Cleanup', oneOf('auto', 'off')),
  api: optional(
    14,
    'Skep.API',
    message('ApiConfig', {
      /** The TLS port on which managers serve users. 0 while it is closed. */
      port: field(1, 'Port', count, { always: true }),
      /** Names and IP addresses by which users reach managers, besides the advertised ones. */
      addresses: field(2, 'Addresses', texts),
    }),
  ),
  /** The largest packet that passes between the hosts. Absent for the MTU of each node's interface. */
  dataPathMtu: optional(15, 'Skep.DataPathMTU', pathMtuSetting),
})
export interface ClusterSpec extends ModelOf<typeof clusterSpec.fields> {}

/** The one cluster object, named `default`. */
export interface Cluster {
  id: ClusterId
  meta: Meta
  spec: ClusterSpec
  rootCa: RootCa
  /** Encrypt the managers' disks while autolock is on. */
  unlockKeys: { subsystem: string; key: Uint8Array }[]
  /** Certificates of removed nodes, refused until they expire. */
  blacklistedCertificates: Record<NodeId, { expiryMs: number }>
  /** Overlay subnets are cut from these CIDRs. */
  defaultAddressPool: string[]
  subnetSize: number
  /** The UDP port of VXLAN. */
  dataPathPort: number
  /** Set if the swarm began on a host of Docker's swarm. All nodes then keep off Docker's ports, for one firewall rule. */
  isBesideDocker?: boolean
  fipsEnabled: boolean
  /** The oldest release that may manage the swarm. Read it with `releaseMinOf`. */
  managerReleaseMin?: string
  /**
   * Set once the swarm was restored from a backup: whether it holds its schedules, and since when it does or does not.
   * It is outside the spec, because clients replace that as a whole.
   */
  scheduleHold?: { isHeld: boolean; changedAtMs: number }
  /** Set once the swarm was restored with its recovery file. */
  recovery?: SwarmRecovery
  rebalanceRequest?: RebalanceRequest
  /** Signs the certificates of the API port. Absent until that is first opened. */
  apiCa?: { certPem: string; keyPem: string }
  /** Where the swarm and its stacks are backed up. It has a key, so no answer of the API may show it. */
  backups?: BackupSetup
}

export interface RootCa {
  certPem: string
  keyPem: string
  /** `sha256:<hex>` of the DER certificate: what join tokens carry. */
  digest: string
  joinTokens: { worker: string; manager: string }
  /** Set during a rotation to another root. */
  rotation?: { certPem: string; keyPem: string; crossSignedPem: string }
  /** Counts rotations of the root. */
  lastForcedRotation: number
}
