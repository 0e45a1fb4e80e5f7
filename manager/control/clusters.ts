import { must } from '#base/assert.js'
import { invalid, StatusError, unavailable } from '#base/errors.js'
import { checkApiConfig } from '#model/access/api-port.js'
import type { Actor } from '#model/access/actor.js'
import type { Cluster, ClusterSpec } from '#model/cluster.js'
import type { TokenRotation } from '#model/control.js'
import { checkHttpConfig } from '#model/http/http-settings.js'
import { parseCertificate, splitPem } from '#pki/root-ca.js'
import { isOneRoot } from '#pki/root-renewal.js'
import { nextApiCa, checkApiPort } from './api-port.js'
import type { ControlDeps } from './deps.js'
import { checkProxyPorts } from './http-routes.js'
import { nextRootCa, withoutSigningKey } from './root-rotation.js'
import { checkCronjobSetting } from '../activities/schedules/cronjob-setting.js'
import { validateWhole } from '../specs/annotations-validate.js'
import { madeFrom } from '../store/resolve.js'
import type { ReadTx } from '../store/store.js'

const hourNs = 3600 * 1e9
/** Nodes could not renew certificates with a shorter lifetime in time. */
const nodeCertExpiryNsMin = hourNs
/** The role in certificates of those whose disks the unlock key opens. */
const managerSubsystem = 'swarm-manager'

/** The control API's methods for the cluster itself. */
export class ClusterControl {
  constructor(private readonly deps: ControlDeps) {}

  get(): Cluster {
    return clusterOf(this.deps.store.view())
  }

  async update(version: number, given: ClusterSpec, rotate: TokenRotation, actor?: Actor): Promise<Cluster> {
    const before = this.get()
    const { dataPathMtu, ...others } = given
    const spec: ClusterSpec = dataPathMtu ? given : others
    validateCluster(before.spec, spec)
    // Creating keys takes time, so the transaction begins afterwards.
    const rootCa = await nextRootCa(before, spec, this.deps.clock.nowMs())
    const apiCa = await nextApiCa(this.deps.store.view(), before, spec, this.deps.clock.nowMs())
    return this.deps.store.update((tx) => {
      const cluster = clusterOf(tx)
      if (cluster.meta.version !== before.meta.version) throw new StatusError('outOfSequence', 'update out of sequence')
      if (spec.http) checkProxyPorts(tx, cluster.spec.http, spec.http)
      const { joinTokens, digest } = cluster.rootCa
      const mint = () => this.deps.secrets.mintJoinToken(digest)
      const changed: Cluster = {
        ...cluster,
        spec: withoutSigningKey(spec, rootCa),
        rootCa: {
          ...rootCa,
          joinTokens: {
            worker: rotate.workerToken ? mint() : joinTokens.worker,
            manager: rotate.managerToken ? mint() : joinTokens.manager,
          },
        },
        ...(apiCa && { apiCa }),
        unlockKeys: this.unlockKeys(cluster, spec, rotate.managerUnlockKey),
      }
      tx.actor = actor
      tx.update('cluster', madeFrom(changed, version))
      checkApiPort(tx, cluster.spec, spec)
      checkCronjobSetting(tx, cluster.spec, spec)
      return must(tx.get('cluster', cluster.id), 'the cluster is there')
    })
  }

  /** The unlock key exists while autolock is on. A new one is made when autolock is turned on, and on request. */
  private unlockKeys(cluster: Cluster, spec: ClusterSpec, rotate: boolean): Cluster['unlockKeys'] {
    const others = cluster.unlockKeys.filter(({ subsystem }) => subsystem !== managerSubsystem)
    if (!spec.encryption.autoLockManagers) return others
    const current = cluster.unlockKeys.find(({ subsystem }) => subsystem === managerSubsystem)
    if (current && !rotate) return cluster.unlockKeys
    return [...others, { subsystem: managerSubsystem, key: this.deps.secrets.mintUnlockKey() }]
  }
}

function clusterOf(tx: ReadTx): Cluster {
  const cluster = tx.list('cluster')[0]
  if (!cluster) throw unavailable('the swarm is not set up yet: try again in a moment')
  return cluster
}

function validateCluster(current: ClusterSpec, spec: ClusterSpec): void {
  if (spec.name !== current.name) throw invalid('modification of cluster name is not allowed')
  if (!(spec.ca.nodeCertExpiryNs >= nodeCertExpiryNsMin)) throw invalid('minimum certificate expiry time is: 1h0m0s')
  if (!(spec.dispatcher.heartbeatPeriodNs > 0)) {
    throw invalid('heartbeat time period cannot be a negative duration, nor 0: the default is 5s')
  }
  validateWhole('task history retention limit', spec.orchestration.taskHistoryRetentionLimit, -1)
  validateWhole('snapshot interval', spec.raft.snapshotInterval, 1)
  validateWhole('number of kept snapshots', spec.raft.keepOldSnapshots, 0)
  validateWhole('number of log entries for slow followers', spec.raft.logEntriesForSlowFollowers, 0)
  validateWhole('heartbeat tick', spec.raft.heartbeatTick, 1)
  if (!(spec.raft.electionTick > spec.raft.heartbeatTick)) {
    throw invalid(
      `election tick ${spec.raft.electionTick} must be larger than the heartbeat tick ${spec.raft.heartbeatTick}`,
    )
  }
  if (spec.http) checkHttpConfig(spec.http)
  checkApiConfig(spec)
  for (const pem of splitPem(spec.http?.acmeRootPem ?? '')) parseCertificate(pem)
  for (const { protocol, url, caCertPem } of spec.ca.externalCas) {
    if (protocol !== 'cfssl') throw invalid(`external CA ${url}: unknown protocol "${protocol}": use cfssl`)
    if (!url.startsWith('https://') || !URL.canParse(url))
      throw invalid(`external CA "${url}": its URL must begin with https://`)
    if (caCertPem !== '' && !isOneRoot(caCertPem))
      throw invalid(`external CA ${url}: its root must be one certificate in PEM`)
  }
}
