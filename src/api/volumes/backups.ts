import { conflict, invalid, messageOf, unavailable } from '#base/errors.js'
import { parseCredentials, parseRepository } from '#model/backup-repository.js'
import {
  credentialsHeader,
  type BackupCall,
  type BackupProgress,
  type RepositoryAccess,
  type RestoreRequest,
  type RestoreResult,
} from '#model/volume-backup.js'
import type { ApiDeps } from '../backends.js'
import type { Exchange } from '../exchange.js'
import { withProgress } from '../progress-stream.js'
import type { Route } from '../route.js'
import type { BackupsBackend, ClusterBackups, VolumeNode } from './backups-backend.js'
import { nodeBackups } from './node-backups.js'

type Deps = Pick<ApiDeps, 'backups' | 'remote' | 'swarm'>

/** Not in Docker's API: backups of local volumes. A manager passes each request on to the volume's node. */
export function volumeBackupRoutes(deps: Deps): Route[] {
  const path = '/skep/v1/volumes/:name'
  return [
    { method: 'POST', path: `${path}/backup`, handle: (exchange) => new BackupExchange(deps, exchange).backUp() },
    { method: 'GET', path: `${path}/backups`, handle: (exchange) => new BackupExchange(deps, exchange).list() },
    { method: 'POST', path: `${path}/restore`, handle: (exchange) => new BackupExchange(deps, exchange).restore() },
  ]
}

/** One request about the backups of a volume. */
class BackupExchange {
  /** Undefined if the request is for this host alone. */
  private readonly cluster: ClusterBackups | undefined
  private readonly call: BackupCall

  constructor(
    private readonly deps: Deps,
    private readonly exchange: Exchange,
  ) {
    this.cluster = exchange.isFromManager ? undefined : deps.backups.cluster()
    this.call = { volume: exchange.param('name'), ...this.findAccess(), signal: exchange.signal }
  }

  async backUp(): Promise<void> {
    const node = await this.chooseNode()
    const forceInit = this.exchange.query.flag('init')
    await this.stream((onProgress) => this.backupsOn(node).backUp({ ...this.call, forceInit, onProgress }))
  }

  /** Any node can read a repository on a server, so this works without the volume's node. */
  async list(): Promise<void> {
    const named = this.namedNode()
    const [home] = named ? [named] : ((await this.cluster?.locateVolume(this.call.volume)) ?? [])
    this.exchange.json(200, await this.backupsOn(named ?? (home?.isDown ? undefined : home)).list(this.call))
  }

  async restore(): Promise<void> {
    const { query } = this.exchange
    const [atMs, id] = [query.timeMs('at'), query.text('id')]
    const node = await this.chooseNode('restore it on another node with --node')
    const request: RestoreRequest = {
      ...this.call,
      ...(atMs !== undefined && { atMs }),
      ...(id !== undefined && { id }),
      ...{ isAlone: query.flag('alone'), allowForeign: query.flag('allowForeign'), isDryRun: query.flag('dryRun') },
      takesOver: query.flag('takeOver'),
    }
    await this.stream((onProgress) =>
      this.cluster?.isOfService(request.volume)
        ? this.restoreForService(this.cluster, node, { ...request, onProgress })
        : this.backupsOn(node).restore({ ...request, onProgress }),
    )
  }

  /** Only the backup says which volumes it holds, so it is chosen before their tasks are checked. */
  private async restoreForService(
    cluster: ClusterBackups,
    node: VolumeNode | undefined,
    request: RestoreRequest,
  ): Promise<RestoreResult> {
    const backups = this.backupsOn(node)
    const nodeId = node?.id ?? cluster.ownNodeId
    const homeIds = (await cluster.locateVolume(request.volume)).map(({ id }) => id)
    const planned = await backups.restore({ ...request, takesOver: !homeIds.includes(nodeId), isDryRun: true })
    const volumes = planned.Volumes.map(({ Name }) => Name)
    const restored = { volumes, nodeId, backupNodeId: planned.Backup.NodeID }
    const changesNode = cluster.checkTakeOver(restored)
    if (request.isDryRun) return planned
    const takesOver = changesNode && homeIds.includes(restored.backupNodeId)
    const result = await backups.restore({ ...request, id: planned.Backup.ID, takesOver })
    if (!changesNode) return result
    try {
      await this.deps.swarm.control().recordRestoredVolumes(restored)
    } catch (thrown) {
      const outcome = `${volumes.join(', ')} was restored, but its tasks were not led to that node`
      throw conflict(`${outcome}, so restore it again: ${messageOf(thrown)}`, thrown)
    }
    return result
  }

  private findAccess(): RepositoryAccess {
    const { query, headers } = this.exchange
    const [repository, secret, sent] = [query.text('repository'), query.text('secret'), headers[credentialsHeader]]
    if (repository === undefined) throw invalid('name the repository')
    if ((secret === undefined) === (sent === undefined))
      throw invalid("give the repository's credentials either with --secret or with --credentials-file")
    const credentials =
      secret === undefined
        ? Buffer.from(String(sent), 'base64').toString()
        : this.needCluster(
            'secrets are read on a manager: run the command there, or use --credentials-file',
          ).readSecret(secret)
    // A secret that is not meant for restic goes to no node.
    parseCredentials(credentials, parseRepository(repository).kind)
    return { repository, credentials }
  }

  private namedNode(): VolumeNode | undefined {
    const ref = this.exchange.query.text('node')
    return ref === undefined
      ? undefined
      : this.needCluster('only a manager reaches other nodes: run the command there').findNode(ref)
  }

  /** Undefined for this host. */
  private async chooseNode(remedyIfDown = 'bring it back'): Promise<VolumeNode | undefined> {
    const named = this.namedNode()
    if (named) return named
    const { volume } = this.call
    const nodes = (await this.cluster?.locateVolume(volume)) ?? []
    if (nodes.length > 1)
      throw conflict(`${nodes.map(({ name }) => name).join(', ')} each have a volume ${volume}: choose one with --node`)
    if (nodes[0]?.isDown) throw unavailable(`volume ${volume} is on ${nodes[0].name}, which is down: ${remedyIfDown}`)
    return nodes[0]
  }

  private needCluster(message: string): ClusterBackups {
    if (!this.cluster) throw invalid(message)
    return this.cluster
  }

  private backupsOn(node: VolumeNode | undefined): BackupsBackend['here'] {
    if (!node || node.id === this.cluster?.ownNodeId) return this.deps.backups.here
    return nodeBackups(node.name, () => this.deps.remote.connectNode(node.id, this.exchange.user))
  }

  /** Sends the progress, and then the result as `aux`. */
  private async stream(work: (onProgress: (progress: BackupProgress) => void) => Promise<object>): Promise<void> {
    await withProgress(this.exchange, async (send) => {
      const aux = await work(({ phase, doneBytes: current = 0, totalBytes: total = 0 }) =>
        send({ status: phase, ...(total > 0 && { progressDetail: { current, total } }) }),
      )
      send({ aux })
    })
  }
}
