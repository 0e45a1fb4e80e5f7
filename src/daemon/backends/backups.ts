import { hostname } from 'node:os'
import { HostBackups } from '#agent/data/backups/host-backups.js'
import type { CatalogDeps } from '#agent/data/backups/catalog/restic-catalog.js'
import type { Layers } from '#agent/data/backups/layers.js'
import { UsedDirectories } from '#agent/data/used-directories.js'
import { findStandbyVolume } from '#agent/data/copies/standby-volumes.js'
import type { BackupsBackend, VolumeNode } from '#api/volumes/backups-backend.js'
import type { Clock } from '#base/clock.js'
import { invalid, kindOf, notFound, unavailable } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import type { Logger } from '#base/log.js'
import type { VolumeMoments } from '#engine/volume/volume-moments.js'
import { findRepositories, findStackHomes, findVolumesBeside, hasSeries } from '#manager/control/backups.js'
import { findStopCommand } from '#manager/data/rules/stop-command.js'
import { findNodesWithVolume } from '#manager/control/present-volumes.js'
import { findVolumeHomes, planTakeOver } from '#manager/control/restored-volumes.js'
import { resolve, resolveLiveNode } from '#manager/store/resolve.js'
import type { ReadTx } from '#manager/store/store.js'
import type { MemberStop } from '#model/data/volume-restore.js'
import { isDownOrRemoved, nodeName } from '#model/node.js'
import type { AgentHost } from '#node/agent-host.js'
import type { LocalAgent } from '#node/local-agent.js'
import type { SwarmNode } from '#node/swarm-node.js'
import { findRunningUsers, listBinds } from '#node/volume-users.js'
import { findBackupOpenedBy } from '#manager/data/rules/recorded-backups.js'
import type { DaemonConfig } from '../config.js'
import type { HostParts } from '../host-parts.js'

const stopMembersTimeoutMs = 10_000

interface BackupsDeps {
  parts: HostParts
  agent: Pick<LocalAgent, 'copiedVolumes'>
  moments: VolumeMoments
  layers: Layers
  swarm: SwarmNode
  config: DaemonConfig
  restic: CatalogDeps
  engineId: string
  ids: IdSource
  clock: Clock
  log: Logger
}

/** The backups of this host's volumes, after it has recovered from a restore that was interrupted. */
export async function openBackups({
  parts,
  agent,
  moments,
  layers,
  swarm,
  config,
  restic,
  engineId,
  ids,
  clock,
  log,
}: BackupsDeps): Promise<HostBackups> {
  const { volumes, db } = parts
  const backups = new HostBackups({
    ...restic,
    volumes,
    restores: db.bucket('volume-restores'),
    stagedRestores: db.bucket('staged-restores'),
    filledDirectories: db.bucket('backup-directories'),
    usedDirectories: new UsedDirectories(db),
    engine: parts.engine,
    files: parts.engine.context.files,
    listBinds: () => listBinds(parts),
    layers,
    findStandbyVolume: (copy, name) => findStandbyVolume(db.bucket('volume-standbys'), volumes.root, copy, name),
    ownFolders: [config['data-root'], config['exec-root']],
    log,
    usedRepositories: db.bucket('backup-repositories'),
    onRestored: (names) => agent.copiedVolumes.noteRestored(names),
    runningUsers: (volume, exceptTaskIds = []) =>
      findRunningUsers(parts, volume, (id) => exceptTaskIds.includes(id)).flatMap(({ name, isTask }) =>
        isTask ? [] : name,
      ),
    stopMembers: (stop) => stopMembers(swarm, stop),
    moments,
    async identity() {
      const identity = swarm.membership?.identity
      if (!identity && (await swarm.isInSwarm()))
        throw unavailable('this node is locked or has not rejoined its swarm yet: unlock it, or wait')
      return {
        engineId,
        hostname: hostname(),
        ...(identity && { swarm: { id: identity.clusterId, nodeId: identity.nodeId } }),
      }
    },
    ids,
    clock,
  })
  await backups.recover()
  return backups
}

/** Without a leader that can do it, no task stops, and the restore is refused if one is in its way. */
async function stopMembers(swarm: SwarmNode, stop: MemberStop): Promise<string[]> {
  try {
    const answer = await swarm.membership?.session.dispatcher().stopMembers(stop, { timeoutMs: stopMembersTimeoutMs })
    return answer?.taskIds ?? []
  } catch (thrown) {
    if (kindOf(thrown) === 'conflict') throw thrown
    return []
  }
}

export function backupsBackend(
  here: BackupsBackend['here'],
  labels: BackupsBackend['labels'],
  { swarm, volumes, clock }: { swarm: SwarmNode; volumes: AgentHost['volumes']; clock: Clock },
): BackupsBackend {
  return {
    here,
    labels,
    cluster() {
      const { manager, identity } = swarm.membership ?? {}
      if (!manager || !identity) return undefined
      const { store } = manager
      return {
        ownNodeId: identity.nodeId,
        readSecret: (ref) => readSecretText(store.view(), ref),
        nameSecret: (ref) => resolve(store.view(), 'secret', ref).spec.name,
        findRepositories: (volume, stack) => findRepositories(store.view(), volume, stack),
        findStackHomes: (volume, stack) => findStackHomes(store.view(), volume, stack),
        listLastBackups: () =>
          store
            .view()
            .list('volumeBackup')
            .flatMap(({ volume, nodeId, last }) =>
              last ? { volume, nodeId, timeMs: last.timeMs, secret: last.secret } : [],
            ),
        findVolumesBeside: (volume, nodeId) => findVolumesBeside(store.view(), volume, nodeId),
        findStopCommand: (volume) => findStopCommand(store.view(), volume),
        hasSeries: (volume, series) => hasSeries(store.view(), volume, series),
        findNode: (ref) =>
          describeNode(store.view(), ref === 'self' ? identity.nodeId : resolveLiveNode(store.view(), ref).id),
        async locateVolume(volume) {
          let ids = findVolumeHomes(store.view(), volume)
          if (ids.length === 0 && volumes.has(volume)) ids = [identity.nodeId]
          if (ids.length === 0)
            ids = await findNodesWithVolume(
              { store, clock, askNode: (...question) => swarm.control().askNode(...question) },
              volume,
            )
          return ids.map((id) => describeNode(store.view(), id))
        },
        isOfService: (volume) => findVolumeHomes(store.view(), volume).length > 0,
        checkTakeOver: (restored) => planTakeOver(store.view(), restored).size > 0,
      }
    },
  }
}

function readSecretText(tx: ReadTx, ref: string): string {
  if (!tx.byName('secret', ref) && findBackupOpenedBy(tx, ref))
    throw notFound(`secret ${ref} not found: create it again with the repository's password, or use --credentials-file`)
  const { spec, internal } = resolve(tx, 'secret', ref)
  if (internal) throw notFound(`secret ${ref} not found`)
  if (spec.driver || spec.templating)
    throw invalid(`secret ${ref} comes from a driver or is a template, which only tasks can use: create a plain one`)
  return Buffer.from(spec.data).toString()
}

function describeNode(tx: ReadTx, id: string): VolumeNode {
  const node = tx.get('node', id)
  return {
    id,
    name: node ? nodeName(node) : `the removed node ${id}`,
    isDown: isDownOrRemoved(node),
  }
}
