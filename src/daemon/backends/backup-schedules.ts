import { readFile, stat } from 'node:fs/promises'
import { hostname } from 'node:os'
import { BackupScheduler, type SchedulerDeps } from '#agent/data/backups/scheduler.js'
import type { BackupSchedules } from '#api/volumes/backups-backend.js'
import { invalid, messageOf } from '#base/errors.js'
import { decodeTextLossily } from '#base/text-file.js'
import { holdsSchedules } from '#manager/activities/rules/schedule-hold.js'
import { listBackupStatuses } from '#manager/data/rules/backup-statuses.js'
import {
  BackupLabel,
  backupLabelsOf,
  asksForBackups,
  withoutBackupLabels,
  type Labels,
} from '#model/data/backup-labels.js'
import { withoutServiceSchedule } from '#model/upgrade/volume-labels.js'
import type { BackupOrder, BackupReports, LastBackup } from '#model/data/backup-record.js'
import { credentialsBytesMax, parseCredentials, parseRepository } from '#model/data/backup-repository.js'
import { parseBackupLabels } from '#model/data/backup-settings.js'
import type { BackupStatus, VolumeBackupStatus } from '#model/data/backup-status.js'
import type { RepositoryAccess } from '#model/data/volume-backup.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { AgentHost } from '#node/agent-host.js'
import type { SwarmNode } from '#node/swarm-node.js'

interface SchedulesDeps extends Pick<SchedulerDeps, 'backups' | 'clock' | 'log'> {
  parts: Pick<AgentHost, 'volumes' | 'events' | 'db'>
  swarm: Pick<SwarmNode, 'membership' | 'isInSwarm'>
  onLabelsChanged?(): void
}

/** The scheduled backups of this host, and on a manager those of the swarm. */
export class DaemonBackupSchedules implements BackupSchedules, AsyncDisposable {
  private readonly scheduler: BackupScheduler
  private readonly creations: ReturnType<AgentHost['events']['subscribe']>

  constructor(private readonly deps: SchedulesDeps) {
    const { volumes, events, db } = deps.parts
    this.scheduler = new BackupScheduler({
      ...deps,
      entries: db.bucket('backup-schedules'),
      listLabels: () => new Map([...volumes.listLabels()].map(([name, labels]) => [name, ownLabelsOf(labels)])),
      isInSwarm: () => deps.swarm.isInSwarm(),
      readCredentials: readCredentialsFile,
      publishEvent: (volume, attributes) => events.publish('volume', 'backup', volume, attributes),
    })
    this.creations = events.subscribe(({ Type, Action, Actor: { ID: name = '' } = {} }) => {
      if (Type !== 'volume') return false
      if (Action === 'update') return true
      if (Action === 'destroy') return this.scheduler.statusOf(name) !== undefined
      return Action === 'create' && volumes.has(name) && asksForBackups(volumes.labelsOf(name))
    })
    this.followVolumes().catch((err: unknown) => deps.log.error('new volumes may get no backups', { err }))
  }

  /** Takes the leader's orders. */
  follow(orders: readonly BackupOrder[]): Promise<BackupReports> {
    return this.scheduler.follow(orders)
  }

  noteManualBackup(volume: string, made: Pick<LastBackup, 'repository' | 'timeMs'>): Promise<void> {
    return this.scheduler.noteManualBackup(volume, made)
  }

  statusOf(volume: string): BackupStatus | undefined {
    return this.scheduler.statusOf(volume)
  }

  /** The schedules that this host runs. `except` leaves out those of services, which the managers know. */
  listHere(except?: 'services'): VolumeBackupStatus[] {
    const node = { name: hostname(), isDown: false }
    return this.scheduler.listVolumes(except).flatMap((volume) => {
      const status = this.statusOf(volume)
      return status ? { volume, node, status } : []
    })
  }

  /** The schedules of all services, from this manager's copy of the store. Empty on other hosts. */
  private listOfSwarm(): VolumeBackupStatus[] {
    const view = this.deps.swarm.membership?.manager?.store.view()
    return view ? listBackupStatuses(view, this.deps.clock.nowMs()) : []
  }

  /** Whether this host is a manager of a swarm that holds its schedules. */
  areHeld(): boolean {
    const view = this.deps.swarm.membership?.manager?.store.view()
    return view !== undefined && holdsSchedules(view)
  }

  list(): VolumeBackupStatus[] {
    return this.deps.swarm.membership?.manager ? [...this.listHere('services'), ...this.listOfSwarm()] : this.listHere()
  }

  async checkLabels(volume: string, labels: Labels): Promise<void> {
    const settings = parseBackupLabels(volume, labels, 'host')
    if (settings)
      parseCredentials(await readCredentialsFile(settings.credentialsFrom), parseRepository(settings.repository).kind)
  }

  async applyLabels(volume: string, labels: Labels): Promise<void> {
    const wanted = asksForBackups(labels) ? backupLabelsOf(labels) : {}
    await this.deps.parts.volumes.changeLabels(volume, (old) => ({ ...withoutBackupLabels(old), ...wanted }))
    this.deps.onLabelsChanged?.()
    await this.scheduler.check()
  }

  async findAccess(volume: string): Promise<RepositoryAccess | undefined> {
    const { volumes } = this.deps.parts
    const settings = volumes.has(volume)
      ? parseBackupLabels(volume, ownLabelsOf(volumes.labelsOf(volume)), 'host')
      : undefined
    return (
      settings && { repository: settings.repository, credentials: await readCredentialsFile(settings.credentialsFrom) }
    )
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.creations.close()
    return this.scheduler[Symbol.asyncDispose]()
  }

  private async followVolumes(): Promise<void> {
    do await this.scheduler.check()
    while (await this.creations.takeAll())
  }
}

/** Outside a stack, a label that names a secret may be a user's mistake, which has to be reported. */
function ownLabelsOf(labels: Labels): Labels {
  return stackLabel in labels ? withoutServiceSchedule(labels) : labels
}

async function readCredentialsFile(path: string): Promise<string> {
  try {
    const found = await stat(path)
    if (!found.isFile() || found.size > credentialsBytesMax)
      throw invalid(`${path} is not a regular file of at most ${credentialsBytesMax} bytes`)
    return decodeTextLossily(await readFile(path))
  } catch (thrown) {
    throw invalid(`cannot read the file of ${BackupLabel.credentialsFile}: ${messageOf(thrown)}`, thrown)
  }
}
