import { must } from '#base/assert.js'
import { conflict, errorCodeOf, invalid, messageOf, unavailable, withMessage } from '#base/errors.js'
import { parseCredentials, parseRepository } from '#model/data/backup-repository.js'
import {
  credentialsHeader,
  creationField,
  generalStopCommand,
  type BackupCall,
  type BackupProgress,
  type RestoredVolumes,
  type RestoreRequest,
  type RestoreResult,
  type VolumeBackup,
} from '#model/data/volume-backup.js'
import { stampField } from '#model/data/volume-stamp.js'
import type { BackupsBackend, ClusterBackups, VolumeNode } from './backups-backend.js'
import { nodeBackups } from './node-backups.js'
import type { ApiDeps } from '../backends.js'
import type { Exchange } from '../exchange.js'
import { withProgress } from '../progress-stream.js'
import type { Route } from '../route.js'

type Deps = Pick<ApiDeps, 'access' | 'backups' | 'remote' | 'swarm'>

/** Not in Docker's API: backups of local volumes. A manager passes each request on to the volume's node. */
export function volumeBackupRoutes(deps: Deps): Route[] {
  const path = '/skep/v1/volumes/:name'
  return [
    { method: 'POST', path: `${path}/backup`, handle: (exchange) => new BackupExchange(deps, exchange).backUp() },
    { method: 'GET', path: `${path}/backups`, handle: (exchange) => new BackupExchange(deps, exchange).list() },
    { method: 'POST', path: `${path}/restore`, handle: (exchange) => new BackupExchange(deps, exchange).restore() },
    {
      method: 'POST',
      path: `${path}/restore-as`,
      handle: (exchange) => new BackupExchange(deps, exchange).restoreAs(),
    },
  ]
}

/** The backups that a deployer's request reaches in the volume's usual repository. Undefined if it has none. */
export function openUsualBackups(
  deps: Deps,
  exchange: Exchange,
): { repository: string; secret: string; list(): Promise<VolumeBackup[]> } | undefined {
  const backups = new BackupExchange(deps, exchange)
  const recorded = backups.findRecorded()
  return recorded && { ...recorded, list: () => backups.readList() }
}

/** One request about the backups of a volume. */
class BackupExchange {
  /** Undefined if the request is for this host alone. */
  private readonly cluster: ClusterBackups | undefined
  private readonly volume: string
  /** Set for a deployer. A manager passes it on to the node. */
  private readonly stack: string | undefined

  constructor(
    private readonly deps: Deps,
    private readonly exchange: Exchange,
  ) {
    this.cluster = exchange.isFromManager ? undefined : deps.backups.cluster()
    this.volume = exchange.param('name')
    this.stack = exchange.scope
      ? must(exchange.scope.volumeStack, 'the gate has found the stack')
      : exchange.query.text('stack')
  }

  async backUp(): Promise<void> {
    const { call, secret } = await this.prepareCall()
    const node = await this.chooseNode()
    const { scope, query } = this.exchange
    const forceInit = query.flag('init')
    if (forceInit && scope)
      throw scope.refusal('use --init, because only an admin can tell whether the disk is mounted')
    const beside =
      this.cluster?.findVolumesBeside(this.volume, node?.id ?? this.cluster.ownNodeId) ??
      query.text('beside')?.split(',') ??
      []
    await this.stream(async (onProgress) => {
      const made = await this.backupsOn(node).backUp({ ...call, forceInit, beside, onProgress })
      if (!this.cluster) return made
      const nodeId = node?.id ?? this.cluster.ownNodeId
      const saved = made.Volumes.map(({ Name }) => Name)
      const warnings = this.deps.swarm
        .describeDataBeside(nodeId, saved)
        .filter((data) => !scope || scope.hideNames(data) === data)
        .map((data) => `the backup leaves out ${data}. Back that up too`)
      if (secret !== undefined) await this.record(made, nodeId, call.repository, this.cluster.nameSecret(secret))
      // A backup with a file of credentials also has to work in a swarm that has lost its quorum.
      else
        await this.record(made, nodeId, call.repository, '').catch((thrown: unknown) =>
          warnings.push(messageOf(thrown)),
        )
      return warnings.length > 0 ? { ...made, Warnings: warnings } : made
    })
  }

  private async record(made: VolumeBackup, nodeId: string, repository: string, secret: string): Promise<void> {
    const backup = { repository: parseRepository(repository).text, secret, id: made.ID, timeMs: Date.parse(made.Time) }
    try {
      for (const { Name: volume, Series: series } of made.Volumes)
        await this.deps.swarm.control().recordBackup({
          nodeId,
          volume,
          last: { ...backup, series, ...stampField(made.Stamp), ...creationField(made) },
        })
    } catch (thrown) {
      throw unavailable(
        `backup ${made.ID.slice(0, 8)} was made, but the swarm has no record of it: ${messageOf(thrown)}`,
        thrown,
      )
    }
  }

  async list(): Promise<void> {
    this.exchange.json(200, await this.readList())
  }

  /** Any node can read a repository on a server, so this works without the volume's node. */
  async readList(): Promise<VolumeBackup[]> {
    const { call } = await this.prepareCall()
    const named = this.namedNode()
    const [home] = named ? [named] : ((await this.cluster?.locateVolume(this.volume)) ?? [])
    return this.backupsOn(named ?? (home?.isDown ? undefined : home)).list(call)
  }

  async restore(): Promise<void> {
    if (this.exchange.query.text('as') !== undefined) throw invalid('use the route restore-as for another name')
    const { node, request } = await this.prepareRestore()
    await this.stream((onProgress) =>
      this.cluster?.isOfService(request.volume)
        ? this.restoreForService(this.cluster, node, { ...request, onProgress }).catch((thrown: unknown) => {
            throw this.withStopCommand(thrown)
          })
        : this.backupsOn(node).restore({ ...request, onProgress }),
    )
  }

