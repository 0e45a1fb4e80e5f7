import { must } from '#base/assert.js'
import type { Clock } from '#base/clock.js'
import { messageOf, unavailable } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import type { Cluster } from '#model/cluster.js'
import type { NodeId } from '#model/ids.js'
import { NodeRole, type Availability, type NodeDescription } from '#model/node.js'
import type { SwarmBackupSummary } from '#model/data/swarm-backup.js'
import { createCsr } from '#pki/csr.js'
import { issueNodeCertificate } from '#pki/node-certificate.js'
import type { TlsIdentity } from '#wire/grpc/tls-identity.js'
import { readBackup } from './backup-file.js'
import { restoreSteps } from './restore-steps.js'
import type { RecoverySource } from '../stack-copies/recovery/begin-recovery.js'
import { recordEvents } from '../history/record.js'
import { writeSnapshot } from '../store/snapshot.js'
import { Draft, emptyState } from '../store/state.js'
import { finishSteps } from '../store/steps.js'
import { Transaction } from '../store/transaction.js'
import { wireChangeCodec } from '../store/wire-codec.js'
import { externalSigner, type ExternalRequest } from '../trust/ca/external-ca.js'
import { createFirstNode } from '../trust/ca/found-cluster.js'
import { findOwnSigner, signerOf, trustedRoots } from '../trust/ca/trust.js'
import { managerUnlockKey } from '../trust/keys/unlock-key.js'

export interface RestoreOptions {
  file: AsyncIterable<Uint8Array>
  passphrase: string
  /** Set if the file is from the repository of a recovery file. */
  recovery?: RecoverySource | undefined
  /** The new manager's. */
  availability: Availability
  address: string
  /** Set on a host of Docker's swarm. It returns the VXLAN port to use instead of the backup's. */
  avoidDockerPort?: (dataPathPort: number) => number
  describe: (certPem: string, rootsPem: string) => Promise<NodeDescription>
  signal: AbortSignal
  clock: Clock
  ids: IdSource
}

/** All that the only manager of a restored swarm starts with. */
export interface RestoredCluster {
  identity: TlsIdentity
  unlockKey: Uint8Array | undefined
  snapshot: { index: number; chunks: Iterable<Uint8Array> }
  isBesideDocker: boolean
  summary: SwarmBackupSummary
  notes: string[]
}

/**
 * Makes the state of a backup that of a swarm whose only manager is a new node. Writes nothing. Throws as `readBackup`,
 * and `unavailable` if an external CA does not sign the node's certificate.
 */
export async function restoreCluster(options: RestoreOptions): Promise<RestoredCluster> {
  const { clock, ids, recovery } = options
  const draft = new Draft(emptyState)
  const { header, summary } = await readBackup(options.file, options.passphrase, (action) => void draft.perform(action))
  const cluster = must(draft.state.cluster.rows.values()[0], 'a backup has a cluster')
  const nodeId = ids.objectId() as NodeId
  const { csrPem, keyPem } = await createCsr()
  const certPem = await signFirstManager(cluster, { csrPem, nodeId, role: NodeRole.manager }, header.identity, options)
  const rootsPem = trustedRoots(cluster.rootCa)
  const description = await options.describe(certPem, rootsPem)

  // The log goes on after the backup's, so the versions of objects keep growing.
  const index = header.index + 1
  const nowMs = Math.floor(clock.nowMs())
  const tx = new Transaction(draft.state, header.index, nowMs, index)
  tx.create('node', { ...createFirstNode(nodeId, { csrPem, certPem }, options), description })
  const dataPathPort = options.avoidDockerPort?.(cluster.dataPathPort) ?? cluster.dataPathPort
  if (options.avoidDockerPort) tx.update('cluster', { ...cluster, dataPathPort, isBesideDocker: true })
  const notes = restoreSteps.flatMap((step) => step(tx, { backupTimeMs: header.timeMs, nodeId, nowMs, ids, recovery }))
  // The kernel cannot change the port of a VXLAN device.
  if (dataPathPort !== cluster.dataPathPort)
    notes.push(`Overlay networks now use port ${dataPathPort}/udp. Reboot each old worker after it has joined.`)
  finishSteps(recordEvents(tx))
  return {
    identity: { certPem, keyPem, rootsPem, clusterId: cluster.id, nodeId },
    unlockKey: managerUnlockKey(cluster),
    snapshot: { index, chunks: writeSnapshot(tx.finish().state, wireChangeCodec) },
    isBesideDocker: options.avoidDockerPort !== undefined || cluster.isBesideDocker === true,
    summary,
    notes,
  }
}

async function signFirstManager(
  cluster: Cluster,
  request: ExternalRequest,
  formerManager: TlsIdentity | undefined,
  { clock, signal }: RestoreOptions,
): Promise<string> {
  const signer = findOwnSigner(cluster)
  if (signer) {
    const validityMs = cluster.spec.ca.nodeCertExpiryNs / 1e6
    const certPem = await issueNodeCertificate(signer, {
      ...request,
      clusterId: cluster.id,
      validityMs,
      nowMs: clock.nowMs(),
    })
    return certPem + signer.intermediatesPem
  }
  const sign = externalSigner(() => must(formerManager, 'a backup without the key of the root has an identity'), clock)
  try {
    const certPem = await must(sign(cluster, request, signal), 'a swarm without the key of its root has an external CA')
    return certPem + signerOf(cluster.rootCa).intermediatesPem
  } catch (thrown) {
    throw unavailable(
      `${messageOf(thrown)}. This host has to reach it, and it has to accept the certificate of the manager that wrote the backup`,
      thrown,
    )
  }
}
