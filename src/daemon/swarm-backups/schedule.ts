import { readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { BackupScheduler, type SchedulerDeps } from '#agent/data/backups/scheduler.js'
import type { SwarmBackupsBackend } from '#api/swarm/backups.js'
import type { Timer } from '#base/clock.js'
import { errnoOf, invalid, unavailable } from '#base/errors.js'
import { holdsSchedules } from '#manager/activities/rules/schedule-hold.js'
import type { Labels } from '#model/data/backup-labels.js'
import type { BackupStatus } from '#model/data/backup-status.js'
import type { BackupCall } from '#model/data/volume-backup.js'
import { NodeRole } from '#model/node.js'
import type { SwarmNode } from '#node/swarm-node.js'
import { readPassphraseFile } from '#sys/passphrase-file.js'
import { partialSuffix, writeVerifiedFile } from '#sys/verified-file.js'

export interface SwarmScheduleDeps extends Pick<SchedulerDeps, 'entries' | 'clock' | 'log'> {
  /** From `swarmBackupLabels`. */
  labels: Labels | undefined
  swarm: Pick<SwarmNode, 'membership' | 'locked' | 'error'>
  backups: Pick<SwarmBackupsBackend, 'backUp' | 'verify'>
  publishEvent(attributes: Record<string, string>): void
}

/** To the scheduler, the swarm's state is a volume of this name. */
const subject = 'swarm'
/** How soon a change of the node's role is noticed. */
const roleCheckPeriodMs = 5_000
const namePattern = /^(swarm-\w+-)\d{8}T\d{6}Z\.age$/

/** Writes backups of the swarm into a directory while this node is a manager, with the retries of volumes' backups. */
export class SwarmBackupSchedule implements AsyncDisposable {
  private readonly scheduler: BackupScheduler
  private timer: Timer | undefined
  private lastName = ''

  constructor(private readonly deps: SwarmScheduleDeps) {
    const { entries, labels, clock, log } = deps
    this.scheduler = new BackupScheduler({
      entries,
      clock,
      log,
      backups: { backUp: (call) => this.backUp(call), forget: (call) => this.removeOld(call) },
      listLabels: () => new Map(labels && this.isWanted() ? [[subject, labels]] : []),
      isInSwarm: () => Promise.resolve(true),
      readCredentials: readPassphraseFile,
      publishEvent: (_subject, attributes) => deps.publishEvent(attributes),
    })
    this.check()
  }

  /** Undefined unless this node has to make backups. */
  status(): BackupStatus | undefined {
    return this.scheduler.statusOf(subject)
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.timer?.cancel()
    return this.scheduler[Symbol.asyncDispose]()
  }

  private check(): void {
    void this.scheduler.check()
    if (this.deps.labels) this.timer = this.deps.clock.setTimer(roleCheckPeriodMs, () => this.check())
  }

  /** A manager that is locked or cannot start has to report that its backups fail. */
  private isWanted(): boolean {
    const { membership, locked, error } = this.deps.swarm
    if (!membership) return locked !== undefined || (error !== '' && this.status() !== undefined)
    const { identity, manager } = membership
    return identity.role === NodeRole.manager && !(manager && holdsSchedules(manager.store.view()))
  }

  private async backUp(call: BackupCall): ReturnType<SchedulerDeps['backups']['backUp']> {
    const { repository: folder, credentials: passphrase, signal } = call
    const { backups, swarm, clock } = this.deps
    const content = backups.backUp(passphrase)
    const time = new Date(clock.nowMs()).toISOString().replace(/[-:]|\.\d+/g, '')
    const name = `swarm-${swarm.membership?.identity.clusterId}-${time}.age`
    const verify = async (written: AsyncIterable<Uint8Array>): Promise<string> => {
      const { Confirmed, Time } = await backups.verify(written, passphrase)
      // Copies of an old state would push the good backups out.
      if (!Confirmed) throw unavailable('this manager cannot reach a majority of the managers')
      return Time
    }
    try {
      const Time = await writeVerifiedFile(join(folder, name), () => content, verify, signal)
      this.lastName = name
      return { ID: name, Time, Volumes: [] }
    } catch (thrown) {
      // It is not created, because that would hide a disk that is not mounted.
      throw errnoOf(thrown) === 'ENOENT'
        ? invalid(`the directory ${folder} does not exist: create or mount it`)
        : thrown
    }
  }

  private async removeOld({ repository: folder, keep }: BackupCall & { keep: number }): Promise<void> {
    for (const name of listExpired(await readdir(folder), this.lastName, keep))
      await rm(join(folder, name), { force: true })
  }
}

/**
 * The backups of the swarm of `newest` beyond the last `keep`, whichever manager wrote them, and what crashes have left
 * before the oldest that stays. Files with a later time than `newest` neither count nor go: some clock is wrong.
 */
export function listExpired(names: readonly string[], newest: string, keep: number): string[] {
  const prefixOf = (name: string): string | undefined => namePattern.exec(name.replace(partialSuffix, ''))?.[1]
  const own = names.filter((name) => name <= newest && prefixOf(name) === prefixOf(newest)).sort()
  const [oldestKept = ''] = own.filter((name) => !partialSuffix.test(name)).slice(-keep)
  return own.filter((name) => name < oldestKept)
}