  /** No task follows the new volume, so the services of the original do not matter. */
  async restoreAs(): Promise<void> {
    const as = this.exchange.query.text('as')
    if (!as) throw invalid('--as is empty: name the new volume')
    const { node, request } = await this.prepareRestore(as)
    await this.stream((onProgress) => this.backupsOn(node).restore({ ...request, as, onProgress }))
  }

  /** A node knows neither the service that is in the way, nor whether it scales by itself. */
  private withStopCommand(thrown: unknown): unknown {
    const command = this.cluster?.findStopCommand(this.volume)
    if (command === undefined || errorCodeOf(thrown) !== 'volume-in-use') return thrown
    return withMessage(thrown, messageOf(thrown).replace(generalStopCommand, command))
  }

  private async prepareRestore(as?: string): Promise<{ node: VolumeNode | undefined; request: RestoreRequest }> {
    const { call } = await this.prepareCall(as)
    const { query, scope } = this.exchange
    if (scope && query.flag('allowForeign')) throw scope.refusal('restore a backup of another swarm: ask an admin')
    const [atMs, id] = [query.timeMs('at'), query.text('id')]
    const node = await this.chooseNode('restore it on another node with --node')
    const request: RestoreRequest = {
      ...call,
      ...(atMs !== undefined && { atMs }),
      ...(id !== undefined && { id }),
      isAlone: query.flag('alone'),
      allowForeign: query.flag('allowForeign'),
      isDryRun: query.flag('dryRun'),
      takesOver: !scope && query.flag('takeOver'),
    }
    return { node, request }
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
    const restored = { volumes, nodeId, backupNodeId: planned.Backup.NodeID, momentMs: Date.parse(planned.Backup.Time) }
    const changesNode = cluster.checkTakeOver(restored)
    if (changesNode) await this.checkMayTakeOver(cluster, restored)
    if (request.isDryRun) return planned
    // The volume may have moved since the backup.
    const isOfThisVolume =
      homeIds.includes(restored.backupNodeId) ||
      planned.Backup.Volumes.some(({ Name, Series }) => cluster.hasSeries(Name, Series))
    const takesOver = changesNode && isOfThisVolume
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

  /** The former node sets its volume aside, and that may be another stack's of the same name. */
  private async checkMayTakeOver(cluster: ClusterBackups, restored: RestoredVolumes): Promise<void> {
    const { scope } = this.exchange
    if (!scope) return
    for (const volume of restored.volumes.filter((name) => cluster.isOfService(name))) {
      const ownIds = [restored.nodeId, restored.backupNodeId, ...cluster.findStackHomes(volume, this.stack ?? '')]
      if ((await cluster.locateVolume(volume)).some(({ id }) => !ownIds.includes(id)))
        throw scope.refusal(
          `restore ${volume} on that node, because another stack may have a volume of this name: ask an admin`,
        )
    }
  }

  /** What the request leaves out comes from the swarm's record, or from the labels of this host's volume. */
  private async prepareCall(as?: string): Promise<{ call: BackupCall; secret: string | undefined }> {
    const { query, headers, signal, scope } = this.exchange
    const { volume, stack } = this
    const sent = headers[credentialsHeader]
    let [repository, secret] = [query.text('repository'), query.text('secret')]
    let credentials = sent === undefined ? undefined : Buffer.from(String(sent), 'base64').toString()
    const hasCredentials = secret !== undefined || credentials !== undefined
    if (repository === undefined || !hasCredentials) {
      const recorded = this.findRecorded()
      const isMeant = recorded && (repository === undefined || parseRepository(repository).text === recorded.repository)
      const known = isMeant || scope ? recorded : await this.deps.backups.labels.findAccess(volume)
      repository ??= known?.repository
      // Credentials go to no other repository than the one that they are for.
      if (known && !hasCredentials && parseRepository(repository ?? '').text === known.repository) {
        if ('secret' in known) secret = known.secret
        else credentials = known.credentials
      }
    }
    if (repository === undefined)
      throw invalid(
        `name the repository: none is known for volume ${this.volume}${this.cluster ? '' : ' on this host'}`,
      )
    if ((secret === undefined) === (credentials === undefined))
      throw invalid("give the repository's credentials either with --secret or with --credentials-file")
    if (scope && stack !== undefined)
      this.deps.access.checkBackupUse({ stack, volume, repository: parseRepository(repository).text, secret, as })
    const onManager = 'secrets are read on a manager: run the command there, or use --credentials-file'
    credentials ??= this.needCluster(onManager).readSecret(secret ?? '')
    // A secret that is not meant for restic goes to no node.
    parseCredentials(credentials, parseRepository(repository).kind)
    return { call: { volume, stack, repository, credentials, signal }, secret }
  }

  /** Undefined if volumes of this name have different ones, and the request names none of their nodes. */
  findRecorded(): { repository: string; secret: string } | undefined {
    const all = this.cluster?.findRepositories(this.volume, this.stack) ?? []
    const [first] = all
    const areSame = all.every(({ repository, secret }) => repository === first?.repository && secret === first.secret)
    return areSame ? first : all.find(({ nodeId }) => nodeId === this.namedNode()?.id)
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
    const { volume } = this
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
      const aux = await work(({ phase, waitsFor, doneBytes: current = 0, totalBytes: total = 0 }) =>
        send({
          status: phase,
          ...(waitsFor !== undefined && { waitsFor }),
          ...(total > 0 && { progressDetail: { current, total } }),
        }),
      ).catch((thrown: unknown) => {
        throw this.exchange.scope?.hideNamesInError(thrown) ?? thrown
      })
      send({ aux })
    })
  }
}
